package io.trivet.storage.log;

import java.io.IOException;
import java.util.function.LongSupplier;

/// The syncs of a log's segments: one at a time, timed, and told to the listener. One that fails is
/// the last (I19).
///
/// Threads: any. The listener hears of the durable sequence outside of the lock.
final class WalSyncs {
  private final WalWriter writer;
  private final Object lock;
  private final LogFailure failure;
  private final LogListener listener;
  private volatile LongSupplier clockNs = () -> 0;
  private volatile long sinceNs = GroupLog.NOT_SYNCING;

  /// @param lock held during each sync; whoever else holds it keeps them all off
  WalSyncs(WalWriter writer, Object lock, LogFailure failure, LogListener listener) {
    this.writer = writer;
    this.lock = lock;
    this.failure = failure;
    this.listener = listener;
  }

  /// The monotonic time by which syncs are measured from now on.
  void clock(LongSupplier monotonicNs) {
    clockNs = monotonicNs;
  }

  /// Makes everything written durable. Blocks on the disk.
  void syncAll() throws LogFailedException {
    synchronized (lock) {
      failure.throwIfFailed();
      if (writer.durableSequence() == writer.writtenSequence()) {
        return;
      }
      long startNs = clockNs.getAsLong();
      sinceNs = startNs;
      try {
        writer.sync();
      } catch (IOException e) {
        throw failure.fail(writer.lastFile(), "sync failed", e);
      }
      sinceNs = GroupLog.NOT_SYNCING;
      listener.synced(clockNs.getAsLong() - startNs);
    }
    listener.durable(writer.durableSequence());
  }

  /// Makes full segments durable. Blocks on the disk.
  void syncSealed() throws LogFailedException {
    synchronized (lock) {
      failure.throwIfFailed();
      try {
        if (!writer.syncSealed()) {
          return;
        }
      } catch (IOException e) {
        throw failure.fail(writer.lastFile(), "sync failed", e);
      }
    }
    listener.durable(writer.durableSequence());
  }

  /// When the [#syncAll] began that is going on; [GroupLog#NOT_SYNCING] if there is none.
  long sinceNs() {
    return sinceNs;
  }
}

package io.trivet.storage.snapshot;

import io.trivet.storage.frame.FrameDescriptor;
import io.trivet.storage.log.GroupLog;
import io.trivet.storage.log.LogReceiver;
import io.trivet.storage.member.Storage;
import io.trivet.storage.replay.StandbyApplier;
import java.io.IOException;
import java.util.concurrent.ThreadFactory;

/// A storage that follows frames which are known to be committed, as a standby does that nobody
/// reads from. Nothing expires in it, and nothing is deleted for memory.
///
/// Threads: one; every call blocks on the disk.
final class LogFollower implements AutoCloseable {

  /// Frames are applied whenever so many bytes of them have come.
  static final int BATCH_BYTES = 256 << 10;

  private final Storage storage;
  private final StandbyApplier applier;
  private final LogReceiver receiver;
  private final long consistentSequence;
  private boolean isClosed;
  private boolean isReceiving = true;

  private LogFollower(Storage storage, ThreadFactory threads) throws IOException {
    this.storage = storage;
    this.consistentSequence = storage.consistentFromSequence();
    storage.start(() -> Long.MAX_VALUE, () -> false, threads);
    this.applier = storage.applier();
    this.receiver = storage.log().receiver();
  }

  /// Starts a storage that was just opened, and closes it if that fails.
  static LogFollower start(Storage storage, ThreadFactory threads) throws IOException {
    try {
      return new LogFollower(storage, threads);
    } catch (IOException | RuntimeException e) {
      storage.close();
      throw e;
    }
  }

  Storage storage() {
    return storage;
  }

  StandbyApplier applier() {
    return applier;
  }

  /// The end of the last frame that it has.
  long sequence() {
    return receiver.position();
  }

  /// Adds the frame at an address, which follows [#sequence].
  void append(long frame) throws IOException {
    GroupLog log = storage.log();
    if (FrameDescriptor.epoch(frame) > log.lastEpoch()) {
      receiver.beginEpoch(FrameDescriptor.epoch(frame));
    }
    if (!log.hasRoom(FrameDescriptor.length(frame))) {
      log.flush();
    }
    receiver.append(frame, FrameDescriptor.length(frame));
  }

  /// Applies all frames that were added.
  void apply() throws IOException {
    storage.log().endBatch();
    while (isReceiving && applier.step()) {}
  }

  /// @throws IOException if the log has not reached the end of the image that it began with (I14)
  void requireConsistent() throws IOException {
    if (sequence() < consistentSequence) {
      throw new IOException(
          "the data is inconsistent before sequence %d, and its WAL ends at %d"
              .formatted(consistentSequence, sequence()));
    }
  }

  /// Stops following, so that the storage may begin an epoch of its own.
  void stopReceiving() throws IOException {
    apply();
    isReceiving = false;
    receiver.close();
  }

  /// Ends the threads; a second call does nothing.
  @Override
  public void close() throws IOException {
    if (!isClosed) {
      isClosed = true;
      boolean isInterrupted = Thread.interrupted(); // else memory would go before its threads have
      try {
        if (isReceiving) {
          receiver.close();
        }
        storage.close();
      } finally {
        if (isInterrupted) {
          Thread.currentThread().interrupt();
        }
      }
    }
  }
}

package io.trivet.server.failover;

import io.trivet.raft.LogPosition;
import io.trivet.raft.group.Lineage;
import io.trivet.storage.disk.DiskFullException;
import io.trivet.storage.frame.FrameDescriptor;
import io.trivet.storage.log.GroupLog;
import io.trivet.storage.log.LogReceiver;
import io.trivet.storage.member.Storage;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// The end of this node's log at which the frames of a primary come in.
///
/// An epoch that the primary's log begins must be on the disk here before its first frame is taken
/// (I1, I8), so a batch is taken up to there, and the rest after [#beginNextEpoch].
///
/// Threads: opened, closed, and epochs begun on the disk's thread, while nothing is taken; taken by
/// the event loop of the link.
final class ReceivingLog {

  private final GroupLog log;
  private final Storage storage;
  private volatile @Nullable LogReceiver receiver;
  private volatile int nextEpoch;

  ReceivingLog(Storage storage) {
    this.storage = storage;
    this.log = storage.log();
  }

  /// Has everything that came in written, which may still wait for the disk. Blocks on it.
  void settle() throws IOException {
    log.flush();
  }

  /// Whether the frames behind `sequence` are all that this copy lacks, once it is cut there.
  boolean mayGoOnAt(long sequence) {
    return sequence >= log.firstSequence() && !storage.isLogAnew();
  }

  /// Whether the data here is an image that may show frames which neither this log nor the
  /// primary's has: that one was put back to an older state, or forced. Its own frames of those
  /// sequences would be passed over as known (I14).
  boolean isImageAheadOf(Lineage primary) {
    LogPosition end =
        new LogPosition(log.recovery().consistentFromEpoch(), log.consistentFromSequence());
    return log.appendedSequence() < end.sequence() && !primary.has(end);
  }

  /// Lets frames come in at the end of the log, where it has been cut off behind `sequence`. Blocks
  /// on the disk.
  ///
  /// An epoch that begins there and has no frame goes as well: the primary may never have heard of
  /// it, and have frames of an older one to send.
  void openAt(long sequence) throws IOException {
    if (sequence < log.appendedSequence()) {
      close();
      storage.truncateAfter(sequence);
    } else if (log.lastEpoch() > 0 && log.epochs().lastStartSequence() == sequence) {
      close();
      log.truncateAfter(sequence);
    }
    if (receiver == null) {
      receiver = log.receiver();
    }
    nextEpoch = 0;
  }

  /// Takes whole frames, as far as there is room and they are of the epoch that has begun.
  ///
  /// @return the bytes taken
  int take(long address, int bytes) throws IOException {
    LogReceiver open = receiver;
    if (open == null || nextEpoch != 0) {
      return 0;
    }
    int taken = 0;
    while (taken < bytes) {
      int run = run(address + taken, bytes - taken);
      if (run == 0 || !log.hasRoom(run)) {
        break;
      }
      open.append(address + taken, run);
      taken += run;
    }
    log.endBatch();
    return taken;
  }

  /// Appends whole frames at the end of the log, and begins their epochs. Blocks on the disk until
  /// all have found room.
  void takeAll(long address, int bytes) throws IOException {
    openAt(log.appendedSequence());
    for (int at = take(address, bytes); at < bytes; at += take(address + at, bytes - at)) {
      if (isNextEpochWanted()) {
        beginNextEpoch();
      } else if (log.isDiskFull()) {
        throw new DiskFullException("no space for the next segment of the log");
      } else {
        log.flush();
      }
    }
  }

  /// Whether frames wait for an epoch to be begun.
  boolean isNextEpochWanted() {
    return nextEpoch != 0;
  }

  /// Begins the epoch that the next frames are of; durable on return.
  void beginNextEpoch() throws IOException {
    LogReceiver open = receiver;
    if (open != null && nextEpoch != 0) {
      open.beginEpoch(nextEpoch);
    }
    nextEpoch = 0;
  }

  /// Lets nothing come in any more.
  void close() {
    LogReceiver open = receiver;
    receiver = null;
    if (open != null) {
      open.close();
    }
  }

  /// The bytes of the frames from `address` on that are of the begun epoch.
  ///
  /// @throws IOException if the first is of an older one, which would never be taken
  private int run(long address, int bytes) throws IOException {
    int epoch = log.lastEpoch();
    int run = 0;
    while (run < bytes && FrameDescriptor.epoch(address + run) == epoch) {
      run += FrameDescriptor.length(address + run);
    }
    if (run == 0) {
      int next = FrameDescriptor.epoch(address);
      if (next < epoch) {
        throw new IOException("a frame of epoch " + next + " in epoch " + epoch);
      }
      nextEpoch = next;
    }
    return run;
  }
}

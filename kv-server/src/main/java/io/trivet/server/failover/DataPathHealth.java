package io.trivet.server.failover;

import io.trivet.storage.log.GroupLog;
import java.util.concurrent.TimeUnit;

/// Whether a node's data path makes progress (I26): a disk that hangs, or event loops that do not
/// come round, must cost the primary its lease although its other threads go on.
///
/// A disk is given a second. An event loop may be busy with one command, whose client would never
/// be answered if that cost the lease: where the command was sent again, the next primary would
/// lose its own.
///
/// Threads: any asks; [#beat] the event loops.
final class DataPathHealth {
  private static final long DISK_NS = TimeUnit.SECONDS.toNanos(1);

  /// A little longer than between two requests to come round. With what passes between two words of
  /// another member it stays below the silence after which that one is replaced.
  private static final long FREE_NS = LeaseWatch.LOOK_NS + TimeUnit.MILLISECONDS.toNanos(100);

  private final GroupLog log;
  private final long busyNs;
  private volatile long loopsBeatNs;

  /// @param busyMs for which an event loop may be busy with one command
  DataPathHealth(GroupLog log, int busyMs, long nowNs) {
    this.log = log;
    this.busyNs = TimeUnit.MILLISECONDS.toNanos(busyMs);
    this.loopsBeatNs = nowNs;
  }

  /// All event loops came round.
  void beat(long nowNs) {
    loopsBeatNs = nowNs;
  }

  boolean isWellAt(long nowNs) {
    return isDiskWellAt(nowNs) && nowNs - loopsBeatNs < busyNs;
  }

  /// Whether no event loop is busy with one thing for longer than usual.
  boolean areLoopsFreeAt(long nowNs) {
    return nowNs - loopsBeatNs < FREE_NS;
  }

  boolean isDiskWellAt(long nowNs) {
    long syncingSinceNs = log.syncingSinceNs();
    return log.failure() == null
        && (syncingSinceNs == GroupLog.NOT_SYNCING || nowNs - syncingSinceNs < DISK_NS);
  }
}

package io.trivet.storage.checkpoint;

import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.time.Clock;
import java.util.stream.IntStream;

/// Decides when an idle store frees the space of deleted rows. RocksDB compacts only after several
/// flushes, and an idle server makes none.
///
/// A compaction rewrites live rows too, so a few deletions wait longer than many.
///
/// Threads: the checkpoint's.
final class IdleCompaction {
  private static final long SOON_NS = 5_000 * Clock.NS_PER_MS;
  private static final long LATER_NS = 300_000 * Clock.NS_PER_MS;

  /// Deletions are many if at most so many keys are left for each.
  private static final int KEYS_PER_DELETION = 8;

  private final Keyspace keyspace;
  private final Clock clock;
  private long deletedKeys;
  private boolean hasFlush;

  /// The previous run may have left deleted rows.
  private boolean isPending = true;

  private long idleSinceNs;

  IdleCompaction(Keyspace keyspace, Clock clock) {
    this.keyspace = keyspace;
    this.clock = clock;
    this.idleSinceNs = clock.monotonicNs();
  }

  /// A checkpoint has ended that deleted so many stored keys, and perhaps a database.
  void checkpointed(long deletions, boolean isFlush) {
    deletedKeys += deletions;
    hasFlush |= isFlush;
    isPending = true; // any row may have replaced a large value
    idleSinceNs = clock.monotonicNs();
  }

  /// Whether to compact now, given that nothing was written since the last checkpoint.
  boolean isDue() {
    long idleNs = clock.monotonicNs() - idleSinceNs;
    return isPending && (idleNs >= LATER_NS || (idleNs >= SOON_NS && areDeletionsMany()));
  }

  private boolean areDeletionsMany() {
    long keys = IntStream.range(0, keyspace.databaseCount()).mapToLong(keyspace::size).sum();
    return hasFlush || deletedKeys * KEYS_PER_DELETION > keys;
  }

  /// The compaction has been started.
  void started() {
    deletedKeys = 0;
    hasFlush = false;
    isPending = false;
  }
}

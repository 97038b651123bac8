package io.trivet.storage.table;

import java.util.concurrent.atomic.AtomicLongArray;

/// Stands in for tombstones under `persistence none`: an upper bound of the version with which a
/// key was deleted. A reply that shows the key's absence waits until that is committed (I21), and
/// WATCH compares it if `WatchedKeys` has no record. Keys share cells by their hash.
///
/// Threads: any.
public final class DeletionVersions {
  private static final int CELLS = 1 << 16;

  private final AtomicLongArray versions = new AtomicLongArray(CELLS);

  public long of(long hash) {
    return versions.get((int) hash & CELLS - 1);
  }

  public void note(long hash, long version) {
    versions.accumulateAndGet((int) hash & CELLS - 1, version, Math::max);
  }
}

package io.trivet.storage.checkpoint;

import io.trivet.storage.store.StoreBatch;
import io.trivet.storage.time.Clock;

/// Measures one checkpoint after another. Threads: the checkpoint's.
final class CheckpointMeter {

  private final Clock clock;
  private long startedNs;
  private long awaitedNs;
  private long awaitingSinceNs;
  private boolean isAwaiting;
  private long entries;
  private long deletions;
  private boolean hasChangedCollections;
  private long rows;
  private long bytes;

  CheckpointMeter(Clock clock) {
    this.clock = clock;
  }

  void start() {
    startedNs = clock.monotonicNs();
    awaitedNs = 0;
    isAwaiting = false;
    entries = 0;
    deletions = 0;
    hasChangedCollections = false;
    rows = 0;
    bytes = 0;
  }

  void countEntries(DirtyBatch written) {
    entries += written.entries();
    deletions += written.deletions();
    hasChangedCollections |= written.hasCollectionRows();
  }

  /// Whether this checkpoint has deleted keys, or changed large collections as pops and trims do.
  boolean mayHaveDeletedRows() {
    return deletions > 0 || hasChangedCollections;
  }

  /// The stored keys that this checkpoint has deleted so far.
  long deletions() {
    return deletions;
  }

  void count(StoreBatch written) {
    rows += written.count();
    bytes += written.isEmpty() ? 0 : written.size();
  }

  /// Tells whether the checkpoint waits now.
  void await(boolean waits) {
    if (waits == isAwaiting) {
      return;
    }
    long nowNs = clock.monotonicNs();
    awaitedNs += isAwaiting ? nowNs - awaitingSinceNs : 0;
    awaitingSinceNs = nowNs;
    isAwaiting = waits;
  }

  CheckpointReport report(long redoSequence) {
    long durationNs = clock.monotonicNs() - startedNs;
    return new CheckpointReport(
        redoSequence,
        entries,
        rows,
        bytes,
        durationNs / Clock.NS_PER_MS,
        awaitedNs / Clock.NS_PER_MS);
  }
}

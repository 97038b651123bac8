package io.trivet.storage.upkeep;

import io.trivet.storage.keyspace.CollectionLimit;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.memory.MemoryShare;
import java.util.LongSummaryStatistics;

/// Divides the heap's budget for large collections so that a full one cannot block the others (ADR
/// 0047).
///
/// Eviction spares a collection that is in use and takes more than half of the budget: a *giant*.
/// One giant may grow to an eighth above the budget and is then full. The other collections keep
/// half of their slack above it, also if the budget has shrunk below the giant. Two giants that
/// stay above the budget together are both full.
///
/// Threads: [#update] and [#search] are the housekeeping's, the rest any.
final class CollectionBudget {

  /// The reserve of a full collection for moves, and what others may keep in memory beside it.
  private static final int RESERVE_SHIFT = 5;

  /// For how long two giants may exceed the budget: one of them may be about to be evicted.
  private static final long CROWDED_MS = 2_000;

  /// A search walks over all large collections.
  private static final long SEARCH_MS = 250;

  private static final long NEVER = -1;

  private final Keyspace keyspace;
  private final MemoryShare memory;
  private final LargestCollections giants;
  private long searchedMs = NEVER;
  private long updatedMs = NEVER;
  private long crowdedSinceMs = NEVER;

  /// Of the giants that cannot grow beyond it; else 0.
  private volatile long giantBytes;

  /// Of the only giant with what the others may keep beside it; else 0.
  private volatile long residentBytes;

  CollectionBudget(Keyspace keyspace, MemoryShare memory) {
    this.keyspace = keyspace;
    this.memory = memory;
    this.giants = new LargestCollections(keyspace);
  }

  /// Above this, large collections are evicted.
  long evictionBytes() {
    return Math.max(memory.collectionBytes(), residentBytes);
  }

  /// What large collections may take with a slack of this part of the budget.
  long admissionBytes(int slackShift) {
    long budget = memory.collectionBytes();
    long slack = budget >> slackShift;
    return budget == Long.MAX_VALUE ? budget : Math.max(budget + slack, giantBytes + slack / 2);
  }

  /// Follows the budget, the policy and the sizes of the known giants.
  void update(EvictionPolicy policy, long nowMs) {
    if (updatedMs == NEVER || Math.abs(nowMs - updatedMs) >= Evictor.LOOK_MS) {
      updatedMs = nowMs;
      giants.update(memory.collectionBytes() / 2);
      divide(policy, nowMs);
    }
  }

  /// Looks for giants, because large collections exceed their budget and none could be evicted.
  void search(EvictionPolicy policy, long nowMs) {
    if (searchedMs == NEVER || Math.abs(nowMs - searchedMs) >= SEARCH_MS) {
      searchedMs = nowMs;
      giants.search(memory.collectionBytes() / 2);
      divide(policy, nowMs);
    }
  }

  private void divide(EvictionPolicy policy, long nowMs) {
    long budget = memory.collectionBytes();
    if (budget == Long.MAX_VALUE || policy.mayDelete(false)) { // a cache deletes its giants
      giantBytes = 0;
      residentBytes = 0;
      keyspace.collectionLimit(CollectionLimit.NONE);
      return;
    }
    LongSummaryStatistics sizes = giants.sizes();
    long largest = Math.max(0, sizes.getMax());
    long reserve = budget >> RESERVE_SHIFT;
    long full = budget + (budget >> Evictor.SLACK_SHIFT);
    boolean isCrowded = isCrowded(sizes, budget, nowMs);
    // Moves could raise the sum of two giants without end.
    giantBytes = Math.max(largest, isCrowded ? Math.min(sizes.getSum(), full + reserve) : 0);
    residentBytes = sizes.getCount() == 1 ? largest + reserve : 0;
    keyspace.collectionLimit(
        new CollectionLimit(isCrowded ? budget / 2 : full, full + reserve, !policy.deletes()));
  }

  private boolean isCrowded(LongSummaryStatistics sizes, long budget, long nowMs) {
    if (sizes.getCount() < 2 || sizes.getSum() <= budget + (budget >> RESERVE_SHIFT)) {
      crowdedSinceMs = NEVER;
      return false;
    }
    if (crowdedSinceMs == NEVER || nowMs < crowdedSinceMs) {
      crowdedSinceMs = nowMs;
    }
    return nowMs - crowdedSinceMs >= CROWDED_MS;
  }
}

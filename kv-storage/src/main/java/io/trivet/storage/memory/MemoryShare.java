package io.trivet.storage.memory;

/// One member's part of the memory of its node.
///
/// It may take what the others leave, and in any case as much as if all had the same: when the
/// others want theirs, its limit falls, and what is above it goes. For a request that needs more,
/// it can [#enlarge] its share for a while.
///
/// Threads: [#look] is the member's housekeeping, the rest any.
public final class MemoryShare implements AutoCloseable {

  /// Covers the time from the end of a write's wait to its commit.
  private static final long ENLARGED_MS = 30_000;

  private final MemoryBudget budget;
  private volatile long usedBytes;
  private volatile long collectionBytes;
  private volatile long nativeBytes;
  private volatile boolean borrows = true;

  // Threads: these three change under the budget's lock for enlargements.
  private volatile long enlargedBytes;
  private boolean isRenewed;
  private long renewedMs;

  MemoryShare(MemoryBudget budget) {
    this.budget = budget;
  }

  /// From now on it takes no more than an equal part. Without persistence its standbys could not
  /// give back on their nodes what it has borrowed here.
  public void borrowNothing() {
    borrows = false;
  }

  /// What large collections may take of the heap.
  public long collectionBytes() {
    long all = budget.collectionBytes();
    return mine(all, budget.sum(share -> share.collectionBytes) - collectionBytes);
  }

  long presentCollectionBytes() {
    return collectionBytes;
  }

  /// What all keys and values may take while so much of it is large collections.
  ///
  /// @param maxBytes what the operator allows the node; 0: no limit
  /// @return above 0
  public long limitBytes(long maxBytes, long presentCollectionBytes) {
    long collections = budget.sum(share -> share.collectionBytes) - collectionBytes;
    long all = budget.limitBytes(maxBytes, presentCollectionBytes + collections);
    long ofOthers = budget.sum(share -> share.usedBytes) - usedBytes;
    long enlarged = budget.sum(share -> share.enlargedBytes);
    if (enlarged == 0) {
      return mine(all, ofOthers);
    }
    long machine = budget.limitBytes(0, presentCollectionBytes + collections);
    long rest = machine - Math.min(enlarged, machine / 2);
    long own = Math.min(Math.min(enlargedBytes, all), machine / 2);
    long equal = Math.min(all, rest) / budget.shares();
    return Math.max(Math.max(own, equal), borrows ? all - ofOthers : 0);
  }

  /// The limit of all copies together.
  public long nodeLimitBytes(long maxBytes) {
    return budget.limitBytes(maxBytes, budget.sum(share -> share.collectionBytes));
  }

  /// Whether all copies together use less than three quarters of the node's limit.
  public boolean hasSpareOnNode(long maxBytes) {
    long all = nodeLimitBytes(maxBytes);
    return budget.sum(share -> share.usedBytes) < all / 4 * 3;
  }

  /// An equal part of the node's limit. Enlargements of other shares take at most half of it.
  public long equalBytes(long maxBytes) {
    return nodeLimitBytes(maxBytes) / budget.shares();
  }

  /// Raises the limit for a request, so that its largest size does not depend on the number of
  /// members. The others give way as far as the machine requires. All enlarged shares together get
  /// at most half of it, and each at most `maxBytes`.
  ///
  /// @param leastBytes a smaller share would not help, so nothing changes then
  public void enlarge(long maxBytes, long leastBytes, long wantedBytes) {
    synchronized (budget.enlargementLock) {
      long collections = budget.sum(share -> share.collectionBytes);
      long ofOthers = budget.sum(share -> share.enlargedBytes) - enlargedBytes;
      long available =
          Math.min(
              budget.limitBytes(maxBytes, collections),
              budget.limitBytes(0, collections) / 2 - ofOthers);
      if (borrows && budget.shares() > 1 && leastBytes <= available) {
        enlargedBytes = Math.max(enlargedBytes, Math.min(wantedBytes, available));
        isRenewed = true;
      }
    }
  }

  /// Ends an enlargement that has not been renewed.
  public void expireEnlargement(long nowMs) {
    if (enlargedBytes == 0) {
      return;
    }
    synchronized (budget.enlargementLock) {
      if (isRenewed) {
        isRenewed = false;
        renewedMs = nowMs;
      } else if (Math.abs(nowMs - renewedMs) >= ENLARGED_MS) {
        enlargedBytes = 0;
      }
    }
  }

  /// Looks at what the process really takes, and lets the others know what this member does.
  ///
  /// @param used by keys and values
  /// @param collections of that, on the heap
  public void look(long used, long collections) {
    usedBytes = used;
    collectionBytes = collections;
    nativeBytes = used - collections;
    budget.look(budget.sum(share -> share.nativeBytes));
  }

  /// Whether the process has nearly filled the machine, whatever keys and values take of it.
  public boolean isTight() {
    return budget.isTight();
  }

  @Override
  public void close() {
    budget.remove(this);
  }

  private long mine(long all, long ofOthers) {
    return Math.max(all / budget.shares(), borrows ? all - ofOthers : 0);
  }
}

package io.trivet.storage.memory;

/// One member's part of the memory of its node.
///
/// It may take what the others leave, and in any case as much as if all had the same: when the
/// others want theirs, its limit falls, and what is above it goes.
///
/// Threads: [#look] is the member's housekeeping, the rest any.
public final class MemoryShare implements AutoCloseable {

  private final MemoryBudget budget;
  private volatile long usedBytes;
  private volatile long collectionBytes;
  private volatile long nativeBytes;
  private volatile boolean borrows = true;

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
    return mine(all, budget.sum(share -> share.usedBytes) - usedBytes);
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

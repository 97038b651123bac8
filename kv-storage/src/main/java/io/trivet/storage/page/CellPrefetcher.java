package io.trivet.storage.page;

import org.jspecify.annotations.Nullable;

/// Brings the cells of several look-ups into the processor's cache. One look-up waits for branch,
/// leaf, slot and body in a row; here each step is taken for all of them, so that their misses
/// overlap.
///
/// Threads: one, which holds the slots of the trees. Used once: a young object takes references
/// without the collector's fence.
public final class CellPrefetcher {
  private final @Nullable Node[] leaves;
  private final long[] keys;
  private int count;

  public CellPrefetcher(int mostCells) {
    leaves = new Node[mostCells];
    keys = new long[mostCells];
  }

  /// Notes a look-up of this sort key.
  public void add(PageTree tree, long key) {
    keys[count] = key;
    leaves[count++] = tree.peek(key, Cell.NO_BYTES);
  }

  /// Returns a sum of what it has read, which is to be kept: else the compiler leaves the reads
  /// out.
  public int fetch() {
    int read = 0;
    for (int i = 0; i < count; i++) {
      if (leaves[i] instanceof Leaf leaf && !leaf.isCold()) {
        read += leaf.cells().touchSlots(leaf.estimate(keys[i]));
      }
    }
    for (int i = 0; i < count; i++) {
      if (leaves[i] instanceof Leaf leaf && !leaf.isCold()) {
        read += leaf.cells().touchBody(keys[i], leaf.estimate(keys[i]));
      }
    }
    return read;
  }
}

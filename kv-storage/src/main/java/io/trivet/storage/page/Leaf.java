package io.trivet.storage.page;

import org.jspecify.annotations.Nullable;

/// A page with cells.
public final class Leaf extends Node {
  private @Nullable Cells cells;

  /// Whether [TreeRepair] will look at it.
  boolean isQueued;

  /// A leaf without content yet.
  Leaf(PageTree tree) {
    super(tree);
  }

  /// A new leaf with these cells, which has no parent yet.
  static Leaf of(PageTree tree, Cells cells) {
    Leaf leaf = new Leaf(tree);
    leaf.cells = cells;
    leaf.count = cells.count();
    leaf.changed();
    return leaf;
  }

  /// A new leaf with room for so many bytes.
  static Leaf empty(PageTree tree, int bytes) {
    return of(tree, new Cells(tree.memory(), tree.keyBytes(), bytes));
  }

  /// @throws IllegalStateException if it is cold or dropped: nobody may take that for empty
  Cells cells() {
    if (cells == null) {
      throw new IllegalStateException("a page is used that is " + state);
    }
    return cells;
  }

  /// The bytes of its cells, wherever they are.
  int usedBytes() {
    return cells == null ? storedBytes : cells.usedBytes();
  }

  /// As [Cells#search].
  int search(long key, byte[] name) {
    return cells().search(key, name, estimate(key));
  }

  /// Reads the memory that a search for this key will need; the result only keeps the reads alive.
  public int touch(long key) {
    return cells().touch(key, estimate(key));
  }

  /// About where a key is among evenly spread keys of 4 bytes, which hashes are; else -1.
  private int estimate(long key) {
    Branch above = parent;
    if (tree.keyBytes() != Integer.BYTES) {
      return -1;
    }
    if (above == null) {
      return (int) ((key * count) >>> Integer.SIZE);
    }
    boolean isLast = index == above.width() - 1;
    if ((index == 0 || isLast) && above.parent != null) {
      return -1;
    }
    long low = index == 0 ? 0 : above.key(index);
    long high = isLast ? 1L << Integer.SIZE : above.key(index + 1);
    return (int) ((float) (key - low) * count / (high - low + 1));
  }

  /// The number of cells before it.
  int firstRank() {
    int rank = 0;
    Node node = this;
    for (Branch above = parent; above != null; node = above, above = above.parent) {
      rank += above.rankOf(node.index);
    }
    return rank;
  }

  @Override
  int height() {
    return 0;
  }

  @Override
  void load(byte[] row) {
    cells = Cells.ofRow(tree.memory(), tree.keyBytes(), row, count);
  }

  @Override
  void unload() {
    if (cells != null) {
      cells.free();
      cells = null;
    }
  }
}

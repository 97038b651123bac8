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

  /// About where a key is if the keys are spread evenly between the separators, as hashes always
  /// are and scores mostly; -1 if the separators do not tell.
  int estimate(long key) {
    Branch above = parent;
    boolean isHashed = tree.keyBytes() == Integer.BYTES;
    if (above == null) {
      return isHashed ? (int) ((key * count) >>> Integer.SIZE) : -1;
    }
    int index = index();
    boolean isLast = index == above.width() - 1;
    if ((index == 0 || isLast) && (!isHashed || above.parent != null)) {
      return -1;
    }
    long low = index == 0 ? 0 : above.key(index);
    long span = (isLast ? 1L << Integer.SIZE : above.key(index + 1)) - low;
    return span <= 0 ? -1 : (int) ((float) (key - low) * count / span);
  }

  /// The number of cells before it.
  int firstRank() {
    int rank = 0;
    Node node = this;
    for (Branch above = parent; above != null; node = above, above = above.parent) {
      rank += above.rankOf(node.index());
    }
    return rank;
  }

  @Override
  int height() {
    return 0;
  }

  @Override
  Node forkContent(PageTree target) {
    Leaf fork = new Leaf(target);
    fork.cells = cells().shareWith(target.memory());
    if (isQueued) {
      target.repair().queue(fork);
    }
    return fork;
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

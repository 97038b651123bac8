package io.trivet.storage.page;

import java.util.Arrays;

/// Inserts cells and pages, and splits the nodes that become too large. It reads no page.
final class TreeGrowth {
  /// A branch also splits when its separators take as much as so many leaves.
  private static final int NAME_LEAVES = 4;

  private TreeGrowth() {}

  /// Inserts a cell before the one at an index of a leaf.
  static void insert(Leaf into, int at, long key, byte[] name, byte[] payload, long number) {
    Leaf leaf = into;
    int index = at;
    int bytes = leaf.cells().bytesOf(name, payload, number);
    while (!leaf.cells().accepts(bytes)) {
      int point = splitPoint(leaf, index, bytes);
      if (point == 0) {
        leaf = addBefore(leaf, key, name, bytes);
      } else if (point == leaf.count) {
        leaf = addBehind(leaf, key, name, bytes);
        index = 0;
      } else {
        Leaf right = split(leaf, point);
        if (index > point || (index == point && belongsTo(right, key, name))) {
          leaf = right;
          index -= point;
        }
      }
    }
    leaf.cells().insert(index, key, name, payload, number);
    leaf.addCount(1);
    leaf.changed();
    leaf.tree.addBytes(bytes);
  }

  /// A large cell gets a leaf of its own, and cells that come in order leave full leaves behind.
  private static int splitPoint(Leaf leaf, int index, int bytes) {
    boolean isAtEdge = (index == 0 || index == leaf.count) && leaf.isAtEdge(index == 0);
    return isAtEdge || leaf.count == 1 || bytes > leaf.tree.memory().limits().leafBytes() / 2
        ? index
        : leaf.count / 2;
  }

  private static Leaf addBefore(Leaf leaf, long key, byte[] name, int bytes) {
    Leaf added = Leaf.empty(leaf.tree, roomFor(leaf, bytes));
    Branch parent = parentOf(leaf);
    long formerKey = parent.key(leaf.index());
    byte[] formerName = parent.name(leaf.index());
    long firstKey = leaf.cells().key(0);
    parent.separate(
        leaf.index(),
        firstKey,
        isTied(leaf, key, firstKey) ? separator(name, leaf.cells().name(0)) : Cell.NO_BYTES);
    link(parent, leaf.index(), added, formerKey, formerName);
    return added;
  }

  private static Leaf addBehind(Leaf leaf, long key, byte[] name, int bytes) {
    Leaf added = Leaf.empty(leaf.tree, roomFor(leaf, bytes));
    int last = leaf.count - 1;
    byte[] separator =
        isTied(leaf, leaf.cells().key(last), key)
            ? separator(leaf.cells().name(last), name)
            : Cell.NO_BYTES;
    link(parentOf(leaf), leaf.index() + 1, added, key, separator);
    return added;
  }

  /// The new leaf at the end of a long tree will fill up too, and is spared the copies of growing.
  private static int roomFor(Leaf neighbour, int bytes) {
    int limit = neighbour.tree.memory().limits().leafBytes();
    return bytes < limit / 2 && neighbour.tree.bytes() > 8L * limit && neighbour.count > 1
        ? limit
        : Math.min(bytes, limit);
  }

  private static Leaf split(Leaf leaf, int point) {
    Cells cells = leaf.cells();
    long key = cells.key(point);
    byte[] separator =
        isTied(leaf, cells.key(point - 1), key)
            ? separator(cells.name(point - 1), cells.name(point))
            : Cell.NO_BYTES;
    Branch parent = parentOf(leaf);
    Leaf right = Leaf.of(leaf.tree, cells.split(point));
    leaf.addCount(-right.count);
    leaf.changed();
    link(parent, leaf.index() + 1, right, key, separator);
    return right;
  }

  /// Whether a cell between the halves of a leaf that has just split is not below the separator.
  private static boolean belongsTo(Leaf right, long key, byte[] name) {
    return right.tree.keyBytes() > 0 && right.equals(right.tree.peek(key, name));
  }

  private static boolean isTied(Leaf leaf, long key, long otherKey) {
    return leaf.tree.keyBytes() > 0 && key == otherKey;
  }

  /// The shortest prefix of a name that is greater than a lesser name.
  private static byte[] separator(byte[] lesser, byte[] name) {
    return Arrays.copyOf(name, Arrays.mismatch(lesser, name) + 1);
  }

  /// Inserts a node into a tree without sort keys, below as many new branches as its height needs.
  static void link(Branch parent, int child, Node node) {
    Node top = node;
    while (top.height() + 1 < parent.height()) {
      top = Branch.over(top);
    }
    link(parent, child, top, 0, Cell.NO_BYTES);
  }

  private static void link(Branch parent, int child, Node node, long key, byte[] name) {
    parent.insert(child, node, key, name);
    if (isOverfull(parent.tree, parent.width(), parent.nameBytes())) {
      Branch above = parentOf(parent);
      Branch right = new Branch(parent.tree, parent.height());
      parent.moveTo(right, parent.width() / 2);
      long rightKey = right.key(0);
      byte[] rightName = right.name(0);
      right.separate(0, 0, Cell.NO_BYTES);
      link(above, parent.index() + 1, right, rightKey, rightName);
    }
  }

  /// Whether a branch with so many children and bytes of separators must split.
  static boolean isOverfull(PageTree tree, int width, long nameBytes) {
    PageLimits limits = tree.memory().limits();
    return width > limits.fanout()
        || (width >= 4 && nameBytes > (long) NAME_LEAVES * limits.leafBytes());
  }

  /// The root gets a parent, which is the root then.
  private static Branch parentOf(Node node) {
    Branch parent = node.parent;
    if (parent == null) {
      parent = Branch.over(node);
      node.tree.root(parent);
    }
    return parent;
  }
}

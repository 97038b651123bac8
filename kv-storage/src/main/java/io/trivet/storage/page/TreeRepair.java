package io.trivet.storage.page;

import io.trivet.storage.Invariant;
import java.util.ArrayList;
import java.util.List;

/// Shrinks a tree between transactions: frees the pages that were cut off, removes empty nodes, and
/// merges small ones with a neighbour that is in memory. It reads no page.
final class TreeRepair {
  private static final int QUEUE_LEAVES = 4;

  private final PageTree tree;
  private final List<Leaf> shrunk = new ArrayList<>(0);
  private final List<Node> detached = new ArrayList<>(0);

  TreeRepair(PageTree tree) {
    this.tree = tree;
  }

  /// A leaf has lost a cell.
  void shrunk(Leaf leaf) {
    if (!leaf.isQueued && (isSmall(leaf) || leaf.cells().isSparse()) && !isDraining(leaf)) {
      queue(leaf);
    }
  }

  /// The next repair looks at this leaf.
  void queue(Leaf leaf) {
    leaf.isQueued = true;
    shrunk.add(leaf);
  }

  /// Pops soon empty the leaf at an end of a long queue, which is not worth merging or moving.
  private boolean isDraining(Leaf leaf) {
    return leaf.count > 0
        && tree.keyBytes() != Integer.BYTES
        && tree.bytes() > (long) QUEUE_LEAVES * tree.memory().limits().leafBytes()
        && leaf.isAtEdge(leaf.index() == 0);
  }

  /// A node has been cut off, all of whose branches are in memory.
  void detached(Node node) {
    detached.add(node);
  }

  /// The node that was cut off last is put back.
  void attached(Node node) {
    Invariant.check(node.equals(detached.removeLast()), "pages put back out of turn", node.id, 0);
  }

  /// The nodes that are cut off and not freed yet.
  List<Node> detachedNodes() {
    return detached;
  }

  boolean isDue() {
    return !shrunk.isEmpty() || !detached.isEmpty();
  }

  void run() {
    while (!detached.isEmpty()) {
      delete(detached.removeLast());
    }
    while (!shrunk.isEmpty()) {
      Leaf leaf = shrunk.removeLast();
      leaf.isQueued = false;
      if (leaf.state != Node.State.DROPPED) {
        repair(leaf);
      }
      if (leaf.state != Node.State.DROPPED && leaf.cells().isSparse()) {
        leaf.cells().shrink();
      }
    }
    lowerRoot();
  }

  private void repair(Node node) {
    Branch parent = node.parent;
    if (parent == null) {
      return;
    }
    if (node instanceof Branch branch ? branch.width() == 0 : node.count == 0) {
      parent.remove(node);
      delete(node);
      repair(parent);
    } else if (isSmall(node) && (merge(parent, node.index()) || merge(parent, node.index() + 1))) {
      repair(parent);
    }
  }

  private boolean isSmall(Node node) {
    PageLimits limits = tree.memory().limits();
    return node instanceof Branch branch
        ? branch.width() <= Math.max(1, limits.fanout() / 4)
        : ((Leaf) node).usedBytes() < limits.leafBytes() / 4;
  }

  /// Merges a child into the one before it, if both are in memory and leave a quarter free.
  private boolean merge(Branch parent, int child) {
    if (child == 0 || child == parent.width()) {
      return false;
    }
    Node left = parent.resident(child - 1);
    Node right = parent.resident(child);
    if (left instanceof Leaf first && right instanceof Leaf second) {
      if ((long) first.usedBytes() + second.usedBytes()
          > tree.memory().limits().leafBytes() * 3L / 4) {
        return false;
      }
      first.cells().absorb(second.cells());
      first.addCount(second.count);
      first.changed();
      tree.addBytes(second.usedBytes()); // its deletion subtracts them
    } else if (left instanceof Branch first && right instanceof Branch second) {
      long nameBytes = first.nameBytes() + second.nameBytes() + parent.name(child).length;
      if (TreeGrowth.isOverfull(tree, (first.width() + second.width()) * 4 / 3, nameBytes)) {
        return false;
      }
      second.separate(0, parent.key(child), parent.name(child));
      second.moveTo(first, 0);
    } else {
      return false;
    }
    parent.remove(right);
    delete(right);
    return true;
  }

  private void lowerRoot() {
    while (tree.root() instanceof Branch root && root.width() <= 1) {
      Node child = root.width() == 0 ? Leaf.empty(tree, 0) : root.resident(0);
      if (child == null) {
        return;
      }
      if (child.parent != null) {
        root.remove(child);
      }
      tree.root(child);
      delete(root);
    }
  }

  /// Frees a node that has no parent, with all below it, and has their rows deleted.
  private void delete(Node node) {
    if (node instanceof Branch branch) {
      Invariant.check(!branch.isCold(), "a cold branch is deleted", node.id, node.count);
      for (int child = 0; child < branch.width(); child++) {
        delete(branch.node(child));
      }
    } else if (node instanceof Leaf leaf) {
      tree.addBytes(-leaf.usedBytes());
      tree.cache().addCold(leaf.isCold() ? -1 : 0);
    }
    tree.pages().rows().deleted(node.id);
    node.drop();
  }
}

package io.trivet.storage.page;

import java.util.List;

/// Whole pages that [PageTree#cut] has taken off one end of a tree.
public final class Cut {
  private final PageTree tree;
  private final boolean isFirst;
  private final List<Node> nodes; // the outermost first
  private final int cells;

  Cut(PageTree tree, boolean isFirst, List<Node> nodes, int cells) {
    this.tree = tree;
    this.isFirst = isFirst;
    this.nodes = nodes;
    this.cells = cells;
  }

  /// The number of their cells.
  public int cells() {
    return cells;
  }

  /// Puts them back at their end, before the next [PageSet#repair]. That needs no cold page.
  public void putBack() {
    for (Node node : nodes.reversed()) {
      Branch branch = (Branch) tree.root();
      while (branch.height() > node.height() + 1
          && branch.resident(isFirst ? 0 : branch.width() - 1) instanceof Branch edge) {
        branch = edge;
      }
      tree.repair().attached(node);
      TreeGrowth.link(branch, isFirst ? 0 : branch.width(), node);
    }
  }
}

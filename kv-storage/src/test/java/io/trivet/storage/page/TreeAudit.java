package io.trivet.storage.page;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.page.Node.State;

/// Checks the invariants of the nodes in memory of a repaired [PageSet] with one tree.
final class TreeAudit {
  private int cold;
  private int changed;

  private TreeAudit() {}

  static void check(PageSet pages) {
    TreeAudit audit = new TreeAudit();
    audit.check(pages.tree(0).root());
    assertThat(pages.cache().coldCount()).as("cold pages").isEqualTo(audit.cold);
    assertThat(pages.cache().changedCount()).as("changed pages").isEqualTo(audit.changed);
  }

  private void check(Node node) {
    changed += node.state == State.CHANGED ? 1 : 0;
    require(node.state != State.DROPPED && !node.isPinned(), "dropped or pinned");
    require(node.parent == null || node.count > 0, "empty");
    PageLimits limits = node.tree.pages().limits();
    switch (node) {
      case Leaf leaf -> {
        require(leaf.cells().count() == leaf.count, "count of a leaf");
        require(leaf.count <= 1 || leaf.usedBytes() <= limits.leafBytes(), "too large");
      }
      case Branch branch -> {
        require(branch.width() <= limits.fanout(), "too wide");
        long cells = 0;
        for (int child = 0; child < branch.width(); child++) {
          cells += branch.count(child);
          checkChild(branch, child);
        }
        require(cells == branch.count, "count of a branch");
      }
    }
  }

  private void checkChild(Branch branch, int child) {
    Node node = branch.nodeIfAny(child);
    if (node != null) {
      require(node.parent == branch && node.index() == child, "link to the parent");
      require(node.count == branch.count(child), "count in the parent");
      require(node.height() == branch.height() - 1, "height");
      require(node.state != State.CHANGED || branch.state == State.CHANGED, "unchanged parent");
    }
    if (node == null || node.isCold()) {
      cold++;
    } else {
      check(node);
    }
  }

  private static void require(boolean holds, String fault) {
    if (!holds) {
      throw new AssertionError("a node is wrong: " + fault);
    }
  }
}

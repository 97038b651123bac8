package io.trivet.storage.page;

/// Has the allocator move the native leaves of page sets where that frees memory, in bounded steps.
///
/// It goes on by rank, so leaves that change between two steps may be missed or met twice.
///
/// Threads: one, under the slot's lock.
public final class LeafCompaction {
  private int tree;
  private long rank;
  private int left;

  /// Looks at about so many pages, from where the last step has ended.
  ///
  /// @return how many; fewer than `most` at the end, and the next step begins anew
  public int step(PageSet pages, int most) {
    left = most;
    for (; tree < pages.treeCount(); tree++, rank = 0) {
      if (!walk(pages.tree(tree).root(), 0)) {
        return most;
      }
    }
    restart();
    return Math.clamp(most - left, 0, most - 1);
  }

  /// The next step is for another page set.
  public void restart() {
    tree = 0;
    rank = 0;
  }

  /// Returns false if the step has ended in the node, whose first cell has this rank.
  private boolean walk(Node node, long firstRank) {
    if (left <= 0) {
      return false;
    }
    if (node instanceof Leaf leaf) {
      leaf.cells().compact();
    } else if (node instanceof Branch branch) {
      long first = firstRank;
      for (int child = 0; child < branch.width(); first += branch.count(child++)) {
        Node below = branch.resident(child);
        if (below != null && first + below.count > rank && !walk(below, first)) {
          return false;
        }
      }
    }
    rank = firstRank + node.count;
    left--;
    return true;
  }
}

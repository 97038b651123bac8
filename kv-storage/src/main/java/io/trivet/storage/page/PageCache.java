package io.trivet.storage.page;

import io.trivet.storage.page.Node.State;
import org.jspecify.annotations.Nullable;

/// The states of the nodes of one [PageSet], and which of them leave memory first: the clock
/// algorithm, over only those that the store keeps as they are.
///
/// Checkpoints are numbered by *rounds*. A node that was taken in a round is clean once the caller
/// says that this round is durable.
final class PageCache {
  /// The oldest of each circular list.
  private @Nullable Node taken;

  private @Nullable Node evictable;
  private int evictableCount;
  private int changedCount;

  /// The cold children of branches in memory, and cold roots.
  private int coldCount;

  int changedCount() {
    return changedCount;
  }

  int coldCount() {
    return coldCount;
  }

  void addCold(int pages) {
    coldCount += pages;
  }

  /// Changes the state of a node.
  void enter(Node node, State state) {
    switch (node.state) {
      case COLD, CLEAN -> {
        evictable = without(evictable, node);
        evictableCount--;
      }
      case TAKEN -> taken = without(taken, node);
      case CHANGED -> changedCount--;
      case DROPPED -> {}
    }
    node.state = state;
    switch (state) {
      case COLD, CLEAN -> {
        evictable = with(evictable, node);
        evictableCount++;
      }
      case TAKEN -> taken = with(taken, node);
      case CHANGED -> changedCount++;
      case DROPPED -> {}
    }
  }

  /// Gives a cold node the value of its row.
  ///
  /// @throws CorruptPageException if that is not its content
  void load(Node node, byte @Nullable [] row) {
    node.load(node.ref().verified(row));
    coldCount += (node instanceof Branch branch ? branch.width() : 0) - 1;
    node.isReferenced = true;
    enter(node, State.CLEAN);
  }

  /// The number of nodes that are cold, or stored as they are up to this round.
  int evictableCount(int durableRound) {
    while (taken != null && taken.round <= durableRound) {
      enter(taken, State.CLEAN);
    }
    return evictableCount;
  }

  /// Counts the nodes that a later round than this one has taken as changed again.
  void retake(int durableRound) {
    var _ = evictableCount(durableRound);
    while (taken != null) {
      taken.changed();
    }
  }

  /// Evicts nodes until the memory is down to so many bytes, or none is left that may go.
  void evictDownTo(PageMemory memory, long bytes, int durableRound) {
    // One turn clears the references, one evicts the leaves, and one the branches above them.
    long steps = 3L * evictableCount(durableRound);
    for (; steps > 0 && evictable != null; steps--) {
      Node node = evictable;
      evictable = node.next;
      if (node.isReferenced) {
        node.isReferenced = false;
      } else if (evict(node) && memory.heapBytes() + memory.nativeBytes() <= bytes) {
        return;
      }
    }
  }

  /// Evicts a node if it is cold or clean and nobody needs it; returns whether it did.
  boolean evict(Node node) {
    Branch parent = node.parent;
    if (parent == null || node.isPinned() || !(node.isCold() || node.state == State.CLEAN)) {
      return false;
    }
    if (!node.isCold()) {
      if (node instanceof Branch branch && isNeeded(branch)) {
        return false;
      }
      coldCount += 1 - (node instanceof Branch branch ? branch.width() : 0);
    }
    parent.forgetNode(node);
    node.drop();
    return true;
  }

  /// A list keeps the branches at its ends, below which a push adds leaves without a read.
  private static boolean isNeeded(Branch branch) {
    for (int child = 0; child < branch.width(); child++) {
      if (branch.nodeIfAny(child) != null) {
        return true;
      }
    }
    return branch.tree.keyBytes() == 0 && (branch.isAtEdge(true) || branch.isAtEdge(false));
  }

  private static Node with(@Nullable Node oldest, Node node) {
    Node first = oldest == null ? node : oldest;
    Node last = first.previous == null ? node : first.previous;
    node.previous = last;
    node.next = first;
    last.next = node;
    first.previous = node;
    return first;
  }

  private static @Nullable Node without(@Nullable Node oldest, Node node) {
    Node before = node.previous;
    Node behind = node.next;
    node.previous = null;
    node.next = null;
    if (before == null || behind == null || behind.equals(node)) {
      return null;
    }
    before.next = behind;
    behind.previous = before;
    return node.equals(oldest) ? behind : oldest;
  }
}

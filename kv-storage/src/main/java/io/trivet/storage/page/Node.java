package io.trivet.storage.page;

import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;
import org.jspecify.annotations.Nullable;

/// A page of a [PageTree]. A cold page has a node only while somebody may wait for it.
///
/// Invariants: the parent of a node that is not cold is not cold; that of a changed node is
/// changed.
abstract sealed class Node implements Page permits Branch, Leaf {
  /// Where its content is.
  enum State {
    /// Only in the store.
    COLD,
    /// Only in memory.
    CHANGED,
    /// A checkpoint has taken it, and the store may not keep it yet.
    TAKEN,
    /// In both.
    CLEAN,
    /// Nowhere: it is no part of a tree any more.
    DROPPED
  }

  /// The id of a page that has never had a row.
  static final long NO_ID = 0;

  static final int OBJECT_BYTES = 72;

  private static final AtomicIntegerFieldUpdater<Node> PINS =
      AtomicIntegerFieldUpdater.newUpdater(Node.class, "pins");

  final PageTree tree;
  @Nullable Branch parent;

  /// Its [#index] plus its parent's [Branch#firstPosition]; it may overflow.
  int position;

  /// The cells in and below it.
  int count;

  /// As in [PageRef], from when it was last taken or read.
  long id = NO_ID;

  int storedBytes;
  int checksum;

  /// These belong to [PageCache].
  State state = State.DROPPED;

  int round;
  boolean isReferenced;
  @Nullable Node previous;
  @Nullable Node next;

  private volatile int pins;

  Node(PageTree tree) {
    this.tree = tree;
    tree.memory().addHeap(OBJECT_BYTES);
  }

  /// A node for a stored page, at so many levels above the leaves.
  static Node cold(PageTree tree, int height, PageRef ref) {
    Node node = height == 0 ? new Leaf(tree) : new Branch(tree, height);
    node.id = ref.id();
    node.count = ref.count();
    node.storedBytes = ref.bytes();
    node.checksum = ref.checksum();
    tree.cache().enter(node, State.COLD);
    return node;
  }

  /// The same node, with all below it, for a fork of its tree. Pages that the store may not keep
  /// yet count as changed there.
  final Node fork(PageTree target) {
    if (isCold()) {
      return cold(target, height(), ref());
    }
    Node fork = forkContent(target);
    fork.id = id;
    fork.count = count;
    fork.storedBytes = storedBytes;
    fork.checksum = checksum;
    target.cache().enter(fork, state == State.CLEAN ? State.CLEAN : State.CHANGED);
    return fork;
  }

  /// A node of another tree with its content, which is in memory.
  abstract Node forkContent(PageTree target);

  /// The levels between it and the leaves, itself included; 0 for a leaf.
  abstract int height();

  /// Takes its content from its row.
  ///
  /// @throws CorruptPageException if that is not its content; it stays cold then
  abstract void load(byte[] row);

  /// Frees its content.
  abstract void unload();

  /// Frees it for good; its children are the caller's.
  final void drop() {
    unload();
    tree.cache().enter(this, State.DROPPED);
    tree.memory().addHeap(-OBJECT_BYTES);
  }

  /// Which of its parent's children it is; 0 without a parent.
  final int index() {
    return parent == null ? 0 : position - parent.firstPosition();
  }

  final PageRef ref() {
    return new PageRef(id, count, storedBytes, checksum);
  }

  final boolean isCold() {
    return state == State.COLD;
  }

  /// Notes that its row must be written again, and with it those above, which have its checksum.
  final void changed() {
    for (Node node = this; node != null && node.state != State.CHANGED; node = node.parent) {
      tree.cache().enter(node, State.CHANGED);
    }
  }

  /// Counts cells that were added in or below it.
  final void addCount(int cells) {
    count += cells;
    Node node = this;
    for (Branch above = parent; above != null; node = above, above = above.parent) {
      above.addCount(node.index(), cells);
    }
  }

  /// Whether nothing of the tree is before it, or else behind it.
  final boolean isAtEdge(boolean isFirst) {
    Node node = this;
    for (Branch above = parent; above != null; node = above, above = above.parent) {
      if (node.index() != (isFirst ? 0 : above.width() - 1)) {
        return false;
      }
    }
    return true;
  }

  final boolean isPinned() {
    return pins > 0;
  }

  @Override
  public final void pin() {
    PINS.incrementAndGet(this);
  }

  @Override
  public final void unpin() {
    PINS.decrementAndGet(this);
  }

  @Override
  public final byte[] row() {
    return PageRef.row(id);
  }

  @Override
  public final int bytes() {
    return storedBytes;
  }
}

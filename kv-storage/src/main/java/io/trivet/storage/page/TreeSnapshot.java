package io.trivet.storage.page;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A tree as it was at one moment, to be read once without the slot's lock, with one cold leaf in
/// memory at a time. It shares the native leaves with the tree, which copies one before it next
/// changes it, and must be closed.
///
/// Threads: one.
public final class TreeSnapshot implements AutoCloseable {
  /// A leaf in memory, or else a cold page.
  private record Part(@Nullable Cells cells, int height, PageRef ref) {}

  private final PageMemory memory;
  private final int keyBytes;
  private final Deque<Part> parts = new ArrayDeque<>();
  private final Cell cell = new Cell();

  /// Takes it, under the slot's lock.
  public TreeSnapshot(PageTree tree) {
    this.memory = new PageMemory(tree.memory().limits());
    this.keyBytes = tree.keyBytes();
    add(tree.root());
  }

  private void add(Node node) {
    if (node.isCold()) {
      parts.add(new Part(null, node.height(), node.ref()));
    } else if (node instanceof Leaf leaf) {
      parts.add(new Part(leaf.cells().share(memory), 0, leaf.ref()));
    } else if (node instanceof Branch branch) {
      for (int child = 0; child < branch.width(); child++) {
        Node below = branch.nodeIfAny(child);
        if (below == null) {
          parts.add(new Part(null, branch.height() - 1, branch.ref(child)));
        } else {
          add(below);
        }
      }
    }
  }

  /// Shows the cells of the next leaf; returns false if there is none.
  ///
  /// @param source the rows as the store had them when the snapshot was taken
  /// @throws CorruptPageException if a row is missing or wrong
  public <X extends Exception> boolean nextLeaf(RowSource<X> source, Consumer<Cell> visitor)
      throws X {
    for (Part part = parts.poll(); part != null; part = parts.poll()) {
      if (part.cells != null) {
        show(part.cells, visitor);
        return true;
      }
      byte[] row = part.ref.verified(source.read(PageRef.row(part.ref.id())));
      if (part.height == 0) {
        show(Cells.ofRow(memory, keyBytes, row, part.ref.count()), visitor);
        return true;
      }
      for (BranchRow.Child child : BranchRow.decode(row, keyBytes, part.ref.count()).reversed()) {
        parts.push(new Part(null, part.height - 1, child.ref()));
      }
    }
    return false;
  }

  private void show(Cells cells, Consumer<Cell> visitor) {
    try {
      for (int i = 0; i < cells.count(); i++) {
        cells.read(i, cell);
        visitor.accept(cell);
      }
    } finally {
      cells.free();
    }
  }

  @Override
  public void close() {
    for (Part part = parts.poll(); part != null; part = parts.poll()) {
      if (part.cells != null) {
        part.cells.free();
      }
    }
  }
}

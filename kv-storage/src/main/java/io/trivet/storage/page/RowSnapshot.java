package io.trivet.storage.page;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/// The changed rows of a [PageSet] as they were at one moment, for a checkpoint. It must be closed.
///
/// Taking them in parts under the slot's lock would not end: one changed element dirties a whole
/// leaf, so commands dirty bytes faster than a disk takes them. Instead it shares the changed
/// leaves with the trees, which copy one before they next change it, and encodes them without the
/// lock.
///
/// It uses shadow paging: a changed page goes to the one of its two rows that the stored tree does
/// not use. So only the header and the deletions must be written atomically.
///
/// A leaf's checksum is known only then. It goes into the row of the parent, which comes later, and
/// into the node: nobody else needs it there before the round is durable.
///
/// Threads: the checkpoint's. It is filled under the slot's lock.
public final class RowSnapshot implements AutoCloseable {
  private sealed interface Row {}

  private record LeafRow(long id, Node node, Cells cells) implements Row {}

  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record ParentRow(long id, Node node, byte[] value, List<Gap> gaps) implements Row {}

  /// Where the checksum of a changed child belongs.
  private record Gap(int at, Node child) {}

  private final PageMemory unmetered;
  private final PageRows source;
  private final int round;
  private final Queue<byte[]> deleted = new ArrayDeque<>();
  private final Queue<Row> rows = new ArrayDeque<>();
  private final List<Node> roots = new ArrayList<>(2);
  private @Nullable HeaderRow header;
  private long bytes;

  RowSnapshot(PageLimits limits, PageRows source, int round) {
    this.unmetered = new PageMemory(limits);
    this.source = source;
    this.round = round;
    source.takeDeleted(Long.MAX_VALUE, (name, _) -> deleted.add(name));
    bytes = (long) RowSink.ROW_BYTES * deleted.size();
  }

  /// Takes the changed pages of the next tree.
  void addTree(Node root) {
    roots.add(root);
    if (root.state == Node.State.CHANGED) {
      add(root);
    }
  }

  private void add(Node node) {
    if (node.id != Node.NO_ID) {
      deleted.add(PageRef.row(node.id));
      node.id = PageRef.otherRow(node.id);
    }
    switch (node) {
      case Leaf leaf -> {
        source.taken(leaf, leaf.usedBytes(), round);
        rows.add(new LeafRow(leaf.id, leaf, leaf.cells().share(unmetered)));
      }
      case Branch branch -> addBranch(branch);
    }
    bytes += (long) RowSink.ROW_BYTES + node.storedBytes;
  }

  private void addBranch(Branch branch) {
    List<Node> changed = new ArrayList<>();
    for (int child = 0; child < branch.width(); child++) {
      Node below = branch.nodeIfAny(child);
      if (below != null && below.state == Node.State.CHANGED) {
        add(below);
        changed.add(below);
      }
    }
    int[] checksumsAt = new int[branch.width()];
    byte[] value = BranchRow.encode(branch, branch.tree.keyBytes(), checksumsAt);
    source.taken(branch, value.length, round);
    List<Gap> gaps =
        changed.stream().map(child -> new Gap(checksumsAt[child.index()], child)).toList();
    rows.add(new ParentRow(branch.id, branch, value, gaps));
  }

  /// Takes the header, after all trees.
  void addHeader(HeaderRow row) {
    header = row;
  }

  /// About the bytes of all its rows.
  public long bytes() {
    return bytes;
  }

  /// Shows the next page; returns false if there is none. Nothing refers to its row yet.
  public boolean nextPage(RowSink sink) {
    Row row = rows.poll();
    if (row != null) {
      show(row, sink);
    }
    return row != null;
  }

  /// Shows the next page, else the next deletion, else the header; returns false if none is left.
  public boolean next(RowSink sink) {
    if (!rows.isEmpty()) {
      show(rows.remove(), sink);
    } else if (!deleted.isEmpty()) {
      sink.row(deleted.remove(), null);
    } else if (header != null) {
      sink.row(Cell.NO_BYTES, withChecksums(header).encode());
      header = null;
    } else {
      return false;
    }
    return true;
  }

  private static void show(Row row, RowSink sink) {
    switch (row) {
      case LeafRow leaf -> {
        byte[] value = leaf.cells.toRow();
        leaf.cells.free();
        show(leaf.id, leaf.node, value, sink);
      }
      case ParentRow parent -> {
        for (Gap gap : parent.gaps) {
          PageBytes.putFixed(parent.value, 0, gap.at, Integer.BYTES, gap.child.checksum);
        }
        show(parent.id, parent.node, parent.value, sink);
      }
    }
  }

  private static void show(long id, Node node, byte[] value, RowSink sink) {
    node.checksum = PageRef.checksum(value);
    sink.row(PageRef.row(id), value);
  }

  private HeaderRow withChecksums(HeaderRow row) {
    List<HeaderRow.Root> tops = new ArrayList<>();
    for (int i = 0; i < roots.size(); i++) {
      HeaderRow.Root top = row.roots().get(i);
      PageRef ref =
          new PageRef(top.ref().id(), top.ref().count(), top.ref().bytes(), roots.get(i).checksum);
      tops.add(new HeaderRow.Root(top.keyBytes(), top.height(), top.bytes(), ref));
    }
    return new HeaderRow(row.limits(), row.seed(), row.nextId(), row.note(), tops);
  }

  /// Frees the leaves that were not shown. If there are any, the trees must not be used any more.
  @Override
  public void close() {
    for (Row row = rows.poll(); row != null; row = rows.poll()) {
      if (row instanceof LeafRow leaf) {
        leaf.cells.free();
      }
    }
  }
}

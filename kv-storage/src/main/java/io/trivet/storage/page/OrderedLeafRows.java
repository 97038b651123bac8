package io.trivet.storage.page;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/// Stores a tree without its branches, as releases before peer version 3 store a list: each leaf is
/// a row, and the ids ascend with the leaves. No page can be evicted then.
public final class OrderedLeafRows {
  private static final long FIRST_ID = 1L << 62;
  private static final long ID_GAP = 1L << 20;

  private OrderedLeafRows() {}

  /// Gives each new leaf an id between those of its neighbours.
  ///
  /// @return false if there is no room for one: then [PageSet#forgetRows] makes some
  public static boolean assignIds(PageSet pages) {
    pages.repair();
    List<Leaf> leaves = leaves(pages);
    for (int from = 0, to = 0; from < leaves.size(); from = ++to) {
      while (to < leaves.size() && leaves.get(to).id == Node.NO_ID) {
        to++;
      }
      long room = ID_GAP * (to - from + 1L);
      long high = to < leaves.size() ? leaves.get(to).id : 0;
      long low = from > 0 ? leaves.get(from - 1).id : high == 0 ? FIRST_ID : high - room;
      long gap = high == 0 ? ID_GAP : (high - low) / (to - from + 1);
      if (from < to && (gap == 0 || low < 0 || low > Long.MAX_VALUE - room)) {
        return false;
      }
      for (int i = from; i < to; i++) {
        leaves.get(i).id = low + gap * (i - from + 1);
      }
    }
    return true;
  }

  /// As [PageSet#takeRows], after [#assignIds].
  ///
  /// @param encoder makes a row's value of what its argument shows: the cells of one leaf
  public static boolean take(
      PageSet pages, long bytes, Function<Consumer<Consumer<Cell>>, byte[]> encoder, RowSink sink) {
    long left = pages.rows().takeDeleted(Math.max(1, bytes), sink);
    Cell cell = new Cell();
    for (Leaf leaf : leaves(pages)) {
      if (left > 0 && leaf.state == Node.State.CHANGED) {
        byte[] row =
            encoder.apply(visitor -> {
              for (int i = 0; i < leaf.count; i++) {
                visitor.accept(new Position(leaf, i).read(cell));
              }
            });
        leaf.round = Integer.MAX_VALUE;
        pages.cache().enter(leaf, Node.State.TAKEN);
        sink.row(leaf.row(), row);
        left -= RowSink.ROW_BYTES + row.length;
      }
    }
    return left > 0;
  }

  private static List<Leaf> leaves(PageSet pages) {
    List<Leaf> leaves = new ArrayList<>();
    pages.forEachNode(node -> {
      if (node instanceof Leaf leaf) {
        leaves.add(leaf);
      }
    });
    return leaves;
  }
}

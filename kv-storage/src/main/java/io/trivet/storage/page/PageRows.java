package io.trivet.storage.page;

import java.util.Arrays;

/// Hands the changed pages of one [PageSet] to checkpoints, children before their parents.
final class PageRows {
  private static final long[] NO_IDS = {};

  private final PageMemory memory;
  private final PageCache cache;
  private long nextId;
  private long[] deletedIds = NO_IDS;
  private int deletedCount;

  PageRows(PageMemory memory, PageCache cache, long nextId) {
    this.memory = memory;
    this.cache = cache;
    this.nextId = nextId;
  }

  /// No page has this id or a higher one.
  long nextId() {
    return nextId;
  }

  /// The number of rows that are to be written or deleted.
  int changedCount() {
    return cache.changedCount() + deletedCount;
  }

  /// The row of a page is to be deleted, if it has one.
  void deleted(long id) {
    if (id != Node.NO_ID) {
      if (deletedCount == deletedIds.length) {
        resize(deletedCount + (deletedCount >> 1) + 4);
      }
      deletedIds[deletedCount++] = id;
    }
  }

  /// Has the rows deleted that another's next checkpoint deletes.
  void deleteLike(PageRows other) {
    for (int i = 0; i < other.deletedCount; i++) {
      deleted(other.deletedIds[i]);
    }
  }

  /// No row is stored any more.
  void forget() {
    deletedCount = 0;
    resize(0);
  }

  /// Shows deleted rows, about so many bytes; returns what is left of the bytes.
  long takeDeleted(long bytes, RowSink sink) {
    long left = bytes;
    for (; left > 0 && deletedCount > 0; left -= RowSink.ROW_BYTES) {
      sink.row(PageRef.row(deletedIds[--deletedCount]), null);
    }
    if (deletedCount == 0) {
      resize(0);
    }
    return left;
  }

  /// Shows the changed rows in and below a node, about so many bytes; returns what is left of
  /// those.
  long take(Node node, long bytes, int round, RowSink sink) {
    long left = bytes;
    if (node.state != Node.State.CHANGED) {
      return left;
    }
    for (int child = 0; left > 0 && node instanceof Branch b && child < b.width(); child++) {
      Node below = b.nodeIfAny(child);
      left = below == null ? left : take(below, left, round, sink);
    }
    return left <= 0 ? left : left - RowSink.ROW_BYTES - show(node, round, sink);
  }

  private int show(Node node, int round, RowSink sink) {
    byte[] row =
        switch (node) {
          case Leaf leaf -> leaf.cells().toRow();
          case Branch branch -> BranchRow.encode(branch, node.tree.keyBytes());
        };
    taken(node, node instanceof Leaf leaf ? leaf.usedBytes() : row.length, round);
    node.checksum = PageRef.checksum(row);
    sink.row(node.row(), row);
    return row.length;
  }

  /// A checkpoint has a changed node as it is; its checksum is the caller's.
  void taken(Node node, int storedBytes, int round) {
    node.id = node.id == Node.NO_ID ? nextId++ : node.id;
    node.storedBytes = storedBytes;
    node.round = round;
    cache.enter(node, Node.State.TAKEN);
  }

  private void resize(int capacity) {
    memory.addHeap((long) Long.BYTES * (capacity - deletedIds.length));
    deletedIds = capacity == 0 ? NO_IDS : Arrays.copyOf(deletedIds, capacity);
  }
}

package io.trivet.storage.store;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// A batch that is too large to be in memory at one time, and still becomes visible as a whole, or
/// not at all: the rows of a large collection, which are no state without one another.
///
/// ```
///  'w' | number u32    a part of the batch, as StoreBatch has it
///  'w'                 the number of parts u32 | copy*: from now on the batch counts
///  copy                length u32 | source prefix | length u32 | target prefix
/// ```
///
/// Persistent, big-endian: never change. The parts go into the store as they come, where nobody
/// looks for them. When the last is there, their number is written, they are carried out one after
/// the other, and dropped. A start carries out again what has its number, from the first part on,
/// because parts only put and delete; it drops what has none.
///
/// From manifest format 4 on, a batch may begin with copies of stored rows, which it only names
/// (ADR 0116). They leave the record before the first part is applied, because a part may delete
/// their sources.
///
/// Threads: the checkpoint's, or that of the start.
public final class SpilledBatch {

  private static final byte[] COUNT = {StoreKey.SPILLED};
  private static final byte[] END = StoreKey.behind(COUNT);

  private final CheckpointStore store;
  private final StoreBatch rows = new StoreBatch();
  private int parts;

  public SpilledBatch(CheckpointStore store) {
    this.store = store;
  }

  /// Ends what a crash has left, before anybody reads the store.
  public static void finish(CheckpointStore store) throws StoreException {
    SpilledBatch left = new SpilledBatch(store);
    byte[] count = store.get(COUNT);
    if (count != null) {
      ByteBuffer record = ByteBuffer.wrap(count);
      left.parts = record.getInt();
      List<RowCopy> copies = new ArrayList<>();
      while (record.hasRemaining()) {
        copies.add(RowCopy.read(record, store));
      }
      left.copy(copies, StoreBatch.PART_BYTES, _ -> {});
      left.carryOut();
    } else {
      left.drop();
    }
  }

  public boolean isEmpty() {
    return parts == 0;
  }

  /// Adds the next part, which may be used again after.
  public void add(StoreBatch part) throws StoreException {
    rows.put(part(parts), part);
    write();
    parts++;
  }

  /// The number of parts so far.
  public int parts() {
    return parts;
  }

  /// Only the first `kept` parts will be visible; the next ones follow those.
  public void truncate(int kept) {
    parts = kept;
  }

  /// Makes the copies and then all parts visible, in their order.
  ///
  /// @param copies none has another's source as its target, so that they can be repeated
  /// @param written gets each batch of about `partBytes` of copied rows
  public void complete(List<RowCopy> copies, int partBytes, Consumer<StoreBatch> written)
      throws StoreException {
    writeRecord(copies);
    copy(copies, partBytes, written);
    carryOut();
  }

  private void writeRecord(List<RowCopy> copies) throws StoreException {
    int copyBytes = copies.stream().mapToInt(RowCopy::encodedBytes).sum();
    ByteBuffer record = ByteBuffer.allocate(Integer.BYTES + copyBytes).putInt(parts);
    copies.forEach(copy -> copy.write(record));
    rows.put(COUNT, record.array());
    write();
  }

  private void copy(List<RowCopy> copies, int partBytes, Consumer<StoreBatch> written)
      throws StoreException {
    for (RowCopy copy : copies) {
      for (boolean hasMore = true; hasMore; ) {
        hasMore = copy.next(store, rows, partBytes);
        written.accept(rows);
        write();
      }
    }
    if (!copies.isEmpty()) {
      writeRecord(List.of());
    }
  }

  /// Nothing of it will be visible.
  public void giveUp() {
    parts = 0;
  }

  private void carryOut() throws StoreException {
    for (int i = 0; i < parts; i++) {
      byte[] part = store.get(part(i));
      if (part == null) {
        throw new CorruptStoreException(
            store.describe(), "part %d of %d of a batch is missing".formatted(i, parts), null);
      }
      store.write(StoreBatch.of(part));
    }
    parts = 0;
    rows.deleteRange(COUNT, END);
    write();
  }

  private void drop() throws StoreException {
    boolean isLeft;
    try (StoreCursor cursor = store.cursor(COUNT, END)) {
      isLeft = cursor.next();
    }
    if (isLeft) {
      rows.deleteRange(COUNT, END);
      write();
    }
  }

  private void write() throws StoreException {
    store.write(rows);
    rows.clear();
  }

  private static byte[] part(int number) {
    return ByteBuffer.allocate(1 + Integer.BYTES).put(StoreKey.SPILLED).putInt(number).array();
  }
}

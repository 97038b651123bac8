package io.trivet.storage.snapshot;

import io.trivet.storage.store.CheckpointStore;
import io.trivet.storage.store.StoreBatch;
import io.trivet.storage.store.StoreException;
import io.trivet.storage.store.StoreKey;
import java.nio.ByteBuffer;
import java.util.Arrays;

/// Gathers rows, and gives them to a store by their rank: RocksDB takes a row several times faster
/// right behind the last one. Nothing but speed depends on the ranks.
///
/// Threads: one.
final class RowWindow {

  /// A rank is below two to this power.
  static final int RANK_BITS = 37;

  private static final int PLACE_BITS = Long.SIZE - 1 - RANK_BITS;
  private static final int HEAD_BYTES = 2 * Integer.BYTES;
  private static final int BATCH_BYTES = 256 << 10;

  /// A larger row gains nothing, and does not wait.
  private static final int MOST_ROW_BYTES = 64 << 10;

  /// About as many reads as a processor has under way at once.
  private static final int READ_AHEAD = 32;

  private final CheckpointStore store;
  private final StoreBatch batch = new StoreBatch();

  /// Of each row the lengths of key and value, and these.
  private final ByteBuffer rows;

  /// Of each row its rank, and below that where it lies.
  private long[] places = new long[1 << 10];

  private int count;

  /// Of what was read, so that the compiler cannot leave the reads out.
  @SuppressWarnings("UnusedVariable")
  private int touched;

  /// @param bytes of heap that it may take, about
  RowWindow(CheckpointStore store, long bytes) {
    this.store = store;
    this.rows = ByteBuffer.allocate(Math.clamp(bytes, 2 * MOST_ROW_BYTES, 1 << PLACE_BITS));
  }

  /// Adds a row whose value is in two pieces. No other may have its key.
  void put(long rank, StoreKey key, byte[] head, byte[] rest) throws StoreException {
    int valueLength = Math.addExact(head.length, rest.length);
    if ((long) key.length() + valueLength > MOST_ROW_BYTES) {
      int at = batch.put(key.array(), key.length(), valueLength);
      System.arraycopy(head, 0, batch.array(), at, head.length);
      System.arraycopy(rest, 0, batch.array(), at + head.length, rest.length);
      writeBatch();
      return;
    }
    if (rows.remaining() < HEAD_BYTES + key.length() + valueLength) {
      drain();
    }
    if (count == places.length) {
      places = Arrays.copyOf(places, 2 * count);
    }
    places[count++] = (rank << PLACE_BITS) | rows.position();
    rows.putInt(key.length()).putInt(valueLength);
    rows.put(key.array(), 0, key.length()).put(head).put(rest);
  }

  /// Gives the store all that was added.
  void drain() throws StoreException {
    Arrays.sort(places, 0, count);
    for (int from = 0; from < count; from += READ_AHEAD) {
      int to = Math.min(count, from + READ_AHEAD);
      touch(from, to);
      for (int i = from; i < to; i++) {
        int at = place(i);
        batch.put(rows.array(), at + HEAD_BYTES, rows.getInt(at), rows.getInt(at + Integer.BYTES));
      }
      if (batch.size() >= BATCH_BYTES) {
        writeBatch();
      }
    }
    writeBatch();
    rows.clear();
    count = 0;
  }

  /// Reads the first cache lines of some rows, so that the waits for memory overlap.
  private void touch(int from, int to) {
    byte[] bytes = rows.array();
    int last = bytes.length - 1;
    int read = 0;
    for (int i = from; i < to; i++) {
      int at = place(i);
      read += bytes[at] + bytes[Math.min(at + 64, last)] + bytes[Math.min(at + 128, last)];
    }
    touched = read;
  }

  private int place(int index) {
    return (int) places[index] & ((1 << PLACE_BITS) - 1);
  }

  private void writeBatch() throws StoreException {
    store.write(batch);
    batch.clear();
  }
}

package io.trivet.storage.store;

import io.trivet.storage.key.StoredKeys;
import java.nio.ByteBuffer;

/// What the store has of one slot in one space: the number of live entry rows, so that DBSIZE is
/// known without a walk, and the frame that they end with, so that a start replays only what comes
/// after.
///
/// ```
///  offset  bytes  field
///       0      8  number of rows
///       8      8  sequence of the last frame that the rows show; 0: the slot was written in pieces,
///                 and some of them may show more than others
///      16      8  number of those rows that have an expiry; earlier versions end before it
/// ```
///
/// Persistent, big-endian: never change. A slot without rows has none.
public record SlotCount(int space, int slot, StoredKeys keys, long sequence) {

  public static final int BYTES = 3 * Long.BYTES;

  private static final int EARLIER_BYTES = 2 * Long.BYTES;

  public static void write(byte[] target, int at, StoredKeys keys, long sequence) {
    ByteBuffer.wrap(target, at, BYTES)
        .putLong(keys.all())
        .putLong(sequence)
        .putLong(keys.expiring());
  }

  /// Reads a row.
  ///
  /// @throws CorruptStoreException if it is none
  public static SlotCount read(CheckpointStore store, byte[] row, byte[] value)
      throws CorruptStoreException {
    StoreKey.SlotOfSpace place = StoreKey.readCount(row);
    if (place != null && (value.length == BYTES || value.length == EARLIER_BYTES)) {
      ByteBuffer fields = ByteBuffer.wrap(value);
      long keys = fields.getLong();
      long sequence = fields.getLong();
      long expiring = fields.hasRemaining() ? fields.getLong() : 0;
      if (keys > 0 && sequence >= 0) {
        return new SlotCount(place.space(), place.slot(), new StoredKeys(keys, expiring), sequence);
      }
    }
    throw new CorruptStoreException(store.describe(), "an invalid slot count row", null);
  }
}

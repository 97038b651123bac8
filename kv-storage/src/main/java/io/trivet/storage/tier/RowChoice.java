package io.trivet.storage.tier;

import io.trivet.storage.cold.Residence;
import io.trivet.storage.pack.Pack;
import io.trivet.storage.pack.TieredRows;
import io.trivet.storage.store.EntryRow;
import io.trivet.storage.store.StoreKey;
import io.trivet.storage.table.Space;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.StreamRows;
import java.nio.ByteBuffer;
import java.util.Arrays;

/// Decides which rows may move, and how soon.
record RowChoice(TieredRows rows, Residence residence) {

  private static final int KEY_LENGTH_AT = 1 + Integer.BYTES + Short.BYTES;

  /// Rows move in this order.
  enum Use {
    IDLE,
    WRITTEN,
    HOT
  }

  /// Internal keys and the indexes of streams stay. So do small hashes with field expiry, which no
  /// lookup can judge without their value.
  static boolean mayMove(byte[] key, byte[] value) {
    if (value.length < TieredRows.MIN_VALUE_BYTES
        || Pack.rowBytes(key.length, value.length) > Pack.USUAL_BYTES
        || space(key) >= Space.STAGING_ID) {
      return false;
    }
    if (key[0] == StoreKey.ENTRY) {
      EntryRow entry = EntryRow.read(value);
      return entry != null && !entry.kind().hasFieldTimes();
    }
    byte[] name = Arrays.copyOfRange(key, keyEnd(key), key.length);
    return key[0] == StoreKey.PIECE
        || StreamRows.isBlock(name)
        || name.length == Long.BYTES
        || name.length == Long.BYTES + 1;
  }

  /// Pages differ between copies.
  static boolean isShareable(byte[] key) {
    return key[0] != StoreKey.ROW;
  }

  /// A string or small collection that is in memory may be read without any trace on the disk.
  Use use(byte[] key) {
    if (rows.reads().contains(key)
        || (isShareable(key)
            && !residence.lacks(
                residence.coldKey(space(key), StoreKey.readSlot(key), clientKey(key), true)))) {
      return Use.HOT;
    }
    return rows.writes().contains(key) ? Use.WRITTEN : Use.IDLE;
  }

  /// This copy's key for a row of another copy, which may have another hash seed.
  byte[] ownKey(byte[] key) {
    return key[0] == StoreKey.ENTRY
        ? new StoreKey()
            .entry(
                space(key),
                StoreKey.readSlot(key),
                residence.order(clientKey(key)),
                clientKey(key).array())
            .copy()
        : key;
  }

  private static int space(byte[] key) {
    return ByteBuffer.wrap(key).getInt(1);
  }

  private static Bytes clientKey(byte[] key) {
    return Bytes.copyOf(key, StoreKey.ENTRY_KEY_AT, keyEnd(key));
  }

  private static int keyEnd(byte[] key) {
    return key[0] == StoreKey.ENTRY
        ? key.length
        : StoreKey.ENTRY_KEY_AT + ByteBuffer.wrap(key).getInt(KEY_LENGTH_AT);
  }
}

package io.trivet.storage.store;

import io.trivet.storage.memory.Native;
import io.trivet.storage.value.Bytes;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Builds the keys of the store's rows in one reused buffer.
///
/// ```
///  entry    'e' | space u32 | slot u16 | order u32 | key
///  row      'r' | space u32 | slot u16 | key length u32 | key | name of the row
///  piece    's' | space u32 | slot u16 | key length u32 | key | version u64 | offset u32
///  expiry   't' | expires at, ms u64 | space u32 | slot u16 | key
///  count    'c' | space u32 | slot u16
///  tier     'a' and 'b', see `PackCatalog`
///  manifest 'm'
///  recovery 'u', see [ProvisionalSequence]
///  highest  'v', see [HighestVersion]
///  spilled  'w', and more: see [SpilledBatch]
/// ```
///
/// Persistent, big-endian: never change. `order` is the upper half of the key's hash, so that the
/// entries of a slot lie in the order in which SCAN shows them. An entry that expires is on the
/// list of expiries at its time, or at that of its first field if that is earlier; rows for other
/// times are surplus. A row belongs to an expanded collection; its name is what
/// [io.trivet.storage.value.RowsDecoder] says. A piece belongs to the string whose entry names that
/// version ([EntryRow#chunksVersion]).
///
/// Threads: one.
public final class StoreKey {

  public static final byte ENTRY = 'e';
  public static final byte ROW = 'r';
  public static final byte PIECE = 's';
  public static final byte EXPIRY = 't';
  public static final byte COUNT = 'c';
  public static final byte MANIFEST = 'm';
  public static final byte PROVISIONAL = 'u';
  public static final byte HIGHEST = 'v';
  public static final byte SPILLED = 'w';

  /// Where the key begins in the key of an entry.
  public static final int ENTRY_KEY_AT = 11;

  private static final int ENTRY_ORDER_AT = 7;
  private static final int COUNT_BYTES = 7;
  private static final int PIECE_KEY_AT = 11;
  private static final int EXPIRY_KEY_AT = 15;
  private static final int START_BYTES = 256;

  private byte[] bytes = new byte[START_BYTES];
  private int length;

  /// An entry on an expiry's list.
  public record Expiry(long expiresAtMs, int space, int slot, Bytes key) {}

  /// A string in pieces: what the keys of its rows begin with.
  public record LargeString(int space, int slot, Bytes key, long version, Bytes prefix) {}

  /// Live keys of a slot of a space.
  record SlotOfSpace(int space, int slot) {}

  public byte[] array() {
    return bytes;
  }

  public int length() {
    return length;
  }

  public byte[] copy() {
    return Arrays.copyOf(bytes, length);
  }

  public StoreKey entry(int space, int slot, long order, byte[] key) {
    return start(ENTRY).putInt(space).putShort(slot).putInt((int) order).put(key);
  }

  public StoreKey entry(int space, int slot, long order, long keyAddress, int keyLength) {
    start(ENTRY).putInt(space).putShort(slot).putInt((int) order);
    return putNative(keyAddress, keyLength);
  }

  /// What the keys of all rows of a collection begin with.
  public StoreKey rows(int space, int slot, byte[] key) {
    return start(ROW).putInt(space).putShort(slot).putInt(key.length).put(key);
  }

  public StoreKey rows(int space, int slot, long keyAddress, int keyLength) {
    start(ROW).putInt(space).putShort(slot).putInt(keyLength);
    return putNative(keyAddress, keyLength);
  }

  /// Goes back to the first `prefixLength` bytes and puts the name of a row behind them.
  public StoreKey row(int prefixLength, byte[] name) {
    length = prefixLength;
    return put(name);
  }

  /// What the keys of all pieces of a string begin with.
  public StoreKey pieces(int space, int slot, long keyAddress, int keyLength, long version) {
    start(PIECE).putInt(space).putShort(slot).putInt(keyLength).putNative(keyAddress, keyLength);
    return putInt((int) (version >>> 32)).putInt((int) version);
  }

  public StoreKey pieces(int space, int slot, byte[] key, long version) {
    start(PIECE).putInt(space).putShort(slot).putInt(key.length).put(key);
    return putInt((int) (version >>> 32)).putInt((int) version);
  }

  /// A piece, by what [#pieces] gave for its string.
  public StoreKey piece(byte[] prefix, int offset) {
    length = 0;
    return put(prefix).putInt(offset);
  }

  public StoreKey expiry(long expiresAtMs, int space, int slot, long keyAddress, int keyLength) {
    start(EXPIRY).putInt((int) (expiresAtMs >>> 32)).putInt((int) expiresAtMs);
    return putInt(space).putShort(slot).putNative(keyAddress, keyLength);
  }

  public StoreKey expiry(long expiresAtMs, int space, int slot, byte[] key) {
    start(EXPIRY).putInt((int) (expiresAtMs >>> 32)).putInt((int) expiresAtMs);
    return putInt(space).putShort(slot).put(key);
  }

  public StoreKey count(int space, int slot) {
    return start(COUNT).putInt(space).putShort(slot);
  }

  /// The place in the order of expiries before all that expire at or after a time.
  static byte[] expiriesFrom(long expiresAtMs) {
    StoreKey key = new StoreKey().start(EXPIRY);
    return key.putInt((int) (expiresAtMs >>> 32)).putInt((int) expiresAtMs).copy();
  }

  /// What the keys of one kind begin with, for one space.
  public static byte[] ofSpace(byte kind, int space) {
    return new StoreKey().start(kind).putInt(space).copy();
  }

  /// The place before all entries, rows, pieces or counts of a slot, which may be 16384.
  public static byte[] ofSlot(byte kind, int space, int slot) {
    return new StoreKey().start(kind).putInt(space).putShort(slot).copy();
  }

  /// The place among a slot's entries before all of an order and above.
  public static byte[] entriesFrom(int space, int slot, long order) {
    StoreKey key = new StoreKey().start(ENTRY).putInt(space).putShort(slot);
    return order >>> 32 == 0 ? key.putInt((int) order).copy() : behind(key.copy());
  }

  /// The least key that is greater than all which begin with `prefix`.
  public static byte[] behind(byte[] prefix) {
    int last = prefix.length - 1;
    while (prefix[last] == -1) {
      last--;
    }
    byte[] next = Arrays.copyOf(prefix, last + 1);
    next[last]++;
    return next;
  }

  /// The slot in the key of an entry's row.
  public static int readSlot(byte[] row) {
    return readShort(row, ENTRY_ORDER_AT - Short.BYTES);
  }

  /// The order in the key of an entry's row.
  public static long readOrder(byte[] row) {
    return readInt(row, ENTRY_ORDER_AT) & 0xFFFF_FFFFL;
  }

  /// Reads the key of an expiry row; null if it is none.
  public static @Nullable Expiry readExpiry(byte[] row) {
    if (row.length < EXPIRY_KEY_AT || row[0] != EXPIRY) {
      return null;
    }
    long expiresAtMs = ((long) readInt(row, 1) << 32) | (readInt(row, 5) & 0xFFFF_FFFFL);
    Bytes key = Bytes.copyOf(row, EXPIRY_KEY_AT, row.length);
    return new Expiry(expiresAtMs, readInt(row, 9), readShort(row, 13), key);
  }

  /// Reads the key of a piece; null if it is none.
  public static @Nullable LargeString readPiece(byte[] row) {
    if (row.length < PIECE_KEY_AT || row[0] != PIECE) {
      return null;
    }
    int versionAt = PIECE_KEY_AT + readInt(row, PIECE_KEY_AT - Integer.BYTES);
    if (versionAt < PIECE_KEY_AT || row.length != versionAt + Long.BYTES + Integer.BYTES) {
      return null;
    }
    long version =
        ((long) readInt(row, versionAt) << 32) | (readInt(row, versionAt + 4) & 0xFFFF_FFFFL);
    return new LargeString(
        readInt(row, 1),
        readShort(row, 5),
        Bytes.copyOf(row, PIECE_KEY_AT, versionAt),
        version,
        Bytes.copyOf(row, 0, versionAt + Long.BYTES));
  }

  /// Reads the key of a count row; null if it is none.
  static @Nullable SlotOfSpace readCount(byte[] row) {
    return row.length == COUNT_BYTES && row[0] == COUNT
        ? new SlotOfSpace(readInt(row, 1), readShort(row, 5))
        : null;
  }

  private StoreKey start(byte kind) {
    length = 0;
    reserve(START_BYTES);
    bytes[length++] = kind;
    return this;
  }

  private StoreKey put(byte[] source) {
    reserve(source.length);
    System.arraycopy(source, 0, bytes, length, source.length);
    length += source.length;
    return this;
  }

  private StoreKey putNative(long address, int count) {
    reserve(count);
    Native.copyOut(address, bytes, length, count);
    length += count;
    return this;
  }

  private StoreKey putInt(int value) {
    return putShort(value >>> 16).putShort(value);
  }

  private StoreKey putShort(int value) {
    reserve(Short.BYTES);
    bytes[length++] = (byte) (value >>> 8);
    bytes[length++] = (byte) value;
    return this;
  }

  private void reserve(int count) {
    if (bytes.length - length < count) {
      bytes = Arrays.copyOf(bytes, Math.max(2 * bytes.length, length + count));
    }
  }

  private static int readInt(byte[] row, int at) {
    return (readShort(row, at) << 16) | readShort(row, at + 2);
  }

  private static int readShort(byte[] row, int at) {
    return ((row[at] & 0xFF) << 8) | (row[at + 1] & 0xFF);
  }
}

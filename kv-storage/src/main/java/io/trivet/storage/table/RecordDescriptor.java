package io.trivet.storage.table;

import io.trivet.storage.key.RecordKind;
import io.trivet.storage.memory.Native;

/// The byte layout of an entry in native memory, and access to its fields.
///
/// ```
///  offset  bytes  field
///       0      7  version: sequence of the last frame that changed the entry
///       7      1  kind: RecordKind code; bit 7: the two times are present; bit 6: it is wide
///       8      3  access clock (see AccessClock)
///      11      1  flags: STORED, HAS_ROWS, ROWS_CURRENT, VALUE_COLD, LENT, STORED_EXPIRING,
///                 CHUNKED
///      12      2  key length; 4 bytes in a wide record
///       .      2  value length; 4 bytes in a wide record
///       .      8  expiry, milliseconds since 1970; 0: none; only when kind has bit 7
///       .      8  listed: the time of the key's row on the store's list of expiries; 0: it has
///                 none; only when kind has bit 7
///       .      .  key bytes, value bytes
/// ```
///
/// Little-endian, in memory only. The block is allocated with [#allocationBytes], a function of the
/// content's length, so that a value of about the same length is rewritten in place. A record is
/// wide if its block is large, so it stays as it is then.
public final class RecordDescriptor {

  /// The checkpoint store holds a live row of this key.
  public static final int STORED = 1;

  /// The store holds rows of a collection at this key.
  public static final int HAS_ROWS = 2;

  /// Those rows are of the collection that the record refers to.
  public static final int ROWS_CURRENT = 4;

  /// The collection itself, an expanded one, is only in the store. The value bytes are those of the
  /// entry's row. For a string, see [ColdString].
  public static final int VALUE_COLD = 8;

  /// The checkpoint reads the value without the slot's lock: the record is neither reused nor
  /// freed, see [Loan].
  public static final int LENT = 16;

  /// The row that [#STORED] speaks of has an expiry.
  public static final int STORED_EXPIRING = 32;

  /// The string is checkpointed in chunks, see [ChunkedStrings].
  static final int CHUNKED = 128;

  public static final long NO_EXPIRY = 0;

  private static final int KIND_OFFSET = 7;
  private static final int ACCESS_OFFSET = 8;
  private static final int FLAGS_OFFSET = 11;
  private static final int LENGTHS_OFFSET = 12;
  private static final int HEADER_BYTES = 16;
  private static final int WIDENING_BYTES = 4;
  private static final int TIMES_BYTES = 16;
  private static final int TIMED = 0x80;
  private static final int WIDE = 0x40;
  private static final int KIND_MASK = 0x3F;
  private static final long VERSION_MASK = (1L << 56) - 1;
  private static final int ACCESS_MASK = 0xFFFFFF;
  private static final long EXACT_BYTES = 1024;
  private static final int CACHE_LINE_BYTES = 64;

  private RecordDescriptor() {}

  /// Bytes to allocate for a record of this content: the allocator's own steps for small ones, an
  /// eighth of the next lower power of two for large ones, so that appending copies seldom.
  ///
  /// @param isTimed whether it has room for the two times
  public static long allocationBytes(int keyLength, long valueLength, boolean isTimed) {
    long narrow = narrowBytes(keyLength, valueLength, isTimed || isAlwaysTimed(valueLength));
    if (narrow <= EXACT_BYTES) {
      return Native.blockBytes(narrow);
    }
    long content = narrow + WIDENING_BYTES;
    long step = Long.highestOneBit(content) >> 3;
    return (content + step - 1) & -step;
  }

  private static long narrowBytes(int keyLength, long valueLength, boolean isTimed) {
    return HEADER_BYTES + (isTimed ? TIMES_BYTES : 0) + (long) keyLength + valueLength;
  }

  public static long allocationBytes(long record) {
    return allocationBytes(keyLength(record), valueLength(record), isTimed(record));
  }

  /// Fills the header of a new record; the caller copies the key and the value.
  public static void initialize(
      long record, RecordKind kind, int keyLength, int valueLength, long expiry, long listed) {
    boolean isTimed = needsTimes(kind, expiry, listed) || isAlwaysTimed(valueLength);
    boolean isWide = narrowBytes(keyLength, valueLength, isTimed) > EXACT_BYTES;
    int code = kind.code() | (isTimed ? TIMED : 0) | (isWide ? WIDE : 0);
    Native.putLong(record, (long) code << 56);
    Native.putInt(record + ACCESS_OFFSET, 0);
    Native.putInt(record + LENGTHS_OFFSET, keyLength);
    valueLength(record, valueLength);
    if (isTimed) {
      Native.putLong(times(record), expiry);
      Native.putLong(times(record) + Long.BYTES, listed);
    }
  }

  /// A new record with room for the two times, neither of which is set.
  static long allocateTimed(RecordKind kind, int keyLength, int valueLength) {
    long record = Native.allocate(allocationBytes(keyLength, valueLength, true));
    initialize(record, kind, keyLength, valueLength, Long.MAX_VALUE, NO_EXPIRY);
    expiresAtMs(record, NO_EXPIRY);
    return record;
  }

  /// Whether a record must have room for the two times.
  public static boolean needsTimes(RecordKind kind, long expiry, long listed) {
    return expiry != NO_EXPIRY || listed != NO_EXPIRY || kind.hasFieldTimes();
  }

  /// A long value has room for the two times in any case, so that EXPIRE does not move it.
  public static boolean isAlwaysTimed(long valueLength) {
    return valueLength >= StringChunks.LEAST_STRING_BYTES;
  }

  /// Takes version, access clock and flags over from the record that this one replaces.
  public static void inherit(long record, long old) {
    version(record, version(old));
    Native.putInt(record + ACCESS_OFFSET, Native.getInt(old + ACCESS_OFFSET));
    flag(record, LENT, false);
  }

  /// Frees a record that is out of its table. One that is lent is left to whoever has it, and the
  /// flag is taken off to say so.
  public static void free(long record) {
    if (isFlagged(record, LENT)) {
      flag(record, LENT, false);
    } else {
      Native.free(record, allocationBytes(record));
    }
  }

  /// Reads the first two or three cache lines of some records, as far as they have them. The loops
  /// do nothing else, so that many waits for memory overlap.
  public static int touch(long[] records, int count) {
    int read = touchHeaders(records, count);
    for (int i = 0; i < count; i++) {
      long record = records[i];
      int last = HEADER_BYTES - 1 + keyLength(record) + valueLength(record);
      read += Native.getByte(record + Math.min(last, CACHE_LINE_BYTES));
      read += Native.getByte(record + Math.min(last, 2 * CACHE_LINE_BYTES));
    }
    return read;
  }

  /// The same of their headers only.
  public static int touchHeaders(long[] records, int count) {
    int read = 0;
    for (int i = 0; i < count; i++) {
      read += Native.getByte(records[i]) + Native.getInt(records[i] + LENGTHS_OFFSET);
    }
    return read;
  }

  public static long version(long record) {
    return Native.getLong(record) & VERSION_MASK;
  }

  public static void version(long record, long version) {
    Native.putLong(record, (Native.getLong(record) & ~VERSION_MASK) | version);
  }

  public static RecordKind kind(long record) {
    return RecordKind.of(Native.getByte(record + KIND_OFFSET) & KIND_MASK);
  }

  public static boolean isTombstone(long record) {
    return (Native.getByte(record + KIND_OFFSET) & KIND_MASK) == RecordKind.TOMBSTONE.code();
  }

  public static void kind(long record, RecordKind kind) {
    int shape = Native.getByte(record + KIND_OFFSET) & ~KIND_MASK;
    Native.putByte(record + KIND_OFFSET, (byte) (kind.code() | shape));
  }

  private static boolean isWide(long record) {
    return (Native.getByte(record + KIND_OFFSET) & WIDE) != 0;
  }

  /// Where the two times lie, or would.
  private static long times(long record) {
    return record + HEADER_BYTES + (isWide(record) ? WIDENING_BYTES : 0);
  }

  /// Sets the two times of a record that has room for them.
  static void times(long record, long expiresAtMs, long listedMs) {
    Native.putLong(times(record), expiresAtMs);
    Native.putLong(times(record) + Long.BYTES, listedMs);
  }

  /// Whether the record has room for the two times.
  public static boolean isTimed(long record) {
    return (Native.getByte(record + KIND_OFFSET) & TIMED) != 0;
  }

  public static boolean expires(long record) {
    return expiresAtMs(record) != NO_EXPIRY;
  }

  /// The expiry in milliseconds since 1970, or [#NO_EXPIRY].
  public static long expiresAtMs(long record) {
    return isTimed(record) ? Native.getLong(times(record)) : NO_EXPIRY;
  }

  /// Changes the expiry of a record that has room for it.
  public static void expiresAtMs(long record, long expiresAtMs) {
    Native.putLong(times(record), expiresAtMs);
  }

  /// When the key or the first of its fields expires, whichever is earlier, or [#NO_EXPIRY].
  public static long dueMs(long record) {
    if (!isTimed(record)) {
      return NO_EXPIRY;
    }
    RecordKind kind = kind(record);
    long keyMs = Native.getLong(times(record));
    long fieldMs =
        kind.hasFieldTimes()
            ? Native.getLong(valueAddress(record) + kind.fieldExpiryAt())
            : NO_EXPIRY;
    return RecordKind.earlier(keyMs, fieldMs);
  }

  /// Whether the time of the key or of one of its fields has passed.
  public static boolean isDue(long record, long nowMs) {
    long dueMs = dueMs(record);
    return dueMs != NO_EXPIRY && dueMs <= nowMs;
  }

  /// When the store's list of expiries has the key, or [#NO_EXPIRY] if it does not.
  public static long listedMs(long record) {
    return isTimed(record) ? Native.getLong(times(record) + Long.BYTES) : NO_EXPIRY;
  }

  /// Notes that the store's list has the key at [#dueMs], and nowhere else.
  public static void listed(long record) {
    if (isTimed(record)) {
      Native.putLong(times(record) + Long.BYTES, dueMs(record));
    }
  }

  public static int access(long record) {
    return Native.getInt(record + ACCESS_OFFSET) & ACCESS_MASK;
  }

  public static void access(long record, int access) {
    int flags = Native.getInt(record + ACCESS_OFFSET) & ~ACCESS_MASK;
    Native.putInt(record + ACCESS_OFFSET, flags | (access & ACCESS_MASK));
  }

  public static boolean isFlagged(long record, int flag) {
    return (Native.getByte(record + FLAGS_OFFSET) & flag) != 0;
  }

  public static void flag(long record, int flag, boolean on) {
    int others = Native.getByte(record + FLAGS_OFFSET) & ~flag;
    Native.putByte(record + FLAGS_OFFSET, (byte) (on ? others | flag : others));
  }

  /// True if the record holds the number of an expanded collection in memory.
  public static boolean isExpanded(long record) {
    return kind(record).isExpanded() && !isFlagged(record, VALUE_COLD);
  }

  public static int keyLength(long record) {
    int lengths = Native.getInt(record + LENGTHS_OFFSET);
    return isWide(record) ? lengths : lengths & 0xFFFF;
  }

  public static long keyAddress(long record) {
    return times(record) + (isTimed(record) ? TIMES_BYTES : 0);
  }

  public static int valueLength(long record) {
    return isWide(record)
        ? Native.getInt(record + HEADER_BYTES)
        : Native.getInt(record + LENGTHS_OFFSET) >>> Short.SIZE;
  }

  /// To a length with the same [#allocationBytes].
  public static void valueLength(long record, int length) {
    if (isWide(record)) {
      Native.putInt(record + HEADER_BYTES, length);
    } else {
      int keyLength = Native.getInt(record + LENGTHS_OFFSET) & 0xFFFF;
      Native.putInt(record + LENGTHS_OFFSET, keyLength | (length << Short.SIZE));
    }
  }

  public static long valueAddress(long record) {
    return keyAddress(record) + keyLength(record);
  }

  /// True if the record's key is the `length` bytes at `address`.
  static boolean hasKey(long record, long address, int length) {
    return keyLength(record) == length && Native.equal(keyAddress(record), address, length);
  }
}

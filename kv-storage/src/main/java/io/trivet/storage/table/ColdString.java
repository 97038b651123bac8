package io.trivet.storage.table;

import io.trivet.storage.memory.Native;
import io.trivet.storage.value.Bytes;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/// The record of a chunked string whose content stays in the checkpoint store (ADR 0118). It has
/// the flag [RecordDescriptor#VALUE_COLD], and these value bytes:
///
/// ```
///  length u32 | version of the chunks u64 | (offset u32 | length u32 | bytes)*
/// ```
///
/// The trailing parts are the ranges that commands have read. Little-endian, in memory only.
///
/// Threads: under the slot's lock. Invariants: the stored chunks are the string's current content.
public final class ColdString {
  private static final int HEADER_BYTES = Integer.BYTES + Long.BYTES;
  private static final int RANGE_HEADER_BYTES = 2 * Integer.BYTES;

  /// A string of which more than this, or more than a quarter, is read is loaded whole.
  private static final int MAX_RANGE_BYTES = 1 << 20;

  private ColdString() {}

  /// The value bytes of a record without ranges.
  public static Bytes encode(int length, long chunksVersion) {
    return encode(length, chunksVersion, 0, new byte[0]).slice(0, HEADER_BYTES);
  }

  /// The value bytes of a record with the range that begins at `offset`.
  public static Bytes encode(int length, long chunksVersion, int offset, byte[] range) {
    byte[] bytes = new byte[HEADER_BYTES + RANGE_HEADER_BYTES + range.length];
    ByteBuffer.wrap(bytes)
        .order(ByteOrder.LITTLE_ENDIAN)
        .putInt(length)
        .putLong(chunksVersion)
        .putInt(offset)
        .putInt(range.length)
        .put(range);
    return Bytes.of(bytes);
  }

  /// Whether a record has this layout.
  public static boolean is(long record) {
    return RecordDescriptor.isFlagged(record, RecordDescriptor.VALUE_COLD)
        && RecordDescriptor.kind(record).isString();
  }

  /// The length of the whole string.
  public static int length(long record) {
    return Native.getInt(RecordDescriptor.valueAddress(record));
  }

  /// The version in the row keys of the chunks.
  public static long chunksVersion(long record) {
    return Native.getLong(RecordDescriptor.valueAddress(record) + Integer.BYTES);
  }

  /// The address of the string's bytes `[from, to)`, or 0 if the record does not have them.
  public static long find(long record, int from, int to) {
    long value = RecordDescriptor.valueAddress(record);
    long end = value + RecordDescriptor.valueLength(record);
    for (long at = value + HEADER_BYTES; at < end; ) {
      int offset = Native.getInt(at);
      int length = Native.getInt(at + Integer.BYTES);
      at += RANGE_HEADER_BYTES;
      if (offset <= from && to - offset <= length) {
        return at + from - offset;
      }
      at += length;
    }
    return 0;
  }

  /// Whether the record lacks the bytes `[from, to)`, and may grow by them.
  public static boolean accepts(long record, int from, int to) {
    long bytes = (long) RecordDescriptor.valueLength(record) - HEADER_BYTES + to - from;
    return !ColdRow.is(record)
        && bytes <= Math.min(MAX_RANGE_BYTES, length(record) / 4)
        && find(record, from, to) == 0;
  }

  /// Replaces the record in a cell by one that also has the range of these value bytes.
  public static void addRange(SlotTable table, int cell, Bytes encoded) {
    long old = table.record(cell);
    int keyLength = RecordDescriptor.keyLength(old);
    int oldLength = RecordDescriptor.valueLength(old);
    int added = encoded.length() - HEADER_BYTES;
    long record =
        RecordDescriptor.allocateTimed(RecordDescriptor.kind(old), keyLength, oldLength + added);
    Native.copy(
        RecordDescriptor.keyAddress(old),
        RecordDescriptor.keyAddress(record),
        keyLength + oldLength);
    Native.copyIn(
        encoded.array(), HEADER_BYTES, added, RecordDescriptor.valueAddress(record) + oldLength);
    replace(table, cell, record);
  }

  /// Puts a timed record into a cell. It takes over the metadata, which may be newer than the
  /// store's.
  static void replace(SlotTable table, int cell, long record) {
    long old = table.record(cell);
    RecordDescriptor.inherit(record, old);
    RecordDescriptor.times(
        record, RecordDescriptor.expiresAtMs(old), RecordDescriptor.listedMs(old));
    table.replace(cell, record);
    RecordDescriptor.free(old);
  }

  /// Whether a record is such a string, with some of its bytes.
  public static boolean hasRanges(long record) {
    return is(record) && RecordDescriptor.valueLength(record) > HEADER_BYTES;
  }
}

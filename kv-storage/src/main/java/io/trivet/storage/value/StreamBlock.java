package io.trivet.storage.value;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import java.util.zip.CRC32C;

/// Neighbouring entries of a stream in one array, which is also the value of their row.
///
/// ```
///  block   appended u32 | fields varlong | field* | entry*          Persistent: never change.
///  entry   ms less that of the base varlong | sequence varlong | length varlong | body
///  body    0 | value*                 with the fields of the block
///          pairs varlong | (field, value)*
/// ```
///
/// Fields and values are a varlong length and the bytes; `appended` is big-endian. The base is the
/// id of the first entry that the block had, and its fields are that entry's. No entry depends on
/// another, so one is removed by closing the gap.
///
/// Invariants: ids ascend, from the base on. An array without spare room is never changed, because
/// [#rowValue] shares it.
final class StreamBlock {
  private static final long OBJECT_BYTES = 176; // with its row's name and last id

  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

  private final StreamId base;
  private final Bytes row;
  private byte[] bytes;
  private int end;
  private int firstEntryAt;
  private int count;
  private StreamId lastId;

  /// Where the entry begins that was shown last, or 0: readers mostly go on from there.
  private int shownAt;

  private StreamBlock(StreamId base, byte[] bytes) {
    this.base = base;
    this.row = StreamRows.block(base);
    this.bytes = bytes;
    this.end = bytes.length;
    this.lastId = base;
  }

  /// A block of one entry.
  static StreamBlock of(StreamEntry first) {
    StreamBlock block = new StreamBlock(first.id(), new byte[Integer.BYTES]);
    List<Bytes> words = first.words();
    block.reserve(first);
    block.put(words.size() / 2);
    for (int i = 0; i < words.size(); i += 2) {
      block.put(words.get(i));
    }
    block.firstEntryAt = block.end;
    block.append(first);
    return block;
  }

  /// The block of a row, whose value it takes over.
  ///
  /// @throws CorruptValueException if that is no block with entries
  static StreamBlock ofRow(StreamId base, byte[] value) {
    StreamBlock block = withFields(base, value);
    for (Cursor cursor = block.new Cursor(block.firstEntryAt); cursor.next(); block.count++) {
      StreamId id = cursor.entry().id();
      if (block.count == 0 ? base.isAfter(id) : !id.isAfter(block.lastId)) {
        throw new CorruptValueException("stream entry " + id + " behind " + block.lastId);
      }
      block.lastId = id;
    }
    if (block.count == 0) {
      throw new CorruptValueException("stream block without entries");
    }
    return block;
  }

  /// The block that had this summary, from its row, whose value it takes over.
  ///
  /// @throws CorruptValueException if the row has other bytes
  static StreamBlock ofRow(StreamId base, byte[] value, BlockSummary summary) {
    if (value.length != summary.bytes() || checksum(value, value.length) != summary.checksum()) {
      throw new CorruptValueException("a block of a stream differs from its summary");
    }
    StreamBlock block = withFields(base, value);
    block.count = summary.count();
    block.lastId = summary.lastId();
    return block;
  }

  private static StreamBlock withFields(StreamId base, byte[] value) {
    StreamBlock block = new StreamBlock(base, value);
    Cursor cursor = block.new Cursor(Integer.BYTES);
    for (int fields = cursor.length(); fields > 0; fields--) {
      cursor.skipWord();
    }
    block.firstEntryAt = cursor.at;
    return block;
  }

  BlockSummary summary() {
    return new BlockSummary(firstId(), lastId, count, end, checksum(bytes, end));
  }

  private static int checksum(byte[] value, int length) {
    CRC32C crc = new CRC32C();
    crc.update(value, 0, length);
    return (int) crc.getValue();
  }

  StreamId base() {
    return base;
  }

  Bytes row() {
    return row;
  }

  /// Read-only.
  byte[] rowValue() {
    return end == bytes.length ? bytes : Arrays.copyOf(bytes, end);
  }

  private void unshare() {
    if (end == bytes.length) {
      bytes = bytes.clone();
    }
  }

  int count() {
    return count;
  }

  /// The entries that it ever had, by which it is full: no later one takes the place of another.
  int appended() {
    return (int) INT.get(bytes, 0);
  }

  int usedBytes() {
    return end;
  }

  long heapBytes() {
    return OBJECT_BYTES + HeapBytes.array(bytes.length);
  }

  /// Mostly the base, which then serves for both.
  StreamId firstId() {
    StreamId first = idAt(0);
    return first.equals(base) ? base : first;
  }

  StreamId lastId() {
    return lastId;
  }

  /// The id of the entry with this index.
  StreamId idAt(int index) {
    Cursor cursor = new Cursor(firstEntryAt);
    for (int i = 0; i <= index; i++) {
      cursor.next();
    }
    return cursor.id();
  }

  /// How many entries have a lesser id.
  int countBefore(StreamId id) {
    int before = 0;
    for (Cursor cursor = new Cursor(firstEntryAt); cursor.next() && id.isAfter(cursor.id()); ) {
      before++;
    }
    return before;
  }

  /// Shows the entries from `first` to `last`; returns false if the visitor wants no more.
  boolean forEach(StreamId first, StreamId last, Predicate<StreamEntry> visitor) {
    Cursor cursor = new Cursor(startFor(first));
    while (cursor.next() && !cursor.id().isAfter(last)) {
      if (!first.isAfter(cursor.id())) {
        shownAt = cursor.from;
        if (!visitor.test(cursor.entry())) {
          return false;
        }
      }
    }
    return true;
  }

  /// Where an entry begins before which all have lesser ids.
  private int startFor(StreamId id) {
    Cursor shown = new Cursor(shownAt);
    return shownAt != 0 && shown.next() && !shown.id().isAfter(id) ? shownAt : firstEntryAt;
  }

  /// [#forEach] from `last` down to `first`.
  boolean forEachReverse(StreamId first, StreamId last, Predicate<StreamEntry> visitor) {
    int[] starts = new int[count];
    int found = 0;
    for (Cursor cursor = new Cursor(firstEntryAt); cursor.next() && !cursor.id().isAfter(last); ) {
      if (!first.isAfter(cursor.id())) {
        starts[found++] = cursor.from;
      }
    }
    while (found > 0) {
      Cursor cursor = new Cursor(starts[--found]);
      if (cursor.next() && !visitor.test(cursor.entry())) {
        return false;
      }
    }
    return true;
  }

  /// Adds an entry behind all others; returns what takes that back.
  Runnable append(StreamEntry entry) {
    int formerEnd = end;
    StreamId formerId = lastId;
    List<Bytes> words = entry.words();
    boolean isAlike = hasFields(words);
    int pairs = isAlike ? 0 : words.size() / 2;
    int step = isAlike ? 2 : 1;
    long bodyBytes = numberBytes(pairs);
    for (int i = step - 1; i < words.size(); i += step) {
      bodyBytes += numberBytes(words.get(i).length()) + (long) words.get(i).length();
    }
    reserve(entry);
    put(entry.id().ms() - base.ms());
    put(entry.id().sequence());
    put(bodyBytes);
    put(pairs);
    for (int i = step - 1; i < words.size(); i += step) {
      put(words.get(i));
    }
    countAppended(1, entry.id());
    return () -> {
      unshare();
      end = formerEnd;
      shownAt = 0;
      countAppended(-1, formerId);
    };
  }

  private void countAppended(int more, StreamId last) {
    INT.set(bytes, 0, appended() + more);
    count += more;
    lastId = last;
  }

  private boolean hasFields(List<Bytes> words) {
    Cursor fields = new Cursor(Integer.BYTES);
    boolean isAlike = fields.length() == words.size() / 2;
    for (int i = 0; isAlike && i < words.size(); i += 2) {
      int from = fields.skipWord();
      isAlike = words.get(i).contentEquals(bytes, from, fields.at);
    }
    return isAlike;
  }

  /// Removes the entries with the indexes `[from, to)`, not all; returns what takes that back.
  Runnable remove(int from, int to) {
    unshare();
    int at = offsetOf(from);
    byte[] removed = Arrays.copyOfRange(bytes, at, offsetOf(to));
    StreamId formerId = lastId;
    lastId = to == count ? idAt(from - 1) : lastId;
    end -= removed.length;
    shownAt = 0;
    System.arraycopy(bytes, at + removed.length, bytes, at, end - at);
    count -= to - from;
    return () -> {
      reserve(removed.length);
      System.arraycopy(bytes, at, bytes, at + removed.length, end - at);
      System.arraycopy(removed, 0, bytes, at, removed.length);
      end += removed.length;
      shownAt = 0;
      count += to - from;
      lastId = formerId;
    };
  }

  private int offsetOf(int index) {
    Cursor cursor = new Cursor(firstEntryAt);
    for (int i = 0; i < index; i++) {
      cursor.next();
    }
    return cursor.to;
  }

  /// Gives up the room for more entries.
  void shrink() {
    bytes = rowValue();
  }

  private void reserve(StreamEntry entry) {
    reserve(entry.contentBytes() + 5L * entry.words().size() + 30); // numbers at their longest
  }

  private void reserve(long more) {
    if (end + more > bytes.length) {
      bytes = Arrays.copyOf(bytes, Math.toIntExact(end + Math.max(more, end)));
    }
  }

  private void put(Bytes word) {
    put(word.length());
    System.arraycopy(word.array(), 0, bytes, end, word.length());
    end += word.length();
  }

  private void put(long number) {
    long rest = number;
    for (; (rest & ~0x7FL) != 0; rest >>>= 7) {
      bytes[end++] = (byte) (rest | 0x80);
    }
    bytes[end++] = (byte) rest;
  }

  private static int numberBytes(int number) {
    return (Integer.SIZE - Integer.numberOfLeadingZeros(number | 1) + 6) / 7;
  }

  /// Reads the block from a place on, and never beyond its end.
  private final class Cursor {
    private int at;
    private int from; // the entry that it stands on has the bytes [from, to)
    private int to;
    private long ms;
    private long sequence;

    Cursor(int start) {
      at = start;
      to = start;
    }

    /// Goes to the body of the next entry, if there is one.
    boolean next() {
      if (to == end) {
        return false;
      }
      from = to;
      at = to;
      ms = base.ms() + number();
      sequence = number();
      int length = length();
      to = at + length;
      return true;
    }

    StreamId id() {
      return new StreamId(ms, sequence);
    }

    StreamEntry entry() {
      int own = length();
      Cursor fields = own == 0 ? new Cursor(Integer.BYTES) : this;
      int pairs = own == 0 ? fields.length() : own;
      List<Bytes> words = new ArrayList<>(2 * pairs);
      for (int i = 0; i < pairs; i++) {
        words.add(fields.word());
        words.add(word());
      }
      if (at != to || pairs == 0) {
        throw new CorruptValueException("stream entry of " + pairs + " fields that ends at " + at);
      }
      return new StreamEntry(id(), words);
    }

    Bytes word() {
      int start = skipWord();
      return Bytes.copyOf(bytes, start, at);
    }

    /// Returns where the bytes of the word began.
    int skipWord() {
      int length = length();
      at += length;
      return at - length;
    }

    /// A number of bytes, or of things that take one at least.
    int length() {
      long length = number();
      if (length < 0 || length > end - at) {
        throw new CorruptValueException("length " + length + " at " + at + " of " + end + " bytes");
      }
      return (int) length;
    }

    private long number() {
      long number = 0;
      for (int shift = 0; shift < Long.SIZE && at < end; shift += 7) {
        byte next = bytes[at++];
        number |= (next & 0x7FL) << shift;
        if (next >= 0) {
          return number;
        }
      }
      throw new CorruptValueException("number without an end at " + at + " of " + end + " bytes");
    }
  }
}

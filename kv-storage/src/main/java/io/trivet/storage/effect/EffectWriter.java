package io.trivet.storage.effect;

import io.trivet.storage.frame.FrameWriter;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.Encoding;
import io.trivet.storage.value.StreamChange;
import io.trivet.storage.value.ValueType;
import org.jspecify.annotations.Nullable;

/// Writes effects into the payload of a frame, without garbage. [EffectType] has the bytes.
///
/// An effect is written whole or not at all: if it does not fit into the frame, a
/// [io.trivet.storage.frame.FrameTooLargeException] says so and the frame is as it was. So that a
/// collection which has lost its last element can always be deleted, room is kept for one deletion
/// of each key that the frame names.
///
/// Threads: one.
public final class EffectWriter {

  /// At least what an effect has besides its byte strings, each with its length.
  private static final int FIXED_BYTES = 64;

  /// A deletion of a key that the frame has named.
  private static final int DELETION_BYTES = 1 + 5;

  private final FrameWriter frame;
  private final StreamChanges streamChanges;
  private int keys;

  public EffectWriter(FrameWriter frame) {
    this.frame = frame;
    this.streamChanges = new StreamChanges(frame);
  }

  /// The frame has been begun: it names no key.
  public void begin() {
    keys = 0;
  }

  /// The end of what is written, for [#takeBack].
  public long mark() {
    return (long) frame.payloadBytes() << Integer.SIZE | keys;
  }

  /// Takes back all effects behind the mark, which named no key.
  public void takeBack(long mark) {
    frame.rewind((int) (mark >>> Integer.SIZE));
    keys = (int) mark;
  }

  /// Takes back all effects behind the mark. Each key that they may have named must be given once.
  public void takeBack(long mark, FrameKey key) {
    takeBack(mark);
    if (key.numberInFrame() > keys) {
      key.numberInFrame(0);
    }
  }

  public void delete(FrameKey key) {
    start(EffectType.DELETE, key, 0);
  }

  /// Deletes a key that no other effect of the frame names.
  public void delete(int space, Bytes key) {
    ensureRoom(key.length());
    frame.putByte(EffectType.DELETE.code());
    frame.putVarLong(space);
    put(key);
    keys++;
  }

  /// Deletes a key that the frame has named: this always fits.
  public void deleteEmptied(FrameKey key) {
    name(EffectType.DELETE, key);
  }

  public void setExpiry(FrameKey key, long expiresAtMs) {
    start(EffectType.SET_EXPIRY, key, 0);
    frame.putVarLong(expiresAtMs);
  }

  /// A string whose bytes lie in native memory.
  ///
  /// @param replaced what the key held until now
  public void putString(
      FrameKey key,
      Replaced replaced,
      Encoding encoding,
      long expiresAtMs,
      long value,
      int valueLength) {
    startString(key, replaced, encoding, expiresAtMs, valueLength);
    frame.putNative(value, valueLength);
  }

  /// A string.
  ///
  /// @param replaced what the key held until now
  public void putString(
      FrameKey key, Replaced replaced, Encoding encoding, long expiresAtMs, Bytes value) {
    startString(key, replaced, encoding, expiresAtMs, value.length());
    frame.putBytes(value.array(), 0, value.length());
  }

  private void startString(
      FrameKey key, Replaced replaced, Encoding encoding, long expiresAtMs, int valueLength) {
    start(EffectType.PUT_STRING, key, valueLength);
    frame.putByte(replaced.with(encoding.code()));
    frame.putVarLong(expiresAtMs);
    frame.putVarLong(valueLength);
  }

  public void putRange(FrameKey key, long offset, Bytes value) {
    start(EffectType.PUT_RANGE, key, value.length());
    frame.putVarLong(offset);
    put(value);
  }

  /// Starts a whole collection; exactly `rows` calls of [#row] follow. If one of them throws, the
  /// caller takes the effect back.
  public void putCollection(
      FrameKey key, ValueType type, Encoding encoding, long expiresAtMs, int rows) {
    start(EffectType.PUT_COLLECTION, key, 0);
    frame.putByte(type.code());
    frame.putByte(encoding.code());
    frame.putVarLong(expiresAtMs);
    frame.putVarLong(rows);
  }

  public void row(byte[] row, byte[] value) {
    ensureRoom((long) row.length + value.length);
    put(row);
    put(value);
  }

  /// The key gets the collection of `source`.
  public void transfer(FrameKey key, boolean isMove, long expiresAtMs, FrameKey source) {
    start(EffectType.TRANSFER, key, source.keyLength());
    frame.putByte(isMove ? 1 : 0);
    frame.putVarLong(expiresAtMs);
    frame.putVarLong(source.space());
    frame.putVarLong(source.keyLength());
    if (source.keyLength() > 0) {
      frame.putNative(source.keyAddress(), source.keyLength());
    }
  }

  /// The next encoded `ValueChunk` of a staged collection.
  public void appendChunk(FrameKey key, Bytes chunk) {
    start(EffectType.APPEND_CHUNK, key, chunk.length());
    put(chunk);
  }

  public void hashPut(FrameKey key, Bytes field, Bytes value) {
    start(EffectType.HASH_PUT, key, (long) field.length() + value.length());
    put(field);
    put(value);
  }

  public void hashSetExpiry(FrameKey key, long expiresAtMs, Bytes field) {
    start(EffectType.HASH_SET_EXPIRY, key, field.length());
    frame.putVarLong(expiresAtMs);
    put(field);
  }

  public void hashExpire(FrameKey key, int count) {
    start(EffectType.HASH_EXPIRE, key, 0);
    frame.putVarLong(count);
  }

  public void hashWatermark(FrameKey key, long timeMs) {
    start(EffectType.HASH_WATERMARK, key, 0);
    frame.putVarLong(timeMs);
  }

  public void zsetPut(FrameKey key, double score, Bytes member) {
    start(EffectType.ZSET_PUT, key, member.length());
    frame.putLong(Double.doubleToRawLongBits(score));
    put(member);
  }

  /// HASH_REMOVE, SET_ADD, SET_REMOVE or ZSET_REMOVE.
  public void member(EffectType type, FrameKey key, Bytes member) {
    start(type, key, member.length());
    put(member);
  }

  public void listPush(FrameKey key, boolean first, Bytes element) {
    start(EffectType.LIST_PUSH, key, element.length());
    frame.putByte(first ? 1 : 0);
    put(element);
  }

  public void listPop(FrameKey key, boolean first, long count) {
    start(EffectType.LIST_POP, key, 0);
    frame.putByte(first ? 1 : 0);
    frame.putVarLong(count);
  }

  /// LIST_SET or LIST_INSERT.
  public void listElement(EffectType type, FrameKey key, long index, Bytes element) {
    start(type, key, element.length());
    frame.putVarLong(index);
    put(element);
  }

  /// Elements equal to this one: the first `count`, the last `-count`, or for 0 all.
  public void listRemove(FrameKey key, int count, Bytes element) {
    start(EffectType.LIST_REMOVE, key, element.length());
    frame.putVarLong(((long) count << 1) ^ (count >> 31));
    put(element);
  }

  /// One effect for each index, all of them or none.
  public void listRemoveAt(FrameKey key, int... indexes) {
    long mark = mark();
    boolean isWhole = false;
    try {
      for (int index : indexes) {
        start(EffectType.LIST_REMOVE_AT, key, 0);
        frame.putVarLong(index);
      }
      isWhole = true;
    } finally {
      if (!isWhole) {
        takeBack(mark, key);
      }
    }
  }

  public void listTrim(FrameKey key, long from, long to) {
    start(EffectType.LIST_TRIM, key, 0);
    frame.putVarLong(from);
    frame.putVarLong(to);
  }

  public void streamChange(FrameKey key, StreamChange change) {
    start(EffectType.STREAM_CHANGE, key, StreamChanges.mostBytes(change));
    streamChanges.write(change);
  }

  public void assignSpace(int space, int database) {
    startWithoutKey(EffectType.ASSIGN_SPACE, space);
    frame.putVarLong(database);
  }

  public void setRules(String text) {
    startWithoutKey(EffectType.SET_RULES, 0);
    put(Bytes.utf8(text));
  }

  public void keepSlots(SlotSpan slots, @Nullable ShardSplit split) {
    startWithoutKey(EffectType.KEEP_SLOTS, 0);
    frame.putVarLong(slots.from());
    frame.putVarLong(slots.to());
    frame.putByte(split == null ? 0 : 1);
    if (split != null) {
      frame.putVarLong(split.parent());
      frame.putVarLong(split.child());
      frame.putVarLong(split.parentSlots().from());
      frame.putVarLong(split.childSlots().from());
      frame.putVarLong(split.childSlots().to());
      frame.putVarLong(split.sequence());
    }
  }

  public void digestMark(DigestRange range) {
    startWithoutKey(EffectType.DIGEST_MARK, 0);
    frame.putVarLong(range.slot());
    frame.putLong(range.hashSeed());
    frame.putVarLong(range.fromOrder());
    frame.putVarLong(range.toOrder());
  }

  /// The digest of what a mark named, at that mark.
  public void digestSum(long markSequence, long keysDigested, long sum) {
    startWithoutKey(EffectType.DIGEST_SUM, 0);
    frame.putVarLong(markSequence);
    frame.putVarLong(keysDigested);
    frame.putLong(sum);
  }

  /// Names the end of another shard's frame, without which a restore omits this one.
  public void dependsOn(int shard, int epoch, long sequence) {
    startWithoutKey(EffectType.DEPENDS_ON, 0);
    frame.putVarLong(shard);
    frame.putVarLong(epoch);
    frame.putVarLong(sequence);
  }

  /// Begins an effect for which there is room.
  private void start(EffectType type, FrameKey key, long contentBytes) {
    key.requireChangeable();
    ensureRoom((key.numberInFrame() == 0 ? key.keyLength() : 0) + contentBytes);
    name(type, key);
  }

  private void startWithoutKey(EffectType type, int space) {
    ensureRoom(0);
    frame.putByte(type.code());
    frame.putVarLong(space);
    frame.putVarLong(0);
    keys++;
  }

  private void ensureRoom(long contentBytes) {
    frame.ensureRoom(FIXED_BYTES + contentBytes + (long) DELETION_BYTES * (keys + 1L));
  }

  private void name(EffectType type, FrameKey key) {
    int number = key.numberInFrame();
    if (number != 0) {
      frame.putByte(type.code() | EffectType.NAMED_BEFORE);
      frame.putVarLong(number - 1L);
      return;
    }
    int length = key.keyLength();
    frame.putByte(type.code());
    frame.putVarLong(key.space());
    frame.putVarLong(length);
    if (length > 0) {
      frame.putNative(key.keyAddress(), length);
    }
    keys++;
    key.numberInFrame(keys);
  }

  private void put(Bytes bytes) {
    put(bytes.array());
  }

  private void put(byte[] bytes) {
    frame.putVarLong(bytes.length);
    frame.putBytes(bytes, 0, bytes.length);
  }
}

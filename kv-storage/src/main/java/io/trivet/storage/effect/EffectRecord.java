package io.trivet.storage.effect;

import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.Encoding;
import io.trivet.storage.value.StreamChange;
import io.trivet.storage.value.ValueType;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/// One deterministic change of one key, decoded. [EffectType] has the bytes.
public sealed interface EffectRecord {

  /// The generation of the database that holds the key.
  int space();

  Bytes key();

  /// Whether both effects have the same key. Those of one key usually follow one another, so a long
  /// key need be looked up only once.
  static boolean isSameKey(EffectRecord effect, @Nullable EffectRecord former) {
    return former != null && effect.key().equals(former.key()) && effect.space() == former.space();
  }

  /// The key holds this string, whatever it held before. `expiresAtMs` 0 means never.
  ///
  /// @param replaced what it held before
  record PutString(
      int space, Bytes key, Replaced replaced, Encoding encoding, long expiresAtMs, Bytes value)
      implements EffectRecord {}

  /// The key holds this collection, whatever it held before.
  ///
  /// @param rows are read from the payload, which must stay as it is meanwhile
  record PutCollection(
      int space,
      Bytes key,
      ValueType type,
      Encoding encoding,
      long expiresAtMs,
      Collection<Row> rows)
      implements EffectRecord {}

  /// The key holds the collection that `source` holds, whatever it held before. This is the only
  /// effect that depends on another key (ADR 0077).
  ///
  /// @param isMove whether the next effect deletes `source`, so that no copy is needed
  record Transfer(
      int space, Bytes key, boolean isMove, long expiresAtMs, int sourceSpace, Bytes source)
      implements EffectRecord {}

  /// A staged collection grows by an encoded `ValueChunk`, if that is its next one (ADR 0115).
  record AppendChunk(int space, Bytes key, Bytes chunk) implements EffectRecord {}

  /// A part of a collection: the packed whole (empty `row`), or one row of an expanded one.
  record Row(Bytes row, Bytes value) {}

  /// The key is gone.
  record Delete(int space, Bytes key) implements EffectRecord {}

  /// The key expires at this time; 0 means never.
  record SetExpiry(int space, Bytes key, long expiresAtMs) implements EffectRecord {}

  /// The string has these bytes at this offset; it grows by zeros as far as needed.
  record PutRange(int space, Bytes key, long offset, Bytes value) implements EffectRecord {}

  /// The field has this value, and does not expire.
  record HashPut(int space, Bytes key, Bytes field, Bytes value) implements EffectRecord {}

  record HashRemove(int space, Bytes key, Bytes field) implements EffectRecord {}

  /// The field expires at this time; 0 means never.
  record HashSetExpiry(int space, Bytes key, long expiresAtMs, Bytes field)
      implements EffectRecord {}

  /// So many fields have expired: the first in the order of their times, then of their bytes.
  record HashExpire(int space, Bytes key, int count) implements EffectRecord {}

  /// All fields with a time up to this one have expired; [HashExpire] removes them later.
  record HashWatermark(int space, Bytes key, long timeMs) implements EffectRecord {}

  record SetAdd(int space, Bytes key, Bytes member) implements EffectRecord {}

  record SetRemove(int space, Bytes key, Bytes member) implements EffectRecord {}

  record ZSetPut(int space, Bytes key, double score, Bytes member) implements EffectRecord {}

  record ZSetRemove(int space, Bytes key, Bytes member) implements EffectRecord {}

  record ListPush(int space, Bytes key, boolean first, Bytes element) implements EffectRecord {}

  record ListPop(int space, Bytes key, boolean first, long count) implements EffectRecord {}

  record ListSet(int space, Bytes key, long index, Bytes element) implements EffectRecord {}

  record ListInsert(int space, Bytes key, long index, Bytes element) implements EffectRecord {}

  /// Elements equal to this one go: the first `count`, the last `-count`, or for 0 all.
  record ListRemove(int space, Bytes key, int count, Bytes element) implements EffectRecord {}

  /// The element at `index` goes.
  record ListRemoveAt(int space, Bytes key, long index) implements EffectRecord {}

  /// The elements `[from, to)` remain.
  record ListTrim(int space, Bytes key, long from, long to) implements EffectRecord {}

  /// The key holds a stream, changed in this way.
  record OfStream(int space, Bytes key, StreamChange change) implements EffectRecord {}

  /// Changes nothing: marks the place at which a digest of some keys was taken.
  record DigestMark(DigestRange range) implements OfNothing {}

  /// Changes nothing: the digest of what a mark named.
  ///
  /// @param markSequence of the mark's frame
  record DigestSum(long markSequence, long keys, long sum) implements OfNothing {}

  /// Changes nothing: a restore omits this frame unless it has a frame of another shard (T13).
  ///
  /// @param epoch in which that frame was appended
  /// @param sequence the end of that frame
  record DependsOn(int shard, int epoch, long sequence) implements OfNothing {}

  /// An effect that changes nothing.
  sealed interface OfNothing extends EffectRecord permits DigestMark, DigestSum, DependsOn {
    @Override
    default int space() {
      return 0;
    }

    @Override
    default Bytes key() {
      return Bytes.EMPTY;
    }
  }

  /// Later frames use other placement rules. No existing key gets another slot by them.
  record SetRules(Bytes text) implements EffectRecord {
    @Override
    public int space() {
      return 0;
    }

    @Override
    public Bytes key() {
      return Bytes.EMPTY;
    }
  }

  /// The keys of all other slots are gone, in every space but that of the function libraries.
  ///
  /// @param split the cause; null if the primary no longer knew it
  record KeepSlots(SlotSpan slots, @Nullable ShardSplit split) implements EffectRecord {
    @Override
    public int space() {
      return 0;
    }

    @Override
    public Bytes key() {
      return Bytes.EMPTY;
    }
  }

  /// The numbered database has this space from now on (FLUSHDB, SWAPDB).
  record AssignSpace(int space, int database) implements EffectRecord {
    @Override
    public Bytes key() {
      return Bytes.EMPTY;
    }
  }
}

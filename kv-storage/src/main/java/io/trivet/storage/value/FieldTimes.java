package io.trivet.storage.value;

import java.util.ArrayList;
import java.util.List;

/// When the fields of a packed hash expire, for those that do: a sorted set of fields with their
/// times as scores, so that the earliest are found without a walk over the hash.
///
/// Times are milliseconds since 1970, far below the 2^53 up to which a score is exact. Fields of
/// one time are in the order of their bytes, the same on every copy.
final class FieldTimes {

  /// The times of a packed hash stay packed as long as it does.
  private static final EncodingLimits STAY_PACKED =
      new EncodingLimits(0, 0, 0, 0, 0, 0, Integer.MAX_VALUE, Integer.MAX_VALUE, 0, 0, 0);

  private final ZSetValue times;

  private FieldTimes(ZSetValue times) {
    this.times = times;
  }

  /// No field has a time.
  static FieldTimes create() {
    return new FieldTimes(ZSetValue.create());
  }

  /// The times in what [#packed] gave, which it takes over.
  static FieldTimes ofPacked(byte[] packed) {
    return new FieldTimes(ZSetValue.ofPacked(Encoding.LISTPACK, packed));
  }

  /// The time of a field, or [HashValue#NEVER].
  long of(Bytes field) {
    return (long) times.scoreOr(field, HashValue.NEVER);
  }

  /// Gives a field a time, or with [HashValue#NEVER] none.
  void put(Bytes field, long expiresAtMs) {
    if (expiresAtMs == HashValue.NEVER) {
      times.remove(field);
    } else {
      times.put(field, (double) expiresAtMs, STAY_PACKED);
    }
  }

  boolean isEmpty() {
    return times.size() == 0;
  }

  /// The earliest time, or [HashValue#NEVER].
  long firstMs() {
    long[] first = {HashValue.NEVER};
    times.forEach(0, Math.min(1, times.size()), (_, _, _, score) -> first[0] = (long) score);
    return first[0];
  }

  /// How many fields have a time up to this one.
  int dueCount(long nowMs) {
    return times.endRank(new ScoreBound((double) nowMs, false));
  }

  /// The fields with the earliest times, so many at most.
  List<Bytes> first(int count) {
    List<Bytes> fields = new ArrayList<>();
    times.forEach(
        0,
        Math.min(count, times.size()),
        (array, from, to, _) -> fields.add(Bytes.copyOf(array, from, to)));
    return fields;
  }

  boolean isPacked() {
    return times.isPacked();
  }

  /// As [CollectionValue#packed].
  byte[] packed() {
    return times.packed();
  }

  /// As [CollectionValue#verify].
  void verify() {
    times.verify();
  }

  long heapBytes() {
    return HeapBytes.object(4) + times.heapBytes();
  }

  FieldTimes copy() {
    return new FieldTimes(times.copy());
  }
}

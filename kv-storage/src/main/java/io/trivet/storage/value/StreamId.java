package io.trivet.storage.value;

import org.jspecify.annotations.Nullable;

/// What names an entry of a stream and gives it its place. Both numbers are unsigned.
public record StreamId(long ms, long sequence) implements Comparable<StreamId> {
  /// The least id, which no entry has.
  public static final StreamId MIN = new StreamId(0, 0);

  /// The greatest id.
  public static final StreamId MAX = new StreamId(-1, -1);

  /// The least id above this one; null if there is none.
  public @Nullable StreamId next() {
    return equals(MAX) ? null : new StreamId(sequence == -1 ? ms + 1 : ms, sequence + 1);
  }

  /// The greatest id below this one; null if there is none.
  public @Nullable StreamId previous() {
    return equals(MIN) ? null : new StreamId(sequence == 0 ? ms - 1 : ms, sequence - 1);
  }

  /// Whether this one is the greater.
  public boolean isAfter(StreamId other) {
    return compareTo(other) > 0;
  }

  /// Whether this one is `first`, `last` or between them.
  public boolean isWithin(StreamId first, StreamId last) {
    return !first.isAfter(this) && !isAfter(last);
  }

  @Override
  public int compareTo(StreamId other) {
    return ms != other.ms
        ? Long.compareUnsigned(ms, other.ms)
        : Long.compareUnsigned(sequence, other.sequence);
  }

  /// As clients write it: `1700000000000-0`.
  @Override
  public String toString() {
    return Long.toUnsignedString(ms) + "-" + Long.toUnsignedString(sequence);
  }
}

package io.trivet.raft;

/// Slots that follow each other, the last included, as Redis writes them.
///
/// @param first from 0
/// @param last up to 16383
public record SlotRange(int first, int last) implements Comparable<SlotRange> {
  /// Slots of a cluster.
  public static final int SLOTS = 16_384;

  public SlotRange {
    if (first < 0 || last < first || last >= SLOTS) {
      throw new IllegalArgumentException("no slots: " + first + "-" + last);
    }
  }

  /// How many slots it has.
  public int count() {
    return last - first + 1;
  }

  /// Whether a slot is one of these.
  public boolean contains(int slot) {
    return first <= slot && slot <= last;
  }

  /// Whether every slot of the other range is one of these.
  public boolean contains(SlotRange other) {
    return first <= other.first && other.last <= last;
  }

  @Override
  public int compareTo(SlotRange other) {
    return Integer.compare(first, other.first);
  }

  @Override
  public String toString() {
    return first + "-" + last;
  }
}

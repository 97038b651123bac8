package io.trivet.storage.effect;

/// The consecutive hash slots `[from, to)`; never empty.
public record SlotSpan(int from, int to) {

  private static final int SLOTS = 16_384;

  /// Every slot.
  public static final SlotSpan ALL = new SlotSpan(0, SLOTS);

  /// @throws IllegalArgumentException if there are no such slots
  public SlotSpan {
    if (from < 0 || to <= from || to > SLOTS) {
      throw new IllegalArgumentException("invalid slot range " + from + "-" + (to - 1));
    }
  }

  /// Reads what [#toString] wrote.
  ///
  /// @throws IllegalArgumentException if the text is anything else
  public static SlotSpan parse(String text) {
    String[] ends = text.split("-", -1);
    if (ends.length != 2) {
      throw new IllegalArgumentException("invalid slot range " + text);
    }
    return new SlotSpan(Integer.parseInt(ends[0]), Integer.parseInt(ends[1]) + 1);
  }

  public boolean contains(int slot) {
    return from <= slot && slot < to;
  }

  public boolean contains(SlotSpan other) {
    return from <= other.from && other.to <= to;
  }

  /// The first and the last slot, as Redis writes them. Persistent: never change.
  @Override
  public String toString() {
    return from + "-" + (to - 1);
  }
}

package io.trivet.raft.model;

/// A set of 64-bit fingerprints of states, in flat arrays. Two of N states share a fingerprint, and
/// one of them would be passed over, with a probability of about N^2 / 2^65: 10^-6 for ten million.
final class FingerprintSet {
  private long[] slots = new long[1 << 16];
  private int[] numbers = new int[slots.length];
  private int size;

  /// Adds a fingerprint that is not 0, unless it is there.
  ///
  /// @return its number; they count from 1 in the order of addition
  int add(long fingerprint) {
    if (size * 3L > slots.length * 2L) {
      grow();
    }
    int i = slotOf(fingerprint);
    if (slots[i] == 0) {
      slots[i] = fingerprint;
      numbers[i] = ++size;
    }
    return numbers[i];
  }

  int size() {
    return size;
  }

  private void grow() {
    long[] oldSlots = slots;
    int[] oldNumbers = numbers;
    slots = new long[oldSlots.length * 2];
    numbers = new int[slots.length];
    for (int old = 0; old < oldSlots.length; old++) {
      if (oldSlots[old] != 0) {
        int i = slotOf(oldSlots[old]);
        slots[i] = oldSlots[old];
        numbers[i] = oldNumbers[old];
      }
    }
  }

  private int slotOf(long fingerprint) {
    int mask = slots.length - 1;
    int i = (int) (fingerprint >>> 20) & mask;
    while (slots[i] != 0 && slots[i] != fingerprint) {
      i = (i + 1) & mask;
    }
    return i;
  }
}

package io.trivet.server.command;

import java.util.Arrays;

/// Where the keys of one request stand, and what the command does with each. Reused from request to
/// request.
///
/// Threads: the thread that parses.
public final class KeyPositions {
  /// Later keys are not stored while they continue the pattern of the last two, as those of MGET
  /// and MSET do. No request accounts for these arrays, and each connection has some.
  private static final int KEPT_KEYS = 1024;

  private int[] words = new int[8];
  private int[] flagBits = new int[8];
  private int count;
  private int stored;

  /// How many keys.
  public int count() {
    return count;
  }

  /// The word that is the key at `index`.
  public int word(int index) {
    return checked(index) < stored ? words[index] : extrapolate(index);
  }

  /// What is done with the key at `index`: bits of [KeyFlag].
  public int flagBits(int index) {
    return flagBits[Math.min(checked(index), stored - 1)];
  }

  void clear() {
    count = 0;
    stored = 0;
    if (words.length > KEPT_KEYS) {
      words = new int[KEPT_KEYS];
      flagBits = new int[KEPT_KEYS];
    }
  }

  void add(int word, int bits) {
    if (count < KEPT_KEYS || word != extrapolate(count) || bits != flagBits[stored - 1]) {
      while (stored < count) {
        store(extrapolate(stored), flagBits[stored - 1]);
      }
      store(word, bits);
    }
    count++;
  }

  private int extrapolate(int index) {
    int last = stored - 1;
    return words[last] + (index - last) * (words[last] - words[last - 1]);
  }

  private void store(int word, int bits) {
    if (stored == words.length) {
      words = Arrays.copyOf(words, 2 * stored);
      flagBits = Arrays.copyOf(flagBits, 2 * stored);
    }
    words[stored] = word;
    flagBits[stored] = bits;
    stored++;
  }

  private int checked(int index) {
    if (index >= count) {
      throw new IndexOutOfBoundsException("key " + index + " of " + count);
    }
    return index;
  }
}

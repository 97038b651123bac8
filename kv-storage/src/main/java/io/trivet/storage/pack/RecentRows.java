package io.trivet.storage.pack;

import io.trivet.storage.key.KeyHash;

/// The rows that were used in the last one or two periods, as two Bloom filters.
///
/// Threads: any. Races can lose a bit, which only lets a row look idle.
public final class RecentRows {
  private static final int WORDS = 1 << 15;

  /// A filter is retired early at this count, where a few percent of its answers are false.
  private static final int MAX_ROWS = 6 * WORDS;

  private long[] current = new long[WORDS];
  private long[] previous = new long[WORDS];
  private int rows;

  void add(byte[] key) {
    long hash = KeyHash.of(key, 0);
    if (!has(current, hash)) {
      current[word(hash)] |= bits(hash);
      if (++rows >= MAX_ROWS) {
        rotate();
      }
    }
  }

  public boolean contains(byte[] key) {
    long hash = KeyHash.of(key, 0);
    return has(current, hash) || has(previous, hash);
  }

  /// Starts the next period.
  public void rotate() {
    rows = 0;
    previous = current;
    current = new long[WORDS];
  }

  private static boolean has(long[] filter, long hash) {
    return (filter[word(hash)] & bits(hash)) == bits(hash);
  }

  private static int word(long hash) {
    return (int) (hash >>> Integer.SIZE) & (WORDS - 1);
  }

  private static long bits(long hash) {
    return (1L << hash) | (1L << (hash >>> 6)) | (1L << (hash >>> 12));
  }
}

package io.trivet.storage.keyspace;

import io.trivet.storage.key.Slot;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.random.RandomGenerator;

/// The slots that have a table, so that a scan of a shard or of a few hash tags skips the others.
///
/// Threads: a slot is added and removed under its lock. Any thread may read.
public final class UsedSlots {
  private static final int WORDS = Slot.COUNT / Long.SIZE;

  private final AtomicLongArray bits = new AtomicLongArray(WORDS);
  private final AtomicInteger count = new AtomicInteger();

  UsedSlots() {}

  void set(int slot, boolean isUsed) {
    if (contains(slot) != isUsed) {
      bits.getAndUpdate(slot / Long.SIZE, word -> word ^ (1L << slot));
      count.addAndGet(isUsed ? 1 : -1);
    }
  }

  private boolean contains(int slot) {
    return (bits.get(slot / Long.SIZE) & (1L << slot)) != 0;
  }

  /// Each used slot is equally likely. Returns an unused one if there is none, and rarely while
  /// slots are removed.
  public int random(RandomGenerator random) {
    int slot = random.nextInt(Slot.COUNT);
    int used = count.get();
    if (used <= 0 || contains(slot)) {
      return slot;
    }
    int rank = random.nextInt(used);
    for (int i = 0; i < WORDS; i++) {
      long word = bits.get(i);
      if (rank < Long.bitCount(word)) {
        return i * Long.SIZE + Long.numberOfTrailingZeros(Long.expand(1L << rank, word));
      }
      rank -= Long.bitCount(word);
    }
    return slot;
  }

  /// The next position of a used slot, or `end` if none comes before it. A position stands for the
  /// slot `position % Slot.COUNT`, so that a scan can wrap around.
  public int after(int position, int end) {
    for (int at = position + 1; at < end; at = (at | (Long.SIZE - 1)) + 1) {
      long word = bits.get(at / Long.SIZE % WORDS) >>> at;
      if (word != 0) {
        return Math.min(end, at + Long.numberOfTrailingZeros(word));
      }
    }
    return end;
  }
}

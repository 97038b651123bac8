package io.trivet.storage.memory;

import java.util.Objects;
import java.util.function.ToLongFunction;

/// The allocator of small blocks, which records are (ADR 0035).
///
/// A block has no header: its address tells the [Slab], and that the size. Sizes go in steps of 8
/// bytes up to 256, and then sixteen to a doubling. Threads spread over several sets of bins, so
/// that they seldom meet.
///
/// Threads: any.
final class Slabs {

  static final int MOST_BYTES = 4096;

  private static final int LEAST_STEP = 8;
  private static final int STEPS_SHIFT = 4;
  private static final int MOST_SETS = 16;

  /// A set keeps a slab or two of each size for good, up to 12 MiB: a twentieth of such a heap.
  private static final long HEAP_BYTES_OF_A_SET = 256L << 20;

  private final SlabPool pool = new SlabPool();

  /// For each set, at `bytes / 8` the bin of that size; null where there is no such size.
  private final SlabBin[][] sets;

  /// @param setCount a power of two
  Slabs(int setCount) {
    sets = new SlabBin[setCount][MOST_BYTES / LEAST_STEP + 1];
    for (SlabBin[] bins : sets) {
      for (int bytes = LEAST_STEP; bytes <= MOST_BYTES; bytes = blockBytes(bytes + 1)) {
        bins[bytes / LEAST_STEP] = new SlabBin(pool, bytes);
      }
    }
  }

  /// How many sets a machine should have; its heap tells how large it is.
  static int setsFor(int processors, long heapBytes) {
    long wanted = Math.min(processors, heapBytes / HEAP_BYTES_OF_A_SET);
    return Integer.highestOneBit(Math.clamp(wanted, 1, MOST_SETS));
  }

  /// The size of the block for so many bytes.
  static int blockBytes(int bytes) {
    int step = Math.max(LEAST_STEP, Integer.highestOneBit(bytes) >> STEPS_SHIFT);
    return (Math.max(bytes, 1) + step - 1) & -step;
  }

  long allocate(int bytes) {
    int set = (int) Thread.currentThread().threadId() & (sets.length - 1);
    return sets[set][blockBytes(bytes) / LEAST_STEP].allocate();
  }

  void free(long block) {
    Slab slab = Objects.requireNonNull(pool.slabAt(block), "no block of a slab");
    Objects.requireNonNull(slab.bin, "a block is freed twice").free(slab, block);
  }

  /// [SlabBin#compact]; a block that is in no slab stays.
  long compact(long block) {
    Slab slab = pool.slabAt(block);
    return slab == null ? block : Objects.requireNonNull(slab.bin).compact(slab, block);
  }

  /// What [#compact] could free at most.
  long spareBytes() {
    return bytesOf(SlabBin::spareSlabs);
  }

  /// What [#compact] has freed so far.
  long compactedBytes() {
    return bytesOf(SlabBin::compactedSlabs);
  }

  private long bytesOf(ToLongFunction<SlabBin> slabsOfABin) {
    long slabs = 0;
    for (SlabBin[] bins : sets) {
      for (SlabBin bin : bins) {
        slabs += bin == null ? 0 : slabsOfABin.applyAsLong(bin);
      }
    }
    return slabs * Slab.BYTES;
  }

  /// [SlabPool#idleBytes].
  long idleBytes() {
    return pool.idleBytes();
  }

  /// [SlabPool#trim].
  void trim() {
    pool.trim();
  }
}

package io.trivet.storage.memory;

import java.lang.foreign.MemorySegment;

/// The slabs of one size of block.
///
/// Blocks come from one slab until it is full. One that gets room again waits behind all others, so
/// it may well be empty before its turn, and then goes back to the pool.
///
/// Threads: any.
final class SlabBin {

  private final SlabPool pool;
  private final int blockBytes;
  private final int blocksOfASlab;

  /// No slab: head of the ring of those that have room.
  private final Slab open = new Slab(-1, 0);

  private long slabs;
  private long blocks;
  private long compactedSlabs;

  SlabBin(SlabPool pool, int blockBytes) {
    this.pool = pool;
    this.blockBytes = blockBytes;
    this.blocksOfASlab = Slab.BYTES / blockBytes;
  }

  synchronized long allocate() {
    Slab slab = open.next;
    if (slab == open) {
      slab = pool.take();
      slab.bin = this;
      slab.linkBefore(open);
      slabs++;
    }
    long block = slab.take(blockBytes);
    blocks++;
    if (slab.used() == blocksOfASlab) {
      slab.unlink();
    }
    return block;
  }

  /// The only slab with room stays if it is empty: the next block would fetch it back.
  synchronized void free(Slab slab, long block) {
    if (slab.used() == blocksOfASlab) {
      slab.linkBefore(open);
    }
    slab.give(block);
    blocks--;
    if (slab.used() == 0 && slab.next != slab.previous) {
      slab.unlink();
      slab.bin = null;
      slabs--;
      pool.give(slab);
    }
  }

  /// Moves a block out of a slab that is no fuller than the others, if they have room for all of
  /// it. Returns where the block lies then.
  synchronized long compact(Slab slab, long block) {
    if (spareSlabs() == 0 || slab.used() * slabs > blocks || slab == open.next) {
      return block;
    }
    long moved = allocate();
    MemorySegment.copy(LibC.ALL, block, LibC.ALL, moved, blockBytes);
    compactedSlabs += slab.used() == 1 ? 1 : 0;
    free(slab, block);
    return moved;
  }

  /// How many slabs [#compact] has emptied so far.
  synchronized long compactedSlabs() {
    return compactedSlabs;
  }

  /// How many slabs fewer would do, with one in reserve.
  synchronized long spareSlabs() {
    return Math.max(0, slabs - 1 - Math.ceilDiv(blocks, blocksOfASlab));
  }
}

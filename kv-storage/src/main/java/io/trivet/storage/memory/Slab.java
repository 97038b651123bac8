package io.trivet.storage.memory;

import static java.lang.foreign.ValueLayout.JAVA_INT_UNALIGNED;

import org.jspecify.annotations.Nullable;

/// 64 KiB that are cut into blocks of one size. A free block begins with the offset of the next.
///
/// Threads: guarded by its [SlabBin], or by the [SlabPool] while it has none.
final class Slab {
  static final int SHIFT = 16;
  static final int BYTES = 1 << SHIFT;

  private static final int NONE = -1;

  final int number;
  final long address;

  /// Whose it is. That does not change while a block is in use, so who has one may read it.
  @Nullable SlabBin bin;

  /// Its neighbours among those of the bin that have room.
  Slab previous = this;

  Slab next = this;

  private int used;
  private int firstFree = NONE;
  private int untouched;

  Slab(int number, long address) {
    this.number = number;
    this.address = address;
  }

  /// How many blocks are in use.
  int used() {
    return used;
  }

  /// A block; there must be room.
  long take(int blockBytes) {
    int offset = firstFree;
    if (offset == NONE) {
      offset = untouched;
      untouched += blockBytes;
    } else {
      firstFree = LibC.ALL.get(JAVA_INT_UNALIGNED, address + offset);
    }
    used++;
    return address + offset;
  }

  void give(long block) {
    if (--used == 0) {
      firstFree = NONE;
      untouched = 0;
    } else {
      LibC.ALL.set(JAVA_INT_UNALIGNED, block, firstFree);
      firstFree = (int) (block - address);
    }
  }

  /// Goes into a ring, before `other`.
  void linkBefore(Slab other) {
    previous = other.previous;
    next = other;
    previous.next = this;
    other.previous = this;
  }

  void unlink() {
    previous.next = next;
    next.previous = previous;
    previous = this;
    next = this;
  }
}

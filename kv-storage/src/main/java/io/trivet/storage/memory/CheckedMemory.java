package io.trivet.storage.memory;

import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;

/// The test mode of [Native]: knows every living block, and fails an access that leaves one.
///
/// Memory that somebody else allocated (a Netty buffer, say) is let through: only an access that
/// touches a freed block of ours, or leaves a living one, fails.
///
/// Invariants: living blocks do not overlap.
final class CheckedMemory {

  private static final ConcurrentSkipListMap<Long, Long> LIVING = new ConcurrentSkipListMap<>();
  private static final ConcurrentSkipListMap<Long, Long> FREED = new ConcurrentSkipListMap<>();

  /// The living block of the last access, in which most of the next ones lie too.
  private static volatile Block last = Block.NONE;

  private record Block(long address, long end) {
    static final Block NONE = new Block(0, 0);
  }

  private CheckedMemory() {}

  static void allocated(long address, long bytes) {
    forgetFreed(address, bytes);
    LIVING.put(address, bytes);
  }

  static void freed(long address, long bytes) {
    Long known = LIVING.remove(address);
    last = Block.NONE;
    if (known == null || known != bytes) {
      throw new AssertionError(
          "free of " + bytes + " bytes at " + address + ", which holds " + known);
    }
    FREED.put(address, bytes);
  }

  static long bytesOf(long address) {
    return LIVING.getOrDefault(address, -1L);
  }

  static void access(long address, long bytes) {
    if (bytes == 0) {
      return; // the end of a block may be the beginning of the next
    }
    Block likely = last;
    if (address >= likely.address() && address + bytes <= likely.end()) {
      return;
    }
    Map.Entry<Long, Long> block = LIVING.floorEntry(address);
    if (block != null && address < block.getKey() + block.getValue()) {
      if (address + bytes > block.getKey() + block.getValue()) {
        throw new AssertionError(
            "access of " + bytes + " bytes at " + address + " leaves block " + block);
      }
      last = new Block(block.getKey(), block.getKey() + block.getValue());
      return;
    }
    Map.Entry<Long, Long> freed = FREED.floorEntry(address);
    if (freed != null && address < freed.getKey() + freed.getValue()) {
      throw new AssertionError("access at " + address + " to the freed block " + freed);
    }
  }

  private static void forgetFreed(long address, long bytes) {
    Long before = FREED.floorKey(address);
    FREED
        .subMap(before == null ? address : before, true, address + bytes, false)
        .entrySet()
        .removeIf(e -> e.getKey() + e.getValue() > address);
  }
}

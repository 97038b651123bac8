package io.trivet.storage.table;

import io.trivet.storage.memory.Native;
import java.util.ArrayList;
import java.util.List;

/// Native copies of the heap keys that one transaction uses; addresses stay valid until [#reset].
///
/// Threads: one.
public final class KeyArena implements AutoCloseable {

  private static final int BLOCK_BYTES = 1 << 16;

  private final long first = Native.allocate(BLOCK_BYTES);
  private final List<long[]> more = new ArrayList<>();
  private long block = first;
  private int blockBytes = BLOCK_BYTES;
  private int used;

  /// Copies a key and returns its address.
  public long copy(byte[] key) {
    long address = take(key.length);
    Native.copyIn(key, 0, key.length, address);
    return address;
  }

  /// The address of room for something else that is short.
  public long take(int bytes) {
    if (bytes > blockBytes - used) {
      addBlock(bytes);
    }
    used += bytes;
    return block + used - bytes;
  }

  /// A copy is not needed any more. Its room is used again if nothing was taken behind it.
  public void giveBack(long address, int bytes) {
    if (bytes <= used && address + bytes == block + used) {
      used -= bytes;
    }
  }

  public void reset() {
    if (!more.isEmpty()) {
      more.forEach(extra -> Native.free(extra[0], extra[1]));
      more.clear();
      block = first;
      blockBytes = BLOCK_BYTES;
    }
    used = 0;
  }

  @Override
  public void close() {
    reset();
    Native.free(first, BLOCK_BYTES);
  }

  private void addBlock(int atLeast) {
    blockBytes = Math.max(BLOCK_BYTES, atLeast);
    block = Native.allocate(blockBytes);
    more.add(new long[] {block, blockBytes});
    used = 0;
  }
}

package io.trivet.server.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.trivet.storage.memory.Native;

/// The memory in which a connection gathers a large request. It grows without a copy, and what has
/// not arrived takes no page yet.
///
/// Threads: the connection's.
final class LargeInput {

  /// Requests from this size on are gathered here.
  static final int MIN_BYTES = 1 << 20;

  /// No input is longer, whatever its limit: places in it are ints.
  static final int MAX_BYTES = 3 << 29;

  private long address;
  private int capacity;

  /// Takes memory, with the bytes that have come so far.
  LargeInput(ByteBuf begun, int capacity) {
    this.address = Native.allocate(capacity);
    this.capacity = capacity;
    begun.getBytes(begun.readerIndex(), Native.view(address, begun.readableBytes()));
  }

  /// The capacity for a request that is known to be long, but never more than twice what has
  /// arrived. A [#buffer] does not grow by itself, so it is `least` in any case.
  ///
  /// @param least with the bytes that are to be added; [#MAX_BYTES] at most
  static int roomForRequest(int present, long least, int needed) {
    long wanted = Math.max(present + 1024L, Math.min(needed, 2L * Math.max(present, 1 << 16)));
    return (int) Math.clamp(wanted, least, MAX_BYTES);
  }

  /// The same for requests behind one that waits: half as much again.
  static int roomBehindWait(int present, long least) {
    return (int) Math.clamp(present + present / 2L, least, MAX_BYTES);
  }

  /// Has room for so many bytes from now on.
  void grow(int newCapacity) {
    address = Native.reallocate(address, capacity, newCapacity);
    capacity = newCapacity;
  }

  /// The memory, of which the first `length` bytes are to be read; valid until it grows.
  ByteBuf buffer(int length) {
    return Unpooled.wrappedBuffer(Native.view(address, capacity)).writerIndex(length);
  }

  void free() {
    Native.free(address, capacity);
  }
}

package io.trivet.server.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.trivet.server.resp.Request;
import io.trivet.server.resp.RequestEncoder;
import org.jspecify.annotations.Nullable;

/// The bytes that a connection has received and not yet executed, contiguous in native memory.
///
/// Threads: the connection's event loop. The connection enforces the bound (I36).
final class RequestInput {
  private final ByteBufAllocator allocator;
  private ByteBuf bytes = Unpooled.EMPTY_BUFFER;
  private @Nullable LargeInput large; // the memory of the bytes, if they are many
  private long endPosition;
  private boolean isCopy; // else they are still in the buffer in which they arrived

  RequestInput(ByteBufAllocator allocator) {
    this.allocator = allocator;
  }

  boolean isEmpty() {
    return !bytes.isReadable();
  }

  int length() {
    return bytes.readableBytes();
  }

  /// How many bytes came before the first. A request that is put back ends where it did before.
  long startPosition() {
    return endPosition - length();
  }

  /// How many more bytes fit without growing.
  int roomBytes() {
    return bytes.writableBytes();
  }

  /// Of the first byte, valid until bytes are added; 0 if there is none.
  long address() {
    return bytes.isReadable() ? bytes.memoryAddress() + bytes.readerIndex() : 0;
  }

  /// Removes bytes from the front.
  void skip(int length) {
    bytes.skipBytes(length);
  }

  /// Takes ownership of more bytes. The total must not exceed [LargeInput#MAX_BYTES].
  ///
  /// @param isWaiting whether the first request is complete and has to wait
  /// @param neededBytes otherwise, what is known of its length
  void append(ByteBuf more, boolean isWaiting, int neededBytes) {
    endPosition += more.readableBytes();
    if (isEmpty()) {
      release();
      bytes = more;
      return;
    }
    try {
      int present = length();
      long least = (long) present + more.readableBytes();
      if (bytes.refCnt() > 1 || bytes.writableBytes() < more.readableBytes()) {
        makeRoom(
            isWaiting
                ? LargeInput.roomBehindWait(present, least)
                : LargeInput.roomForRequest(present, least, neededBytes));
      }
      bytes.writeBytes(more);
    } finally {
      more.release();
    }
  }

  /// Removes bytes from the end, and stops using the buffer in which the others arrived, because
  /// that also holds the requests of other clients.
  void detach(int droppedBytes) {
    endPosition -= droppedBytes;
    bytes.writerIndex(bytes.writerIndex() - droppedBytes);
    if (isEmpty()) {
      release();
    } else if (!isCopy) {
      makeRoom(length());
    }
  }

  /// Puts a request before all others.
  void prepend(Request request) {
    int mostBytes = RequestEncoder.mostBytes(request);
    ByteBuf all = allocator.directBuffer(mostBytes + length());
    RequestEncoder.write(request, mostBytes, all);
    all.writeBytes(bytes);
    release();
    bytes = all;
    isCopy = true;
  }

  private void makeRoom(int capacity) {
    int present = length();
    LargeInput memory = large;
    if (memory != null && bytes.readerIndex() == 0) {
      bytes.release();
      memory.grow(capacity);
      bytes = memory.buffer(present);
    } else if (capacity >= LargeInput.MIN_BYTES) {
      memory = new LargeInput(bytes, capacity);
      release();
      large = memory;
      bytes = memory.buffer(present);
    } else {
      ByteBuf larger = allocator.directBuffer(capacity).writeBytes(bytes);
      release();
      bytes = larger;
    }
    isCopy = true;
  }

  /// Drops all bytes and frees their memory.
  void release() {
    bytes.release();
    bytes = Unpooled.EMPTY_BUFFER;
    isCopy = false;
    LargeInput memory = large;
    if (memory != null) {
      large = null;
      memory.free();
    }
  }
}

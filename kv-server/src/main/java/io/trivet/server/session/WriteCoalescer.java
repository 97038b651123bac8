package io.trivet.server.session;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.CompositeByteBuf;
import io.trivet.server.thread.BufferShortage;
import org.jspecify.annotations.Nullable;

/// Joins the buffers that an [Outbox] releases together, so that they share a system call.
///
/// Threads: the connection's event loop. It owns the buffers that it is given.
final class WriteCoalescer {
  /// Buffers are copied into a new one up to this size.
  private static final int COPIED_BYTES = 1 << 14;

  /// With [#useComposites], buffers are joined until they have this size.
  private static final int COMPOSED_BYTES = 1 << 16;

  private final ByteBufAllocator allocator;
  private final Outbox.Sender sender;
  private @Nullable ByteBuf pending;
  private boolean usesComposites;

  WriteCoalescer(ByteBufAllocator allocator, Outbox.Sender sender) {
    this.allocator = allocator;
    this.sender = sender;
  }

  /// From now on, a buffer that does not fit into its predecessor is joined without a copy.
  void useComposites() {
    usesComposites = true;
  }

  /// Sends bytes after the earlier ones, by the next [#flush] at the latest.
  ///
  /// @param laterBytes how many may follow before that
  void add(ByteBuf bytes, long laterBytes) {
    ByteBuf before = pending;
    if (before == null) {
      pending = bytes;
    } else if (before.writableBytes() >= bytes.readableBytes()) {
      before.writeBytes(bytes);
      bytes.release();
    } else if (usesComposites && before.readableBytes() < COMPOSED_BYTES) {
      pending = joined(before, bytes);
    } else {
      copyOrSend(before, bytes, laterBytes);
    }
  }

  private void copyOrSend(ByteBuf before, ByteBuf bytes, long laterBytes) {
    long total = before.readableBytes() + (long) bytes.readableBytes();
    ByteBuf larger = total > COPIED_BYTES ? null : tryAllocate(total + laterBytes);
    if (larger == null) {
      pending = bytes;
      sender.send(before);
    } else {
      pending = larger.writeBytes(before).writeBytes(bytes);
      before.release();
      bytes.release();
    }
  }

  private @Nullable ByteBuf tryAllocate(long bytes) {
    try {
      return allocator.directBuffer((int) Math.min(bytes, COPIED_BYTES));
    } catch (OutOfMemoryError e) {
      BufferShortage.require(e);
      return null;
    }
  }

  /// Sends what is pending.
  void flush() {
    ByteBuf last = pending;
    if (last != null) {
      pending = null;
      sender.send(last);
    }
  }

  /// One buffer in the place of two, which the caller owns.
  ByteBuf joined(ByteBuf first, ByteBuf next) {
    if (first.refCnt() == 1 && first.writableBytes() >= next.readableBytes()) {
      first.writeBytes(next);
      next.release();
      return first;
    }
    CompositeByteBuf all =
        first instanceof CompositeByteBuf several
            ? several
            : allocator.compositeDirectBuffer(Integer.MAX_VALUE).addComponent(true, first);
    return all.addComponent(true, next);
  }
}

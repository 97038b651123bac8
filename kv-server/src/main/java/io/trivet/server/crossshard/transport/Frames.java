package io.trivet.server.crossshard.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.trivet.server.crossshard.protocol.Claim;
import io.trivet.server.crossshard.protocol.MalformedTransactionException;
import io.trivet.server.crossshard.protocol.MessageCodec;
import io.trivet.server.crossshard.protocol.TransactionMessage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The framing of a [SocketConnection], and the frame that is arriving.
///
/// ```
/// | length u32, big-endian | a message of MessageCodec, or nothing |
/// ```
///
/// A length above [#MOST_BYTES] is an error. Persistent: never change, never reuse.
///
/// Threads: one.
final class Frames {
  static final int MOST_BYTES = 1 << 30;

  /// A shorter frame arrives too quickly to delay a heartbeat.
  private static final int LARGE_BYTES = 1 << 18;

  /// More than the fixed fields of a message, or of a claim.
  private static final int FIELD_BYTES = 64;

  private int headerBytes;
  private int length;

  /// Null unless a part of the frame's content has arrived.
  private @Nullable ByteBuf partial;

  /// Appends the frame of a message.
  static void write(TransactionMessage message, ByteBuf out) {
    out.ensureWritable((int) Math.min(MOST_BYTES, expectedBytes(message)));
    int start = out.writerIndex();
    MessageCodec.encode(message, out.writeInt(0));
    out.setInt(start, out.writerIndex() - start - Integer.BYTES);
  }

  /// A large buffer grows in fixed steps, each of which copies all of it.
  private static long expectedBytes(TransactionMessage message) {
    long keyBytes = message instanceof TransactionMessage.Execute request ? claimBytes(request) : 0;
    return FIELD_BYTES + keyBytes + message.payloadBytes();
  }

  private static long claimBytes(TransactionMessage.Execute request) {
    long bytes = 0;
    for (Claim claim : request.step().claims()) {
      bytes += claim instanceof Claim.Key key ? FIELD_BYTES / 4 + key.key().length() : 0;
    }
    return bytes;
  }

  /// A frame without content.
  static ByteBuf empty() {
    return Unpooled.copyInt(0);
  }

  /// Reads up to the end of a frame or of the input.
  ///
  /// @param whenEmpty runs for a frame without content
  void read(
      ByteBuf in,
      ByteBufAllocator allocator,
      Runnable whenEmpty,
      Consumer<TransactionMessage> receiver)
      throws MalformedTransactionException {
    if (!readHeader(in)) {
      return;
    }
    if (length == 0) {
      headerBytes = 0;
      whenEmpty.run();
      return;
    }
    ByteBuf content = readContent(in, allocator);
    if (content != null) {
      headerBytes = 0;
      length = 0;
      TransactionMessage message;
      try {
        message = MessageCodec.decode(content);
      } finally {
        content.release();
      }
      receiver.accept(message);
    }
  }

  private boolean readHeader(ByteBuf in) throws MalformedTransactionException {
    for (; headerBytes < Integer.BYTES && in.isReadable(); headerBytes++) {
      length = length << Byte.SIZE | in.readUnsignedByte();
    }
    if (headerBytes == Integer.BYTES && (length < 0 || length > MOST_BYTES)) {
      throw new MalformedTransactionException(
          "a frame of " + Integer.toUnsignedString(length) + " bytes");
    }
    return headerBytes == Integer.BYTES;
  }

  /// The whole content, which the caller owns; null if more has to arrive.
  private @Nullable ByteBuf readContent(ByteBuf in, ByteBufAllocator allocator) {
    ByteBuf begun = partial;
    if (begun == null && in.readableBytes() >= length) {
      return in.readRetainedSlice(length);
    }
    if (begun == null) {
      begun = allocator.directBuffer(length, length);
      partial = begun;
    }
    begun.writeBytes(in, Math.min(in.readableBytes(), begun.writableBytes()));
    if (begun.isWritable()) {
      return null;
    }
    partial = null;
    return begun;
  }

  /// Whether a part of a frame has arrived that may take long.
  boolean isWithinLargeFrame() {
    return partial != null && length >= LARGE_BYTES;
  }

  /// Frees an incomplete frame.
  void release() {
    if (partial != null) {
      partial.release();
      partial = null;
    }
  }
}

package io.trivet.server.crossshard.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.trivet.raft.peer.FrameDecoder;
import io.trivet.raft.peer.FrameSpec;
import io.trivet.server.crossshard.protocol.Claim;
import io.trivet.server.crossshard.protocol.MalformedTransactionException;
import io.trivet.server.crossshard.protocol.MessageCodec;
import io.trivet.server.crossshard.protocol.TransactionMessage;
import java.util.function.IntConsumer;

/// The framing of a [SocketConnection].
///
/// ```
/// | length u32, big-endian | a message of MessageCodec, or nothing |
/// ```
///
/// A length above [#MOST_BYTES] is an error. Persistent: never change, never reuse.
final class MessageFraming {
  static final int MOST_BYTES = 1 << 30;

  /// What the decoder passes on for a frame without content.
  private static final Object EMPTY = new Object();

  private static final FrameSpec SPEC = new FrameSpec("transaction", 0, MOST_BYTES);

  /// More than the fixed fields of a message, or of a claim.
  private static final int FIELD_BYTES = 64;

  private MessageFraming() {}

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

  /// A handler that passes on a [TransactionMessage], or a placeholder for an empty frame.
  ///
  /// @param onProgress see [FrameDecoder#preallocating]
  static FrameDecoder decoder(IntConsumer onProgress) {
    return FrameDecoder.preallocating(SPEC, MessageFraming::parse, onProgress);
  }

  private static Object parse(ByteBuf content) {
    try {
      return content.isReadable() ? MessageCodec.decode(content) : EMPTY;
    } catch (MalformedTransactionException e) {
      throw SPEC.malformed(e.getMessage());
    }
  }
}

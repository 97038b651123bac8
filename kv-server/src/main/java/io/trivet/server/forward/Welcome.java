package io.trivet.server.forward;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.trivet.server.receipt.Outcome;
import io.trivet.server.receipt.Outcomes;
import io.trivet.server.receipt.ReadReceipts;
import io.trivet.server.reply.Reply;
import io.trivet.storage.value.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;

/// A primary's answer to a [Greeting] from peer version 3 on: a RESP bulk string (ADR 0101).
///
/// ```
/// connection 8 | complete after 8 | (position 8 | length 4 | reply) *        big-endian
/// ```
///
/// A length of 0 stands for a request that was not applied, and -1 for an unknown outcome. See
/// [Outcomes] for the requests that are not listed. Persistent: never change, never reuse.
///
/// @param connection by which the next primary can be asked about this connection; 0 if it cannot
/// @param lost the outcomes on the connection that the greeting has asked about
public record Welcome(long connection, Outcomes lost) {
  /// Stands for any other answer, and for a connection that got none.
  static final Welcome NONE = new Welcome(0, Outcomes.UNKNOWN);

  private static final int NOT_APPLIED = 0;
  private static final int UNKNOWN = -1;

  /// Encodes it.
  public Reply reply() {
    ByteBuf out = Unpooled.buffer().writeLong(connection).writeLong(lost.completeAfter());
    lost.byPosition()
        .forEach((position, outcome) -> {
          switch (outcome) {
            case Outcome.Replied(Bytes reply) ->
                out.writeLong(position).writeInt(reply.length()).writeBytes(reply.array());
            case Outcome.Checksum(Bytes sum) ->
                out.writeLong(position).writeInt(sum.length()).writeBytes(sum.array());
            case Outcome.NotApplied _ -> out.writeLong(position).writeInt(NOT_APPLIED);
            case Outcome.Unknown _ -> out.writeLong(position).writeInt(UNKNOWN);
          }
        });
    return Reply.bulk(Bytes.of(ByteBufUtil.getBytes(out)));
  }

  /// Decodes any answer but an error.
  ///
  /// @param answer without its type byte; a character stands for each byte
  static Welcome parse(String answer) {
    int start = answer.indexOf('\n') + 1;
    if (start == answer.length()) {
      return NONE;
    }
    byte[] bytes = answer.getBytes(StandardCharsets.ISO_8859_1);
    ByteBuf in = Unpooled.wrappedBuffer(bytes, start, bytes.length - start - "\r\n".length());
    long connection = in.readLong();
    long completeAfter = in.readLong();
    Map<Long, Outcome> outcomes = new HashMap<>();
    while (in.isReadable()) {
      long position = in.readLong();
      outcomes.put(position, readOutcome(in));
    }
    return new Welcome(connection, new Outcomes(completeAfter, outcomes));
  }

  private static Outcome readOutcome(ByteBuf in) {
    int length = in.readInt();
    return switch (length) {
      case NOT_APPLIED -> Outcome.NOT_APPLIED;
      case UNKNOWN -> Outcome.UNKNOWN;
      default -> ReadReceipts.decode(Bytes.of(ByteBufUtil.getBytes(in.readSlice(length))));
    };
  }
}

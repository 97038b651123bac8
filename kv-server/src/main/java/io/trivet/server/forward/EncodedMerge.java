package io.trivet.server.forward;

import io.netty.buffer.ByteBuf;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.ResponsePolicy;
import io.trivet.server.crossshard.strategy.Merging;
import io.trivet.server.reply.Reply;
import io.trivet.server.resp.RespEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.LongStream;

/// Applies [Merging] to encoded replies. Numbers are decoded for it, and arrays of data, which may
/// be large, are copied as bytes.
record EncodedMerge(CommandSpec spec) {

  /// The replies that count. Where one success is enough, that is it; without one, an error that
  /// says more than that there was nothing to do.
  List<WholeReply> chosen(List<WholeReply> replies) {
    if (spec.routing().response() != ResponsePolicy.ANY) {
      return replies;
    }
    return List.of(
        Collections.min(
            replies,
            Comparator.comparing(WholeReply::isError)
                .thenComparing(reply -> reply.startsWith("-NOTBUSY"))));
  }

  /// Whether replies, none of which is an error, can be one.
  boolean isPossible(List<WholeReply> replies) {
    return spec.routing().response() != ResponsePolicy.SAME
        || replies.stream().allMatch(replies.getFirst()::isLike);
  }

  /// Puts replies together for which that [#isPossible].
  ///
  /// @param order for each key the index of the reply that has its element; empty if keys do not
  ///   matter
  void write(List<WholeReply> replies, int[] order, ByteBuf out) {
    switch (spec.routing().response()) {
      case SAME, ANY -> replies.getFirst().copyRest(out);
      case ELEMENTS -> {
        writeLength(replies, out);
        replies.forEach(reply -> reply.copyRest(out));
      }
      case ELEMENTS_BY_KEY -> {
        writeLength(replies, out);
        for (int reply : order) {
          replies.get(reply).copyElement(out);
        }
      }
      default -> {
        List<Reply> decoded = replies.stream().map(EncodedMerge::numbers).toList();
        new RespEncoder().write(Merging.merge(spec, decoded, order), out, RespEncoder.RESP2);
      }
    }
  }

  /// Decodes an integer or an array of them, which RESP2 and RESP3 encode alike.
  private static Reply numbers(WholeReply reply) {
    return reply.isArray()
        ? Reply.array(LongStream.range(0, reply.number()).mapToObj(_ -> numbers(reply)).toList())
        : Reply.integer(reply.number());
  }

  private static void writeLength(List<WholeReply> arrays, ByteBuf out) {
    long length = arrays.stream().mapToLong(WholeReply::number).sum();
    out.writeCharSequence("*" + length + "\r\n", StandardCharsets.US_ASCII);
  }
}

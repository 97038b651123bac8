package io.trivet.server.forward;

import io.netty.buffer.ByteBuf;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.ResponsePolicy;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/// Applies a command's [ResponsePolicy] to the encoded replies of several shards.
record Merge(ResponsePolicy policy) {

  static Merge of(CommandSpec spec) {
    return new Merge(ResponsePolicy.of(spec));
  }

  /// The replies that count. Where one success is enough, that is it; without one, an error that
  /// says more than that there was nothing to do.
  List<WholeReply> chosen(List<WholeReply> replies) {
    if (policy != ResponsePolicy.ANY) {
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
    return policy != ResponsePolicy.SAME || replies.stream().allMatch(replies.getFirst()::isLike);
  }

  /// Puts replies together for which that [#isPossible].
  ///
  /// @param order for each key the index of the reply that has its element; empty if keys do not
  ///   matter
  void write(List<WholeReply> replies, int[] order, ByteBuf out) {
    switch (policy) {
      case SUM -> line(':', replies.stream().mapToLong(WholeReply::number).sum(), out);
      case LEAST -> {
        long numbers = 1;
        if (replies.getFirst().isArray()) {
          numbers = replies.stream().mapToLong(WholeReply::number).min().orElse(0);
          line('*', numbers, out);
        }
        for (; numbers > 0; numbers--) {
          line(':', replies.stream().mapToLong(WholeReply::number).min().orElse(0), out);
        }
      }
      case SAME, ANY -> replies.getFirst().copyRest(out);
      case ELEMENTS -> {
        line('*', replies.stream().mapToLong(WholeReply::number).sum(), out);
        replies.forEach(reply -> reply.copyRest(out));
      }
      case ELEMENTS_BY_KEY -> {
        line('*', replies.stream().mapToLong(WholeReply::number).sum(), out);
        for (int reply : order) {
          replies.get(reply).copyElement(out);
        }
      }
    }
  }

  private static void line(char type, long number, ByteBuf out) {
    out.writeCharSequence(type + Long.toString(number) + "\r\n", StandardCharsets.US_ASCII);
  }
}

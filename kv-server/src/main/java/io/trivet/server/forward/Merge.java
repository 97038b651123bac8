package io.trivet.server.forward;

import io.netty.buffer.ByteBuf;
import io.trivet.server.command.CommandSpec;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/// How the answers of several shards become one. It follows from the declaration of the command,
/// which tells proxies what to do as that of Redis does.
enum Merge {
  /// The sum of numbers.
  SUM,
  /// The least number; of several in each reply, the least of each.
  LEAST,
  /// What all say, as OK.
  SAME,
  /// What one says that has not failed.
  ANY,

  /// The elements of all, in any order.
  ELEMENTS,
  /// The elements of all, in the order of the keys.
  ELEMENTS_BY_KEY;

  static Merge of(CommandSpec spec) {
    if (spec.hints().contains("response_policy:agg_sum")) {
      return SUM;
    }
    if (spec.hints().contains("response_policy:agg_min")
        || spec.hints().contains("response_policy:agg_logical_and")) {
      return LEAST;
    }
    if (spec.hints().contains("response_policy:one_succeeded")) {
      return ANY;
    }
    boolean isForProxies =
        spec.hints().stream().anyMatch(hint -> hint.startsWith("request_policy"));
    if (!isForProxies || spec.hints().contains("response_policy:all_succeeded")) {
      return SAME;
    }
    return spec.hasKeys() ? ELEMENTS_BY_KEY : ELEMENTS;
  }

  /// The replies that count. Where one success is enough, that is it; without one, an error that
  /// says more than that there was nothing to do.
  List<WholeReply> chosen(List<WholeReply> replies) {
    if (this != ANY) {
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
    return this != SAME || replies.stream().allMatch(replies.getFirst()::isLike);
  }

  /// Puts replies together for which that [#isPossible].
  ///
  /// @param order for each key the index of the reply that has its element; empty if keys do not
  ///   matter
  void write(List<WholeReply> replies, int[] order, ByteBuf out) {
    switch (this) {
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

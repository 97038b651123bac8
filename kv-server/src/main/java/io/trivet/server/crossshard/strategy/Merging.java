package io.trivet.server.crossshard.strategy;

import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.ResponsePolicy;
import io.trivet.server.reply.Reply;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;

/// Applies a command's [ResponsePolicy] to the replies of several shards.
final class Merging {

  private Merging() {}

  /// @param replies none of which is an error
  /// @param order for each key, the index of its shard's reply
  static Reply merge(CommandSpec spec, List<Reply> replies, int[] order) {
    if (replies.size() == 1) {
      return replies.getFirst();
    }
    return switch (ResponsePolicy.of(spec)) {
      case SUM -> Reply.integer(replies.stream().mapToLong(Merging::number).sum());
      case SAME, LEAST, ANY -> // MSETEX succeeds with 1, and fails its condition with 0
          replies.getFirst() instanceof Reply.Int64
              ? Collections.min(replies, Comparator.comparingLong(Merging::number))
              : replies.getFirst();
      case ELEMENTS -> Reply.array(replies.stream().flatMap(r -> elements(r).stream()).toList());
      case ELEMENTS_BY_KEY -> byKey(replies, order);
    };
  }

  private static Reply byKey(List<Reply> replies, int[] order) {
    List<Iterator<? extends Reply>> parts = new ArrayList<>(replies.size());
    for (Reply reply : replies) {
      parts.add(elements(reply).iterator());
    }
    List<Reply> merged = new ArrayList<>(order.length);
    for (int part : order) {
      merged.add(parts.get(part).next());
    }
    return Reply.array(merged);
  }

  private static long number(Reply reply) {
    return ((Reply.Int64) reply).value();
  }

  /// The elements of an aggregate; none for any other reply.
  static List<? extends Reply> elements(Reply reply) {
    return switch (reply) {
      case Reply.Aggregate aggregate -> aggregate.elements();
      case Reply.Bulks bulks -> bulks.elements().stream().map(Reply::bulkOrAbsent).toList();
      default -> List.of();
    };
  }
}

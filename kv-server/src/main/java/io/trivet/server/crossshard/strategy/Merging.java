package io.trivet.server.crossshard.strategy;

import io.trivet.server.command.CommandSpec;
import io.trivet.server.reply.Reply;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The rules by which a [ResponsePolicy] merges the replies of several shards, with or without a
/// transaction.
public final class Merging {

  private Merging() {}

  /// Merges replies.
  ///
  /// @param replies none of which is an error
  /// @param order for each key, the index of its shard's reply
  public static Reply merge(CommandSpec spec, List<Reply> replies, int[] order) {
    if (replies.size() == 1) {
      return replies.getFirst();
    }
    return switch (spec.routing().response()) {
      case SUM -> Reply.integer(replies.stream().mapToLong(Merging::number).sum());
      case MIN -> min(replies);
      case SAME, ANY -> replies.getFirst();
      case ELEMENTS -> Reply.array(replies.stream().flatMap(r -> elements(r).stream()).toList());
      case ELEMENTS_BY_KEY -> byKey(replies, order);
      case CURSOR, RANDOM_KEY, SLOT_STATS, COMMAND_LOG, INFO, MONITOR, SUBSCRIPTION ->
          throw new IllegalArgumentException(spec + " needs its request to merge replies");
    };
  }

  private static Reply min(List<? extends Reply> replies) {
    if (replies.getFirst() instanceof Reply.Int64) {
      return Collections.min(replies, Comparator.comparingLong(Merging::number));
    }
    return Reply.array(
        IntStream.range(0, elements(replies.getFirst()).size())
            .mapToObj(i -> min(replies.stream().map(each -> elements(each).get(i)).toList()))
            .toList());
  }

  private static Reply byKey(List<Reply> replies, int[] order) {
    List<Iterator<? extends @Nullable Bytes>> parts = new ArrayList<>(replies.size());
    for (Reply reply : replies) {
      parts.add(((Reply.Bulks) reply).elements().iterator());
    }
    List<@Nullable Bytes> merged = new ArrayList<>(order.length);
    for (int part : order) {
      merged.add(parts.get(part).next());
    }
    return Reply.bulks(merged);
  }

  private static long number(Reply reply) {
    return ((Reply.Int64) reply).value();
  }

  /// The elements of an aggregate; none for any other reply.
  public static List<? extends Reply> elements(Reply reply) {
    return switch (reply) {
      case Reply.Aggregate aggregate -> aggregate.elements();
      case Reply.Bulks bulks -> bulks.elements().stream().map(Reply::bulkOrAbsent).toList();
      default -> List.of();
    };
  }
}

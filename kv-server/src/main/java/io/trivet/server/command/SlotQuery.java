package io.trivet.server.command;

import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.resp.Request;
import io.trivet.storage.key.Slot;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.ToIntFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/// The slots that CLUSTER SLOT-STATS asks for, and their order. A shard applies it to its slots,
/// and the node port to the replies of all shards.
///
/// @param metric in lower case; empty for the order of the slots
public record SlotQuery(int first, int last, String metric, boolean isAscending, int limit) {
  private static final int DEFAULT_LIMIT = 16;
  private static final int METRIC_BYTES = 32;
  private static final int METRIC_WORD = 3;

  /// Reads a request whose number of arguments is accepted.
  ///
  /// @throws CommandError if it does not follow the syntax; the metric is not checked
  public static SlotQuery of(Request request) {
    CallWords words = new CallWords(request, 2);
    if (words.take("ORDERBY")) {
      String metric = request.beginning(METRIC_WORD, METRIC_BYTES).toString();
      if (metric.isEmpty()) {
        throw new CommandError(ErrorText.SLOT_STATS_METRIC);
      }
      return ordered(metric.toLowerCase(Locale.ROOT), new CallWords(request, METRIC_WORD + 1));
    }
    if (!words.take("SLOTSRANGE") || words.left() != 2) {
      throw new CommandError(ErrorText.UNKNOWN_SUBCOMMAND_OR_ARITY, request.word(1), "CLUSTER");
    }
    int first = slot(words);
    int last = slot(words);
    if (first > last) {
      throw new CommandError(ErrorText.SLOT_RANGE_REVERSED, first, last);
    }
    return new SlotQuery(first, last, "", true, Slot.COUNT);
  }

  private static int slot(CallWords words) {
    long slot = words.takeInt64(ErrorText.SLOT_OUT_OF_RANGE);
    if (slot < 0 || slot >= Slot.COUNT) {
      throw new CommandError(ErrorText.SLOT_OUT_OF_RANGE);
    }
    return (int) slot;
  }

  private static SlotQuery ordered(String metric, CallWords words) {
    long limit = DEFAULT_LIMIT;
    boolean isAscending = false;
    int limits = 0;
    int orders = 0;
    while (words.left() > 0) {
      if (words.left() > 1 && words.take("LIMIT")) {
        limit = words.takeInt64(ErrorText.SLOT_STATS_LIMIT);
        limits++;
      } else {
        isAscending = words.take("ASC");
        if (!isAscending && !words.take("DESC")) {
          throw new CommandError(ErrorText.SYNTAX_ERROR);
        }
        orders++;
      }
      if (limit < 1 || limit > Slot.COUNT) {
        throw new CommandError(ErrorText.SLOT_STATS_LIMIT);
      }
      if (limits > 1 || orders > 1) {
        throw new CommandError(ErrorText.SLOT_STATS_REPEATED);
      }
    }
    return new SlotQuery(0, Slot.COUNT - 1, metric, isAscending, (int) limit);
  }

  /// The rows of the reply, in order. Of equal values, the lower slot comes first.
  ///
  /// @param value of [#metric]; the same for all rows if there is none
  public <T> List<T> select(Stream<T> rows, ToIntFunction<T> slot, ToLongFunction<T> value) {
    Comparator<T> byValue = Comparator.comparingLong(value);
    return rows.sorted((isAscending ? byValue : byValue.reversed()).thenComparingInt(slot))
        .limit(limit)
        .toList();
  }
}

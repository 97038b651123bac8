package io.trivet.server.command.stream;

import static io.trivet.server.command.Arguments.block;
import static io.trivet.server.command.Arguments.bytes;
import static io.trivet.server.command.Arguments.int64;
import static io.trivet.server.command.Arguments.key;
import static io.trivet.server.command.CommandFlag.READONLY;
import static io.trivet.server.command.CommandGroup.STREAM;
import static io.trivet.server.command.KeyFlag.ACCESS;
import static io.trivet.server.command.KeyFlag.RO;

import io.trivet.server.command.Call;
import io.trivet.server.command.CallWords;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.storage.txn.CollectionType;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.ConsumerGroup;
import io.trivet.storage.value.PendingEntry;
import io.trivet.storage.value.StreamConsumer;
import io.trivet.storage.value.StreamId;
import io.trivet.storage.value.StreamValue;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// XPENDING: the pending entries of a group, in sum or one by one.
final class XPending {
  private static final int RANGE_WORDS = 3;
  private static final int MOST_WORDS = 6;

  static final CommandSpec SPEC =
      CommandSpec.named("XPENDING")
          .since("5.0.0")
          .group(STREAM)
          .summary("Tells of the pending entries of a group, in sum or one by one.")
          .complexity("O(log N + M), M being the number of entries looked at, or of consumers")
          .flags(READONLY)
          .hints("nondeterministic_output")
          .arguments(
              key("key", RO, ACCESS),
              bytes("group"),
              block(
                      "filters",
                      int64("min-idle-time").after("IDLE").optional(),
                      bytes("start"),
                      bytes("end"),
                      int64("count"),
                      bytes("consumer").optional())
                  .optional())
          .freeWords()
          .history("6.2.0", "Takes IDLE, and ids that are left out of the range.")
          .handler(XPending::tell);

  /// Which entries are asked for.
  private record Filter(
      long minIdleMs, StreamId first, StreamId last, long count, @Nullable Bytes consumer) {
    static Filter of(CallWords words) {
      if (words.left() < RANGE_WORDS || words.left() > MOST_WORDS) {
        throw new CommandError(ErrorText.SYNTAX_ERROR);
      }
      long minIdleMs = words.take("IDLE") ? words.takeInt64(ErrorText.NOT_AN_INTEGER) : 0;
      if (words.left() < RANGE_WORDS) {
        throw new CommandError(ErrorText.SYNTAX_ERROR);
      }
      Bytes start = words.take();
      Bytes end = words.take();
      long count = Math.max(0, words.takeInt64(ErrorText.NOT_AN_INTEGER));
      return new Filter(
          minIdleMs,
          IdText.first(start),
          IdText.last(end),
          count,
          words.left() > 0 ? words.take() : null);
    }
  }

  private XPending() {}

  private static Reply tell(Call call, KeyspaceTxn txn) {
    CallWords words = call.words();
    Bytes key = words.take();
    Bytes name = words.take();
    Filter filter = words.left() == 0 ? null : Filter.of(words);
    StreamValue stream = txn.view(CollectionType.STREAM, key);
    ConsumerGroup group = stream == null ? null : stream.groups().get(name);
    if (group == null) {
      throw new CommandError(ErrorText.STREAM_NO_KEY_OR_GROUP, key, name);
    }
    return filter == null ? sum(group) : entries(group, filter, txn.nowMs());
  }

  /// How many there are, the first and the last id, and how many each consumer has.
  private static Reply sum(ConsumerGroup group) {
    NavigableMap<StreamId, StreamConsumer> owners = group.owners();
    if (owners.isEmpty()) {
      return Reply.array(Reply.integer(0), Reply.absent(), Reply.absent(), Reply.absentArray());
    }
    List<Reply> consumers = new ArrayList<>();
    for (StreamConsumer each : group.consumers().values()) {
      if (!each.pending().isEmpty()) {
        consumers.add(
            Reply.array(
                Reply.bulk(each.name()), Reply.bulk(Integer.toString(each.pending().size()))));
      }
    }
    return Reply.array(
        Reply.integer(owners.size()),
        IdText.reply(owners.firstKey()),
        IdText.reply(owners.lastKey()),
        Reply.array(consumers));
  }

  /// Of each its id, its consumer, how long it has been idle, and how often it was delivered. A
  /// released entry has an empty consumer, is idle for -1, and passes any IDLE filter.
  private static Reply entries(ConsumerGroup group, Filter filter, long nowMs) {
    StreamConsumer only = filter.consumer == null ? null : group.consumers().get(filter.consumer);
    if ((filter.consumer != null && only == null) || filter.first.isAfter(filter.last)) {
      return Reply.emptyArray();
    }
    NavigableMap<StreamId, ?> ids = only == null ? group.owners() : only.pending();
    EntryReplies replies = new EntryReplies();
    List<Reply> shown = new ArrayList<>();
    for (StreamId id : ids.subMap(filter.first, true, filter.last, true).keySet()) {
      if (shown.size() == filter.count) {
        break;
      }
      Bytes owner = Objects.requireNonNull(group.owners().get(id)).name();
      PendingEntry entry = Objects.requireNonNull(group.pending(id));
      boolean isReleased = group.isReleased(id);
      if (isReleased || entry.isIdleFor(filter.minIdleMs, nowMs)) {
        replies.countPending(group.name(), owner);
        shown.add(
            Reply.array(
                IdText.reply(id),
                Reply.bulk(owner),
                Reply.integer(isReleased ? -1 : entry.idleMs(nowMs)),
                Reply.integer(entry.deliveries())));
      }
    }
    return Reply.array(shown);
  }
}

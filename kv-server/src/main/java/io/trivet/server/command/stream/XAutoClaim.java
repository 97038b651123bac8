package io.trivet.server.command.stream;

import static io.trivet.server.command.Arguments.bytes;
import static io.trivet.server.command.Arguments.int64;
import static io.trivet.server.command.Arguments.key;
import static io.trivet.server.command.Arguments.token;
import static io.trivet.server.command.CommandFlag.FAST;
import static io.trivet.server.command.CommandFlag.WRITE;
import static io.trivet.server.command.CommandGroup.STREAM;
import static io.trivet.server.command.KeyFlag.DELETE;
import static io.trivet.server.command.KeyFlag.RW;

import io.trivet.server.command.Call;
import io.trivet.server.command.CallWords;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.PendingEntry;
import io.trivet.storage.value.StreamId;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/// XAUTOCLAIM: walks over the pending entries of a group and gives the idle ones to a consumer.
final class XAutoClaim {
  private static final long DEFAULT_COUNT = 100;
  private static final long MAX_COUNT = Long.MAX_VALUE / 16;

  /// So many pending entries are looked at for each that is asked for.
  private static final long LOOKS = 10;

  static final CommandSpec SPEC =
      CommandSpec.named("XAUTOCLAIM")
          .since("6.2.0")
          .group(STREAM)
          .summary("Gives a consumer the next pending entries that have been idle long enough.")
          .complexity("O(log N) for each entry asked for")
          .flags(WRITE, FAST)
          .hints("nondeterministic_output")
          .arguments(
              key("key", RW, DELETE),
              bytes("group"),
              bytes("consumer"),
              bytes("min-idle-time"),
              bytes("start"),
              int64("count").after("COUNT").optional(),
              token("JUSTID"))
          .freeWords()
          .history(
              "7.0.0", "Replies also with the ids of pending entries that have left the stream.")
          .handler(XAutoClaim::claim);

  private final long minIdleMs;
  private final StreamId first;
  private long count = DEFAULT_COUNT;
  private boolean showsIdsOnly;

  /// Reads the words behind the consumer.
  private XAutoClaim(CallWords words) {
    minIdleMs = words.takeInt64(ErrorText.STREAM_ARGUMENT, "min-idle-time", "XAUTOCLAIM");
    first = IdText.first(words.take());
    while (words.left() > 0) {
      if (words.take("JUSTID")) {
        showsIdsOnly = true;
      } else if (words.left() > 1 && words.take("COUNT")) {
        count = words.takeInt64(ErrorText.XAUTOCLAIM_COUNT);
        if (count < 1 || count > MAX_COUNT) {
          throw new CommandError(ErrorText.XAUTOCLAIM_COUNT);
        }
      } else {
        throw new CommandError(ErrorText.SYNTAX_ERROR);
      }
    }
  }

  /// Replies with the id to go on at, the entries claimed, and the ids of those that are gone.
  private static Reply claim(Call call, KeyspaceTxn txn) {
    CallWords words = call.words();
    Bytes key = words.take();
    Bytes group = words.take();
    Bytes consumer = words.take();
    XAutoClaim walk = new XAutoClaim(words);
    Delivery delivery =
        new Delivery(
            txn, key, group, consumer, new EntryReplies(), ErrorText.STREAM_NO_KEY_OR_GROUP);
    Reply reply = walk.collect(delivery, txn.nowMs());
    delivery.make();
    return reply;
  }

  private Reply collect(Delivery delivery, long nowMs) {
    List<Reply> claimed = new ArrayList<>();
    List<Reply> gone = new ArrayList<>();
    Set<StreamId> owned = delivery.group().owners().tailMap(first).keySet();
    delivery.stream().requireEntries(owned, LOOKS * count);
    Iterator<StreamId> ids = owned.iterator();
    for (long looks = LOOKS * count;
        looks > 0 && claimed.size() + gone.size() < count && ids.hasNext();
        looks--) {
      StreamId id = ids.next();
      PendingEntry pending = Objects.requireNonNull(delivery.pending(id));
      if (!delivery.stream().contains(id)) {
        delivery.drop(id);
        gone.add(IdText.reply(id));
      } else if (delivery.isClaimable(pending, minIdleMs)) {
        long deliveries = showsIdsOnly ? pending.deliveries() : pending.nextDeliveries();
        claimed.add(delivery.claim(new PendingEntry(id, nowMs, deliveries), showsIdsOnly));
      }
    }
    return Reply.array(
        IdText.reply(ids.hasNext() ? ids.next() : StreamId.MIN),
        Reply.array(claimed),
        Reply.array(gone));
  }
}

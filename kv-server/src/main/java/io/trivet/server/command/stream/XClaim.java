package io.trivet.server.command.stream;

import static io.trivet.server.command.Arguments.bytes;
import static io.trivet.server.command.Arguments.int64;
import static io.trivet.server.command.Arguments.key;
import static io.trivet.server.command.Arguments.repeated;
import static io.trivet.server.command.Arguments.token;
import static io.trivet.server.command.Arguments.unixTime;
import static io.trivet.server.command.CommandFlag.FAST;
import static io.trivet.server.command.CommandFlag.WRITE;
import static io.trivet.server.command.CommandGroup.STREAM;
import static io.trivet.server.command.KeyFlag.RW;
import static io.trivet.server.command.KeyFlag.UPDATE;

import io.trivet.server.command.Call;
import io.trivet.server.command.CallWords;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.value.PendingEntry;
import io.trivet.storage.value.StreamId;
import java.util.ArrayList;
import java.util.List;

/// XCLAIM: gives pending entries to another consumer.
final class XClaim {
  static final CommandSpec SPEC =
      CommandSpec.named("XCLAIM")
          .since("5.0.0")
          .group(STREAM)
          .summary("Gives pending entries that have been idle long enough to a consumer.")
          .complexity("O(log N) for each id")
          .flags(WRITE, FAST)
          .hints("nondeterministic_output")
          .arguments(
              key("key", RW, UPDATE),
              bytes("group"),
              bytes("consumer"),
              bytes("min-idle-time"),
              repeated("id", bytes("id")).endsAtOption(),
              int64("ms").after("IDLE").optional(),
              unixTime("unix-time-milliseconds").after("TIME").optional(),
              int64("count").after("RETRYCOUNT").optional(),
              token("FORCE"),
              token("JUSTID"),
              bytes("lastid").after("LASTID").optional())
          .freeWords()
          .handler(XClaim::claim);

  private final long nowMs;
  private final long minIdleMs;
  private final List<StreamId> ids = new ArrayList<>();
  private long deliveredAtMs;
  private long deliveries = -1; // negative: they are counted on
  private boolean isForced;
  private boolean showsIdsOnly;
  private StreamId lastId = StreamId.MIN;

  /// Reads the words behind the consumer; the first that is no id begins the options.
  private XClaim(CallWords words, long nowMs) {
    this.nowMs = nowMs;
    this.deliveredAtMs = nowMs;
    this.minIdleMs = words.takeInt64(ErrorText.STREAM_ARGUMENT, "min-idle-time", "XCLAIM");
    while (words.left() > 0) {
      StreamId id = IdText.find(words.peek());
      if (id == null) {
        break;
      }
      ids.add(id);
      words.take();
    }
    while (words.left() > 0) {
      takeOption(words);
    }
    if (deliveredAtMs < 0 || deliveredAtMs > nowMs) {
      deliveredAtMs = nowMs;
    }
  }

  private void takeOption(CallWords words) {
    boolean hasValue = words.left() > 1;
    if (words.take("FORCE")) {
      isForced = true;
    } else if (words.take("JUSTID")) {
      showsIdsOnly = true;
    } else if (hasValue && words.take("IDLE")) {
      deliveredAtMs = nowMs - words.takeInt64(ErrorText.STREAM_ARGUMENT, "IDLE option", "XCLAIM");
    } else if (hasValue && words.take("TIME")) {
      deliveredAtMs = words.takeInt64(ErrorText.STREAM_ARGUMENT, "TIME option", "XCLAIM");
    } else if (hasValue && words.take("RETRYCOUNT")) {
      deliveries = words.takeInt64(ErrorText.STREAM_ARGUMENT, "RETRYCOUNT option", "XCLAIM");
    } else if (hasValue && words.take("LASTID")) {
      lastId = IdText.id(words.take());
    } else {
      throw new CommandError(ErrorText.XCLAIM_OPTION, words.take());
    }
  }

  /// Replies with the entries claimed.
  private static Reply claim(Call call, KeyspaceTxn txn) {
    CallWords words = call.words();
    Delivery delivery =
        new Delivery(
            txn,
            words.take(),
            words.take(),
            words.take(),
            new EntryReplies(),
            ErrorText.STREAM_NO_KEY_OR_GROUP);
    Reply claimed = new XClaim(words, txn.nowMs()).collect(delivery);
    delivery.make();
    return claimed;
  }

  private Reply collect(Delivery delivery) {
    delivery.stream().requireEntries(ids, ids.size());
    delivery.reach(lastId);
    List<Reply> claimed = new ArrayList<>();
    for (StreamId id : ids) {
      PendingEntry pending = delivery.pending(id);
      if (!delivery.stream().contains(id)) {
        if (pending != null) {
          delivery.drop(id);
        }
      } else if (pending == null ? isForced : delivery.isClaimable(pending, minIdleMs)) {
        PendingEntry before = pending == null ? new PendingEntry(id, nowMs, 1) : pending;
        long counted = showsIdsOnly ? before.deliveries() : before.nextDeliveries();
        PendingEntry next =
            new PendingEntry(id, deliveredAtMs, deliveries < 0 ? counted : deliveries);
        claimed.add(delivery.claim(next, showsIdsOnly));
      }
    }
    return Reply.array(claimed);
  }
}

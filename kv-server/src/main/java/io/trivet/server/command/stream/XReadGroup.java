package io.trivet.server.command.stream;

import static io.trivet.server.command.Arguments.block;
import static io.trivet.server.command.Arguments.bytes;
import static io.trivet.server.command.Arguments.token;
import static io.trivet.server.command.CommandFlag.BLOCKING;
import static io.trivet.server.command.CommandFlag.WRITE;

import io.trivet.server.command.BlockingHandler;
import io.trivet.server.command.BytesArg;
import io.trivet.server.command.Call;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.ShardStrategy;
import io.trivet.server.command.Token;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.StreamEntry;
import io.trivet.storage.value.StreamId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// XREADGROUP: gives a consumer the entries that are new to its group, and may wait for those, or
/// its pending entries once more. With CLAIM, idle pending entries of any consumer come before new
/// ones, and a wait also ends when one has become idle enough.
final class XReadGroup {
  private static final BytesArg GROUP = bytes("group");
  private static final BytesArg CONSUMER = bytes("consumer");
  private static final Token NO_ACK = token("NOACK");

  static final CommandSpec SPEC =
      ReadOptions.waiting(
          CommandSpec.named("XREADGROUP")
              .summary("Gives a consumer of a group new or pending entries; may wait for new ones.")
              .flags(WRITE, BLOCKING)
              .arguments(
                  block("group-block", GROUP, CONSUMER).after("GROUP"),
                  ReadOptions.COUNT,
                  ReadOptions.BLOCK,
                  ReadOptions.CLAIM,
                  NO_ACK,
                  ReadOptions.STREAMS)
              .history("8.4.0", "Takes CLAIM.")
              .acrossShards(
                  new ShardStrategy.EachStream(
                      call -> call.has(ReadOptions.CLAIM) ? null : call.get(GROUP)))
              .mistake(words -> ReadOptions.mistake(words, true)),
          XReadGroup::read);

  private XReadGroup() {}

  /// Replies with each stream that has new entries or is asked for pending ones; null if none. The
  /// consumer exists and has been seen then, too, but a later attempt in vain changes nothing.
  private static @Nullable Reply read(Call call, KeyspaceTxn txn) {
    List<Bytes> keys = call.all(ReadOptions.KEYS);
    List<Bytes> ids = call.all(ReadOptions.IDS);
    long retryAtMs = Long.MAX_VALUE;
    EntryReplies replies = new EntryReplies();
    Map<Bytes, Delivery> deliveries = new LinkedHashMap<>();
    List<Reply> found = new ArrayList<>();
    for (int i = 0; i < keys.size(); i++) {
      Delivery delivery =
          deliveries.computeIfAbsent(
              keys.get(i),
              key ->
                  new Delivery(
                      txn,
                      key,
                      call.get(GROUP),
                      call.get(CONSUMER),
                      replies,
                      ErrorText.STREAM_NO_GROUP_TO_READ));
      StreamId id = id(ids.get(i));
      Reply entries =
          id.equals(StreamId.MAX)
              ? giveNext(delivery, keys.get(i), call, txn)
              : delivery.giveAgain(id, ReadOptions.count(call));
      retryAtMs = Math.min(retryAtMs, delivery.nextIdleAtMs());
      long expiresAtMs = txn.expiresAtMs(keys.get(i));
      if (expiresAtMs != KeyspaceTxn.NEVER) {
        retryAtMs = Math.min(retryAtMs, expiresAtMs); // background expiry wakes no client
      }
      if (entries != null) {
        found.add(Reply.bulk(keys.get(i)));
        found.add(entries);
      }
    }
    boolean isWaiting = call.remembered() != null;
    if (isWaiting && !txn.hasRoomToMove(replies.bytes())) { // in the frame of whoever fed it
      throw new CommandError(ErrorText.STREAM_TOO_MANY);
    }
    if (!isWaiting || !found.isEmpty()) {
      deliveries.values().forEach(Delivery::make);
    }
    call.remember(new BlockingHandler.RetryAt(retryAtMs));
    return found.isEmpty() ? null : Reply.mapOrPairs(found);
  }

  /// The greatest id asks for new entries, as `>` does.
  private static StreamId id(Bytes word) {
    if (IdText.is(word, '$') || IdText.is(word, '+')) {
      throw new CommandError(ErrorText.STREAM_LAST_IN_GROUP, word, word);
    }
    return IdText.is(word, '>') ? StreamId.MAX : IdText.id(word);
  }

  /// Gives what `>` asks for: with CLAIM idle pending entries, then new ones; null if there are
  /// none.
  private static @Nullable Reply giveNext(
      Delivery delivery, Bytes key, Call call, KeyspaceTxn txn) {
    long count = ReadOptions.count(call);
    boolean claims = call.has(ReadOptions.CLAIM);
    List<Reply> shown =
        claims ? delivery.giveIdle(call.get(ReadOptions.CLAIM), count) : new ArrayList<>();
    List<StreamEntry> entries =
        shown.size() < count
            ? delivery.giveNew(count - shown.size(), !call.has(NO_ACK))
            : List.of();
    if (!entries.isEmpty() && !call.has(NO_ACK)) {
      txn.heap().growth().moveInto(key); // they become pending
    }
    for (StreamEntry entry : entries) {
      shown.add(claims ? EntryReplies.of(entry, 0, 0) : EntryReplies.of(entry));
    }
    return shown.isEmpty() ? null : Reply.array(shown);
  }
}

package io.trivet.server.command.stream;

import static io.trivet.server.command.CommandFlag.BLOCKING;
import static io.trivet.server.command.CommandFlag.READONLY;

import io.trivet.server.command.Call;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.ShardStrategy;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.resp.Request;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.txn.StreamView;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.StreamEntry;
import io.trivet.storage.value.StreamId;
import io.trivet.storage.value.ValueType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// XREAD: the entries of streams behind given ids; it may wait until there are any.
///
/// `$` is the last id when the wait begins. From then on the call remembers its request with that
/// id in its place, for every later attempt and for whoever goes on with it. `+` asks for the last
/// entry, whichever that is at each attempt.
final class XRead {
  static final CommandSpec SPEC =
      ReadOptions.waiting(
          CommandSpec.named("XREAD")
              .summary("Replies with the entries of streams behind given ids; may wait for any.")
              .flags(READONLY, BLOCKING)
              .arguments(ReadOptions.COUNT, ReadOptions.BLOCK, ReadOptions.STREAMS)
              .history("7.4.0", "Takes + for the last entry.")
              .acrossShards(new ShardStrategy.EachStream(_ -> null))
              .mistake(words -> ReadOptions.mistake(words, false)),
          XRead::read);

  private XRead() {}

  /// Replies with each stream that has such entries; null if none has.
  private static @Nullable Reply read(Call call, KeyspaceTxn txn) {
    List<Bytes> keys = call.all(ReadOptions.KEYS);
    boolean isWaiting = call.remembered() != null;
    Request request = call.remembered() instanceof Request fixed ? fixed : call.request();
    int firstId = request.count() - keys.size();
    List<StreamId> ids = new ArrayList<>(keys.size());
    List<Reply> found = new ArrayList<>();
    EntryReplies replies = new EntryReplies();
    for (Bytes key : keys) {
      boolean isUnseen = isWaiting && txn.type(key) != ValueType.STREAM; // types may come and go
      StreamView stream = isUnseen ? null : StreamView.of(txn, key);
      StreamId id = id(request.word(firstId + ids.size()), stream);
      ids.add(id);
      List<StreamEntry> entries =
          stream == null ? List.of() : replies.behind(stream, id, ReadOptions.count(call));
      if (!entries.isEmpty()) {
        found.add(Reply.bulk(key));
        found.add(EntryReplies.of(entries));
      }
    }
    if (!isWaiting) {
      keys.forEach(txn::exists); // Redis counts and tells each hit and miss of XREAD twice
    }
    if (found.isEmpty() && !isWaiting && call.has(ReadOptions.BLOCK)) {
      List<Bytes> words = new ArrayList<>(request.words(0, firstId));
      for (StreamId id : ids) {
        Bytes given = request.word(words.size());
        words.add(Bytes.utf8(IdText.is(given, '+') ? "+" : id.toString()));
      }
      call.remember(Request.of(words));
    }
    return found.isEmpty() ? null : Reply.mapOrPairs(found);
  }

  private static StreamId id(Bytes word, @Nullable StreamView stream) {
    if (IdText.is(word, '>')) {
      throw new CommandError(ErrorText.STREAM_NEW_WITHOUT_GROUP);
    }
    if (IdText.is(word, '$')) {
      return stream == null ? StreamId.MIN : stream.value().head().lastId();
    }
    if (IdText.is(word, '+')) {
      StreamId before = stream == null ? null : stream.value().entries().lastId().previous();
      return before == null ? StreamId.MIN : before;
    }
    return IdText.id(word);
  }
}

package io.trivet.server.command.stream;

import static io.trivet.server.command.Arguments.bytes;
import static io.trivet.server.command.Arguments.int64;
import static io.trivet.server.command.Arguments.key;
import static io.trivet.server.command.Arguments.oneOf;
import static io.trivet.server.command.Arguments.token;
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
import io.trivet.storage.txn.CollectionType;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.txn.StreamEditor;
import io.trivet.storage.txn.StreamView;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.ConsumerGroup;
import io.trivet.storage.value.PendingEntry;
import io.trivet.storage.value.ReleasedEntry;
import io.trivet.storage.value.StreamChange;
import io.trivet.storage.value.StreamId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// XNACK: takes pending entries from their consumers, so that any consumer can claim them at once.
final class XNack {

  /// What happens to the delivery count.
  enum Mode {
    /// The last delivery does not count.
    SILENT,

    /// The count stays.
    FAIL,

    /// The count becomes the greatest, which marks the entry as a poison message.
    FATAL;

    long deliveries(long before) {
      return switch (this) {
        case SILENT -> Math.max(0, before - 1);
        case FAIL -> before;
        case FATAL -> Long.MAX_VALUE;
      };
    }
  }

  private static final long BY_MODE = -1;

  static final CommandSpec SPEC =
      CommandSpec.named("XNACK")
          .since("8.8.0")
          .group(STREAM)
          .summary("Releases pending entries, so that any consumer can claim them at once.")
          .complexity("O(log N) for each id")
          .flags(WRITE, FAST)
          .arguments(
              key("key", RW, UPDATE),
              bytes("group"),
              oneOf("mode", Mode.class).required(),
              IdBlock.SYNTAX,
              int64("count").after("RETRYCOUNT").optional(),
              token("FORCE"))
          .freeWords()
          .handler(XNack::release);

  private final Mode mode;
  private final List<StreamId> ids;
  private long deliveries = BY_MODE;
  private boolean isForced;

  /// Reads the arguments after the group.
  private XNack(CallWords words) {
    mode = takeMode(words);
    List<Bytes> last = null;
    while (words.left() > 0) {
      List<Bytes> given =
          IdBlock.take(words, ErrorText.XNACK_NUMIDS, ErrorText.XNACK_NUMIDS_MISMATCH);
      if (given == null) {
        takeOption(words);
      } else {
        last = given;
      }
    }
    if (last == null) {
      throw new CommandError(ErrorText.XNACK_NO_IDS);
    }
    ids = IdText.ids(last);
  }

  private static Mode takeMode(CallWords words) {
    for (Mode each : Mode.values()) {
      if (words.take(each.name())) {
        return each;
      }
    }
    throw new CommandError(ErrorText.XNACK_MODE);
  }

  private void takeOption(CallWords words) {
    if (words.take("FORCE")) {
      isForced = true;
    } else if (words.left() > 1 && words.take("RETRYCOUNT")) {
      deliveries = words.takeInt64(ErrorText.NOT_AN_INTEGER);
      if (deliveries < 0) {
        throw new CommandError(ErrorText.XNACK_RETRYCOUNT);
      }
    } else {
      throw new CommandError(ErrorText.XNACK_OPTION, words.take());
    }
  }

  /// Replies with the number of ids released.
  private static Reply release(Call call, KeyspaceTxn txn) {
    CallWords words = call.words();
    Bytes key = words.take();
    Bytes name = words.take();
    StreamEditor stream = txn.edit(CollectionType.STREAM, key);
    ConsumerGroup group = stream.value().groups().get(name);
    if (group == null) {
      throw new CommandError(ErrorText.STREAM_NO_KEY_OR_GROUP, key, name);
    }
    XNack request = new XNack(words);
    ExtendedState.requirePeerVersion(txn, "XNACK");
    List<ReleasedEntry> released = request.collect(stream.view(), group);
    if (!released.isEmpty()) {
      stream.apply(new StreamChange.Release(name, released));
    }
    return Reply.integer(released.size());
  }

  /// An id that is named twice is released twice.
  private List<ReleasedEntry> collect(StreamView stream, ConsumerGroup group) {
    if (isForced) {
      stream.requireEntries(ids, ids.size());
    }
    long order = group.released().isEmpty() ? 0 : group.released().getLast().order() + 1;
    Map<StreamId, PendingEntry> changed = new HashMap<>();
    List<ReleasedEntry> released = new ArrayList<>();
    for (StreamId id : ids) {
      PendingEntry pending = changed.containsKey(id) ? changed.get(id) : group.pending(id);
      if (pending != null || (isForced && stream.contains(id))) {
        long counted = mode.deliveries(pending == null ? 0 : pending.deliveries());
        ReleasedEntry entry =
            new ReleasedEntry(id, order++, deliveries == BY_MODE ? counted : deliveries);
        released.add(entry);
        changed.put(id, entry.asPending());
      }
    }
    return released;
  }
}

package io.trivet.server.command.stream;

import static io.trivet.server.command.Arguments.bytes;
import static io.trivet.server.command.Arguments.key;
import static io.trivet.server.command.CommandFlag.FAST;
import static io.trivet.server.command.CommandFlag.WRITE;
import static io.trivet.server.command.CommandGroup.STREAM;
import static io.trivet.server.command.KeyFlag.DELETE;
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
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.ConsumerGroup;
import io.trivet.storage.value.StreamChange;
import io.trivet.storage.value.StreamId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;

/// XDELEX and XACKDEL: remove entries with regard to the groups that refer to them. XACKDEL
/// acknowledges each entry first, and leaves alone what is not pending in its group.
final class XDelEx {
  private static final Reply MISSING = Reply.integer(-1);
  private static final Reply REMOVED = Reply.integer(1);
  private static final Reply STILL_REFERENCED = Reply.integer(2);

  static final CommandSpec XDELEX =
      named("XDELEX", "Removes entries of a stream, with control over their pending references.")
          .arguments(key("key", RW, DELETE), References.SYNTAX, IdBlock.SYNTAX)
          .freeWords()
          .handler(XDelEx::delete);

  static final CommandSpec XACKDEL =
      named("XACKDEL", "Acknowledges pending entries of a group and removes them from the stream.")
          .arguments(
              key("key", RW, UPDATE, DELETE), bytes("group"), References.SYNTAX, IdBlock.SYNTAX)
          .freeWords()
          .handler(XDelEx::acknowledgeAndDelete);

  private record Options(References references, List<Bytes> ids) {
    static Options of(CallWords words) {
      References references = null;
      List<Bytes> ids = null;
      while (words.left() > 0) {
        List<Bytes> given =
            IdBlock.take(words, ErrorText.STREAM_NUMIDS, ErrorText.STREAM_NUMIDS_MISMATCH);
        if (given != null) {
          ids = given;
          continue;
        }
        references = references == null ? References.take(words) : null;
        if (references == null) {
          throw new CommandError(ErrorText.SYNTAX_ERROR);
        }
      }
      if (ids == null) {
        throw new CommandError(ErrorText.STREAM_NO_IDS);
      }
      return new Options(Objects.requireNonNullElse(references, References.KEEPREF), ids);
    }

    Reply allMissing() {
      return Reply.array(Collections.nCopies(ids.size(), MISSING));
    }
  }

  private final StreamEditor stream;
  private final References references;
  private final List<StreamId> ids;
  private final Removal removal;

  private XDelEx(StreamEditor stream, Options options, KeyspaceTxn txn) {
    this.stream = stream;
    this.references = options.references;
    this.ids = IdText.ids(options.ids);
    this.removal = new Removal(stream, ids);
    txn.expect(References.frameBytes(stream.value(), ids.size()));
  }

  private static CommandSpec.Builder named(String name, String summary) {
    return CommandSpec.named(name)
        .since("8.2.0")
        .group(STREAM)
        .summary(summary)
        .complexity("O(log N) for each id, and with DELREF or ACKED for each group")
        .flags(WRITE, FAST);
  }

  /// Replies for each id with 1 if it was removed, 2 if a group still refers to it, or else -1.
  private static Reply delete(Call call, KeyspaceTxn txn) {
    CallWords words = call.words();
    Bytes key = words.take();
    StreamEditor stream = txn.edit(CollectionType.STREAM, key);
    Options options = Options.of(words);
    if (!stream.exists()) {
      return options.allMissing();
    }
    XDelEx command = new XDelEx(stream, options, txn);
    return command.each(id -> command.remove(id, MISSING), key, txn);
  }

  /// Replies as XDELEX does, but -1 means that the id was not pending in the group.
  private static Reply acknowledgeAndDelete(Call call, KeyspaceTxn txn) {
    CallWords words = call.words();
    Bytes key = words.take();
    txn.raiseMisses(true);
    var _ = txn.exists(key); // a hit or a miss
    txn.raiseMisses(false);
    StreamEditor stream = txn.edit(CollectionType.STREAM, key);
    ConsumerGroup group = stream.value().groups().get(words.take());
    Options options = Options.of(words);
    if (group == null) {
      return options.allMissing();
    }
    XDelEx command = new XDelEx(stream, options, txn);
    return command.each(
        id -> command.acknowledge(group, id) ? command.remove(id, REMOVED) : MISSING, key, txn);
  }

  private Reply each(Function<StreamId, Reply> action, Bytes key, KeyspaceTxn txn) {
    List<Reply> results = new ArrayList<>(ids.size());
    ids.forEach(id -> results.add(action.apply(id)));
    removal.finish(key, txn);
    return Reply.array(results);
  }

  /// Returns whether the id was pending.
  private boolean acknowledge(ConsumerGroup group, StreamId id) {
    boolean isPending = group.owners().containsKey(id);
    if (isPending) {
      stream.apply(new StreamChange.RemovePending(group.name(), List.of(id)));
    }
    return isPending;
  }

  private Reply remove(StreamId id, Reply ifAbsent) {
    if (references == References.ACKED && stream.value().isReferenced(id)) {
      return STILL_REFERENCED;
    }
    if (references == References.DELREF) {
      stream.value().groups().values().forEach(group -> acknowledge(group, id));
    }
    return removal.remove(id) ? REMOVED : ifAbsent;
  }
}

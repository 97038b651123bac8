package io.trivet.server.command.stream;

import static io.trivet.server.command.Arguments.bytes;
import static io.trivet.server.command.Arguments.int64;
import static io.trivet.server.command.Arguments.key;
import static io.trivet.server.command.Arguments.token;
import static io.trivet.server.command.CommandFlag.DENY_OOM;
import static io.trivet.server.command.CommandFlag.WRITE;
import static io.trivet.server.command.CommandGroup.STREAM;
import static io.trivet.server.command.KeyFlag.DELETE;
import static io.trivet.server.command.KeyFlag.INSERT;
import static io.trivet.server.command.KeyFlag.RW;
import static io.trivet.server.command.KeyFlag.UPDATE;

import io.trivet.server.command.BytesArg;
import io.trivet.server.command.Call;
import io.trivet.server.command.CallWords;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.Help;
import io.trivet.server.command.Int64Arg;
import io.trivet.server.command.KeyArg;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.storage.event.KeyEvent;
import io.trivet.storage.txn.CollectionType;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.txn.StreamEditor;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.ConsumerGroup;
import io.trivet.storage.value.StreamChange;
import io.trivet.storage.value.StreamConsumer;
import io.trivet.storage.value.StreamHead;
import io.trivet.storage.value.StreamId;
import io.trivet.storage.value.StreamValue;
import java.util.function.Function;

/// XGROUP: makes, moves and removes the groups of a stream, and their consumers.
final class XGroup {
  private static final KeyArg GROWING = key("key", RW, INSERT);
  private static final KeyArg SHRINKING = key("key", RW, DELETE);
  private static final BytesArg GROUP = bytes("group");
  private static final BytesArg CONSUMER = bytes("consumer");
  private static final Int64Arg ENTRIES_READ =
      int64("entries-read").after("ENTRIESREAD").optional();
  private static final int MOST_CREATE_WORDS = 8;
  private static final int MOST_SETID_WORDS = 7;

  private static final CommandSpec CREATE =
      named("CREATE", "5.0.0", "Makes a group that reads behind an id, or behind $, the last one.")
          .flags(WRITE, DENY_OOM)
          .arguments(GROWING, GROUP, bytes("id").shownAs("id|$"), token("MKSTREAM"), ENTRIES_READ)
          .freeWords()
          .history("7.0.0", "Takes ENTRIESREAD.")
          .handler(XGroup::create);

  private static final CommandSpec SETID =
      named("SETID", "5.0.0", "Sets the id behind which a group reads.")
          .flags(WRITE)
          .arguments(key("key", RW, UPDATE), GROUP, bytes("id").shownAs("id|$"), ENTRIES_READ)
          .freeWords()
          .history("7.0.0", "Takes ENTRIESREAD.")
          .handler(XGroup::setId);

  private static final CommandSpec DESTROY =
      named("DESTROY", "5.0.0", "Removes a group with its consumers and pending entries.")
          .complexity("O(N log N), N being the number of its pending entries")
          .flags(WRITE)
          .arguments(SHRINKING, GROUP)
          .handler(XGroup::destroy);

  private static final CommandSpec CREATE_CONSUMER =
      named("CREATECONSUMER", "6.2.0", "Makes a consumer of a group.")
          .flags(WRITE, DENY_OOM)
          .arguments(GROWING, GROUP, CONSUMER)
          .handler(XGroup::createConsumer);

  private static final CommandSpec DELETE_CONSUMER =
      named("DELCONSUMER", "5.0.0", "Removes a consumer with its pending entries.")
          .complexity("O(N log N), N being the number of its pending entries")
          .flags(WRITE)
          .arguments(SHRINKING, GROUP, CONSUMER)
          .handler(XGroup::deleteConsumer);

  static final CommandSpec SPEC =
      CommandSpec.named("XGROUP")
          .since("5.0.0")
          .group(STREAM)
          .summary("Makes, moves and removes the groups of a stream, and their consumers.")
          .complexity("That of the subcommand")
          .subcommands(
              CREATE,
              CREATE_CONSUMER,
              DELETE_CONSUMER,
              DESTROY,
              Help.of("XGROUP", "5.0.0", STREAM),
              SETID)
          .container();

  /// The words of CREATE and SETID.
  private record Position(Bytes key, Bytes group, Bytes id, boolean makesStream, long entriesRead) {
    static Position of(Call call, boolean mayMakeStream) {
      CallWords words = call.words();
      Bytes key = words.take();
      Bytes group = words.take();
      Bytes id = words.take();
      boolean makesStream = false;
      long entriesRead = ConsumerGroup.UNKNOWN;
      while (words.left() > 0) {
        if (mayMakeStream && words.take("MKSTREAM")) {
          makesStream = true;
        } else if (words.left() > 1 && words.take("ENTRIESREAD")) {
          entriesRead = words.takeInt64(ErrorText.NOT_AN_INTEGER);
          if (entriesRead < ConsumerGroup.UNKNOWN) {
            throw new CommandError(ErrorText.XGROUP_ENTRIES_READ);
          }
        } else {
          throw misuse(call);
        }
      }
      return new Position(key, group, id, makesStream, entriesRead);
    }

    StreamChange in(StreamEditor stream, Function<Bytes, StreamId> grammar) {
      StreamHead head = stream.value().head();
      StreamId behind = IdText.is(id, '$') ? head.lastId() : grammar.apply(id);
      // A greater count would make the group's lag negative.
      return new StreamChange.PutGroup(group, behind, Math.min(entriesRead, head.entriesAdded()));
    }
  }

  private XGroup() {}

  private static CommandSpec.Builder named(String name, String since, String summary) {
    return CommandSpec.named("XGROUP|" + name)
        .since(since)
        .group(STREAM)
        .summary(summary)
        .complexity("O(1)");
  }

  private static Reply create(Call call, KeyspaceTxn txn) {
    Position position = Position.of(call, true);
    StreamEditor stream =
        position.makesStream
            ? txn.edit(CollectionType.STREAM, position.key)
            : existing(txn, position.key);
    if (call.request().count() > MOST_CREATE_WORDS) {
      throw misuse(call);
    }
    StreamChange change = position.in(stream, IdText::id);
    if (stream.value().groups().containsKey(position.group)) {
      throw new CommandError(ErrorText.XGROUP_EXISTS);
    }
    stream.apply(change);
    txn.raise(KeyEvent.XGROUP_CREATE, position.key);
    return Reply.OK;
  }

  private static Reply setId(Call call, KeyspaceTxn txn) {
    Position position = Position.of(call, false);
    StreamEditor stream = existing(txn, position.key);
    group(stream.value(), position.key, position.group);
    if (call.request().count() > MOST_SETID_WORDS) {
      throw misuse(call);
    }
    stream.apply(position.in(stream, IdText::idOrEnd));
    txn.raise(KeyEvent.XGROUP_SETID, position.key);
    return Reply.OK;
  }

  /// Replies whether the group was there.
  private static Reply destroy(Call call, KeyspaceTxn txn) {
    Bytes key = call.get(SHRINKING);
    StreamEditor stream = existing(txn, key);
    boolean isThere = stream.value().groups().containsKey(call.get(GROUP));
    if (isThere) {
      stream.apply(new StreamChange.RemoveGroup(call.get(GROUP)));
      txn.raise(KeyEvent.XGROUP_DESTROY, key);
    }
    return Reply.oneIf(isThere);
  }

  /// Replies whether the consumer is new.
  private static Reply createConsumer(Call call, KeyspaceTxn txn) {
    Bytes key = call.get(GROWING);
    Bytes name = call.get(CONSUMER);
    StreamEditor stream = existing(txn, key);
    ConsumerGroup group = group(stream.value(), key, call.get(GROUP));
    boolean isNew = !group.consumers().containsKey(name);
    if (isNew) {
      stream.apply(
          new StreamChange.PutConsumer(
              group.name(), name, txn.nowMs(), StreamConsumer.NEVER_ACTIVE));
      txn.raise(KeyEvent.XGROUP_CREATECONSUMER, key);
    }
    return Reply.oneIf(isNew);
  }

  /// Replies with the number of entries that were pending for it.
  private static Reply deleteConsumer(Call call, KeyspaceTxn txn) {
    Bytes key = call.get(SHRINKING);
    StreamEditor stream = existing(txn, key);
    ConsumerGroup group = group(stream.value(), key, call.get(GROUP));
    StreamConsumer consumer = group.consumers().get(call.get(CONSUMER));
    if (consumer == null) {
      return Reply.integer(0);
    }
    int pending = consumer.pending().size();
    stream.apply(new StreamChange.RemoveConsumer(group.name(), consumer.name()));
    txn.raise(KeyEvent.XGROUP_DELCONSUMER, key);
    return Reply.integer(pending);
  }

  private static StreamEditor existing(KeyspaceTxn txn, Bytes key) {
    StreamEditor stream = txn.edit(CollectionType.STREAM, key);
    if (!stream.exists()) {
      throw new CommandError(ErrorText.XGROUP_NO_KEY);
    }
    return stream;
  }

  /// The group of the stream at a key.
  ///
  /// @throws CommandError if there is none of this name
  static ConsumerGroup group(StreamValue stream, Bytes key, Bytes name) {
    ConsumerGroup group = stream.groups().get(name);
    if (group == null) {
      throw new CommandError(ErrorText.STREAM_NO_GROUP, name, key);
    }
    return group;
  }

  private static CommandError misuse(Call call) {
    return new CommandError(
        ErrorText.UNKNOWN_SUBCOMMAND_OR_ARITY, call.request().word(1), "XGROUP");
  }
}

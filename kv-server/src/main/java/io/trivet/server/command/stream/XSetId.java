package io.trivet.server.command.stream;

import static io.trivet.server.command.Arguments.bytes;
import static io.trivet.server.command.Arguments.int64;
import static io.trivet.server.command.Arguments.key;
import static io.trivet.server.command.CommandFlag.DENY_OOM;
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
import io.trivet.storage.event.KeyEvent;
import io.trivet.storage.txn.CollectionType;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.txn.StreamEditor;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.StreamChange;
import io.trivet.storage.value.StreamEntries;
import io.trivet.storage.value.StreamHead;
import io.trivet.storage.value.StreamId;

/// XSETID: sets what a stream remembers of its past.
final class XSetId {
  private static final long AS_IT_IS = -1;

  static final CommandSpec SPEC =
      CommandSpec.named("XSETID")
          .since("5.0.0")
          .group(STREAM)
          .summary("Sets the last id of a stream, and its counts of what was added and deleted.")
          .complexity("O(log N)")
          .flags(WRITE, DENY_OOM, FAST)
          .arguments(
              key("key", RW, UPDATE),
              bytes("last-id"),
              int64("entries-added").after("ENTRIESADDED").optional(),
              bytes("max-deleted-id").after("MAXDELETEDID").optional())
          .freeWords()
          .history("7.0.0", "Takes ENTRIESADDED and MAXDELETEDID.")
          .handler(XSetId::set);

  private XSetId() {}

  private static Reply set(Call call, KeyspaceTxn txn) {
    CallWords words = call.words();
    Bytes key = words.take();
    StreamHead given = given(words);
    StreamEditor stream = txn.edit(CollectionType.STREAM, key);
    refuse(!stream.exists(), ErrorText.NO_SUCH_KEY);
    StreamHead head = stream.value().head();
    StreamEntries entries = stream.value().entries();
    boolean keepsAdded = given.entriesAdded() == AS_IT_IS;
    refuse(head.maxDeletedId().isAfter(given.lastId()), ErrorText.XSETID_BELOW_DELETED);
    refuse(entries.lastId().isAfter(given.lastId()), ErrorText.XSETID_BELOW_TOP);
    refuse(!keepsAdded && given.entriesAdded() < entries.length(), ErrorText.XSETID_BELOW_LENGTH);
    StreamId maxDeletedId =
        (given.maxDeletedId().equals(StreamId.MIN) ? head : given).maxDeletedId();
    long entriesAdded = (keepsAdded ? head : given).entriesAdded();
    stream.apply(
        new StreamChange.PutHead(new StreamHead(given.lastId(), maxDeletedId, entriesAdded)));
    txn.raise(KeyEvent.XSETID, key);
    return Reply.OK;
  }

  private static StreamHead given(CallWords words) {
    StreamId lastId = IdText.id(words.take());
    StreamId maxDeletedId = StreamId.MIN;
    long entriesAdded = AS_IT_IS;
    while (words.left() > 0) {
      refuse(words.left() < 2, ErrorText.SYNTAX_ERROR);
      if (words.take("ENTRIESADDED")) {
        entriesAdded = words.takeInt64(ErrorText.NOT_AN_INTEGER);
        refuse(entriesAdded < 0, ErrorText.XSETID_NEGATIVE);
      } else {
        refuse(!words.take("MAXDELETEDID"), ErrorText.SYNTAX_ERROR);
        maxDeletedId = IdText.id(words.take());
        refuse(maxDeletedId.isAfter(lastId), ErrorText.XSETID_BELOW_GIVEN);
      }
    }
    return new StreamHead(lastId, maxDeletedId, entriesAdded);
  }

  private static void refuse(boolean isWrong, ErrorText text) {
    if (isWrong) {
      throw new CommandError(text);
    }
  }
}

package io.trivet.server.command.stream;

import static io.trivet.server.command.Arguments.bytes;
import static io.trivet.server.command.Arguments.key;
import static io.trivet.server.command.CommandFlag.DENY_OOM;
import static io.trivet.server.command.CommandFlag.FAST;
import static io.trivet.server.command.CommandFlag.WRITE;
import static io.trivet.server.command.CommandGroup.STREAM;
import static io.trivet.server.command.KeyFlag.RW;
import static io.trivet.server.command.KeyFlag.UPDATE;

import io.trivet.server.command.BytesArg;
import io.trivet.server.command.Call;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.KeyArg;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.storage.txn.CollectionType;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.txn.StreamEditor;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.ProducedEntry;
import io.trivet.storage.value.StreamId;

/// XIDMPRECORD: gives an existing entry an idempotent ID. Redis writes it into append-only files
/// and replication streams, so an import sends it.
final class XIdmpRecord {
  private static final KeyArg KEY = key("key", RW, UPDATE);
  private static final BytesArg PRODUCER = bytes("pid");
  private static final BytesArg IDEMPOTENT_ID = bytes("iid");
  private static final BytesArg ID = bytes("stream-id");

  static final CommandSpec SPEC =
      CommandSpec.named("XIDMPRECORD")
          .since("8.6.2")
          .group(STREAM)
          .summary("Gives an existing entry an idempotent ID; for tools that copy streams.")
          .complexity("O(log N)")
          .flags(WRITE, DENY_OOM, FAST)
          .arguments(KEY, PRODUCER, IDEMPOTENT_ID, ID)
          .handler(XIdmpRecord::record);

  private XIdmpRecord() {}

  private static Reply record(Call call, KeyspaceTxn txn) {
    StreamId id = IdText.id(call.get(ID));
    Bytes producer = notEmpty(call.get(PRODUCER), "producer");
    Bytes idempotentId = notEmpty(call.get(IDEMPOTENT_ID), "idempotent");
    StreamEditor stream = txn.edit(CollectionType.STREAM, call.get(KEY));
    if (!stream.exists()) {
      throw new CommandError(ErrorText.NO_SUCH_KEY);
    }
    if (!stream.view().contains(id)) {
      throw new CommandError(ErrorText.XIDMPRECORD_NO_ENTRY);
    }
    ExtendedState.requirePeerVersion(txn, "XIDMPRECORD");
    Deduplication deduplication = new Deduplication(stream, txn);
    StreamId known = deduplication.find(producer, idempotentId);
    if (known == null) {
      deduplication.remember(new ProducedEntry(producer, idempotentId, id));
    } else if (!known.equals(id)) {
      throw new CommandError(ErrorText.XIDMPRECORD_CONFLICT);
    }
    return Reply.OK;
  }

  private static Bytes notEmpty(Bytes id, String kind) {
    if (id.length() == 0) {
      throw new CommandError(ErrorText.XIDMPRECORD_EMPTY, kind);
    }
    return id;
  }
}

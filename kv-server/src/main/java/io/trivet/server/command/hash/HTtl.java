package io.trivet.server.command.hash;

import static io.trivet.server.command.Arguments.key;
import static io.trivet.server.command.CommandFlag.FAST;
import static io.trivet.server.command.CommandFlag.READONLY;
import static io.trivet.server.command.CommandGroup.HASH;
import static io.trivet.server.command.KeyFlag.ACCESS;
import static io.trivet.server.command.KeyFlag.RO;

import io.trivet.server.command.Call;
import io.trivet.server.command.CallWords;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.reply.Reply;
import io.trivet.storage.txn.ColdPages;
import io.trivet.storage.txn.CollectionType;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.HashValue;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// HTTL, HPTTL, HEXPIRETIME and HPEXPIRETIME: ask when fields expire.
public final class HTtl {

  private static final long SECOND_MS = 1000;

  public static final CommandSpec HTTL =
      named("HTTL")
          .summary("Replies with the seconds until fields of a hash expire.")
          .handler((Call call, KeyspaceTxn txn) -> execute(call, txn, txn.nowMs(), SECOND_MS));

  public static final CommandSpec HPTTL =
      named("HPTTL")
          .summary("Replies with the milliseconds until fields of a hash expire.")
          .handler((Call call, KeyspaceTxn txn) -> execute(call, txn, txn.nowMs(), 1));

  public static final CommandSpec HEXPIRETIME =
      named("HEXPIRETIME")
          .summary("Replies with the second since 1970 at which fields of a hash expire.")
          .handler((Call call, KeyspaceTxn txn) -> execute(call, txn, 0, SECOND_MS));

  public static final CommandSpec HPEXPIRETIME =
      named("HPEXPIRETIME")
          .summary("Replies with the millisecond since 1970 at which fields of a hash expire.")
          .handler((Call call, KeyspaceTxn txn) -> execute(call, txn, 0, 1));

  private HTtl() {}

  private static CommandSpec.Builder named(String name) {
    return CommandSpec.named(name)
        .since("7.4.0")
        .group(HASH)
        .complexity("O(1) per field")
        .flags(READONLY, FAST)
        .arguments(key("key", RO, ACCESS), FieldList.argument())
        .freeWords();
  }

  /// Replies for each field with its time, rounded up; -1 if it has none, -2 if it is not there.
  private static Reply execute(Call call, KeyspaceTxn txn, long fromMs, long unitMs) {
    CallWords words = call.words();
    HashValue hash = txn.view(CollectionType.HASH, words.take());
    List<Reply> replies = new ArrayList<>();
    List<Bytes> fields = FieldList.read(words);
    ColdPages.gather(fields.size(), i -> replies.add(time(hash, fields.get(i), fromMs, unitMs)));
    return Reply.array(replies);
  }

  private static Reply time(@Nullable HashValue hash, Bytes field, long fromMs, long unitMs) {
    if (hash == null || !hash.has(field)) {
      return FieldList.NO_FIELD;
    }
    long expiresAtMs = hash.expiresAtMs(field);
    return expiresAtMs == HashValue.NEVER
        ? FieldList.NO_EXPIRY
        : Reply.integer(Math.ceilDiv(expiresAtMs - fromMs, unitMs));
  }
}

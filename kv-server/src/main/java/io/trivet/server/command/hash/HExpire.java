package io.trivet.server.command.hash;

import static io.trivet.server.command.Arguments.int64;
import static io.trivet.server.command.Arguments.key;
import static io.trivet.server.command.Arguments.oneOf;
import static io.trivet.server.command.Arguments.unixTime;
import static io.trivet.server.command.CommandFlag.DENY_OOM;
import static io.trivet.server.command.CommandFlag.FAST;
import static io.trivet.server.command.CommandFlag.WRITE;
import static io.trivet.server.command.CommandGroup.HASH;
import static io.trivet.server.command.KeyFlag.RW;
import static io.trivet.server.command.KeyFlag.UPDATE;
import static io.trivet.server.command.hash.FieldExpiry.SECOND_MS;

import io.trivet.server.command.Call;
import io.trivet.server.command.CallWords;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.Int64Arg;
import io.trivet.server.command.MemberPages;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.storage.event.KeyEvent;
import io.trivet.storage.txn.CollectionType;
import io.trivet.storage.txn.HashEditor;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.HashValue;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/// HEXPIRE, HPEXPIRE, HEXPIREAT and HPEXPIREAT: say when fields expire.
public final class HExpire {

  private static final Reply NOT_WANTED = Reply.integer(0);
  private static final Reply SET = Reply.integer(1);
  private static final Reply REMOVED = Reply.integer(2);

  public static final CommandSpec HEXPIRE =
      named("HEXPIRE", int64("seconds"))
          .summary("Lets fields of a hash expire after a number of seconds.")
          .handler((Call call, KeyspaceTxn txn) -> execute(call, txn, txn.nowMs(), SECOND_MS));

  public static final CommandSpec HPEXPIRE =
      named("HPEXPIRE", int64("milliseconds"))
          .summary("Lets fields of a hash expire after a number of milliseconds.")
          .handler((Call call, KeyspaceTxn txn) -> execute(call, txn, txn.nowMs(), 1));

  public static final CommandSpec HEXPIREAT =
      named("HEXPIREAT", unixTime("unix-time-seconds"))
          .summary("Lets fields of a hash expire at a second since 1970.")
          .handler((Call call, KeyspaceTxn txn) -> execute(call, txn, 0, SECOND_MS));

  public static final CommandSpec HPEXPIREAT =
      named("HPEXPIREAT", unixTime("unix-time-milliseconds"))
          .summary("Lets fields of a hash expire at a millisecond since 1970.")
          .handler((Call call, KeyspaceTxn txn) -> execute(call, txn, 0, 1));

  /// When a time may take the place of a field's own. None counts as one that is never reached.
  private enum Condition {
    NX,
    XX,
    GT,
    LT;

    /// Adds the next argument to `all` if it is a condition. Valkey allows XX with GT or LT.
    static boolean take(CallWords words, Set<Condition> all) {
      for (Condition condition : values()) {
        if (words.take(condition.name())) {
          all.add(condition);
          if (all.size() > 1 && (all.contains(NX) || (all.contains(GT) && all.contains(LT)))) {
            throw new CommandError(ErrorText.FIELD_EXPIRE_CONDITIONS);
          }
          return true;
        }
      }
      return false;
    }

    static boolean allHold(Set<Condition> all, long currentMs, long wantedMs) {
      return all.stream().allMatch(condition -> condition.holds(currentMs, wantedMs));
    }

    boolean holds(long currentMs, long wantedMs) {
      boolean expires = currentMs != HashValue.NEVER;
      return switch (this) {
        case NX -> !expires;
        case XX -> expires;
        case GT -> expires && wantedMs > currentMs;
        case LT -> !expires || wantedMs < currentMs;
      };
    }
  }

  private HExpire() {}

  private static CommandSpec.Builder named(String name, Int64Arg time) {
    return CommandSpec.named(name)
        .since("7.4.0")
        .group(HASH)
        .complexity("O(log N) per field, N being the number of fields that expire")
        .flags(WRITE, DENY_OOM, FAST)
        .arguments(
            key("key", RW, UPDATE), time, oneOf("condition", Condition.class), FieldList.argument())
        .freeWords();
  }

  /// Replies for each field with 1 if its time was set, 2 if that has come and the field is gone, 0
  /// if the condition does not hold, -2 if there is no such field.
  private static Reply execute(Call call, KeyspaceTxn txn, long fromMs, long unitMs) {
    CallWords words = call.words();
    Bytes key = words.take();
    HashEditor hash = txn.edit(CollectionType.HASH, key);
    long expiresAtMs = FieldExpiry.takeTime(call, words, fromMs, unitMs);
    Set<Condition> conditions = EnumSet.noneOf(Condition.class);
    FieldSpan span =
        FieldSpan.read(
            call, words, FieldSpan.Form.EXPIRE, next -> Condition.take(next, conditions));
    boolean hasPassed = expiresAtMs <= txn.nowMs();
    boolean isChanged = false;
    List<Reply> replies = new ArrayList<>();
    List<Bytes> fields = span.fields();
    MemberPages.require(txn, hash.value(), fields, hasPassed ? HashValue.NEVER : expiresAtMs);
    for (Bytes field : fields) {
      if (!hash.value().has(field)) {
        replies.add(FieldList.NO_FIELD);
      } else if (!Condition.allHold(conditions, hash.value().expiresAtMs(field), expiresAtMs)) {
        replies.add(NOT_WANTED);
      } else {
        replies.add(hasPassed ? remove(hash, field) : set(hash, field, expiresAtMs));
        isChanged = true;
      }
    }
    if (isChanged) {
      txn.raise(hasPassed ? KeyEvent.HDEL : KeyEvent.HEXPIRE, key);
    }
    return Reply.array(replies);
  }

  private static Reply remove(HashEditor hash, Bytes field) {
    hash.remove(field);
    return REMOVED;
  }

  private static Reply set(HashEditor hash, Bytes field, long expiresAtMs) {
    hash.expireAt(field, expiresAtMs);
    return SET;
  }
}

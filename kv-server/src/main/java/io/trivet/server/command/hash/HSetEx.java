package io.trivet.server.command.hash;

import static io.trivet.server.command.Arguments.block;
import static io.trivet.server.command.Arguments.bytes;
import static io.trivet.server.command.Arguments.int64;
import static io.trivet.server.command.Arguments.key;
import static io.trivet.server.command.Arguments.oneOf;
import static io.trivet.server.command.Arguments.repeated;
import static io.trivet.server.command.CommandFlag.DENY_OOM;
import static io.trivet.server.command.CommandFlag.FAST;
import static io.trivet.server.command.CommandFlag.WRITE;
import static io.trivet.server.command.CommandGroup.HASH;
import static io.trivet.server.command.KeyFlag.RW;
import static io.trivet.server.command.KeyFlag.UPDATE;

import io.trivet.server.command.Call;
import io.trivet.server.command.CallWords;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.Int64Arg;
import io.trivet.server.command.LongWords;
import io.trivet.server.command.MemberPages;
import io.trivet.server.command.Repeated;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.storage.event.KeyEvent;
import io.trivet.storage.txn.CollectionType;
import io.trivet.storage.txn.HashEditor;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.HashValue;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// HSETEX: sets fields of a hash and their expiry, optionally under conditions.
final class HSetEx {
  private static final String KEEPTTL = "KEEPTTL";
  private static final Int64Arg NUMFIELDS = int64("numfields");
  private static final Repeated PAIRS =
      repeated("data", bytes("field"), bytes("value")).countedBy(NUMFIELDS);

  static final CommandSpec SPEC =
      CommandSpec.named("HSETEX")
          .since("8.0.0")
          .group(HASH)
          .summary("Sets fields of a hash, with an optional expiry and conditions.")
          .complexity("O(log N) per field, N being the number of fields that expire")
          .flags(WRITE, DENY_OOM, FAST)
          .arguments(
              key("key", RW, UPDATE),
              oneOf("key-condition", KeyCondition.class),
              oneOf("condition", FieldCondition.class),
              FieldExpiry.argument(KEEPTTL),
              block("fields", NUMFIELDS, PAIRS).after("FIELDS"))
          .freeWords()
          .handler(HSetEx::execute);

  private HSetEx() {}

  /// The key must be missing, or must exist. Only Valkey has these.
  private enum KeyCondition {
    NX,
    XX
  }

  /// None of the fields may exist, or all must.
  private enum FieldCondition {
    FNX,
    FXX
  }

  /// Replies with 1 if all fields were set, with 0 if none was.
  private static Reply execute(Call call, KeyspaceTxn txn) {
    CallWords words = call.words();
    Bytes key = words.take();
    FieldExpiry expiry = new FieldExpiry(call, txn.nowMs(), KEEPTTL);
    Conditions conditions = new Conditions();
    Predicate<CallWords> option = next -> expiry.take(next) || conditions.take(next);
    FieldSpan pairs = FieldSpan.read(call, words, FieldSpan.Form.SET, option);
    for (int i = 0; i < pairs.count(); i++) {
      LongWords.requireElement(pairs.pairBytes(i)); // options hide the pairs from the dispatcher
    }
    HashEditor hash = txn.edit(CollectionType.HASH, key);
    if (hash.value().hasColdPages()) {
      List<Bytes> fields = IntStream.range(0, pairs.count()).mapToObj(pairs::field).toList();
      MemberPages.require(txn, hash.value(), fields, expiry.keptMs());
    }
    if (!conditions.hold(hash.value(), pairs)) {
      return Reply.integer(0);
    }
    put(hash, pairs, expiry.hasKeyword());
    txn.raise(KeyEvent.HSET, key);
    if (expiry.hasTime()) {
      expire(hash, pairs, expiry);
      txn.raise(expiry.hasPassed() ? KeyEvent.HDEL : KeyEvent.HEXPIRE, key);
    }
    return Reply.integer(1);
  }

  private static void put(HashEditor hash, FieldSpan pairs, boolean keepsExpiry) {
    for (int i = 0; i < pairs.count(); i++) {
      if (keepsExpiry) {
        hash.putKeepingExpiry(pairs.field(i), pairs.value(i));
      } else {
        hash.put(pairs.field(i), pairs.value(i));
      }
    }
  }

  private static void expire(HashEditor hash, FieldSpan pairs, FieldExpiry expiry) {
    for (int i = 0; i < pairs.count(); i++) {
      if (expiry.hasPassed()) {
        hash.remove(pairs.field(i));
      } else {
        hash.expireAt(pairs.field(i), expiry.expiresAtMs());
      }
    }
  }

  /// The conditions of one request.
  private static final class Conditions {
    private @Nullable KeyCondition ofKey;
    private @Nullable FieldCondition ofFields;

    /// Takes the next argument if it is a condition, and returns whether it was.
    boolean take(CallWords words) {
      for (KeyCondition condition : KeyCondition.values()) {
        if (words.take(condition.name())) {
          if (ofKey != null && ofKey != condition) {
            throw new CommandError(ErrorText.SYNTAX_ERROR);
          }
          ofKey = condition;
          return true;
        }
      }
      for (FieldCondition condition : FieldCondition.values()) {
        if (words.take(condition.name())) {
          if (ofFields != null) {
            throw new CommandError(ErrorText.FIELD_CONDITIONS);
          }
          ofFields = condition;
          return true;
        }
      }
      return false;
    }

    boolean hold(HashValue hash, FieldSpan pairs) {
      if (ofKey != null && (hash.size() > 0) != (ofKey == KeyCondition.XX)) {
        return false;
      }
      for (int i = 0; ofFields != null && i < pairs.count(); i++) {
        if (hash.has(pairs.field(i)) != (ofFields == FieldCondition.FXX)) {
          return false;
        }
      }
      return true;
    }
  }
}

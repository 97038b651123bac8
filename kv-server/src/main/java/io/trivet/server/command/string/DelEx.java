package io.trivet.server.command.string;

import static io.trivet.server.command.Arguments.bytes;
import static io.trivet.server.command.Arguments.either;
import static io.trivet.server.command.Arguments.key;
import static io.trivet.server.command.CommandFlag.FAST;
import static io.trivet.server.command.CommandFlag.WRITE;
import static io.trivet.server.command.CommandGroup.STRING;
import static io.trivet.server.command.KeyFlag.ACCESS;
import static io.trivet.server.command.KeyFlag.DELETE;
import static io.trivet.server.command.KeyFlag.RM;
import static io.trivet.server.command.KeyFlag.RW;
import static io.trivet.server.command.KeyFlag.VARIABLE_FLAGS;

import io.trivet.server.command.Alternatives;
import io.trivet.server.command.BytesArg;
import io.trivet.server.command.Call;
import io.trivet.server.command.CallWords;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.KeyArg;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.storage.event.KeyEvent;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.ValueType;

/// DELEX (Redis) and DELIFEQ (Valkey): delete a key if its string meets a condition. The reply
/// confirms a guess at the value, so unlike in those servers a condition needs permission to read.
final class DelEx {
  private static final int WORDS_WITH_CONDITION = 3;

  private static final KeyArg KEY = key("key", RW, ACCESS, DELETE, VARIABLE_FLAGS);
  private static final Alternatives CONDITION =
      either("condition", Comparison.IFEQ, Comparison.IFNE, Comparison.IFDEQ, Comparison.IFDNE)
          .optional();
  private static final KeyArg COMPARED_KEY = key("key", RW, ACCESS, DELETE);
  private static final BytesArg VALUE = bytes("value");

  static final CommandSpec DELEX =
      CommandSpec.named("DELEX")
          .since("8.4.0")
          .group(STRING)
          .summary("Deletes a key, optionally only if its string or digest meets a condition.")
          .complexity("O(1), or with a condition O(N), N being the length of the string")
          .flags(WRITE, FAST)
          .arguments(KEY, CONDITION)
          .optionsOnce()
          .mistake(DelEx::mistake)
          .variableFlags(
              request -> (request.count() > 2 ? RW.bit() | ACCESS.bit() : RM.bit()) | DELETE.bit())
          .handler(DelEx::deleteIfMet);

  static final CommandSpec DELIFEQ =
      CommandSpec.named("DELIFEQ")
          .since("9.0.0")
          .group(STRING)
          .summary("Deletes a key if it holds the given string.")
          .complexity("O(N), N being the length of the string")
          .flags(WRITE, FAST)
          .arguments(COMPARED_KEY, VALUE)
          .handler(DelEx::deleteIfEqual);

  private DelEx() {}

  private static CommandError mistake(CallWords words) {
    return words.left() == WORDS_WITH_CONDITION
        ? new CommandError(ErrorText.DELEX_CONDITION)
        : new CommandError(ErrorText.WRONG_ARITY, "delex");
  }

  /// Without a condition, a key of any type is deleted.
  private static Reply deleteIfMet(Call call, KeyspaceTxn txn) {
    Bytes key = call.get(KEY);
    if (!call.has(CONDITION)) {
      return Reply.oneIf(delete(key, txn));
    }
    ValueType type = txn.type(key);
    if (type != null && type != ValueType.STRING) {
      throw new CommandError(ErrorText.DELEX_NOT_STRING);
    }
    txn.raiseMisses(true);
    return Reply.oneIf(Comparison.holds(call, key, txn) && delete(key, txn));
  }

  private static Reply deleteIfEqual(Call call, KeyspaceTxn txn) {
    Bytes key = call.get(COMPARED_KEY);
    return Reply.oneIf(Comparison.isEqual(call, VALUE, key, txn) && delete(key, txn));
  }

  private static boolean delete(Bytes key, KeyspaceTxn txn) {
    boolean isDeleted = txn.remove(key);
    txn.raise(KeyEvent.DEL, key);
    return isDeleted;
  }
}

package io.trivet.server.command.string;

import static io.trivet.server.command.Arguments.bytes;
import static io.trivet.server.command.Arguments.either;
import static io.trivet.server.command.Arguments.int64;
import static io.trivet.server.command.Arguments.key;
import static io.trivet.server.command.Arguments.parsed;
import static io.trivet.server.command.Arguments.token;
import static io.trivet.server.command.CommandFlag.DENY_OOM;
import static io.trivet.server.command.CommandFlag.FAST;
import static io.trivet.server.command.CommandFlag.WRITE;
import static io.trivet.server.command.CommandGroup.STRING;
import static io.trivet.server.command.KeyFlag.ACCESS;
import static io.trivet.server.command.KeyFlag.RW;
import static io.trivet.server.command.KeyFlag.UPDATE;

import io.trivet.server.bytes.Int64Text;
import io.trivet.server.bytes.LongDouble;
import io.trivet.server.command.Alternatives;
import io.trivet.server.command.ArgumentType;
import io.trivet.server.command.BytesArg;
import io.trivet.server.command.Call;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.Int64Arg;
import io.trivet.server.command.KeyArg;
import io.trivet.server.command.ParsedArg;
import io.trivet.server.command.Token;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.storage.event.KeyEvent;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.value.Bytes;
import org.jspecify.annotations.Nullable;

/// INCREX: adds to the number at a key within bounds, and sets or removes the key's expiry.
///
/// The reply is the value afterwards and the increment that was applied. A result out of bounds
/// changes nothing, not even the expiry, unless SATURATE replaces it with the bound.
final class IncrEx {
  private static final KeyArg KEY = key("key", RW, ACCESS, UPDATE);
  private static final ParsedArg<LongDouble> BYFLOAT =
      parsed("float", ArgumentType.DOUBLE, IncrEx::floatIncrement).after("BYFLOAT");
  private static final Int64Arg BYINT =
      int64("integer").orError(ErrorText.INCREX_INCREMENT_NOT_AN_INTEGER).after("BYINT");
  private static final Alternatives INCREMENT = either("increment", BYFLOAT, BYINT).optional();
  private static final Token SATURATE = token("SATURATE");
  private static final BytesArg LBOUND = bytes("lowerbound").after("LBOUND").optional();
  private static final BytesArg UBOUND = bytes("upperbound").after("UBOUND").optional();
  private static final Token ENX = token("ENX");

  static final CommandSpec SPEC =
      CommandSpec.named("INCREX")
          .since("8.8.0")
          .group(STRING)
          .summary("Adds to the number at a key within optional bounds, and can set its expiry.")
          .complexity("O(1)")
          .flags(WRITE, DENY_OOM, FAST)
          .arguments(KEY, INCREMENT, SATURATE, LBOUND, UBOUND, Expiration.OR_PERSIST, ENX)
          .optionsOnce()
          .handler(IncrEx::execute);

  private IncrEx() {}

  private static Reply execute(Call call, KeyspaceTxn txn) {
    long expiresAtMs = Expiration.expiresAtMs(call, txn);
    if (call.has(ENX) && expiresAtMs == KeyspaceTxn.NEVER) {
      throw new CommandError(
          call.has(Expiration.PERSIST) ? ErrorText.SYNTAX_ERROR : ErrorText.INCREX_ENX);
    }
    return call.has(BYFLOAT)
        ? addFloat(call, expiresAtMs, txn)
        : addInteger(call, expiresAtMs, txn);
  }

  private static Reply addInteger(Call call, long expiresAtMs, KeyspaceTxn txn) {
    long lower = integerBound(call.find(LBOUND), "LBOUND", Long.MIN_VALUE);
    long upper = integerBound(call.find(UBOUND), "UBOUND", Long.MAX_VALUE);
    if (lower > upper) {
      throw new CommandError(ErrorText.INCREX_BOUNDS);
    }
    long increment = call.get(BYINT, 1);
    long current = IncrBy.current(call.get(KEY), txn);
    long sum = current + increment;
    boolean overflows = ((current ^ sum) & (increment ^ sum)) < 0;
    long result = overflows ? (increment > 0 ? upper : lower) : Math.clamp(sum, lower, upper);
    if ((overflows || result != sum) && !call.has(SATURATE)) {
      return Reply.array(Reply.integer(current), Reply.integer(0));
    }
    long applied = result - current;
    if (((result ^ current) & (result ^ applied)) < 0) {
      throw new CommandError(ErrorText.INCREX_APPLIED_OVERFLOW);
    }
    store(call, Int64Text.format(result), KeyEvent.INCRBY, expiresAtMs, txn);
    return Reply.array(Reply.integer(result), Reply.integer(applied));
  }

  private static long integerBound(@Nullable Bytes text, String name, long absent) {
    if (text == null) {
      return absent;
    }
    if (!Int64Text.isInt64(text)) {
      throw new CommandError(ErrorText.INCREX_BOUND_NOT_AN_INTEGER, name);
    }
    return Int64Text.parse(text);
  }

  private static Reply addFloat(Call call, long expiresAtMs, KeyspaceTxn txn) {
    LongDouble lower = floatBound(call.find(LBOUND), "LBOUND", LongDouble.MAX.negated());
    LongDouble upper = floatBound(call.find(UBOUND), "UBOUND", LongDouble.MAX);
    if (lower.exceeds(upper)) {
      throw new CommandError(ErrorText.INCREX_BOUNDS);
    }
    LongDouble increment = call.get(BYFLOAT);
    LongDouble current = currentFloat(call.get(KEY), txn);
    LongDouble result = current.plus(increment);
    boolean isAbove =
        result.isFinite() ? result.exceeds(upper) : increment.exceeds(LongDouble.of(0));
    if (isAbove || !result.isFinite() || lower.exceeds(result)) {
      if (!call.has(SATURATE)) {
        return Reply.array(decimal(current), Reply.decimal("0"));
      }
      result = isAbove ? upper : lower;
    }
    LongDouble applied = result.plus(current.negated());
    if (!applied.isFinite()) {
      throw new CommandError(ErrorText.INCREX_APPLIED_INFINITE);
    }
    store(call, result.text(), KeyEvent.INCRBYFLOAT, expiresAtMs, txn);
    return Reply.array(decimal(result), decimal(applied));
  }

  /// A lower bound of -inf and an upper bound of +inf are the same as none.
  private static LongDouble floatBound(@Nullable Bytes text, String name, LongDouble absent) {
    if (text == null) {
      return absent;
    }
    LongDouble bound = LongDouble.parse(text);
    if (bound == null) {
      throw new CommandError(ErrorText.INCREX_NOT_A_FLOAT, name);
    }
    if (bound.isFinite()) {
      return bound;
    }
    if ((text.at(0) == '-') == absent.exceeds(LongDouble.of(0))) {
      throw new CommandError(ErrorText.INCREX_BOUNDS);
    }
    return absent;
  }

  private static LongDouble floatIncrement(Bytes text) {
    return finite(text, "Increment", "BYFLOAT increment");
  }

  private static LongDouble currentFloat(Bytes key, KeyspaceTxn txn) {
    Bytes text = txn.string(key);
    return text == null ? LongDouble.of(0) : finite(text, "value", "value");
  }

  private static LongDouble finite(Bytes text, String nameIfInvalid, String nameIfInfinite) {
    LongDouble number = LongDouble.parse(text);
    if (number == null) {
      throw new CommandError(ErrorText.INCREX_NOT_A_FLOAT, nameIfInvalid);
    }
    if (!number.isFinite()) {
      throw new CommandError(ErrorText.INCREX_INFINITE, nameIfInfinite);
    }
    return number;
  }

  private static Reply decimal(LongDouble number) {
    return Reply.decimal(number.text().toString());
  }

  /// With ENX, an expiry that the key already has stays. A time that has passed deletes the key.
  private static void store(
      Call call, Bytes text, KeyEvent event, long expiresAtMs, KeyspaceTxn txn) {
    Bytes key = call.get(KEY);
    boolean expires = txn.expiresAtMs(key) != KeyspaceTxn.NEVER;
    boolean setsExpiry = expiresAtMs != KeyspaceTxn.NEVER && !(expires && call.has(ENX));
    if (setsExpiry && expiresAtMs <= txn.nowMs()) {
      txn.remove(key);
      txn.raise(KeyEvent.DEL, key);
    } else if (setsExpiry || (expires && call.has(Expiration.PERSIST))) {
      txn.putString(key, text, expiresAtMs);
      txn.raise(event, key);
      txn.raise(setsExpiry ? KeyEvent.EXPIRE : KeyEvent.PERSIST, key);
    } else {
      txn.putStringKeepingExpiry(key, text);
      txn.raise(event, key);
    }
  }
}

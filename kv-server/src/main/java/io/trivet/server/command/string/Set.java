package io.trivet.server.command.string;

import static io.trivet.server.command.Arguments.bytes;
import static io.trivet.server.command.Arguments.either;
import static io.trivet.server.command.Arguments.key;
import static io.trivet.server.command.Arguments.token;
import static io.trivet.server.command.CommandFlag.DENY_OOM;
import static io.trivet.server.command.CommandFlag.WRITE;
import static io.trivet.server.command.CommandGroup.STRING;
import static io.trivet.server.command.KeyFlag.ACCESS;
import static io.trivet.server.command.KeyFlag.RW;
import static io.trivet.server.command.KeyFlag.UPDATE;
import static io.trivet.server.command.KeyFlag.VARIABLE_FLAGS;

import io.trivet.server.command.Alternatives;
import io.trivet.server.command.BytesArg;
import io.trivet.server.command.Call;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.KeyArg;
import io.trivet.server.command.KeyFlag;
import io.trivet.server.command.Token;
import io.trivet.server.reply.Reply;
import io.trivet.server.resp.Request;
import io.trivet.storage.event.KeyEvent;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.value.Bytes;
import java.util.List;
import java.util.stream.Stream;

/// SET: stores a string at a key, whatever the key held.
public final class Set {
  private static final List<byte[]> READING_WORDS =
      Stream.of("GET", "IFEQ", "IFNE", "IFDEQ", "IFDNE")
          .map(word -> Bytes.utf8(word).array())
          .toList();
  private static final int FIRST_OPTION = 3;

  private static final KeyArg KEY = key("key", RW, ACCESS, UPDATE, VARIABLE_FLAGS);
  private static final BytesArg VALUE = bytes("value");
  private static final Token NX = token("NX");
  private static final Token XX = token("XX");
  private static final Alternatives CONDITION =
      either(
              "condition",
              NX,
              XX,
              Comparison.IFEQ,
              Comparison.IFNE,
              Comparison.IFDEQ,
              Comparison.IFDNE)
          .optional();
  private static final Token GET = token("GET");

  /// The declaration of SET.
  public static final CommandSpec SPEC =
      CommandSpec.named("SET")
          .since("1.0.0")
          .group(STRING)
          .summary("Stores a string at a key; what the key held and its expiry are gone.")
          .complexity("O(1)")
          .history("2.6.12", "EX, PX, NX and XX.")
          .history("6.0.0", "KEEPTTL.")
          .history("6.2.0", "GET, EXAT and PXAT.")
          .history("7.0.0", "NX and GET may stand together.")
          .history("8.4.0", "IFEQ, IFNE, IFDEQ and IFDNE.")
          .flags(WRITE, DENY_OOM)
          .arguments(KEY, VALUE, CONDITION, GET, Expiration.OR_KEEPTTL)
          .variableFlags(Set::keyFlags)
          .handler(Set::execute);

  private Set() {}

  /// GET returns the old value, and a comparison confirms a guess at it. Both need permission to
  /// read, although Redis and Valkey do not ask for it in a comparison.
  private static int keyFlags(Request request) {
    for (int word = FIRST_OPTION; word < request.count(); word++) {
      if (readsValue(request, word)) {
        return RW.bit() | ACCESS.bit() | UPDATE.bit();
      }
    }
    return KeyFlag.OW.bit() | UPDATE.bit();
  }

  private static boolean readsValue(Request request, int word) {
    for (byte[] option : READING_WORDS) {
      if (request.isWord(word, option)) {
        return true;
      }
    }
    return false;
  }

  /// Replies with OK, or with nothing if the condition does not hold; with GET: with the string
  /// that was there before.
  private static Reply execute(Call call, KeyspaceTxn txn) {
    Bytes key = call.get(KEY);
    long expiresAtMs = Expiration.expiresAtMs(call, txn);
    boolean returnsOld = call.has(GET);
    txn.raiseMisses(returnsOld);
    Bytes old = returnsOld ? txn.string(key) : null;
    txn.raiseMisses(false);
    if (call.has(CONDITION) && !conditionHolds(call, key, txn)) {
      return Reply.bulkOrAbsent(old);
    }
    if (hasPassed(expiresAtMs, txn)) {
      txn.remove(key);
      txn.raise(KeyEvent.DEL, key);
    } else {
      put(key, call.get(VALUE), call.has(Expiration.KEEPTTL), expiresAtMs, txn);
    }
    return returnsOld ? Reply.bulkOrAbsent(old) : Reply.OK;
  }

  private static boolean conditionHolds(Call call, Bytes key, KeyspaceTxn txn) {
    if (call.has(NX) || call.has(XX)) {
      return txn.exists(key) == call.has(XX);
    }
    txn.raiseMisses(txn.type(key) != null); // Redis counts a hit here, but no miss
    return Comparison.holds(call, key, txn);
  }

  /// Stores a string and raises its events.
  ///
  /// @param expiresAtMs milliseconds since 1970, or [KeyspaceTxn#NEVER]; unused if `keepsExpiry`
  static void put(Bytes key, Bytes value, boolean keepsExpiry, long expiresAtMs, KeyspaceTxn txn) {
    if (keepsExpiry) {
      txn.putStringKeepingExpiry(key, value);
      txn.raise(KeyEvent.SET, key);
    } else if (hasPassed(expiresAtMs, txn)) {
      expireAtOnce(key, txn);
    } else {
      txn.putString(key, value, expiresAtMs);
      txn.raise(KeyEvent.SET, key);
      if (expiresAtMs != KeyspaceTxn.NEVER) {
        txn.raise(KeyEvent.EXPIRE, key);
      }
    }
  }

  private static boolean hasPassed(long expiresAtMs, KeyspaceTxn txn) {
    return expiresAtMs != KeyspaceTxn.NEVER && expiresAtMs <= txn.nowMs();
  }

  /// MSETEX with a time that has passed: the key is set and expires, and no value is kept for that.
  private static void expireAtOnce(Bytes key, KeyspaceTxn txn) {
    txn.putString(key, Bytes.EMPTY);
    txn.raise(KeyEvent.SET, key);
    txn.raise(KeyEvent.EXPIRE, key);
    txn.remove(key);
    txn.raise(KeyEvent.EXPIRED, key);
  }
}

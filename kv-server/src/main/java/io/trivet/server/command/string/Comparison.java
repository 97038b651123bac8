package io.trivet.server.command.string;

import static io.trivet.server.command.Arguments.bytes;

import io.trivet.server.command.BytesArg;
import io.trivet.server.command.Call;
import io.trivet.server.command.ParsedArg;
import io.trivet.server.resp.Request;
import io.trivet.storage.memory.Native;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.value.Bytes;

/// The conditions of SET and DELEX on the string that a key holds.
final class Comparison {
  static final BytesArg IFEQ = bytes("ifeq-value").after("IFEQ");
  static final BytesArg IFNE = bytes("ifne-value").after("IFNE");
  static final ParsedArg<Bytes> IFDEQ = Digest.argument("ifdeq-digest").after("IFDEQ");
  static final ParsedArg<Bytes> IFDNE = Digest.argument("ifdne-digest").after("IFDNE");

  private Comparison() {}

  /// Whether the condition that the call has is met. A missing key differs from every string.
  ///
  /// @throws io.trivet.storage.txn.WrongTypeException if the key holds no string
  static boolean holds(Call call, Bytes key, KeyspaceTxn txn) {
    if (call.has(IFEQ)) {
      return isEqual(call, IFEQ, key, txn);
    }
    if (call.has(IFNE)) {
      return !isEqual(call, IFNE, key, txn);
    }
    return call.has(IFDEQ)
        ? Digest.matches(call.get(IFDEQ), key, txn)
        : !Digest.matches(call.get(IFDNE), key, txn);
  }

  /// Whether a key holds the bytes of an argument. Neither is copied to the heap.
  ///
  /// @throws io.trivet.storage.txn.WrongTypeException if the key holds no string
  static boolean isEqual(Call call, BytesArg expected, Bytes key, KeyspaceTxn txn) {
    Request request = call.request();
    int word = call.word(expected);
    if (!txn.findString(key) || txn.valueLength() != request.length(word)) {
      return false;
    }
    return request.heap() == null
        ? Native.equal(request.place(word), txn.valueAddress(), txn.valueLength())
        : Native.equal(request.word(word).array(), txn.valueAddress());
  }
}

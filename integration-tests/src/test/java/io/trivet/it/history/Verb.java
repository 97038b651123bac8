package io.trivet.it.history;

import java.util.Locale;

/// What a client asks, and the form of the reply as the history writes it.
public enum Verb {
  /// RPUSH of one unique element; the length after it.
  APPEND,
  /// LRANGE of a whole list; `[a,b,c]`.
  READ,
  /// RPUSH of one element to two lists in one MULTI/EXEC; both lengths, `3|3`.
  APPEND_BOTH,
  /// LRANGE of both lists in one MULTI/EXEC; `[a,b]|[a,b]`.
  READ_BOTH,
  /// SET with GET; the value before, or `nil`.
  SWAP,
  /// GET, or HGET of a field that expires; the value, or `nil`.
  GET,
  /// INCR; the number after it.
  INCR,
  /// DEL of one key; `1` if it was there, else `0`.
  DEL,
  /// FLUSHDB of the database in which the key is alone; `OK`.
  FLUSH,
  /// SET with PX, or HSET and HPEXPIRE in one MULTI/EXEC; the value is `text:milliseconds`, the
  /// reply `OK`.
  MORTAL,
  /// XADD of one unique element; its id.
  ENQUEUE,
  /// XREADGROUP of one new entry; `id=element`, or `nil`.
  TAKE,
  /// XACK of the id that is the value; `1` if it was pending, else `0`.
  SETTLE,
  /// In one MULTI/EXEC the entries of a stream, the ids that are pending, and the last id that was
  /// delivered; `[1-0=a,2-0=b]|[2-0]|2-0`.
  READ_QUEUE,
  /// FUNCTION LOAD of the library that transfers need; its name.
  LOAD,
  /// EVALSHA or EVAL of a script that takes an amount from one key, appends the value
  /// `element:amount` to a list, and gives the amount to another key; the length of the list.
  TRANSFER,
  /// The same by FCALL.
  TRANSFER_BY_FUNCTION,
  /// The list and both keys in one MULTI/EXEC; `[a:3,b:4]|-7|7`.
  READ_ACCOUNTS,
  /// PFADD of one element; `1` if the HyperLogLog has changed, else `0`.
  OBSERVE,
  /// PFADD of elements whose OBSERVE was acknowledged, `a,b,c`; the same.
  OBSERVE_AGAIN,
  /// MULTI/EXEC on the lists of a [KeyGroup]. The value `a+v1,b` appends v1 to a and reads b; the
  /// reply is a's length and b's elements, `3|[v7,v8]`.
  TXN_EXEC,
  /// The same by EVAL.
  TXN_SCRIPT,
  /// The same by EVAL with only the first key declared.
  TXN_UNDECLARED,
  /// One such step as a plain RPUSH or LRANGE.
  TXN_COMMAND,
  /// MSET of all keys of a group to one value; `OK`.
  MSET,
  /// MGET of all keys of a group; `v1|v1|nil|v2`.
  MGET,
  /// DEL of all keys of a group; how many existed.
  DEL_ALL,
  /// GET of the member that the value names; its value, or `nil`.
  GET_MEMBER,
  /// A [Payment] by WATCH, GET and MULTI/EXEC; `1`, or `0` if EXEC answered nil.
  PAY_WATCHED,
  /// A [Payment] by EVAL; `1`.
  PAY_SCRIPT;

  /// As the history writes it.
  String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  static Verb of(String word) {
    return valueOf(word.toUpperCase(Locale.ROOT));
  }
}

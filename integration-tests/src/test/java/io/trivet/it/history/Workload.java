package io.trivet.it.history;

import java.util.Locale;

/// A kind of keys: the first word of their names says which, and so which checker looks at them.
public enum Workload {
  /// Unique elements appended to a list, and whole lists read.
  LIST,
  /// Unique elements appended to two lists in one MULTI/EXEC, and both read in one.
  PAIR,
  /// A string, exchanged with SET..GET and read.
  REGISTER,
  /// A number, increased with INCR and read.
  COUNTER,
  /// A string, exchanged, deleted and read.
  DELETE,
  /// A string that is alone in its database, exchanged, read, and lost by FLUSHDB.
  FLUSH,
  /// A string written once, which expires.
  EXPIRY,
  /// The same of a field of a hash.
  FIELD,
  /// A stream whose entries a consumer group takes and acknowledges.
  QUEUE,
  /// Two numbers between which scripts and functions move amounts, and a list of these.
  ACCOUNTS,
  /// A HyperLogLog.
  SKETCH,
  /// A group of lists, appended to and read by transactions, scripts and single commands.
  TXN,
  /// A group of strings that MSET, MGET and DEL use together.
  MSET,
  /// A group of accounts, with transfers between them.
  BANK;

  /// The kind of a key.
  ///
  /// @throws IllegalArgumentException if its name tells none
  static Workload of(String key) {
    return valueOf(key.substring(0, Math.max(0, key.indexOf(':'))).toUpperCase(Locale.ROOT));
  }

  /// The name of a key of this kind.
  ///
  /// @param number that no key of the run had before
  public String key(long number) {
    return prefix() + number;
  }

  String prefix() {
    return name().toLowerCase(Locale.ROOT) + ":";
  }

  /// Whether its calls name a [KeyGroup] instead of a key.
  public boolean usesGroups() {
    return this == TXN || this == MSET || this == BANK;
  }
}

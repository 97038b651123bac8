package io.trivet.server.crossshard.protocol;

import java.util.List;

/// A command of the simulation. Every key holds a list; an account's balance is its last element.
///
/// @param key its number in [SimKeys]; for a sum, the shard
/// @param value what an append adds
/// @param seen the result of a read or sum; empty before it has run
record SimOperation(Kind kind, int key, long value, List<Long> seen) {

  enum Kind {
    READ,
    /// A read that reserves the key exclusively.
    READ_FOR_UPDATE,
    APPEND,
    /// Adds up the balances of a whole shard.
    SUM
  }

  static SimOperation read(int key) {
    return new SimOperation(Kind.READ, key, 0, List.of());
  }

  static SimOperation readForUpdate(int key) {
    return new SimOperation(Kind.READ_FOR_UPDATE, key, 0, List.of());
  }

  static SimOperation append(int key, long value) {
    return new SimOperation(Kind.APPEND, key, value, List.of());
  }

  static SimOperation sum(int shard) {
    return new SimOperation(Kind.SUM, shard, 0, List.of());
  }

  SimOperation withResult(List<Long> result) {
    return new SimOperation(kind, key, value, result);
  }

  boolean isAppend() {
    return kind == Kind.APPEND;
  }

  Claim claim() {
    return kind == Kind.SUM
        ? new Claim.Shard(false)
        : new Claim.Key(0, SimKeys.name(key), kind != Kind.READ);
  }

  int shard(ShardRanges ranges) {
    return kind == Kind.SUM ? key : ranges.shardOf(SimKeys.name(key));
  }

  long balance() {
    return seen.isEmpty() ? SimKeys.OPENING_BALANCE : seen.getLast();
  }
}

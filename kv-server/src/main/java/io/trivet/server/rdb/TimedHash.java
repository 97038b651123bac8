package io.trivet.server.rdb;

import io.trivet.server.bytes.Int64Text;
import io.trivet.server.command.GrowingResult;
import io.trivet.server.command.LongWords;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.HashValue;

/// A hash with fields that expire, in the two layouts of Redis 7.4 and that of Valkey 9.
///
/// ```
/// plain      earliest time: 8 bytes | count | (distance: a length, field, value) ...
/// listpack   earliest time: 8 bytes | listpack of (field, value, time) ...
/// Valkey     count | (field, value, time: 8 bytes, -1 for none) ...
/// ```
///
/// Times are milliseconds since 1970, and a distance is 1 more than a time is behind the earliest;
/// both are 0 for a field that does not expire. Fields that are due when they are read are left
/// out, so the hash may be empty.
final class TimedHash {

  private final KeyspaceTxn txn;
  private final HashValue hash = HashValue.create();

  /// A reader of one hash.
  TimedHash(KeyspaceTxn txn) {
    this.txn = txn;
  }

  /// Writes the type and the plain layout.
  static void write(HashValue hash, RdbWriter out) {
    long firstMs = hash.firstExpiryMs();
    out.octet(RdbType.HASH_WITH_TIMES);
    out.int64(firstMs);
    out.length(hash.size());
    fields(hash, firstMs, out);
  }

  /// Writes fields in the plain layout, of a hash none of whose times is before `firstMs`.
  static void fields(HashValue hash, long firstMs, RdbWriter out) {
    hash.forEach((field, fieldFrom, fieldTo, value, from, to) -> {
      long expiresAtMs = hash.expiresAtMs(Bytes.copyOf(field, fieldFrom, fieldTo));
      out.length(expiresAtMs == HashValue.NEVER ? 0 : expiresAtMs - firstMs + 1);
      out.string(field, fieldFrom, fieldTo);
      out.string(value, from, to);
    });
  }

  /// Reads the plain layout.
  HashValue read(RdbReader input) {
    long firstMs = input.int64();
    for (int left = input.count(); left > 0; left--) {
      long distance = input.length();
      add(input.string(), input.string(), distance == 0 ? HashValue.NEVER : firstMs + distance - 1);
    }
    return withoutDue();
  }

  /// Reads the layout with a listpack.
  HashValue readListpack(RdbReader input) {
    input.int64();
    Elements triples = new Listpack(input.string());
    while (triples.hasNext()) {
      Bytes field = triples.next();
      Bytes value = triples.next();
      Bytes time = triples.next();
      Payload.require(Int64Text.isInt64(time));
      add(field, value, Int64Text.parse(time));
    }
    return withoutDue();
  }

  /// Reads the layout of Valkey.
  HashValue readValkey(RdbReader input) {
    for (int left = input.count(); left > 0; left--) {
      Bytes field = input.string();
      Bytes value = input.string();
      long timeMs = input.int64();
      Payload.require(timeMs >= -1);
      add(field, value, timeMs == -1 ? HashValue.NEVER : Math.max(1, timeMs));
    }
    return withoutDue();
  }

  private void add(Bytes field, Bytes value, long expiresAtMs) {
    LongWords.requireElement(field.length() + value.length());
    Payload.require(expiresAtMs >= 0 && expiresAtMs <= HashValue.LATEST_MS);
    Payload.require(hash.put(field, value, txn.keyspace().limits()));
    hash.expireAt(field, expiresAtMs);
    GrowingResult.requireRoom(hash, txn);
  }

  private HashValue withoutDue() {
    Payload.require(hash.size() > 0);
    hash.firstToExpire(hash.dueCount(txn.nowMs())).forEach(hash::remove);
    return hash;
  }
}

package io.trivet.server.dump;

import io.trivet.server.rdb.RdbType;
import io.trivet.server.rdb.RdbWriter;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.HashValue;

/// Writes a hash with fields that expire, in the plain layout that
/// [io.trivet.server.rdb.ValueReader] describes.
final class TimedHash {
  private TimedHash() {}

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
}

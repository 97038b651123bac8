package io.trivet.server.rdb;

/// The version of an RDB file or DUMP payload. Redis and Valkey share the format up to version 11.
/// After that they give different meanings to the same type and opcode numbers.
public record RdbVersion(int number) {
  /// Redis 7.0, which Trivet writes where it can: a server reads its own and older versions.
  public static final int WRITTEN = 10;

  /// Redis 7.4, the first whose hash fields expire.
  public static final int FIELD_EXPIRY = 12;

  /// Redis 8.8, the first with released stream entries.
  public static final int NEWEST_OF_REDIS = 14;

  /// Valkey 9.0 and 9.1. Valkey leaves the numbers from 12 to 79 to Redis.
  public static final int VALKEY_9 = 80;

  /// Whether a byte is a value type in this version's dialect.
  public boolean hasType(int type) {
    if (type <= RdbType.STREAM_WITH_ACTIVITY) {
      return type == RdbType.MODULE || RdbType.valueType(type) != null;
    }
    return isValkey()
        ? type == RdbType.VALKEY_HASH_WITH_TIMES
        : type >= RdbType.HASH_WITH_TIMES && type <= RdbType.ARRAY;
  }

  /// Whether types and opcodes have Valkey's meanings.
  public boolean isValkey() {
    return number >= VALKEY_9;
  }

  /// Whether this release knows all its types and opcodes.
  public boolean isKnown() {
    return number <= NEWEST_OF_REDIS || number == VALKEY_9;
  }

  /// Names the version for the operator.
  public String text() {
    return isKnown()
        ? "RDB version " + number
        : "unknown RDB version %d (this release knows 1 to %d and %d)"
            .formatted(number, NEWEST_OF_REDIS, VALKEY_9);
  }
}

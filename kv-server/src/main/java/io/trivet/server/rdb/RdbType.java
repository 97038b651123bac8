package io.trivet.server.rdb;

import io.trivet.storage.value.ValueType;
import org.jspecify.annotations.Nullable;

/// The first byte of a value: its type and how it is laid out. Redis and Valkey share the numbers
/// up to 21, and assign the following ones independently.
public final class RdbType {
  public static final int STRING = 0;
  public static final int LIST = 1;
  public static final int SET = 2;
  public static final int ZSET_TEXT_SCORES = 3;
  public static final int HASH = 4;
  public static final int ZSET = 5;
  public static final int MODULE = 7;
  public static final int HASH_ZIPMAP = 9;
  public static final int LIST_ZIPLIST = 10;
  public static final int SET_INTSET = 11;
  public static final int ZSET_ZIPLIST = 12;
  public static final int HASH_ZIPLIST = 13;
  public static final int LIST_OF_ZIPLISTS = 14;
  public static final int STREAM = 15;
  public static final int HASH_LISTPACK = 16;
  public static final int ZSET_LISTPACK = 17;
  public static final int LIST_OF_LISTPACKS = 18;
  public static final int STREAM_COUNTED = 19;
  public static final int SET_LISTPACK = 20;
  public static final int STREAM_WITH_ACTIVITY = 21;
  public static final int VALKEY_HASH_WITH_TIMES = 22;
  public static final int HASH_WITH_TIMES = 24;
  public static final int HASH_LISTPACK_WITH_TIMES = 25;
  public static final int STREAM_WITH_PRODUCERS = 26;
  public static final int STREAM_WITH_RELEASED = 27;
  public static final int ARRAY = 28;

  private RdbType() {}

  /// The oldest version of RDB that has a type which Trivet writes.
  public static int version(int type) {
    return switch (type) {
      case HASH_WITH_TIMES -> RdbVersion.FIELD_EXPIRY;
      case STREAM_WITH_RELEASED -> RdbVersion.NEWEST_OF_REDIS;
      default -> RdbVersion.WRITTEN;
    };
  }

  /// The data type that a layout holds; null if Trivet has none for it.
  public static @Nullable ValueType valueType(int type) {
    return switch (type) {
      case STRING -> ValueType.STRING;
      case LIST, LIST_ZIPLIST, LIST_OF_ZIPLISTS, LIST_OF_LISTPACKS -> ValueType.LIST;
      case SET, SET_INTSET, SET_LISTPACK -> ValueType.SET;
      case ZSET, ZSET_TEXT_SCORES, ZSET_ZIPLIST, ZSET_LISTPACK -> ValueType.ZSET;
      case HASH, HASH_ZIPMAP, HASH_ZIPLIST, HASH_LISTPACK -> ValueType.HASH;
      case STREAM,
          STREAM_COUNTED,
          STREAM_WITH_ACTIVITY,
          STREAM_WITH_PRODUCERS,
          STREAM_WITH_RELEASED ->
          ValueType.STREAM;
      default -> hasFieldTimes(type) ? ValueType.HASH : null;
    };
  }

  /// Whether a layout holds a hash whose fields can expire.
  public static boolean hasFieldTimes(int type) {
    return type == HASH_WITH_TIMES
        || type == HASH_LISTPACK_WITH_TIMES
        || type == VALKEY_HASH_WITH_TIMES;
  }
}

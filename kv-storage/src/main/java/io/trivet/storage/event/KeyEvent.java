package io.trivet.storage.event;

import io.trivet.storage.value.Bytes;
import java.util.Locale;

/// What happens to a key, as Redis's keyspace notifications name it. See `KeyspaceTxn.raise`.
public enum KeyEvent {
  DEL(KeyEventClass.GENERIC, Kind.REMOVAL),
  EXPIRE(KeyEventClass.GENERIC, Kind.RESULT),
  PERSIST(KeyEventClass.GENERIC),
  RENAME_FROM(KeyEventClass.GENERIC, Kind.REMOVAL),
  RENAME_TO(KeyEventClass.GENERIC),
  MOVE_FROM(KeyEventClass.GENERIC, Kind.REMOVAL),
  MOVE_TO(KeyEventClass.GENERIC),
  COPY_TO(KeyEventClass.GENERIC),
  RESTORE(KeyEventClass.GENERIC, Kind.RESULT),

  SET(KeyEventClass.STRING, Kind.RESULT),
  SETRANGE(KeyEventClass.STRING),
  INCRBY(KeyEventClass.STRING),
  INCRBYFLOAT(KeyEventClass.STRING),
  APPEND(KeyEventClass.STRING),
  SETBIT(KeyEventClass.STRING),
  PFADD(KeyEventClass.STRING),

  LPUSH(KeyEventClass.LIST),
  RPUSH(KeyEventClass.LIST),
  LPOP(KeyEventClass.LIST),
  RPOP(KeyEventClass.LIST),
  LINSERT(KeyEventClass.LIST),
  LSET(KeyEventClass.LIST),
  LTRIM(KeyEventClass.LIST),
  LREM(KeyEventClass.LIST),
  SORTSTORE(KeyEventClass.LIST, Kind.RESULT),

  SADD(KeyEventClass.SET),
  SREM(KeyEventClass.SET),
  SPOP(KeyEventClass.SET),
  SINTERSTORE(KeyEventClass.SET, Kind.RESULT),
  SUNIONSTORE(KeyEventClass.SET, Kind.RESULT),
  SDIFFSTORE(KeyEventClass.SET, Kind.RESULT),

  HSET(KeyEventClass.HASH),
  HINCRBY(KeyEventClass.HASH),
  HINCRBYFLOAT(KeyEventClass.HASH),
  HDEL(KeyEventClass.HASH),
  HEXPIRE(KeyEventClass.HASH),
  HPERSIST(KeyEventClass.HASH),
  HEXPIRED(KeyEventClass.HASH),

  ZADD(KeyEventClass.ZSET),
  ZINCR(KeyEventClass.ZSET),
  ZREM(KeyEventClass.ZSET),
  ZREMRANGEBYRANK(KeyEventClass.ZSET),
  ZREMRANGEBYSCORE(KeyEventClass.ZSET),
  ZREMRANGEBYLEX(KeyEventClass.ZSET),
  ZPOPMIN(KeyEventClass.ZSET),
  ZPOPMAX(KeyEventClass.ZSET),
  ZUNIONSTORE(KeyEventClass.ZSET, Kind.RESULT),
  ZINTERSTORE(KeyEventClass.ZSET, Kind.RESULT),
  ZDIFFSTORE(KeyEventClass.ZSET, Kind.RESULT),
  ZRANGESTORE(KeyEventClass.ZSET, Kind.RESULT),
  GEORADIUSSTORE(KeyEventClass.ZSET, Kind.RESULT),
  GEOSEARCHSTORE(KeyEventClass.ZSET, Kind.RESULT),

  XADD(KeyEventClass.STREAM),
  XTRIM(KeyEventClass.STREAM),
  XDEL(KeyEventClass.STREAM),
  XSETID(KeyEventClass.STREAM),
  XGROUP_CREATE(KeyEventClass.STREAM),
  XGROUP_CREATECONSUMER(KeyEventClass.STREAM),
  XGROUP_DELCONSUMER(KeyEventClass.STREAM),
  XGROUP_DESTROY(KeyEventClass.STREAM),
  XGROUP_SETID(KeyEventClass.STREAM),

  EXPIRED(KeyEventClass.EXPIRED, Kind.REMOVAL),

  EVICTED(KeyEventClass.EVICTED, Kind.REMOVAL),

  KEYMISS(KeyEventClass.KEY_MISS),

  NEW(KeyEventClass.NEW_KEY),
  OVERWRITTEN(KeyEventClass.OVERWRITTEN),
  TYPE_CHANGED(KeyEventClass.TYPE_CHANGED);

  /// What is told of a key that is gone after the event.
  public enum Kind {
    /// The event, then [KeyEvent#DEL]: it took the last element.
    CHANGE,
    /// Only [KeyEvent#DEL]: the result was empty, or its time had passed.
    RESULT,
    /// Only the event.
    REMOVAL
  }

  private final KeyEventClass eventClass;
  private final Kind kind;
  private final String wireName = name().toLowerCase(Locale.ROOT).replace("xgroup_", "xgroup-");

  KeyEvent(KeyEventClass eventClass) {
    this(eventClass, Kind.CHANGE);
  }

  KeyEvent(KeyEventClass eventClass, Kind kind) {
    this.eventClass = eventClass;
    this.kind = kind;
  }

  /// The name that subscribers hear.
  public Bytes wireName() {
    return Bytes.utf8(wireName);
  }

  public KeyEventClass eventClass() {
    return eventClass;
  }

  public Kind kind() {
    return kind;
  }
}

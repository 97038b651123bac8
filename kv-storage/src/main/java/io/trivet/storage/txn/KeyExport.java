package io.trivet.storage.txn;

import io.trivet.storage.effect.EffectWriter;
import io.trivet.storage.effect.Replaced;
import io.trivet.storage.key.RecordKind;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.CollectionValue;
import io.trivet.storage.value.EncodingLimits;
import io.trivet.storage.value.HashValue;
import io.trivet.storage.value.ListValue;
import io.trivet.storage.value.SetValue;
import io.trivet.storage.value.StreamChange;
import io.trivet.storage.value.StreamValue;
import io.trivet.storage.value.ValueType;
import io.trivet.storage.value.ZSetValue;

/// Describes a key as the one effect that would create it on another shard (ADR 0094).
public final class KeyExport {
  private static final Bytes ELEMENT = Bytes.utf8("x");

  private KeyExport() {}

  /// Roughly the size of a key's value; 0 if it is absent. That is no access.
  ///
  /// @throws ColdMissException if the key must be loaded first; the pages of a collection need not
  public static long contentBytes(KeyspaceTxn txn, Bytes key) {
    Entry entry = withSize(txn, key);
    return entry.isLive() ? entry.contentBytes() : 0;
  }

  /// The entry of a key with what tells its size: a string may stay on disk.
  static Entry withSize(KeyspaceTxn txn, Bytes key) {
    Entry entry = txn.lookup().entry(key);
    return entry.kind().isString() ? entry : txn.lookup().whole(key);
  }

  /// Writes the effect, and changes nothing. That of an absent key is a deletion.
  static void write(KeyspaceTxn txn, Entry entry, boolean withContent) {
    if (entry.isGuarded()) {
      entry.guard(() -> {});
    }
    ValueType type = entry.kind().type();
    EffectWriter effects = txn.effects();
    if (type == null) {
      effects.delete(entry);
    } else if (type != ValueType.STRING) {
      CollectionValue value =
          withContent ? entry.value(type) : placeholder(type, txn.keyspace().limits());
      CollectionEffect.write(effects, entry, value, entry.expiresAtMs());
    } else if (!withContent) {
      effects.putString(
          entry,
          Replaced.NOTHING,
          RecordKind.STRING_RAW.encodingOrFail(),
          entry.expiresAtMs(),
          Bytes.EMPTY);
    } else {
      effects.putString(
          entry,
          Replaced.NOTHING,
          entry.kind().encodingOrFail(),
          entry.expiresAtMs(),
          entry.valueAddress(),
          entry.valueLength());
    }
  }

  /// The smallest collection that exists.
  private static CollectionValue placeholder(ValueType type, EncodingLimits limits) {
    CollectionValue value = CollectionValue.create(type);
    switch (value) {
      case HashValue hash -> hash.put(ELEMENT, ELEMENT, limits);
      case SetValue set -> set.add(ELEMENT, limits);
      case ZSetValue zset -> zset.put(ELEMENT, 0, limits);
      case ListValue list -> list.pushLast(ELEMENT, limits);
      case StreamValue stream -> stream.apply(new StreamChange.PutHead(stream.head()));
    }
    return value;
  }
}

package io.trivet.server.dump;

import static io.trivet.server.rdb.MalformedRdbException.require;

import io.trivet.server.command.GrowingResult;
import io.trivet.server.command.LongWords;
import io.trivet.server.rdb.RdbOpcode;
import io.trivet.server.rdb.RdbReader;
import io.trivet.server.rdb.RdbType;
import io.trivet.server.rdb.RdbVersion;
import io.trivet.server.rdb.StreamSink;
import io.trivet.server.rdb.ValueReader;
import io.trivet.server.rdb.ValueSink;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.CollectionValue;
import io.trivet.storage.value.EncodingLimits;
import io.trivet.storage.value.HashValue;
import io.trivet.storage.value.ListValue;
import io.trivet.storage.value.PutOutcome;
import io.trivet.storage.value.SetValue;
import io.trivet.storage.value.StreamValue;
import io.trivet.storage.value.ValueType;
import io.trivet.storage.value.ZSetValue;
import java.io.IOException;

/// The sink of RESTORE, which builds a value from a payload.
///
/// Elements are added one by one, as commands would add them: so the value is sound whatever the
/// payload claims, and is encoded by this node's limits. A duplicate member, a score that is not a
/// number and an empty collection are malformed. Expired fields are left out, so a hash may end up
/// empty.
public final class ValueBuilder implements ValueSink {
  private final int type;
  private final CollectionValue collection;
  private final KeyspaceTxn txn;
  private final EncodingLimits limits;

  private ValueBuilder(int type, CollectionValue collection, KeyspaceTxn txn) {
    this.type = type;
    this.collection = collection;
    this.txn = txn;
    this.limits = txn.keyspace().limits();
  }

  /// Reads a payload, and changes nothing.
  ///
  /// @throws CommandError if it is corrupt or malformed
  /// @throws io.trivet.storage.keyspace.NoRoomException if the value outgrows memory
  public static Restored read(Bytes payload, KeyspaceTxn txn) {
    return Payload.read(
        payload,
        (body, version) -> {
          int type = body.octet();
          if (type == RdbType.STRING) {
            return string(body.string(), payload.length(), txn);
          }
          CollectionValue value = build(type, version, body, txn);
          return (key, expiresAtMs) -> txn.putCollection(key, value, expiresAtMs);
        });
  }

  private static Restored string(Bytes string, int payloadBytes, KeyspaceTxn txn) {
    return (key, expiresAtMs) -> {
      if (string.length() > payloadBytes) { // the dispatcher has admitted the request's bytes
        txn.keyspace().requireRoom(string.length(), false);
      }
      txn.putString(key, string, expiresAtMs);
    };
  }

  /// Like [#read], for a collection that is not stored under a key.
  public static CollectionValue readCollection(Bytes payload, KeyspaceTxn txn) {
    return Payload.read(payload, (body, version) -> build(body.octet(), version, body, txn));
  }

  private static CollectionValue build(
      int type, RdbVersion version, RdbReader body, KeyspaceTxn txn) throws IOException {
    ValueType valueType = version.hasType(type) ? RdbType.valueType(type) : null;
    CollectionValue value =
        switch (valueType) {
          case LIST -> ListValue.create();
          case SET -> SetValue.create();
          case ZSET -> ZSetValue.create();
          case HASH -> HashValue.create();
          case STREAM -> StreamValue.create();
          case null, default ->
              throw new CommandError(
                  ErrorText.PAYLOAD_FORMAT.text() + ": " + unsupported(type, version));
        };
    ValueReader.read(type, body, new ValueBuilder(type, value, txn));
    if (value instanceof StreamValue stream) {
      StreamBuilder.requirePeerSupport(stream, txn);
    } else {
      require(value.size() > 0);
    }
    if (RdbType.hasFieldTimes(type) && value instanceof HashValue hash) {
      hash.firstToExpire(hash.dueCount(txn.nowMs())).forEach(hash::remove);
    }
    return value;
  }

  private static String unsupported(int type, RdbVersion version) {
    String unknown = "unknown value type " + type + " in " + version.text();
    return switch (type) {
      case RdbType.MODULE -> "module values are not supported";
      case RdbType.ARRAY -> version.isValkey() ? unknown : "arrays are not supported";
      case RdbOpcode.KEY_METADATA ->
          version.isValkey() ? unknown : "key metadata of modules is not supported";
      default -> unknown;
    };
  }

  @Override
  public void listElement(Bytes element) {
    ((ListValue) collection).pushLast(element, limits);
    GrowingResult.requireRoom(collection, txn);
  }

  @Override
  public void setMember(Bytes member) {
    require(((SetValue) collection).add(member, limits));
    GrowingResult.requireRoom(collection, txn);
  }

  @Override
  public void scoredMember(Bytes member, double score) {
    require(!Double.isNaN(score));
    require(((ZSetValue) collection).put(member, score, limits) == PutOutcome.ADDED);
    GrowingResult.requireRoom(collection, txn);
  }

  @Override
  public void field(Bytes name, Bytes value) {
    putField(name, value, HashValue.NEVER);
  }

  @Override
  public void expiringField(Bytes name, Bytes value, long expiresAtMs) {
    require(expiresAtMs >= 0 && expiresAtMs <= HashValue.LATEST_MS);
    putField(name, value, Math.max(1, expiresAtMs)); // 0 would mean never
  }

  private void putField(Bytes name, Bytes value, long expiresAtMs) {
    HashValue hash = (HashValue) collection;
    LongWords.requireElement(name.length() + value.length());
    require(hash.put(name, value, limits));
    if (RdbType.hasFieldTimes(type)) {
      hash.expireAt(name, expiresAtMs);
    }
    GrowingResult.requireRoom(hash, txn);
  }

  @Override
  public StreamSink stream() {
    return new StreamBuilder((StreamValue) collection, type, txn);
  }
}

package io.trivet.server.rdb;

import io.trivet.server.bytes.Float64Text;
import io.trivet.server.command.GrowingResult;
import io.trivet.server.command.LongWords;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.CollectionValue;
import io.trivet.storage.value.EncodingLimits;
import io.trivet.storage.value.HashValue;
import io.trivet.storage.value.ListValue;
import io.trivet.storage.value.PutOutcome;
import io.trivet.storage.value.SetValue;
import io.trivet.storage.value.ZSetValue;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/// Makes a value of a payload, in any layout that Redis up to 8.8 or Valkey up to 9.1 writes for
/// the types that Trivet has.
///
/// Elements are added one by one, as commands would add them: so the value is sound whatever the
/// payload claims, and is encoded by this node's limits. A member twice, a score that is no number
/// and a collection without elements are malformed.
public final class ValueReader {
  private static final int PLAIN_NODE = 1;
  private static final int PACKED_NODE = 2;

  private final RdbReader input;
  private final KeyspaceTxn txn;
  private final EncodingLimits limits;

  private ValueReader(RdbReader input, KeyspaceTxn txn) {
    this.input = input;
    this.txn = txn;
    this.limits = txn.keyspace().limits();
  }

  /// Reads a payload, and changes nothing.
  ///
  /// @throws CommandError if it is damaged or malformed
  /// @throws io.trivet.storage.keyspace.NoRoomException if the value outgrows memory
  public static Restored read(Bytes payload, KeyspaceTxn txn) {
    RdbReader input = Payload.open(payload);
    int type = input.octet();
    if (type == RdbType.STRING) {
      Bytes string = input.string();
      return (key, expiresAtMs) -> {
        if (string.length() > payload.length()) { // the dispatcher has seen to the request's bytes
          txn.keyspace().requireRoom(string.length(), false);
        }
        txn.putString(key, string, expiresAtMs);
      };
    }
    CollectionValue collection = new ValueReader(input, txn).collection(type);
    return (key, expiresAtMs) -> txn.putCollection(key, collection, expiresAtMs);
  }

  /// The same for a payload that holds a collection, for whoever has no key to put it at.
  public static CollectionValue readCollection(Bytes payload, KeyspaceTxn txn) {
    RdbReader input = Payload.open(payload);
    return new ValueReader(input, txn).collection(input.octet());
  }

  private CollectionValue collection(int type) {
    if (!RdbType.isInDialect(type, input.version())) {
      throw RdbType.unsupported(type, input.version());
    }
    return switch (type) {
      case RdbType.LIST -> filled(append(ListValue.create(), strings(input.count())));
      case RdbType.LIST_ZIPLIST -> filled(append(ListValue.create(), new Ziplist(input.string())));
      case RdbType.LIST_OF_ZIPLISTS -> quicklist(() -> new Ziplist(input.string()));
      case RdbType.LIST_OF_LISTPACKS -> quicklist(this::node);
      case RdbType.SET -> set(strings(input.count()));
      case RdbType.SET_INTSET -> set(new Intset(input.string()));
      case RdbType.SET_LISTPACK -> set(new Listpack(input.string()));
      case RdbType.HASH -> hash(strings(2L * input.count()));
      case RdbType.HASH_ZIPMAP -> hash(new Zipmap(input.string()));
      case RdbType.HASH_ZIPLIST -> hash(new Ziplist(input.string()));
      case RdbType.HASH_LISTPACK -> hash(new Listpack(input.string()));
      case RdbType.HASH_WITH_TIMES -> new TimedHash(txn).read(input);
      case RdbType.HASH_LISTPACK_WITH_TIMES -> new TimedHash(txn).readListpack(input);
      case RdbType.VALKEY_HASH_WITH_TIMES -> new TimedHash(txn).readValkey(input);
      case RdbType.ZSET ->
          zset(strings(input.count()), _ -> Double.longBitsToDouble(input.int64()));
      case RdbType.ZSET_TEXT_SCORES -> zset(strings(input.count()), _ -> input.textDouble());
      case RdbType.ZSET_ZIPLIST -> zset(new Ziplist(input.string()), ValueReader::score);
      case RdbType.ZSET_LISTPACK -> zset(new Listpack(input.string()), ValueReader::score);
      case RdbType.STREAM,
          RdbType.STREAM_COUNTED,
          RdbType.STREAM_WITH_ACTIVITY,
          RdbType.STREAM_WITH_PRODUCERS,
          RdbType.STREAM_WITH_RELEASED ->
          new StreamReader(input, type, txn).read();
      default -> throw RdbType.unsupported(type, input.version());
    };
  }

  private CollectionValue quicklist(Supplier<Elements> nodes) {
    ListValue list = ListValue.create();
    for (int left = input.count(); left > 0; left--) {
      append(list, nodes.get());
    }
    return filled(list);
  }

  private Elements node() {
    long container = input.length();
    Payload.require(container == PLAIN_NODE || container == PACKED_NODE);
    return container == PLAIN_NODE ? strings(1) : new Listpack(input.string());
  }

  private ListValue append(ListValue list, Elements elements) {
    while (elements.hasNext()) {
      list.pushLast(elements.next(), limits);
      GrowingResult.requireRoom(list, txn);
    }
    return list;
  }

  private CollectionValue set(Elements members) {
    SetValue set = SetValue.create();
    while (members.hasNext()) {
      Payload.require(set.add(members.next(), limits));
      GrowingResult.requireRoom(set, txn);
    }
    return filled(set);
  }

  private CollectionValue hash(Elements pairs) {
    HashValue hash = HashValue.create();
    while (pairs.hasNext()) {
      Bytes field = pairs.next();
      Bytes value = pairs.next();
      LongWords.requireElement(field.length() + value.length());
      Payload.require(hash.put(field, value, limits));
      GrowingResult.requireRoom(hash, txn);
    }
    return filled(hash);
  }

  private CollectionValue zset(Elements members, ToDoubleFunction<Elements> scores) {
    ZSetValue zset = ZSetValue.create();
    while (members.hasNext()) {
      Bytes member = members.next();
      double score = scores.applyAsDouble(members);
      Payload.require(!Double.isNaN(score) && zset.put(member, score, limits) == PutOutcome.ADDED);
      GrowingResult.requireRoom(zset, txn);
    }
    return filled(zset);
  }

  private static double score(Elements pairs) {
    return Float64Text.parse(pairs.next());
  }

  private static CollectionValue filled(CollectionValue value) {
    Payload.require(value.size() > 0);
    return value;
  }

  /// The next strings of the body itself.
  private Elements strings(long count) {
    return new Elements() {
      private long left = count;

      @Override
      public boolean hasNext() {
        return left > 0;
      }

      @Override
      public Bytes next() {
        left--;
        return input.string();
      }
    };
  }
}

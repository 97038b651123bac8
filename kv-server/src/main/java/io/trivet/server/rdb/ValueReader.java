package io.trivet.server.rdb;

import static io.trivet.server.rdb.MalformedRdbException.require;

import io.trivet.server.bytes.Float64Text;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.ValueType;
import java.io.IOException;
import java.util.Objects;
import java.util.function.Function;

/// Decodes a collection into a [ValueSink], from any layout of Redis up to 8.8 or Valkey up to 9.1.
/// It holds one element or one compact container at a time.
///
/// Most layouts are a count followed by items, or one container in a string. Hashes with expiring
/// fields have three:
///
/// ```
/// plain      earliest time: 8 bytes | count | (distance: a length, field, value) ...
/// listpack   earliest time: 8 bytes | listpack of (field, value, time) ...
/// Valkey     count | (field, value, time: 8 bytes, -1 for none) ...
/// ```
///
/// Times are Unix milliseconds, and a distance is `time - earliest + 1`. In Redis, both are 0 for a
/// field that does not expire.
public final class ValueReader {
  private static final int PLAIN_NODE = 1;
  private static final int PACKED_NODE = 2;

  private final int type;
  private final RdbReader input;
  private final ValueSink sink;

  private ValueReader(int type, RdbReader input, ValueSink sink) {
    this.type = type;
    this.input = input;
    this.sink = sink;
  }

  /// Reads a collection up to its last byte. With an [RdbReader#skipping] reader, containers are
  /// neither opened nor checked, so the sink does not get their elements.
  ///
  /// @param type an [RdbType] that the caller has checked with [RdbVersion#hasType]
  /// @throws MalformedRdbException possibly after the sink has received some elements
  public static void read(int type, RdbReader input, ValueSink sink) throws IOException {
    if (RdbType.valueType(type) == ValueType.STREAM) {
      new StreamReader(input, type, sink.stream()).read();
    } else {
      new ValueReader(type, input, sink).collection();
    }
  }

  private void collection() throws IOException {
    boolean hasEarliest =
        type == RdbType.HASH_WITH_TIMES || type == RdbType.HASH_LISTPACK_WITH_TIMES;
    long earliestMs = hasEarliest ? input.int64() : 0;
    switch (type) {
      case RdbType.SET_INTSET -> container(Intset::new);
      case RdbType.HASH_ZIPMAP -> container(Zipmap::new);
      case RdbType.LIST_ZIPLIST, RdbType.HASH_ZIPLIST, RdbType.ZSET_ZIPLIST ->
          container(Ziplist::new);
      case RdbType.SET_LISTPACK,
          RdbType.HASH_LISTPACK,
          RdbType.HASH_LISTPACK_WITH_TIMES,
          RdbType.ZSET_LISTPACK ->
          container(Listpack::new);
      default -> {
        for (long left = input.count(); left > 0; left--) {
          item(earliestMs);
        }
      }
    }
  }

  private void item(long earliestMs) throws IOException {
    switch (type) {
      case RdbType.LIST -> sink.listElement(input.string());
      case RdbType.LIST_OF_ZIPLISTS -> container(Ziplist::new);
      case RdbType.LIST_OF_LISTPACKS -> listNode();
      case RdbType.SET -> sink.setMember(input.string());
      case RdbType.ZSET ->
          sink.scoredMember(input.string(), Double.longBitsToDouble(input.int64()));
      case RdbType.ZSET_TEXT_SCORES -> sink.scoredMember(input.string(), input.textDouble());
      case RdbType.HASH -> sink.field(input.string(), input.string());
      case RdbType.HASH_WITH_TIMES -> {
        long distance = input.length();
        field(input.string(), input.string(), distance == 0 ? 0 : earliestMs + distance - 1);
      }
      case RdbType.VALKEY_HASH_WITH_TIMES -> field(input.string(), input.string(), input.int64());
      default -> throw new MalformedRdbException("the unknown value type " + type);
    }
  }

  private void listNode() throws IOException {
    long kind = input.length();
    if (kind == PLAIN_NODE) {
      sink.listElement(input.string());
    } else {
      require(kind == PACKED_NODE || input.isSkipping());
      container(Listpack::new);
    }
  }

  private void container(Function<Bytes, Elements> format) throws IOException {
    Bytes packed = input.string();
    if (input.isSkipping()) {
      return;
    }
    ValueType valueType = Objects.requireNonNull(RdbType.valueType(type));
    for (Elements elements = format.apply(packed); elements.hasNext(); ) {
      Bytes first = elements.next();
      switch (valueType) {
        case LIST -> sink.listElement(first);
        case SET -> sink.setMember(first);
        case ZSET -> sink.scoredMember(first, Float64Text.parse(elements.next()));
        default ->
            field(first, elements.next(), RdbType.hasFieldTimes(type) ? elements.nextInteger() : 0);
      }
    }
  }

  private void field(Bytes name, Bytes value, long timeMs) throws IOException {
    long none = type == RdbType.VALKEY_HASH_WITH_TIMES ? -1 : 0;
    if (timeMs == none) {
      sink.field(name, value);
    } else {
      sink.expiringField(name, value, timeMs);
    }
  }
}

package io.trivet.cli.rdb;

import com.moilioncircle.redis.replicator.Constants;
import com.moilioncircle.redis.replicator.rdb.BaseRdbEncoder;
import com.moilioncircle.redis.replicator.rdb.RdbValueVisitor;
import com.moilioncircle.redis.replicator.rdb.skip.SkipRdbParser;
import com.moilioncircle.redis.replicator.rdb.skip.SkipRdbValueVisitor;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.ValueType;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Cuts the next value out of a snapshot. Layouts up to those of Redis 7.4 pass as they are, for
/// RESTORE reads them; newer ones are rewritten into these unless that would lose something. Of a
/// [Value.Large] only the position is kept.
final class ValueCutter {
  /// Valkey 9: a count, then field, value and 8 bytes of time, -1 for none.
  static final int VALKEY_TIMED_HASH = 22;

  /// Redis 8.8.
  private static final int ARRAY = 28;

  /// Redis 8.6: an opcode before the type, with metadata that modules attach to a key.
  static final int KEY_METADATA = 243;

  /// Types count up from 0, and opcodes down from 255.
  private static final int FIRST_OPCODE = 200;

  /// Collections that are a single string in the file.
  private static final Set<Integer> PACKED_TYPES =
      Set.of(
          Constants.RDB_TYPE_LIST_ZIPLIST,
          Constants.RDB_TYPE_SET_INTSET,
          Constants.RDB_TYPE_SET_LISTPACK,
          Constants.RDB_TYPE_ZSET_ZIPLIST,
          Constants.RDB_TYPE_ZSET_LISTPACK,
          Constants.RDB_TYPE_HASH_ZIPMAP,
          Constants.RDB_TYPE_HASH_ZIPLIST,
          Constants.RDB_TYPE_HASH_LISTPACK,
          Constants.RDB_TYPE_HASH_LISTPACK_EX);

  private static final int ID_BYTES = 16;
  private static final String MODULE_LETTERS = new String(Constants.MODULE_SET);

  private final RedisInput input;
  private final RdbVersion version;
  private final RdbValueVisitor skipping = new SkipRdbValueVisitor(null);
  private final SkipRdbParser skip;

  ValueCutter(RedisInput input, RdbVersion version) {
    this.input = input;
    this.version = version;
    skip = new SkipRdbParser(input);
  }

  /// Fails unless a byte that was just read is a value type of this version's dialect.
  void requireKnown(int type) throws DamagedInputException {
    boolean isShared =
        type <= Constants.RDB_TYPE_STREAM_LISTPACKS_3
            && type != Constants.RDB_TYPE_MODULE
            && type != Constants.RDB_TYPE_MODULE_2 + 1;
    boolean isOwn =
        version.isValkey()
            ? type == VALKEY_TIMED_HASH
            : type >= Constants.RDB_TYPE_HASH_METADATA && type <= ARRAY;
    if (!isShared && !isOwn) {
      throw new DamagedInputException(
          "unknown %s %d at byte %d, in %s: the data is from an unsupported server, or corrupt"
              .formatted(
                  type >= FIRST_OPCODE ? "opcode" : "value type",
                  type,
                  input.position() - 1,
                  version.text()));
    }
  }

  /// Passes over [#KEY_METADATA]: a count, then 4 bytes and a module's data for each class.
  void keyMetadata() throws IOException {
    try {
      for (long classes = input.length(); classes > 0; classes--) {
        var _ = input.skip(Integer.BYTES);
        skip.rdbLoadCheckModuleValue();
      }
    } catch (AssertionError | IndexOutOfBoundsException e) {
      throw new DamagedInputException("corrupt data before byte " + input.position(), e);
    }
  }

  /// The value of a type that has passed [#requireKnown].
  Value cut(int type) throws IOException {
    try {
      return switch (type) {
        case Constants.RDB_TYPE_STRING -> new Value.Text(input.string());
        case Constants.RDB_TYPE_MODULE_2 -> new Value.Foreign("a module's type, " + module());
        case StreamParts.WITH_PRODUCERS, StreamParts.WITH_RELEASED -> newStream(type);
        case ARRAY -> array();
        default -> StreamParts.isStream(type) ? stream(type) : collection(type);
      };
    } catch (AssertionError | IndexOutOfBoundsException e) {
      throw new DamagedInputException("corrupt data before byte " + input.position(), e);
    }
  }

  /// Passes over data of a module, and returns the name of its type.
  String module() throws IOException {
    long id = input.length();
    skip.rdbLoadCheckModuleValue();
    StringBuilder name = new StringBuilder();
    for (int shift = 58; shift >= 10; shift -= 6) {
      name.append(MODULE_LETTERS.charAt((int) (id >>> shift) & 63));
    }
    return name.toString();
  }

  private Value stream(int type) throws IOException {
    input.keep(RedisInput.MOST_BYTES);
    switch (type) {
      case Constants.RDB_TYPE_STREAM_LISTPACKS -> skipping.applyStreamListPacks(input, 0);
      case Constants.RDB_TYPE_STREAM_LISTPACKS_2 -> skipping.applyStreamListPacks2(input, 0);
      default -> skipping.applyStreamListPacks3(input, 0);
    }
    return seal(type, input.takeKept(1, Value.Payload.FOOTER_BYTES));
  }

  private Value collection(int type) throws IOException {
    long start = input.position();
    input.keep(Value.Large.THRESHOLD_BYTES);
    long expandedBytes = skipElements(type);
    byte[] payload = input.takeKept(1, Value.Payload.FOOTER_BYTES);
    if (payload != null && expandedBytes <= Value.Large.THRESHOLD_BYTES) {
      return type == VALKEY_TIMED_HASH ? timedHash(payload) : seal(type, payload);
    }
    return new Value.Large(
        typeOf(type),
        hasFieldTimes(type),
        sink -> {
          try (RedisInput again = input.reopen(start)) {
            Parts.read(type, again, sink);
          }
        });
  }

  private static ValueType typeOf(int type) {
    return switch (type) {
      case Constants.RDB_TYPE_LIST,
          Constants.RDB_TYPE_LIST_ZIPLIST,
          Constants.RDB_TYPE_LIST_QUICKLIST,
          Constants.RDB_TYPE_LIST_QUICKLIST_2 ->
          ValueType.LIST;
      case Constants.RDB_TYPE_SET, Constants.RDB_TYPE_SET_INTSET, Constants.RDB_TYPE_SET_LISTPACK ->
          ValueType.SET;
      case Constants.RDB_TYPE_ZSET,
          Constants.RDB_TYPE_ZSET_2,
          Constants.RDB_TYPE_ZSET_ZIPLIST,
          Constants.RDB_TYPE_ZSET_LISTPACK ->
          ValueType.ZSET;
      default -> ValueType.HASH;
    };
  }

  /// Whether a value type is a hash with fields that expire.
  static boolean hasFieldTimes(int type) {
    return type == Constants.RDB_TYPE_HASH_METADATA
        || type == Constants.RDB_TYPE_HASH_LISTPACK_EX
        || type == VALKEY_TIMED_HASH;
  }

  /// Returns the decompressed size of the strings.
  private long skipElements(int type) throws IOException {
    if (type == Constants.RDB_TYPE_HASH_METADATA || type == Constants.RDB_TYPE_HASH_LISTPACK_EX) {
      var _ = input.skip(Long.BYTES); // the earliest of the times
    }
    if (PACKED_TYPES.contains(type)) {
      return strings(1);
    }
    long bytes = 0;
    for (long left = input.length(); left > 0; left--) {
      bytes += skipElement(type);
    }
    return bytes;
  }

  private long skipElement(int type) throws IOException {
    if (type == Constants.RDB_TYPE_LIST_QUICKLIST_2 || type == Constants.RDB_TYPE_HASH_METADATA) {
      lengths(1); // the kind of node, or the field's time
    }
    long bytes = strings(type == Constants.RDB_TYPE_HASH || hasFieldTimes(type) ? 2 : 1);
    if (type == Constants.RDB_TYPE_ZSET_2 || type == VALKEY_TIMED_HASH) {
      var _ = input.skip(Long.BYTES);
    } else if (type == Constants.RDB_TYPE_ZSET) {
      skip.rdbLoadDoubleValue();
    }
    return bytes;
  }

  /// Rewrites a payload of [#VALKEY_TIMED_HASH].
  private static Value timedHash(byte[] payload) throws IOException {
    RedisInput fields = new RedisInput(payload, payload.length);
    var _ = fields.skip(1);
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    BaseRdbEncoder encoder = new BaseRdbEncoder();
    body.write(0);
    encoder.rdbSaveMillisecondTime(1, body); // the earliest, so that a distance is a time
    long count = fields.length();
    encoder.rdbSaveLen(count, body);
    for (; count > 0; count--) {
      int from = (int) fields.position();
      fields.skipString();
      fields.skipString();
      int to = (int) fields.position();
      body.writeBytes(lengthOf(Math.max(0, fields.readLong(Long.BYTES))));
      body.write(payload, from, to - from);
    }
    body.writeBytes(new byte[Value.Payload.FOOTER_BYTES]);
    return seal(Constants.RDB_TYPE_HASH_METADATA, body.toByteArray());
  }

  private static byte[] lengthOf(long number) {
    return ByteBuffer.allocate(9).put((byte) Constants.RDB_64BITLEN).putLong(number).array();
  }

  /// Keeps the layout only for a stream that needs it, because older targets do not read it.
  private Value newStream(int type) throws IOException {
    List<Integer> groupEnds = new ArrayList<>();
    boolean isExtended = false;
    long start = input.position() - 1; // the type is the first byte of a payload
    input.keep(RedisInput.MOST_BYTES);
    strings(2 * input.length());
    lengths(8);
    for (long groups = input.length(); groups > 0; groups--) {
      group();
      if (type == StreamParts.WITH_RELEASED) {
        groupEnds.add((int) (input.position() - start));
        long released = input.length();
        var _ = input.skip(released * ID_BYTES);
        isExtended |= released > 0;
      }
    }
    int end = (int) (input.position() - start);
    isExtended |= producers();
    byte[] payload = input.takeKept(1, Value.Payload.FOOTER_BYTES);
    if (isExtended || payload == null) {
      return seal(type, payload);
    }
    ByteArrayOutputStream body = new ByteArrayOutputStream(payload.length);
    int from = 0;
    for (int groupEnd : groupEnds) {
      body.write(payload, from, groupEnd - from);
      from = groupEnd + 1; // the count of no released entries
    }
    body.write(payload, from, end - from);
    body.writeBytes(new byte[Value.Payload.FOOTER_BYTES]);
    return seal(Constants.RDB_TYPE_STREAM_LISTPACKS_3, body.toByteArray());
  }

  private void group() throws IOException {
    strings(1);
    lengths(3);
    for (long pending = input.length(); pending > 0; pending--) {
      var _ = input.skip(ID_BYTES + Long.BYTES);
      lengths(1);
    }
    for (long consumers = input.length(); consumers > 0; consumers--) {
      strings(1);
      var _ = input.skip(2 * Long.BYTES);
      var _ = input.skip(input.length() * ID_BYTES);
    }
  }

  /// Returns whether anything differs from a stream that never had an idempotent producer.
  private boolean producers() throws IOException {
    boolean isUsed = !StreamParts.areDefaults(input.length(), input.length());
    for (long producers = input.length(); producers > 0; producers--) {
      isUsed = true;
      strings(1);
      for (long ids = input.length(); ids > 0; ids--) {
        strings(1);
        lengths(2);
      }
    }
    long added = input.length();
    long duplicates = input.length();
    return isUsed || added != 0 || duplicates != 0;
  }

  /// A count, whether a cursor follows, then index, kind and value; kinds 1 and 2 are numbers.
  private Value array() throws IOException {
    long count = input.length();
    lengths(input.length());
    for (; count > 0; count--) {
      lengths(1);
      long kind = input.length();
      if (kind == 1 || kind == 2) {
        var _ = input.skip(Long.BYTES);
      } else {
        strings(1);
      }
    }
    return new Value.Foreign("an array");
  }

  /// Returns their decompressed size.
  private long strings(long count) throws IOException {
    long bytes = 0;
    for (long left = count; left > 0; left--) {
      bytes += input.skipString();
    }
    return bytes;
  }

  private void lengths(long count) throws IOException {
    for (long left = count; left > 0; left--) {
      var _ = input.length();
    }
  }

  /// @param payload with room for type and footer; null if there was none on the heap
  private static Value seal(int type, byte @Nullable [] payload) {
    if (payload == null) {
      return new Value.Foreign(
          "more than %d bytes: raise the heap with KV_JAVA_OPTS=-Xmx"
              .formatted(RedisInput.MOST_BYTES));
    }
    int summed = payload.length - Long.BYTES;
    payload[0] = (byte) type;
    payload[summed - Short.BYTES] =
        (byte)
            (type >= StreamParts.WITH_PRODUCERS
                ? RdbVersion.NEWEST_OF_REDIS
                : Constants.RDB_VERSION);
    ByteBuffer.wrap(payload)
        .order(ByteOrder.LITTLE_ENDIAN)
        .putLong(summed, Checksum.of(0, payload, 0, summed));
    return new Value.Payload(Bytes.of(payload));
  }
}

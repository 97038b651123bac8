package io.trivet.cli.rdb;

import com.moilioncircle.redis.replicator.Constants;
import com.moilioncircle.redis.replicator.rdb.RdbValueVisitor;
import com.moilioncircle.redis.replicator.rdb.datatype.TTLValue;
import com.moilioncircle.redis.replicator.rdb.datatype.ZSetEntry;
import com.moilioncircle.redis.replicator.rdb.iterable.ValueIterableRdbValueVisitor;
import io.trivet.server.PackedElements;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Iterator;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Takes a value apart. Ziplists and listpacks are read as the server reads them, to their end
/// mark: the library goes by the count in their head, which it misreads above 32,767.
public final class Parts {
  private static final int STRING_PART_BYTES = 512 << 10;
  private static final long NO_EXPIRY = 0;

  private Parts() {}

  /// Gives the parts of a value to a sink; one that is foreign has none.
  public static void of(Value value, Part.Sink sink) throws IOException {
    switch (value) {
      case Value.Text(Bytes text) -> {
        int from = 0;
        do {
          int to = (int) Math.min(text.length(), (long) from + STRING_PART_BYTES);
          sink.take(Part.of(Part.Kind.APPEND, text.slice(from, to)));
          from = to;
        } while (from < text.length());
      }
      case Value.Payload(Bytes payload) -> {
        RedisInput input = new RedisInput(payload.array(), payload.length());
        read(input.read(), input, sink);
      }
      case Value.Large large -> large.parts().forEach(sink);
      case Value.Foreign _ -> {}
    }
  }

  /// The same for the value of this type that comes next.
  static void read(int type, RedisInput input, Part.Sink sink) throws IOException {
    try {
      collection(type, input, sink);
    } catch (AssertionError
        | UncheckedIOException
        | IndexOutOfBoundsException
        | IllegalStateException
        | NumberFormatException
        | UnsupportedOperationException e) {
      throw new DamagedInputException("a malformed value", e);
    }
  }

  private static void collection(int type, RedisInput input, Part.Sink sink) throws IOException {
    if (StreamParts.isStream(type)) {
      new StreamParts(input, type, sink).read();
      return;
    }
    switch (type) {
      case Constants.RDB_TYPE_STRING -> of(new Value.Text(input.string()), sink);
      case Constants.RDB_TYPE_LIST_ZIPLIST ->
          each(Part.Kind.RPUSH, PackedElements.ziplist(input.string()), sink);
      case Constants.RDB_TYPE_LIST_QUICKLIST -> {
        for (long nodes = input.length(); nodes > 0; nodes--) {
          each(Part.Kind.RPUSH, PackedElements.ziplist(input.string()), sink);
        }
      }
      case Constants.RDB_TYPE_LIST_QUICKLIST_2 -> {
        for (long nodes = input.length(); nodes > 0; nodes--) {
          if (input.length() == Constants.QUICKLIST_NODE_CONTAINER_PLAIN) {
            sink.take(Part.of(Part.Kind.RPUSH, input.string()));
          } else {
            each(Part.Kind.RPUSH, PackedElements.listpack(input.string()), sink);
          }
        }
      }
      case Constants.RDB_TYPE_SET_LISTPACK ->
          each(Part.Kind.SADD, PackedElements.listpack(input.string()), sink);
      case Constants.RDB_TYPE_ZSET_ZIPLIST -> members(PackedElements.ziplist(input.string()), sink);
      case Constants.RDB_TYPE_ZSET_LISTPACK ->
          members(PackedElements.listpack(input.string()), sink);
      case Constants.RDB_TYPE_HASH_ZIPLIST -> fields(PackedElements.ziplist(input.string()), sink);
      case Constants.RDB_TYPE_HASH_LISTPACK ->
          fields(PackedElements.listpack(input.string()), sink);
      case Constants.RDB_TYPE_HASH_LISTPACK_EX -> {
        var _ = input.skip(Long.BYTES); // the earliest of the times
        for (PackedElements packed = PackedElements.listpack(input.string()); packed.hasNext(); ) {
          Part.field(packed.next(), packed.next(), Long.parseLong(packed.next().toString()), sink);
        }
      }
      case ValueCutter.VALKEY_TIMED_HASH -> {
        for (long fields = input.length(); fields > 0; fields--) {
          Part.field(input.string(), input.string(), Math.max(0, input.readLong(Long.BYTES)), sink);
        }
      }
      default -> byLibrary(type, input, sink);
    }
  }

  private static void each(Part.Kind kind, PackedElements packed, Part.Sink sink)
      throws IOException {
    while (packed.hasNext()) {
      sink.take(Part.of(kind, packed.next()));
    }
  }

  private static void members(PackedElements packed, Part.Sink sink) throws IOException {
    while (packed.hasNext()) {
      Bytes member = packed.next();
      sink.take(Part.member(member, Part.score(packed.next())));
    }
  }

  private static void fields(PackedElements packed, Part.Sink sink) throws IOException {
    while (packed.hasNext()) {
      Part.field(packed.next(), packed.next(), NO_EXPIRY, sink);
    }
  }

  private static void byLibrary(int type, RedisInput input, Part.Sink sink) throws IOException {
    Part.Kind adding = type == Constants.RDB_TYPE_LIST ? Part.Kind.RPUSH : Part.Kind.SADD;
    Object elements = lazyElements(type, input);
    for (Iterator<?> each = (Iterator<?>) Objects.requireNonNull(elements); each.hasNext(); ) {
      switch (each.next()) {
        case byte[] element -> sink.take(Part.of(adding, Bytes.of(element)));
        case ZSetEntry member ->
            sink.take(Part.member(Bytes.of(member.getElement()), member.getScore()));
        case Map.Entry<?, ?> field -> {
          Object held = field.getValue();
          TTLValue value = held instanceof TTLValue timed ? timed : new TTLValue((byte[]) held);
          long expiresAtMs = Objects.requireNonNullElse(value.getExpires(), NO_EXPIRY);
          Part.field(
              Bytes.of((byte[]) field.getKey()), Bytes.of(value.getValue()), expiresAtMs, sink);
        }
        default -> throw input.damage("an element of an unknown kind");
      }
    }
  }

  /// An iterator that reads each element on demand.
  private static @Nullable Object lazyElements(int type, RedisInput input) throws IOException {
    RdbValueVisitor visitor = new ValueIterableRdbValueVisitor(null);
    int version = Constants.RDB_VERSION;
    return switch (type) {
      case Constants.RDB_TYPE_LIST -> visitor.applyList(input, version);
      case Constants.RDB_TYPE_SET -> visitor.applySet(input, version);
      case Constants.RDB_TYPE_SET_INTSET -> visitor.applySetIntSet(input, version);
      case Constants.RDB_TYPE_ZSET -> visitor.applyZSet(input, version);
      case Constants.RDB_TYPE_ZSET_2 -> visitor.applyZSet2(input, version);
      case Constants.RDB_TYPE_HASH -> visitor.applyHash(input, version);
      case Constants.RDB_TYPE_HASH_ZIPMAP -> visitor.applyHashZipMap(input, version);
      case Constants.RDB_TYPE_HASH_METADATA -> visitor.applyHashMetadata(input, version);
      default -> throw input.damage("the unknown value type " + type);
    };
  }
}

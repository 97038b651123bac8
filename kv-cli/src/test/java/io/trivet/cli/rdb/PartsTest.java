package io.trivet.cli.rdb;

import static org.assertj.core.api.Assertions.assertThat;

import com.moilioncircle.redis.replicator.io.RedisInputStream;
import com.moilioncircle.redis.replicator.rdb.DefaultRdbValueVisitor;
import com.moilioncircle.redis.replicator.rdb.RdbValueVisitor;
import com.moilioncircle.redis.replicator.rdb.datatype.Stream;
import com.moilioncircle.redis.replicator.rdb.datatype.TTLValue;
import com.moilioncircle.redis.replicator.rdb.datatype.ZSetEntry;
import com.moilioncircle.redis.replicator.util.CRC64;
import io.trivet.server.rdb.Crc64;
import io.trivet.server.rdb.PayloadFooter;
import io.trivet.server.rdb.RdbType;
import io.trivet.server.rdb.RdbVersion;
import io.trivet.storage.value.Bytes;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Compares the decoder with redis-replicator, an independent implementation.
final class PartsTest {
  private static final Path CORPUS =
      Path.of(
          "../kv-server/src/test/resources/io/trivet/server/dump",
          "ValueReaderFuzzTestInputs/restoresOrRefuses");

  @ParameterizedTest
  @ValueSource(strings = {"redis-2.6", "redis-3.2", "redis-6.2", "redis-8.8", "valkey-9.1"})
  void agreesOnTheCollectionsOfEachServer(String server) throws IOException {
    int compared = 0;
    try (InputStream file = PartsTest.class.getResourceAsStream("/rdb/" + server + ".rdb")) {
      for (Value value : SnapshotReaderTest.values(_ -> file)) {
        if (value instanceof Value.Payload(Bytes payload)
            && payload.at(0) < RdbType.STREAM_WITH_PRODUCERS) {
          assertAgreement(payload);
          compared++;
        }
      }
    }
    assertThat(compared).isGreaterThanOrEqualTo(5);
  }

  @ParameterizedTest
  @ValueSource(strings = {"list", "set", "hash", "hash-zipmap", "zset", "zset-text"})
  void agreesOnTheLayoutsThatThoseFilesLack(String name) throws IOException {
    byte[] body = Files.readAllBytes(CORPUS.resolve(name));
    Value value = Value.ofDump(Bytes.of(Arrays.copyOf(body, body.length + PayloadFooter.BYTES)));
    assertAgreement(((Value.Payload) value).bytes());
  }

  @Test
  void aValkeyFieldWithTheTimeZeroHasExpired() throws IOException {
    byte[] body = {(byte) RdbType.VALKEY_HASH_WITH_TIMES, 1, 1, 'f', 1, 'v'};
    byte[] dump = Arrays.copyOf(body, body.length + Long.BYTES + PayloadFooter.BYTES);
    dump[body.length + Long.BYTES] = 80; // the RDB version of Valkey 9
    List<Part> expected = new ArrayList<>();
    Part.field(Bytes.utf8("f"), Bytes.utf8("v"), 1, expected::add);
    List<Part> parts = new ArrayList<>();

    Parts.of(Value.ofDump(Bytes.of(dump)), parts::add);

    assertThat(parts).isEqualTo(expected);
  }

  @Test
  void agreesOnChecksumsOfAnyLength() {
    byte[] bytes = new byte[100];
    new Random(1).nextBytes(bytes);
    for (int length = 0; length <= bytes.length; length++) {
      assertThat(Crc64.continued(7, bytes, length)).isEqualTo(CRC64.crc64(bytes, 0, length, 7));
    }
  }

  private static void assertAgreement(Bytes payload) throws IOException {
    List<Part> parts = new ArrayList<>();
    Parts.of(new Value.Payload(payload), parts::add);
    try (var in = new RedisInputStream(new ByteArrayInputStream(payload.array()))) {
      int type = in.read();
      Object expected = decodeWithOracle(type, in);
      assertThat(in.available()).isEqualTo(PayloadFooter.BYTES);
      if (expected instanceof Stream stream) { // only ids: the oracle drops repeated fields
        assertThat(parts)
            .filteredOn(part -> part.kind() == Part.Kind.XADD)
            .map(part -> part.words().getFirst().toString())
            .isEqualTo(stream.getEntries().keySet().stream().map(Object::toString).toList());
      } else {
        assertThat(parts).as("type %d", type).isEqualTo(toParts(expected));
      }
    }
  }

  private static Object decodeWithOracle(int type, RedisInputStream in) throws IOException {
    RdbValueVisitor oracle = new DefaultRdbValueVisitor(null);
    int version = RdbVersion.FIELD_EXPIRY;
    return switch (type) {
      case RdbType.LIST -> oracle.applyList(in, version);
      case RdbType.LIST_ZIPLIST -> oracle.applyListZipList(in, version);
      case RdbType.LIST_OF_ZIPLISTS -> oracle.applyListQuickList(in, version);
      case RdbType.LIST_OF_LISTPACKS -> oracle.applyListQuickList2(in, version);
      case RdbType.SET -> oracle.applySet(in, version);
      case RdbType.SET_INTSET -> oracle.applySetIntSet(in, version);
      case RdbType.SET_LISTPACK -> oracle.applySetListPack(in, version);
      case RdbType.ZSET -> oracle.applyZSet2(in, version);
      case RdbType.ZSET_TEXT_SCORES -> oracle.applyZSet(in, version);
      case RdbType.ZSET_ZIPLIST -> scored(oracle.applyHashZipList(in, version));
      case RdbType.ZSET_LISTPACK -> scored(oracle.applyHashListPack(in, version));
      case RdbType.HASH -> oracle.applyHash(in, version);
      case RdbType.HASH_ZIPMAP -> oracle.applyHashZipMap(in, version);
      case RdbType.HASH_ZIPLIST -> oracle.applyHashZipList(in, version);
      case RdbType.HASH_LISTPACK -> oracle.applyHashListPack(in, version);
      case RdbType.HASH_WITH_TIMES -> oracle.applyHashMetadata(in, version);
      case RdbType.HASH_LISTPACK_WITH_TIMES -> oracle.applyHashListPackEx(in, version);
      case RdbType.STREAM -> oracle.applyStreamListPacks(in, version);
      case RdbType.STREAM_WITH_ACTIVITY -> oracle.applyStreamListPacks3(in, version);
      default -> throw new AssertionError("type " + type);
    };
  }

  /// The oracle cannot parse the score `inf` in a container, so it reads the pairs as a hash.
  private static List<ZSetEntry> scored(Map<byte[], byte[]> pairs) {
    List<ZSetEntry> members = new ArrayList<>();
    pairs.forEach((name, score) -> members.add(new ZSetEntry(name, Part.score(Bytes.of(score)))));
    return members;
  }

  private static List<Part> toParts(Object collection) throws IOException {
    List<Part> parts = new ArrayList<>();
    Part.Kind kind = collection instanceof List ? Part.Kind.RPUSH : Part.Kind.SADD;
    Iterable<?> elements =
        collection instanceof Map<?, ?> hash ? hash.entrySet() : (Iterable<?>) collection;
    for (Object element : elements) {
      switch (element) {
        case ZSetEntry member ->
            parts.add(Part.member(Bytes.of(member.getElement()), member.getScore()));
        case Map.Entry<?, ?> field -> {
          Object held = field.getValue();
          TTLValue value = held instanceof TTLValue timed ? timed : new TTLValue((byte[]) held);
          long timeMs = Objects.requireNonNullElse(value.getExpires(), SnapshotReader.NEVER);
          Part.field(
              Bytes.of((byte[]) field.getKey()), Bytes.of(value.getValue()), timeMs, parts::add);
        }
        default -> parts.add(Part.of(kind, Bytes.of((byte[]) element)));
      }
    }
    return parts;
  }
}

package io.trivet.storage.snapshot;

import io.trivet.storage.key.KeyScope;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.ConsumerGroup;
import io.trivet.storage.value.HashValue;
import io.trivet.storage.value.Idempotency;
import io.trivet.storage.value.ListValue;
import io.trivet.storage.value.PendingEntry;
import io.trivet.storage.value.ProducedEntry;
import io.trivet.storage.value.SetValue;
import io.trivet.storage.value.StateDigest;
import io.trivet.storage.value.StreamConsumer;
import io.trivet.storage.value.StreamHead;
import io.trivet.storage.value.StreamId;
import io.trivet.storage.value.StreamProducers;
import io.trivet.storage.value.StreamValue;
import io.trivet.storage.value.ValueType;
import io.trivet.storage.value.ZSetValue;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/// A digest of what snapshots hold together, by which data is compared that went from one topology
/// to another.
///
/// It depends on databases, keys, values, times of expiry and function libraries; not on which
/// snapshot has a key, on encodings, or on how the entries of a stream lie in blocks, as
/// [StateDigest] does. A library counts once, however many snapshots have it. Left out is when a
/// consumer was seen and active, and the counters of idempotent producers, which a copy made by
/// commands cannot keep.
///
/// Threads: one.
public final class ContentDigest {

  private static final byte[] NOTHING = {};

  /// In place of the number of a database.
  private static final int OF_LIBRARIES = -1;

  private final long nowMs;
  private final StateDigest keys = new StateDigest();
  private final Set<Map.Entry<Bytes, Bytes>> libraries = new HashSet<>();

  /// @param nowMs keys, fields and idempotent IDs that have expired by then do not count; 0: all do
  public ContentDigest(long nowMs) {
    this.nowMs = nowMs;
  }

  /// Adds all of a snapshot, and returns this digest.
  public ContentDigest add(Snapshot snapshot) throws IOException {
    return add(snapshot, KeyScope.ALL);
  }

  /// The same for the part of it that a link covers.
  public ContentDigest add(Snapshot snapshot, KeyScope scope) throws IOException {
    snapshot.forEach(
        nowMs,
        key -> {
          if (scope.contains(key.database(), key.key())) {
            add(key);
          }
        });
    if (scope.isAll()) {
      snapshot.libraries().forEach((name, code) -> libraries.add(Map.entry(name, code)));
    }
    return this;
  }

  private void add(SnapshotKey key) throws IOException {
    StateDigest elements = new StateDigest();
    ValueType type =
        switch (key.value()) {
          case StoredValue.Text text -> add(text, elements);
          case StoredValue.Elements collection -> add(collection, elements);
          case StoredValue.Stream stream -> add(stream, elements);
        };
    byte[] value = numbers(type.code(), elements.keys(), elements.sum());
    keys.addString(key.database(), key.key().array(), key.expiresAtMs(), value, 0, value.length);
  }

  /// The keys that count.
  public long keys() {
    return keys.keys();
  }

  /// The digest.
  public long sum() {
    StateDigest code = new StateDigest();
    libraries.forEach(each -> add(code, OF_LIBRARIES, each.getKey().array(), each.getValue()));
    return keys.sum() + code.sum();
  }

  /// The digest in 16 hexadecimal digits.
  @Override
  public String toString() {
    return "%016x".formatted(sum());
  }

  private static ValueType add(StoredValue.Text text, StateDigest digest) throws IOException {
    StateDigest.StringHash hash = new StateDigest.StringHash(text.length());
    text.pieces().forEach(hash::add);
    digest.addString(0, NOTHING, 0, hash);
    return ValueType.STRING;
  }

  /// Each element counts as a key of its own, whose time is its place, score or expiry.
  private static ValueType add(StoredValue.Elements collection, StateDigest digest)
      throws IOException {
    collection
        .parts()
        .forEach(part -> {
          switch (part) {
            case ListValue list ->
                list.forEach(
                    0,
                    list.size(),
                    (array, from, to) ->
                        digest.addString(0, NOTHING, digest.keys(), array, from, to));
            case SetValue set ->
                set.forEach((array, from, to) -> digest.addString(0, NOTHING, 0, array, from, to));
            case ZSetValue zset ->
                zset.forEach(
                    0,
                    zset.size(),
                    (array, from, to, score) ->
                        digest.addString(
                            0, NOTHING, Double.doubleToLongBits(score + 0.0), array, from, to));
            case HashValue hash ->
                hash.forEach((field, fieldFrom, fieldTo, value, from, to) -> {
                  Bytes name = Bytes.copyOf(field, fieldFrom, fieldTo);
                  digest.addString(0, name.array(), hash.expiresAtMs(name), value, from, to);
                });
            case StreamValue _ -> throw new IllegalArgumentException("a stream has no parts");
          }
        });
    return collection.type();
  }

  /// Everything comes in an order that is the same for equal streams.
  private ValueType add(StoredValue.Stream stream, StateDigest digest) throws IOException {
    StreamHead head = stream.index().head();
    next(digest, Bytes.EMPTY, head.lastId(), head.entriesAdded(), 0);
    next(digest, Bytes.EMPTY, head.maxDeletedId(), 0, 0);
    stream
        .blocks()
        .forEach(block ->
            block.forEach(
                entry -> entry.words().forEach(word -> next(digest, word, entry.id(), 0, 0))));
    for (ConsumerGroup group : stream.index().groups().values()) {
      next(
          digest,
          group.name(),
          group.lastDeliveredId(),
          group.entriesRead(),
          group.consumers().size());
      for (StreamConsumer each : group.consumers().values()) {
        next(digest, each.name(), StreamId.MIN, 0, each.pending().size());
        for (PendingEntry entry : each.pending().values()) {
          next(digest, Bytes.EMPTY, entry.id(), entry.deliveredAtMs(), entry.deliveries());
        }
      }
      group
          .released()
          .forEach(entry -> next(digest, Bytes.EMPTY, entry.id(), 0, entry.deliveries()));
    }
    add(stream.index().producers(), digest);
    return ValueType.STREAM;
  }

  /// Default settings add nothing, so the digests that earlier releases printed stay valid.
  private void add(StreamProducers producers, StateDigest digest) {
    Idempotency settings = Objects.requireNonNullElse(producers.idempotency(), Idempotency.DEFAULT);
    if (!settings.hasSettingsOf(Idempotency.DEFAULT)) {
      next(digest, Bytes.EMPTY, StreamId.MIN, settings.durationSeconds(), settings.maxSize());
    }
    for (ProducedEntry entry : producers.all()) {
      if (!settings.isExpired(entry.id(), nowMs)) {
        next(digest, entry.producer(), entry.id(), 0, 0);
        next(digest, entry.idempotentId(), entry.id(), 0, 0);
      }
    }
  }

  private static void next(StateDigest digest, Bytes word, StreamId id, long first, long second) {
    add(digest, 0, numbers(digest.keys(), id.ms(), id.sequence(), first, second), word);
  }

  private static void add(StateDigest digest, int database, byte[] name, Bytes value) {
    digest.addString(database, name, 0, value.array(), 0, value.length());
  }

  private static byte[] numbers(long... numbers) {
    ByteBuffer bytes = ByteBuffer.allocate(numbers.length * Long.BYTES);
    bytes.asLongBuffer().put(numbers);
    return bytes.array();
  }
}

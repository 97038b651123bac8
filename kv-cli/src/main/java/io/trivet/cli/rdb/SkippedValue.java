package io.trivet.cli.rdb;

import io.trivet.server.rdb.ByteCursor;
import io.trivet.server.rdb.PayloadFooter;
import io.trivet.server.rdb.RdbReader;
import io.trivet.server.rdb.RdbType;
import io.trivet.server.rdb.RdbVersion;
import io.trivet.server.rdb.StreamSink;
import io.trivet.server.rdb.ValueSink;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.PendingEntry;
import io.trivet.storage.value.ProducedEntry;
import io.trivet.storage.value.StreamEntry;
import io.trivet.storage.value.StreamHead;
import io.trivet.storage.value.StreamId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// The sink of a collection that is skipped and sent on as a payload. It discards the elements, and
/// records only the offsets needed to rewrite newer layouts for targets that do not read them.
final class SkippedValue implements ValueSink, StreamSink {
  /// A field of a Valkey hash, whose last 8 bytes are its time.
  private record Field(int end, long expiresAtMs) {}

  private final int type;
  private final RedisInput input;
  private final long start;
  private final List<Field> fields = new ArrayList<>();
  private final List<Integer> groupEnds = new ArrayList<>();
  private int groupsEnd;

  /// Whether a stream has released entries, or has ever used idempotent producers.
  private boolean isExtended;

  /// @param input at the first byte of the value
  SkippedValue(int type, RedisInput input) {
    this.type = type;
    this.input = input;
    start = input.position() - 1; // the type is the first byte of a payload
  }

  /// Makes the payload, in a layout of Redis 7.4 or older unless that would lose something.
  ///
  /// @param kept the skipped bytes, with room for type and footer; the payload may adopt the array
  Value.Payload toPayload(byte[] kept) throws IOException {
    if (type == RdbType.VALKEY_HASH_WITH_TIMES) {
      return seal(RdbType.HASH_WITH_TIMES, asRedisHash(kept));
    }
    return type >= RdbType.STREAM_WITH_PRODUCERS && !isExtended
        ? seal(RdbType.STREAM_WITH_ACTIVITY, asOlderStream(kept))
        : seal(type, kept);
  }

  /// Moves each time before its field. The earliest time is given as 1, so a distance is a time.
  private byte[] asRedisHash(byte[] kept) throws IOException {
    ByteCursor count = new ByteCursor(kept, kept.length);
    count.skip(1);
    RdbReader.skipping(count).length();
    int from = count.position();
    ByteBuffer payload = ByteBuffer.allocate(kept.length + Long.BYTES + fields.size());
    payload.position(1).putLong(Long.reverseBytes(1)).put(kept, 1, from - 1);
    for (Field field : fields) {
      payload.put((byte) RdbReader.LENGTH_64).putLong(field.expiresAtMs());
      payload.put(kept, from, field.end() - Long.BYTES - from);
      from = field.end();
    }
    return payload.array();
  }

  /// Drops the producers, and each group's last byte if that counts its released entries.
  private byte[] asOlderStream(byte[] kept) {
    ByteBuffer payload = ByteBuffer.allocate(groupsEnd - groupEnds.size() + PayloadFooter.BYTES);
    int from = 0;
    for (int end : groupEnds) {
      payload.put(kept, from, end - 1 - from);
      from = end;
    }
    return payload.put(kept, from, groupsEnd - from).array();
  }

  private static Value.Payload seal(int type, byte[] payload) {
    boolean isNew = type >= RdbType.STREAM_WITH_PRODUCERS;
    payload[0] = (byte) type;
    PayloadFooter.write(payload, isNew ? RdbVersion.NEWEST_OF_REDIS : RdbVersion.FIELD_EXPIRY);
    return new Value.Payload(Bytes.of(payload));
  }

  @Override
  public void field(Bytes name, Bytes value) {
    recordField(SnapshotReader.NEVER);
  }

  @Override
  public void expiringField(Bytes name, Bytes value, long expiresAtMs) {
    recordField(Math.max(1, expiresAtMs)); // for Valkey, 0 is in the past
  }

  /// Stops recording once the hash is too large for a payload.
  private void recordField(long expiresAtMs) {
    if (type == RdbType.VALKEY_HASH_WITH_TIMES && offset() <= 1 + Value.Large.THRESHOLD_BYTES) {
      fields.add(new Field((int) offset(), expiresAtMs));
    }
  }

  @Override
  public StreamSink stream() {
    return this;
  }

  @Override
  public void released(StreamId id) {
    isExtended = true;
  }

  @Override
  public void endGroup() {
    if (type == RdbType.STREAM_WITH_RELEASED) {
      groupEnds.add((int) offset());
    }
  }

  @Override
  public void endGroups() {
    groupsEnd = (int) offset();
  }

  private long offset() {
    return input.position() - start;
  }

  @Override
  public void producerSettings(long durationSeconds, long maxSize, long producers) {
    isExtended |= producers > 0 || !StreamParts.areDefaults(durationSeconds, maxSize);
  }

  @Override
  public void producerCounters(long added, long duplicates) {
    isExtended |= added != 0 || duplicates != 0;
  }

  @Override
  public void listElement(Bytes element) {}

  @Override
  public void setMember(Bytes member) {}

  @Override
  public void scoredMember(Bytes member, double score) {}

  @Override
  public void entry(StreamEntry entry) {}

  @Override
  public void head(StreamHead head, long length) {}

  @Override
  public void group(Bytes name, StreamId lastId, long entriesRead) {}

  @Override
  public void pending(PendingEntry entry) {}

  @Override
  public void consumer(Bytes name, long seenAtMs, long activeAtMs) {}

  @Override
  public void owned(StreamId id) {}

  @Override
  public void produced(ProducedEntry entry) {}
}

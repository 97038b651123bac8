package io.trivet.server.dump;

import io.trivet.server.rdb.ListpackWriter;
import io.trivet.server.rdb.RdbType;
import io.trivet.server.rdb.RdbWriter;
import io.trivet.server.rdb.StreamReader;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.ConsumerGroup;
import io.trivet.storage.value.Idempotency;
import io.trivet.storage.value.PendingEntry;
import io.trivet.storage.value.ProducedEntry;
import io.trivet.storage.value.StreamConsumer;
import io.trivet.storage.value.StreamEntry;
import io.trivet.storage.value.StreamId;
import io.trivet.storage.value.StreamProducers;
import io.trivet.storage.value.StreamValue;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// Writes a stream as Redis 7.0 does, so that it can read it too: without the times at which
/// consumers were active.
///
/// ```
/// stream    nodes | (base id: 16 bytes as a string | listpack)* | length | last id
///           | first id | max deleted id | entries added | groups | group*
/// listpack  entries | deleted | fields | field* | 0 | entry*
/// entry     flags | ms less the base's | sequence less the base's | body | elements of the entry
/// body      value* with the fields of the node, or pairs | (field, value)*
/// group     name | last delivered id | entries read | pending
///           | (id: 16 bytes | delivered: 8 bytes | deliveries)* | consumers | consumer*
/// consumer  name | seen: 8 bytes | pending | (id: 16 bytes)*
/// ```
///
/// A stream with released entries or idempotent producers needs the layout of Redis 8.8. There a
/// consumer has `active: 8 bytes` after `seen`, and groups and stream continue:
///
/// ```
/// group     ... | released | (id: 16 bytes)*
/// stream    ... | duration in seconds | max size | producers | producer* | added | duplicates
/// producer  name | records | (idempotent ID | entry id)*
/// ```
final class StreamWriter {
  private StreamWriter() {}

  /// The oldest layout that holds all of a stream.
  static int type(StreamValue stream) {
    return stream.hasExtendedState() ? RdbType.STREAM_WITH_RELEASED : RdbType.STREAM_COUNTED;
  }

  /// Writes what follows the nodes; it needs no entry of the stream.
  static void behindNodes(StreamValue stream, RdbWriter out) {
    out.length(stream.entries().length());
    numbers(stream.head().lastId(), out);
    numbers(stream.entries().firstId(), out);
    numbers(stream.head().maxDeletedId(), out);
    out.length(stream.head().entriesAdded());
    out.length(stream.groups().size());
    boolean isExtended = stream.hasExtendedState();
    stream.groups().values().forEach(group -> group(group, isExtended, out));
    if (isExtended) {
      producers(stream.producers(), out);
    }
  }

  private static void producers(StreamProducers producers, RdbWriter out) {
    Idempotency settings = Objects.requireNonNullElse(producers.idempotency(), Idempotency.DEFAULT);
    out.length(settings.durationSeconds());
    out.length(settings.maxSize());
    out.length(producers.names().size());
    for (Bytes name : producers.names()) {
      out.string(name);
      out.length(producers.of(name).size());
      for (ProducedEntry entry : producers.of(name)) {
        out.string(entry.idempotentId());
        numbers(entry.id(), out);
      }
    }
    out.length(settings.added());
    out.length(settings.duplicates());
  }

  /// Writes the entries of a block, one at least.
  static void node(List<StreamEntry> entries, RdbWriter out) {
    StreamId base = entries.getFirst().id();
    List<Bytes> fields = everySecond(entries.getFirst(), 0);
    ListpackWriter node = new ListpackWriter();
    node.add(entries.size());
    node.add(0);
    node.add(fields.size());
    fields.forEach(node::add);
    node.add(0);
    for (StreamEntry entry : entries) {
      boolean isAlike = everySecond(entry, 0).equals(fields);
      List<Bytes> words = isAlike ? everySecond(entry, 1) : entry.words();
      node.add(isAlike ? StreamReader.SAME_FIELDS : 0);
      node.add(entry.id().ms() - base.ms());
      node.add(entry.id().sequence() - base.sequence());
      if (!isAlike) {
        node.add(words.size() / 2);
      }
      words.forEach(node::add);
      node.add(words.size() + (isAlike ? 3L : 4L));
    }
    out.length(StreamReader.ID_BYTES);
    raw(base, out);
    out.string(node.toBytes());
  }

  private static List<Bytes> everySecond(StreamEntry entry, int first) {
    List<Bytes> words = new ArrayList<>();
    for (int i = first; i < entry.words().size(); i += 2) {
      words.add(entry.words().get(i));
    }
    return words;
  }

  private static void group(ConsumerGroup group, boolean isExtended, RdbWriter out) {
    out.string(group.name());
    numbers(group.lastDeliveredId(), out);
    out.length(group.entriesRead());
    out.length(group.owners().size());
    for (StreamId id : group.owners().keySet()) {
      PendingEntry entry = Objects.requireNonNull(group.pending(id));
      raw(id, out);
      out.int64(entry.deliveredAtMs());
      out.length(entry.deliveries());
    }
    out.length(group.consumers().size());
    for (StreamConsumer consumer : group.consumers().values()) {
      out.string(consumer.name());
      out.int64(consumer.seenAtMs());
      if (isExtended) {
        out.int64(consumer.activeAtMs());
      }
      out.length(consumer.pending().size());
      consumer.pending().keySet().forEach(id -> raw(id, out));
    }
    if (isExtended) {
      out.length(group.released().size());
      group.released().forEach(entry -> raw(entry.id(), out));
    }
  }

  private static void numbers(StreamId id, RdbWriter out) {
    out.length(id.ms());
    out.length(id.sequence());
  }

  private static void raw(StreamId id, RdbWriter out) {
    out.raw(
        ByteBuffer.allocate(StreamReader.ID_BYTES).putLong(id.ms()).putLong(id.sequence()).array(),
        0,
        StreamReader.ID_BYTES);
  }
}

package io.trivet.server.rdb;

import io.trivet.server.command.GrowingResult;
import io.trivet.server.command.LongWords;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.Idempotency;
import io.trivet.storage.value.PendingEntry;
import io.trivet.storage.value.ProducedEntry;
import io.trivet.storage.value.ReleasedEntry;
import io.trivet.storage.value.StreamChange;
import io.trivet.storage.value.StreamEntry;
import io.trivet.storage.value.StreamHead;
import io.trivet.storage.value.StreamId;
import io.trivet.storage.value.StreamValue;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Reads what [StreamWriter] describes, and the layouts before and after: the oldest lacks the
/// counters of stream and groups, that of Redis 7.2 adds when a consumer was active, and that of
/// Redis 8.6 the producers.
///
/// Ids that do not ascend, a name twice and a pending entry that is neither released nor has
/// exactly one consumer are malformed.
final class StreamReader {
  private static final int EXTENDED_PEER_VERSION = 3;

  private final RdbReader input;
  private final int type;
  private final KeyspaceTxn txn;
  private final StreamValue stream = StreamValue.create();

  StreamReader(RdbReader input, int type, KeyspaceTxn txn) {
    this.input = input;
    this.type = type;
    this.txn = txn;
  }

  StreamValue read() {
    for (int left = input.count(); left > 0; left--) {
      node(id(input.string()), new Listpack(input.string()));
    }
    long length = input.length();
    StreamHead head = new StreamHead(id(), StreamId.MIN, length);
    if (type != RdbType.STREAM) {
      var _ = id(); // the first, which the entries tell
      head = new StreamHead(head.lastId(), id(), input.length());
    }
    Payload.require(
        length == stream.entries().length() && !stream.entries().lastId().isAfter(head.lastId()));
    apply(new StreamChange.PutHead(head));
    for (int left = input.count(); left > 0; left--) {
      group(input.string());
    }
    if (type >= RdbType.STREAM_WITH_PRODUCERS) {
      producers();
    }
    if (txn.keyspace().hasOlderPeers() && stream.hasExtendedState()) {
      throw new CommandError(
          ErrorText.NEEDS_PEER_VERSION, "a stream with XNACK or IDMP state", EXTENDED_PEER_VERSION);
    }
    return stream;
  }

  private void producers() {
    long durationSeconds = input.length();
    long maxSize = input.length();
    Payload.require(durationSeconds >= 1 && durationSeconds <= Idempotency.MAX_DURATION_SECONDS);
    Payload.require(maxSize >= 1 && maxSize <= Idempotency.MAX_SIZE);
    for (int producers = input.count(); producers > 0; producers--) {
      Bytes name = input.string();
      for (int left = input.count(); left > 0; left--) {
        ProducedEntry entry = new ProducedEntry(name, input.string(), id());
        Payload.require(stream.producers().find(name, entry.idempotentId()) == null);
        LongWords.requireElement(name.length() + entry.idempotentId().length());
        apply(new StreamChange.PutProduced(entry));
      }
    }
    Idempotency idempotency =
        new Idempotency((int) durationSeconds, (int) maxSize, input.length(), input.length());
    Payload.require(idempotency.added() >= 0 && idempotency.duplicates() >= 0);
    // Redis writes the defaults for every stream, and most need no such state.
    if (!idempotency.equals(Idempotency.DEFAULT) || !stream.producers().all().isEmpty()) {
      apply(new StreamChange.PutIdempotency(idempotency));
    }
  }

  private void node(StreamId base, Listpack node) {
    long promised = node.nextInteger() + node.nextInteger();
    List<Bytes> fields = take(node, node.nextInteger());
    Payload.require(node.nextInteger() == 0);
    for (; node.hasNext(); promised--) {
      long flags = node.nextInteger();
      StreamId id =
          new StreamId(base.ms() + node.nextInteger(), base.sequence() + node.nextInteger());
      boolean isAlike = (flags & StreamWriter.SAME_FIELDS) != 0;
      List<Bytes> words = isAlike ? values(fields, node) : take(node, 2 * node.nextInteger());
      var _ = node.nextInteger(); // for walking backwards
      if ((flags & StreamWriter.DELETED) == 0) {
        append(new StreamEntry(id, words));
      }
    }
    Payload.require(promised == 0);
  }

  private static List<Bytes> take(Listpack node, long count) {
    List<Bytes> words = new ArrayList<>();
    for (long i = 0; i < count; i++) {
      words.add(node.next());
    }
    return words;
  }

  private static List<Bytes> values(List<Bytes> fields, Listpack node) {
    List<Bytes> words = new ArrayList<>();
    for (Bytes field : fields) {
      words.add(field);
      words.add(node.next());
    }
    return words;
  }

  private void append(StreamEntry entry) {
    Payload.require(!entry.words().isEmpty() && entry.id().isAfter(stream.entries().lastId()));
    LongWords.requireElement(Math.clamp(entry.contentBytes(), 0, Integer.MAX_VALUE));
    boolean beginsBlock = stream.entries().needsBlockFor(entry, txn.keyspace().limits());
    apply(new StreamChange.Append(entry, beginsBlock, 0));
  }

  private void group(Bytes name) {
    Payload.require(!stream.groups().containsKey(name));
    StreamId lastId = id();
    long entriesRead =
        type == RdbType.STREAM // of Redis 6, which did not count them
            ? stream.head().addedUpTo(lastId, stream.entries().firstId(), stream.entries().length())
            : input.length();
    apply(new StreamChange.PutGroup(name, lastId, entriesRead));
    Map<StreamId, PendingEntry> unowned = new TreeMap<>();
    for (int left = input.count(); left > 0; left--) {
      PendingEntry entry = new PendingEntry(rawId(), input.int64(), input.length());
      Payload.require(unowned.put(entry.id(), entry) == null);
    }
    for (int left = input.count(); left > 0; left--) {
      consumer(name, input.string(), unowned);
    }
    int released = type == RdbType.STREAM_WITH_RELEASED ? input.count() : 0;
    for (int order = 0; order < released; order++) {
      PendingEntry entry = remove(unowned);
      apply(
          new StreamChange.Release(
              name, List.of(new ReleasedEntry(entry.id(), order, entry.deliveries()))));
    }
    Payload.require(unowned.isEmpty());
  }

  private void consumer(Bytes group, Bytes name, Map<StreamId, PendingEntry> unowned) {
    long seenAtMs = input.int64();
    long activeAtMs = type >= RdbType.STREAM_WITH_ACTIVITY ? input.int64() : seenAtMs;
    int before = stream.size();
    apply(new StreamChange.PutConsumer(group, name, seenAtMs, activeAtMs));
    Payload.require(stream.size() > before);
    for (int left = input.count(); left > 0; left--) {
      apply(new StreamChange.PutPending(group, name, List.of(remove(unowned))));
    }
  }

  /// Takes out the pending entry whose id comes next.
  private PendingEntry remove(Map<StreamId, PendingEntry> unowned) {
    PendingEntry entry = unowned.remove(rawId());
    if (entry == null) {
      throw Payload.malformed();
    }
    return entry;
  }

  private void apply(StreamChange change) {
    stream.apply(change);
    GrowingResult.requireRoom(stream, txn);
  }

  private StreamId id() {
    return new StreamId(input.length(), input.length());
  }

  private StreamId rawId() {
    return id(input.raw(StreamWriter.ID_BYTES));
  }

  private static StreamId id(Bytes raw) {
    Payload.require(raw.length() == StreamWriter.ID_BYTES);
    ByteBuffer numbers = ByteBuffer.wrap(raw.array());
    return new StreamId(numbers.getLong(), numbers.getLong());
  }
}

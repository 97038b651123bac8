package io.trivet.server.rdb;

import static io.trivet.server.rdb.MalformedRdbException.require;

import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.ConsumerGroup;
import io.trivet.storage.value.PendingEntry;
import io.trivet.storage.value.ProducedEntry;
import io.trivet.storage.value.StreamEntry;
import io.trivet.storage.value.StreamHead;
import io.trivet.storage.value.StreamId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// Decodes the stream layouts that `server.dump.StreamWriter` describes, and their variants: the
/// oldest lacks the counters of stream and groups, that of Redis 7.2 adds when a consumer was
/// active, and that of Redis 8.6 the producers.
public final class StreamReader {
  /// The flag of an entry that has the fields of its node.
  public static final int SAME_FIELDS = 2;

  public static final int ID_BYTES = 2 * Long.BYTES;

  private static final int DELETED = 1;

  private final RdbReader input;
  private final int type;
  private final StreamSink sink;

  StreamReader(RdbReader input, int type, StreamSink sink) {
    this.input = input;
    this.type = type;
    this.sink = sink;
  }

  void read() throws IOException {
    for (long left = input.count(); left > 0; left--) {
      Bytes base = input.string();
      Bytes node = input.string();
      if (!input.isSkipping()) {
        node(baseId(base), new Listpack(node));
      }
    }
    head();
    for (long left = input.count(); left > 0; left--) {
      group();
    }
    sink.endGroups();
    if (type >= RdbType.STREAM_WITH_PRODUCERS) {
      producers();
    }
  }

  private void node(StreamId base, Listpack node) throws IOException {
    long promised = node.nextInteger() + node.nextInteger();
    List<Bytes> fields = take(node, node.nextInteger());
    require(node.nextInteger() == 0);
    for (; node.hasNext(); promised--) {
      long flags = node.nextInteger();
      StreamId id =
          new StreamId(base.ms() + node.nextInteger(), base.sequence() + node.nextInteger());
      boolean isAlike = (flags & SAME_FIELDS) != 0;
      List<Bytes> words = isAlike ? values(fields, node) : take(node, 2 * node.nextInteger());
      var _ = node.nextInteger(); // for walking backwards
      if ((flags & DELETED) == 0) {
        sink.entry(new StreamEntry(id, words));
      }
    }
    require(promised == 0);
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

  private void head() throws IOException {
    long length = input.length();
    StreamHead head = new StreamHead(id(), StreamId.MIN, length);
    if (type != RdbType.STREAM) {
      var _ = id(); // the first, which the entries tell
      head = new StreamHead(head.lastId(), id(), input.length());
    }
    sink.head(head, length);
  }

  private void group() throws IOException {
    sink.group(
        input.string(), id(), type == RdbType.STREAM ? ConsumerGroup.UNKNOWN : input.length());
    for (long left = input.count(); left > 0; left--) {
      sink.pending(new PendingEntry(rawId(), input.int64(), input.length()));
    }
    for (long left = input.count(); left > 0; left--) {
      consumer();
    }
    for (long left = type == RdbType.STREAM_WITH_RELEASED ? input.count() : 0; left > 0; left--) {
      sink.released(rawId());
    }
    sink.endGroup();
  }

  private void consumer() throws IOException {
    Bytes name = input.string();
    long seenAtMs = input.int64();
    sink.consumer(name, seenAtMs, type >= RdbType.STREAM_WITH_ACTIVITY ? input.int64() : seenAtMs);
    for (long left = input.count(); left > 0; left--) {
      sink.owned(rawId());
    }
  }

  private void producers() throws IOException {
    long durationSeconds = input.length();
    long maxSize = input.length();
    long producers = input.count();
    sink.producerSettings(durationSeconds, maxSize, producers);
    for (; producers > 0; producers--) {
      Bytes name = input.string();
      for (long left = input.count(); left > 0; left--) {
        sink.produced(new ProducedEntry(name, input.string(), id()));
      }
    }
    sink.producerCounters(input.length(), input.length());
  }

  private StreamId id() throws IOException {
    return new StreamId(input.length(), input.length());
  }

  private StreamId rawId() throws IOException {
    return new StreamId(input.bigEndian(Long.BYTES), input.bigEndian(Long.BYTES));
  }

  private static StreamId baseId(Bytes raw) {
    require(raw.length() == ID_BYTES);
    ByteBuffer numbers = ByteBuffer.wrap(raw.array());
    return new StreamId(numbers.getLong(), numbers.getLong());
  }
}

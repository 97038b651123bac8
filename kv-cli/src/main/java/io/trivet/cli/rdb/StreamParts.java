package io.trivet.cli.rdb;

import io.trivet.server.rdb.RdbType;
import io.trivet.server.rdb.StreamSink;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.Idempotency;
import io.trivet.storage.value.PendingEntry;
import io.trivet.storage.value.ProducedEntry;
import io.trivet.storage.value.StreamEntry;
import io.trivet.storage.value.StreamHead;
import io.trivet.storage.value.StreamId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Turns the contents of a stream into [Part]s.
final class StreamParts implements StreamSink {
  private static final Bytes SCAFFOLD = Bytes.utf8("scaffold");

  private record Delivery(long timeMs, long count) {
    static final Delivery NONE = new Delivery(0, 0);

    List<Bytes> options() {
      return List.of(word("RETRYCOUNT"), word(count), word("FORCE"));
    }

    List<Bytes> claimOptions() {
      List<Bytes> options = new ArrayList<>(List.of(word("TIME"), word(timeMs), word("JUSTID")));
      options.addAll(options());
      return options;
    }
  }

  private final boolean hasCounters;
  private final Part.Sink sink;
  private Map<StreamId, Delivery> deliveries = new HashMap<>();
  private Bytes group = Bytes.EMPTY;
  private Bytes consumer = Bytes.EMPTY;
  private boolean isConfigured;

  private StreamParts(boolean hasCounters, Part.Sink sink) {
    this.hasCounters = hasCounters;
    this.sink = sink;
  }

  /// Emits the parts that create an empty stream, which is possible only with a group.
  static StreamParts begin(int type, Part.Sink sink) throws IOException {
    sink.take(Part.of(Part.Kind.XGROUP_CREATE, SCAFFOLD, word(0), word("MKSTREAM")));
    sink.take(Part.of(Part.Kind.XGROUP_DESTROY, SCAFFOLD));
    return new StreamParts(type != RdbType.STREAM, sink);
  }

  /// Whether these are the default settings for idempotent producers.
  static boolean areDefaults(long durationSeconds, long maxSize) {
    return durationSeconds == Idempotency.DEFAULT.durationSeconds()
        && maxSize == Idempotency.DEFAULT.maxSize();
  }

  @Override
  public void entry(StreamEntry entry) throws IOException {
    List<Bytes> words = new ArrayList<>(1 + entry.words().size());
    words.add(word(entry.id()));
    words.addAll(entry.words());
    sink.take(new Part(Part.Kind.XADD, words, List.of()));
  }

  @Override
  public void head(StreamHead head, long length) throws IOException {
    List<Bytes> counters =
        List.of(
            word("ENTRIESADDED"),
            word(head.entriesAdded()),
            word("MAXDELETEDID"),
            word(head.maxDeletedId()));
    sink.take(
        new Part(
            Part.Kind.XSETID, List.of(word(head.lastId())), hasCounters ? counters : List.of()));
  }

  @Override
  public void group(Bytes name, StreamId lastId, long entriesRead) throws IOException {
    group = name;
    deliveries = new HashMap<>();
    List<Bytes> read = hasCounters ? List.of(word("ENTRIESREAD"), word(entriesRead)) : List.of();
    sink.take(new Part(Part.Kind.XGROUP_CREATE, List.of(name, word(lastId)), read));
  }

  @Override
  public void pending(PendingEntry entry) {
    deliveries.put(entry.id(), new Delivery(entry.deliveredAtMs(), entry.deliveries()));
  }

  @Override
  public void consumer(Bytes name, long seenAtMs, long activeAtMs) throws IOException {
    consumer = name;
    sink.take(Part.of(Part.Kind.XGROUP_CREATECONSUMER, group, name));
  }

  @Override
  public void owned(StreamId id) throws IOException {
    List<Bytes> claim = List.of(group, consumer, word(0), word(id));
    sink.take(new Part(Part.Kind.XCLAIM, claim, delivery(id).claimOptions()));
  }

  @Override
  public void released(StreamId id) throws IOException {
    List<Bytes> release = List.of(group, word("FAIL"), word("IDS"), word(1), word(id));
    sink.take(new Part(Part.Kind.XNACK, release, delivery(id).options()));
  }

  private Delivery delivery(StreamId id) {
    return deliveries.getOrDefault(id, Delivery.NONE);
  }

  /// The settings come before the IDs, because changing them forgets all IDs.
  @Override
  public void producerSettings(long durationSeconds, long maxSize, long producers)
      throws IOException {
    isConfigured = producers > 0 || !areDefaults(durationSeconds, maxSize);
    if (isConfigured) {
      sink.take(Part.idempotency(durationSeconds, maxSize));
    }
  }

  @Override
  public void produced(ProducedEntry entry) throws IOException {
    sink.take(
        Part.of(Part.Kind.XIDMPRECORD, entry.producer(), entry.idempotentId(), word(entry.id())));
  }

  /// As with RESTORE, only a stream that never used its settings takes the target's defaults.
  @Override
  public void producerCounters(long added, long duplicates) throws IOException {
    if (!isConfigured && (added != 0 || duplicates != 0)) {
      sink.take(Part.DEFAULT_IDEMPOTENCY);
    }
  }

  private static Bytes word(Object text) {
    return Bytes.utf8(text.toString());
  }
}

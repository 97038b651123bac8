package io.trivet.server.command.stream;

import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.txn.StreamEditor;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.Idempotency;
import io.trivet.storage.value.ProducedEntry;
import io.trivet.storage.value.StreamChange;
import io.trivet.storage.value.StreamId;
import io.trivet.storage.value.StreamProducers;
import io.trivet.storage.value.StreamValue;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Applies the limits of idempotent producers to one stream (ADR 0049).
///
/// An expired ID counts as absent at once. Its record is removed by a later XADD, so no timer reads
/// or writes a stream that nobody uses.
final class Deduplication {
  /// One command removes the expired records of so many entries at most, and adds one.
  private static final int MAX_EXPIRED = 100;

  private final StreamEditor stream;
  private final long nowMs;
  private final Idempotency settings;

  Deduplication(StreamEditor stream, KeyspaceTxn txn) {
    this.stream = stream;
    this.nowMs = txn.nowMs();
    this.settings = settings(stream.value(), txn);
  }

  /// The stream's own settings and counters, or else the configured defaults.
  static Idempotency settings(StreamValue stream, KeyspaceTxn txn) {
    return Objects.requireNonNullElse(
        stream.producers().idempotency(), txn.keyspace().idempotencyDefaults());
  }

  /// The records that have expired and are not removed yet, oldest first.
  static Stream<ProducedEntry> expired(StreamValue stream, KeyspaceTxn txn) {
    Idempotency settings = settings(stream, txn);
    return stream.producers().all().stream()
        .takeWhile(entry -> settings.isExpired(entry.id(), txn.nowMs()));
  }

  /// Removes some expired records.
  static void removeExpired(StreamEditor stream, KeyspaceTxn txn) {
    if (!stream.value().producers().all().isEmpty() && !txn.keyspace().hasOlderPeers()) {
      expired(stream.value(), txn)
          .limit(MAX_EXPIRED)
          .reduce((_, later) -> later)
          .ifPresent(last -> stream.apply(new StreamChange.TrimProduced(last.id())));
    }
  }

  /// The id of the entry that was added under an idempotent ID; null if none is remembered.
  @Nullable StreamId find(Bytes producer, Bytes idempotentId) {
    ProducedEntry entry = stream.value().producers().find(producer, idempotentId);
    return entry == null || settings.isExpired(entry.id(), nowMs) ? null : entry.id();
  }

  /// Counts a request that repeated a remembered ID.
  void countDuplicate() {
    stream.apply(new StreamChange.PutIdempotency(settings.afterDuplicate()));
  }

  /// Remembers an idempotent ID, and forgets the producer's oldest if it has too many.
  void remember(ProducedEntry entry) {
    StreamProducers producers = stream.value().producers();
    NavigableSet<ProducedEntry> own = producers.of(entry.producer());
    if (own.size() >= settings.maxSize()
        && producers.find(entry.producer(), entry.idempotentId()) == null) {
      stream.apply(new StreamChange.RemoveProduced(entry.producer(), own.first().idempotentId()));
    }
    // The settings come first, because a linked Redis forgets its IDs when they change.
    stream.apply(new StreamChange.PutIdempotency(settings.afterAdd()));
    stream.apply(new StreamChange.PutProduced(entry));
  }
}

package io.trivet.server.dump;

import static io.trivet.server.rdb.MalformedRdbException.require;

import io.trivet.server.command.GrowingResult;
import io.trivet.server.command.LongWords;
import io.trivet.server.rdb.MalformedRdbException;
import io.trivet.server.rdb.RdbType;
import io.trivet.server.rdb.StreamSink;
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
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Builds a stream for RESTORE. Ids that do not ascend, a duplicate name and a pending entry that
/// is neither released nor has exactly one consumer are malformed.
final class StreamBuilder implements StreamSink {
  private static final int EXTENDED_PEER_VERSION = 3;

  private final StreamValue stream;
  private final int type;
  private final KeyspaceTxn txn;
  private final Map<StreamId, PendingEntry> unowned = new TreeMap<>();
  private Bytes group = Bytes.EMPTY;
  private Bytes consumer = Bytes.EMPTY;
  private int releaseOrder;
  private Idempotency settings = Idempotency.DEFAULT;

  StreamBuilder(StreamValue stream, int type, KeyspaceTxn txn) {
    this.stream = stream;
    this.type = type;
    this.txn = txn;
  }

  /// Refuses a finished stream that an older peer could not replay.
  static void requirePeerSupport(StreamValue stream, KeyspaceTxn txn) {
    if (txn.keyspace().hasOlderPeers() && stream.hasExtendedState()) {
      throw new CommandError(
          ErrorText.NEEDS_PEER_VERSION, "a stream with XNACK or IDMP state", EXTENDED_PEER_VERSION);
    }
  }

  @Override
  public void entry(StreamEntry entry) {
    require(!entry.words().isEmpty() && entry.id().isAfter(stream.entries().lastId()));
    LongWords.requireElement(Math.clamp(entry.contentBytes(), 0, Integer.MAX_VALUE));
    boolean beginsBlock = stream.entries().needsBlockFor(entry, txn.keyspace().limits());
    apply(new StreamChange.Append(entry, beginsBlock, 0));
  }

  @Override
  public void head(StreamHead head, long length) {
    require(
        length == stream.entries().length() && !stream.entries().lastId().isAfter(head.lastId()));
    apply(new StreamChange.PutHead(head));
  }

  @Override
  public void group(Bytes name, StreamId lastId, long entriesRead) {
    require(!stream.groups().containsKey(name));
    group = name;
    releaseOrder = 0;
    long read =
        type == RdbType.STREAM // of Redis 6, which did not count them
            ? stream.head().addedUpTo(lastId, stream.entries().firstId(), stream.entries().length())
            : entriesRead;
    apply(new StreamChange.PutGroup(name, lastId, read));
  }

  @Override
  public void pending(PendingEntry entry) {
    require(unowned.put(entry.id(), entry) == null);
  }

  @Override
  public void consumer(Bytes name, long seenAtMs, long activeAtMs) {
    consumer = name;
    int before = stream.size();
    apply(new StreamChange.PutConsumer(group, name, seenAtMs, activeAtMs));
    require(stream.size() > before);
  }

  @Override
  public void owned(StreamId id) {
    apply(new StreamChange.PutPending(group, consumer, List.of(removeUnowned(id))));
  }

  @Override
  public void released(StreamId id) {
    ReleasedEntry entry = new ReleasedEntry(id, releaseOrder++, removeUnowned(id).deliveries());
    apply(new StreamChange.Release(group, List.of(entry)));
  }

  private PendingEntry removeUnowned(StreamId id) {
    PendingEntry entry = unowned.remove(id);
    if (entry == null) {
      throw new MalformedRdbException();
    }
    return entry;
  }

  @Override
  public void endGroup() {
    require(unowned.isEmpty());
  }

  @Override
  public void producerSettings(long durationSeconds, long maxSize, long producers) {
    require(durationSeconds >= 1 && durationSeconds <= Idempotency.MAX_DURATION_SECONDS);
    require(maxSize >= 1 && maxSize <= Idempotency.MAX_SIZE);
    settings = new Idempotency((int) durationSeconds, (int) maxSize, 0, 0);
  }

  @Override
  public void produced(ProducedEntry entry) {
    require(stream.producers().find(entry.producer(), entry.idempotentId()) == null);
    LongWords.requireElement(entry.producer().length() + entry.idempotentId().length());
    apply(new StreamChange.PutProduced(entry));
  }

  @Override
  public void producerCounters(long added, long duplicates) {
    require(added >= 0 && duplicates >= 0);
    Idempotency idempotency =
        new Idempotency(settings.durationSeconds(), settings.maxSize(), added, duplicates);
    // Redis writes the defaults for every stream, and most need no such state.
    if (!idempotency.equals(Idempotency.DEFAULT) || !stream.producers().all().isEmpty()) {
      apply(new StreamChange.PutIdempotency(idempotency));
    }
  }

  private void apply(StreamChange change) {
    stream.apply(change);
    GrowingResult.requireRoom(stream, txn);
  }
}

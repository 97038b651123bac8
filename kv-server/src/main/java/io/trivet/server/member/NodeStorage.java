package io.trivet.server.member;

import io.trivet.server.commit.CommitWatermark;
import io.trivet.server.commit.WriteStalls;
import io.trivet.server.view.StorageFacts;
import io.trivet.storage.key.PlacementRules;
import io.trivet.storage.keyspace.TtlSample;
import io.trivet.storage.member.Storage;
import java.util.concurrent.atomic.AtomicLong;

/// The numbers of storage as commands see them.
final class NodeStorage implements StorageFacts {
  private final Storage storage;
  private final CommitWatermark watermark;
  private final WriteStalls stalls;
  private final AtomicLong peakBytes = new AtomicLong();

  NodeStorage(Storage storage, CommitWatermark watermark, WriteStalls stalls) {
    this.stalls = stalls;
    this.storage = storage;
    this.watermark = watermark;
  }

  /// Begins to count hits, misses and expired keys anew.
  void resetCounters() {
    storage.keyspace().resetCounters();
    peakBytes.set(0);
  }

  @Override
  public PlacementRules placementRules() {
    return storage.keyspace().rules();
  }

  @Override
  public int databases() {
    return storage.keyspace().databaseCount();
  }

  @Override
  public long keys(int database) {
    return storage.keyspace().size(database);
  }

  @Override
  public long expiringKeys(int database) {
    return storage.keyspace().expiringKeys(database);
  }

  @Override
  public long averageTtlMs(int database, long nowMs) {
    return TtlSample.averageMs(storage.keyspace(), database, nowMs);
  }

  @Override
  public long timedHashes(int database) {
    return storage.keyspace().timedHashes(database);
  }

  @Override
  public long hits() {
    return storage.keyspace().hits();
  }

  @Override
  public long misses() {
    return storage.keyspace().misses();
  }

  @Override
  public long expiredKeys() {
    return storage.keyspace().expiredKeys();
  }

  @Override
  public long expiredFields() {
    return storage.keyspace().expiredFields();
  }

  @Override
  public long evictedKeys() {
    return storage.keyspace().evictedKeys();
  }

  @Override
  public long keyspaceBytes() {
    long bytes = storage.keyspaceBytes();
    peakBytes.accumulateAndGet(bytes, Math::max);
    return bytes;
  }

  @Override
  public long machineLimitBytes() {
    return storage.evictor().machineLimitBytes();
  }

  @Override
  public long nodeLimitBytes() {
    return storage.evictor().nodeLimitBytes();
  }

  @Override
  public long keyspaceLimitBytes() {
    return storage.evictor().limitBytes();
  }

  @Override
  public long collectionLimitBytes() {
    return Math.min(keyspaceLimitBytes(), storage.evictor().collectionLimitBytes());
  }

  @Override
  public boolean isMemoryFull() {
    return storage.evictor().isFull();
  }

  @Override
  public long peakKeyspaceBytes() {
    return peakBytes.get();
  }

  @Override
  public long coldPageReads() {
    return storage.keyspace().pageReads();
  }

  @Override
  public long coldReads() {
    return storage.coldReader().loadedKeys();
  }

  @Override
  public long dirtyEntries() {
    return storage.keyspace().dirtyEntries();
  }

  @Override
  public long lastCheckpointMs() {
    var last = storage.lastCheckpoint();
    return last.redoSequence() == 0 || storage.keyspace().isVolatile() ? -1 : last.durationMs();
  }

  @Override
  public long recoveredKeys() {
    return storage.startReport().keys();
  }

  @Override
  public long redoSequence() {
    return storage.redoSequence();
  }

  @Override
  public long appendedSequence() {
    return storage.log().appendedSequence();
  }

  @Override
  public long writtenSequence() {
    return storage.log().writtenSequence();
  }

  @Override
  public long durableSequence() {
    return storage.log().durableSequence();
  }

  @Override
  public long committedSequence() {
    return watermark.committedSequence();
  }

  @Override
  public long diskFreeBytes() {
    return storage.diskReserve().freeBytes();
  }

  @Override
  public long diskSizeBytes() {
    return storage.diskReserve().totalBytes();
  }

  @Override
  public boolean isLogWorking() {
    return storage.log().failure() == null && !isDiskShort(storage);
  }

  @Override
  public String writeStall() {
    return stalls.reason();
  }

  /// Whether writes are refused for want of space.
  static boolean isDiskShort(Storage storage) {
    return (storage.diskReserve().isTouched() && !storage.keyspace().isVolatile())
        || storage.log().isDiskFull();
  }
}

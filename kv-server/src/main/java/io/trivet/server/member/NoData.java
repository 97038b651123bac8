package io.trivet.server.member;

import io.trivet.server.commit.CommitWatermark;
import io.trivet.server.commit.ReleasePermit;
import io.trivet.server.config.Config;
import io.trivet.server.config.KeyspaceOptions;
import io.trivet.server.execute.ColdLoader;
import io.trivet.server.execute.LogRoom;
import io.trivet.server.execute.MemoryRoom;
import io.trivet.server.execute.WorkerPool;
import io.trivet.server.metrics.Metrics;
import io.trivet.server.view.Checkpoints;
import io.trivet.server.view.DebugControl;
import io.trivet.server.view.SaveControl;
import io.trivet.server.view.StorageFacts;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.snapshot.Snapshot;
import io.trivet.storage.snapshot.Visitor;
import io.trivet.storage.time.Clock;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.value.Bytes;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;

/// What a voter has instead of data: an empty keyspace that no command reaches, because all that
/// use keys are refused before. It keeps no log and no file.
final class NoData implements NodeData, StorageFacts, SaveControl, DebugControl {

  private static final String REASON = "a voter keeps no data";

  private final Keyspace keyspace;
  private final CommitWatermark watermark = new CommitWatermark(0, ReleasePermit.ALWAYS);
  private final LogRoom logRoom =
      new LogRoom(_ -> true, () -> false, () -> false, () -> false, _ -> true);
  private final WorkerPool workers;
  private final Clock clock;
  private final AllCheckpoints ofNode;
  private final long startedAtMs;

  NoData(Config config, AllCheckpoints ofNode, Clock clock, MemberRuntime runtime) {
    this.ofNode = ofNode;
    keyspace = new Keyspace(config.get(KeyspaceOptions.DATABASES), 0);
    workers = runtime.workers(1, () -> OwnedTxn.unlogged(keyspace));
    this.clock = clock;
    startedAtMs = clock.wallMs();
  }

  @Override
  public CommitWatermark watermark() {
    return watermark;
  }

  @Override
  public OwnedTxn transaction() {
    return OwnedTxn.unlogged(keyspace);
  }

  @Override
  public WorkerPool workers() {
    return workers;
  }

  @Override
  public ColdLoader coldLoader() {
    return (_, _, completion) -> completion.done(null);
  }

  @Override
  public LogRoom logRoom() {
    return logRoom;
  }

  @Override
  public MemoryRoom memoryRoom() {
    return MemoryRoom.UNLIMITED;
  }

  @Override
  public long appendedSequence() {
    return 0;
  }

  @Override
  public void endBatch() {}

  @Override
  public StorageFacts figures() {
    return this;
  }

  @Override
  public void resetCounters() {
    keyspace.resetCounters();
  }

  @Override
  public SaveControl saves() {
    return this;
  }

  @Override
  public DebugControl debugging() {
    return this;
  }

  @Override
  public void bind(Metrics metrics, Config config) {}

  @Override
  public String failure() {
    return "";
  }

  @Override
  public void close(boolean withCheckpoint) {
    workers.close();
    keyspace.free();
  }

  // StorageFacts

  @Override
  public int databases() {
    return keyspace.databaseCount();
  }

  @Override
  public long keys(int database) {
    return 0;
  }

  @Override
  public long expiringKeys(int database) {
    return 0;
  }

  @Override
  public long averageTtlMs(int database, long nowMs) {
    return 0;
  }

  @Override
  public long timedHashes(int database) {
    return 0;
  }

  @Override
  public long hits() {
    return 0;
  }

  @Override
  public long misses() {
    return 0;
  }

  @Override
  public long expiredKeys() {
    return 0;
  }

  @Override
  public long expiredFields() {
    return 0;
  }

  @Override
  public long evictedKeys() {
    return 0;
  }

  @Override
  public long keyspaceBytes() {
    return 0;
  }

  @Override
  public long keyspaceLimitBytes() {
    return 0;
  }

  @Override
  public boolean isMemoryFull() {
    return false;
  }

  @Override
  public long peakKeyspaceBytes() {
    return 0;
  }

  @Override
  public long coldPageReads() {
    return 0;
  }

  @Override
  public long coldReads() {
    return 0;
  }

  @Override
  public long dirtyEntries() {
    return 0;
  }

  @Override
  public long lastCheckpointMs() {
    return -1;
  }

  @Override
  public long recoveredKeys() {
    return 0;
  }

  @Override
  public long redoSequence() {
    return 0;
  }

  @Override
  public long writtenSequence() {
    return 0;
  }

  @Override
  public long durableSequence() {
    return 0;
  }

  @Override
  public long committedSequence() {
    return 0;
  }

  @Override
  public long diskFreeBytes() {
    return 0;
  }

  @Override
  public long diskSizeBytes() {
    return 0;
  }

  @Override
  public boolean isLogWorking() {
    return true;
  }

  // SaveControl

  @Override
  public CompletionStage<?> save() {
    return refused();
  }

  @Override
  public long completed() {
    return 0;
  }

  @Override
  public long failuresInARow() {
    return 0;
  }

  @Override
  public Checkpoints ofNode() {
    return ofNode.isEmpty() ? this : ofNode;
  }

  @Override
  public CompletionStage<?> snapshot(BooleanSupplier isWanted, Visitor<Snapshot> reader) {
    return refused();
  }

  @Override
  public long changedKeys() {
    return 0;
  }

  @Override
  public long savingMs() {
    return -1;
  }

  @Override
  public long lastSaveMs() {
    return startedAtMs;
  }

  @Override
  public void whenDurable(long sequence, Runnable action) {
    action.run();
  }

  // DebugControl

  @Override
  public void activeExpiry(boolean isOn) {}

  @Override
  public void backgroundWork(boolean isOn) {}

  @Override
  public void sleep(long durationMs) {
    NodeDebug.sleep(clock, durationMs);
  }

  @Override
  public CompletionStage<?> populate(int databaseIndex, long count, Bytes prefix, int bytes) {
    return refused();
  }

  @Override
  public CompletionStage<?> reload() {
    return refused();
  }

  private static CompletionStage<?> refused() {
    return CompletableFuture.failedFuture(new IllegalStateException(REASON));
  }
}

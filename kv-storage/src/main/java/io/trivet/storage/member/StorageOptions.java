package io.trivet.storage.member;

import io.trivet.storage.checkpoint.CheckpointOptions;
import io.trivet.storage.cold.ReaderThreads;
import io.trivet.storage.log.LogOptions;
import io.trivet.storage.memory.MemoryBudget;
import io.trivet.storage.store.RocksOptions;
import io.trivet.storage.value.EncodingLimits;

/// The settings of a node's storage.
///
/// @param databases numbered databases; may grow from start to start, never shrink
/// @param log settings of the log
/// @param checkpoint when checkpoints are made
/// @param rocks memory and files of the store
/// @param coldReadThreads threads that read cold keys
/// @param stageThreads threads that share a backlog of the applier, or of the housekeeping
/// @param maxQueuedKeys cold keys that may wait to be read
/// @param maxMemoryBytes what keys and values may take in memory; 0: no limit
/// @param memory what the machine allows them to take
/// @param tickMs time between two turns of the housekeeping
/// @param encodingLimits in force from the replay of the WAL on, until the keyspace gets others
public record StorageOptions(
    int databases,
    LogOptions log,
    CheckpointOptions checkpoint,
    RocksOptions rocks,
    ReaderThreads coldReadThreads,
    int stageThreads,
    int maxQueuedKeys,
    long maxMemoryBytes,
    MemoryBudget memory,
    long tickMs,
    EncodingLimits encodingLimits) {

  public StorageOptions {
    require(databases > 0, "databases", databases);
    require(stageThreads > 0, "stageThreads", stageThreads);
    require(maxQueuedKeys > 0, "maxQueuedKeys", maxQueuedKeys);
    require(maxMemoryBytes >= 0, "maxMemoryBytes", maxMemoryBytes);
    require(tickMs > 0, "tickMs", tickMs);
  }

  /// 16 databases, 2 to 64 threads for cold reads and one for each stage, 16,384 keys waiting, no
  /// limit of memory, 100 ms.
  public static StorageOptions defaults() {
    return new StorageOptions(
        16,
        LogOptions.defaults(),
        CheckpointOptions.defaults(),
        RocksOptions.defaults(),
        new ReaderThreads(2, 64),
        1,
        1 << 14,
        0,
        MemoryBudget.unlimited(),
        100,
        EncodingLimits.defaults());
  }

  public StorageOptions withDatabases(int count) {
    return new StorageOptions(
        count,
        log,
        checkpoint,
        rocks,
        coldReadThreads,
        stageThreads,
        maxQueuedKeys,
        maxMemoryBytes,
        memory,
        tickMs,
        encodingLimits);
  }

  public StorageOptions withLog(LogOptions options) {
    return new StorageOptions(
        databases,
        options,
        checkpoint,
        rocks,
        coldReadThreads,
        stageThreads,
        maxQueuedKeys,
        maxMemoryBytes,
        memory,
        tickMs,
        encodingLimits);
  }

  public StorageOptions withCheckpoint(CheckpointOptions options) {
    return new StorageOptions(
        databases,
        log,
        options,
        rocks,
        coldReadThreads,
        stageThreads,
        maxQueuedKeys,
        maxMemoryBytes,
        memory,
        tickMs,
        encodingLimits);
  }

  public StorageOptions withRocks(RocksOptions options) {
    return new StorageOptions(
        databases,
        log,
        checkpoint,
        options,
        coldReadThreads,
        stageThreads,
        maxQueuedKeys,
        maxMemoryBytes,
        memory,
        tickMs,
        encodingLimits);
  }

  public StorageOptions withColdReadThreads(ReaderThreads threads) {
    return new StorageOptions(
        databases,
        log,
        checkpoint,
        rocks,
        threads,
        stageThreads,
        maxQueuedKeys,
        maxMemoryBytes,
        memory,
        tickMs,
        encodingLimits);
  }

  public StorageOptions withStageThreads(int threads) {
    return new StorageOptions(
        databases,
        log,
        checkpoint,
        rocks,
        coldReadThreads,
        threads,
        maxQueuedKeys,
        maxMemoryBytes,
        memory,
        tickMs,
        encodingLimits);
  }

  public StorageOptions withMaxMemoryBytes(long bytes) {
    return new StorageOptions(
        databases,
        log,
        checkpoint,
        rocks,
        coldReadThreads,
        stageThreads,
        maxQueuedKeys,
        bytes,
        memory,
        tickMs,
        encodingLimits);
  }

  public StorageOptions withMemory(MemoryBudget budget) {
    return new StorageOptions(
        databases,
        log,
        checkpoint,
        rocks,
        coldReadThreads,
        stageThreads,
        maxQueuedKeys,
        maxMemoryBytes,
        budget,
        tickMs,
        encodingLimits);
  }

  public StorageOptions withTickMs(long ms) {
    return new StorageOptions(
        databases,
        log,
        checkpoint,
        rocks,
        coldReadThreads,
        stageThreads,
        maxQueuedKeys,
        maxMemoryBytes,
        memory,
        ms,
        encodingLimits);
  }

  public StorageOptions withEncodingLimits(EncodingLimits limits) {
    return new StorageOptions(
        databases,
        log,
        checkpoint,
        rocks,
        coldReadThreads,
        stageThreads,
        maxQueuedKeys,
        maxMemoryBytes,
        memory,
        tickMs,
        limits);
  }

  private static void require(boolean isValid, String name, long value) {
    if (!isValid) {
      throw new IllegalArgumentException(name + " of " + value);
    }
  }
}

package io.trivet.storage.snapshot;

import io.trivet.storage.cold.ReaderThreads;
import io.trivet.storage.member.StorageOptions;
import io.trivet.storage.pack.PackReader;
import io.trivet.storage.store.BlockCache;
import io.trivet.storage.store.RocksOptions;
import io.trivet.storage.time.Clock;
import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;

/// What making a snapshot may use.
///
/// @param memoryBytes for the keys and values that the log changes; a collection that it changes
///   comes into memory as a whole, however large
/// @param threads of log, checkpoint and eviction; they have ended when the snapshot is made
/// @param packs null if the data has no remote values
public record SnapshotSettings(
    long memoryBytes, Clock clock, ThreadFactory threads, @Nullable PackReader packs) {

  private static final int LOG_BYTES = 4 << 20;
  private static final long CACHE_BYTES = 32L << 20;
  private static final long WRITE_BUFFER_BYTES = 8L << 20;
  private static final int OPEN_FILES = 64;

  public SnapshotSettings(long memoryBytes, Clock clock, ThreadFactory threads) {
    this(memoryBytes, clock, threads, null);
  }

  public SnapshotSettings withPacks(@Nullable PackReader reader) {
    return new SnapshotSettings(memoryBytes, clock, threads, reader);
  }

  /// Small, since a snapshot may be made beside the data that a node serves.
  static RocksOptions rocks() {
    return new RocksOptions(new BlockCache(CACHE_BYTES), WRITE_BUFFER_BYTES, OPEN_FILES, 1);
  }

  /// @param databases that the store knows of; those that the log adds come by themselves
  StorageOptions storage(int databases) {
    StorageOptions defaults = StorageOptions.defaults();
    return defaults
        .withDatabases(Math.max(databases, defaults.databases()))
        .withLog(
            defaults
                .log()
                .withRingBytes(LOG_BYTES)
                .withSegmentBytes(LOG_BYTES)
                .withRetainedBytes(0))
        .withRocks(rocks())
        .withColdReadThreads(ReaderThreads.fixed(1))
        .withMaxMemoryBytes(memoryBytes);
  }
}

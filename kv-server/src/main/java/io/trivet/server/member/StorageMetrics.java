package io.trivet.server.member;

import io.trivet.server.commit.CommitWatermark;
import io.trivet.server.config.Config;
import io.trivet.server.config.DurabilityOptions;
import io.trivet.server.execute.LogRoom;
import io.trivet.server.metrics.MetricSpec;
import io.trivet.server.metrics.MetricSpecs;
import io.trivet.server.metrics.Metrics;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.log.GroupLog;
import io.trivet.storage.member.ImageOutcome;
import io.trivet.storage.member.Storage;
import io.trivet.storage.replay.StartReport;
import io.trivet.storage.store.StoreFigures;
import java.util.function.ToDoubleFunction;

/// What `/metrics` shows of a node's data: each number is read when it is asked for.
final class StorageMetrics {

  private final Metrics metrics;
  private final Storage storage;
  private final CommitWatermark watermark;

  private StorageMetrics(Metrics metrics, Storage storage, CommitWatermark watermark) {
    this.metrics = metrics;
    this.storage = storage;
    this.watermark = watermark;
  }

  /// Binds everything about the data.
  static void bind(
      Metrics metrics,
      Config config,
      Shares.Share share,
      Storage storage,
      CommitWatermark watermark,
      LogRoom logRoom,
      NodeSaves saves) {
    StorageMetrics data = new StorageMetrics(metrics, storage, watermark);
    data.bindKeyspace();
    data.bindLog(config, share, logRoom);
    data.bindCheckpoint(saves);
    data.bindMemory();
    data.bindStore();
  }

  private void bindKeyspace() {
    Keyspace keyspace = storage.keyspace();
    for (int database = 0; database < keyspace.databaseCount(); database++) {
      int number = database;
      metrics.bind(MetricSpecs.KEYS, Integer.toString(number), () -> keyspace.size(number));
      metrics.bind(
          MetricSpecs.EXPIRING_KEYS, Integer.toString(number), () -> keyspace.expiringKeys(number));
    }
    metrics.bind(MetricSpecs.HITS, keyspace::hits);
    metrics.bind(MetricSpecs.MISSES, keyspace::misses);
    metrics.bind(MetricSpecs.EXPIRED, keyspace::expiredKeys);
    metrics.bind(MetricSpecs.EVICTED, keyspace::evictedKeys);
    metrics.bind(MetricSpecs.COOLED, keyspace::cooledKeys);
    metrics.bind(MetricSpecs.COLD_READS, storage.coldReader()::loadedKeys);
    metrics.bind(MetricSpecs.COLD_PAGE_READS, keyspace::pageReads);
  }

  private void bindLog(Config config, Shares.Share share, LogRoom logRoom) {
    DataFiles files = new DataFiles(config.get(DurabilityOptions.DIR));
    metrics.bind(MetricSpecs.LOG_RING_SIZE, share::logRingBytes);
    metrics.bind(MetricSpecs.LOG_STALLS, logRoom::stalls);
    metrics.bind(MetricSpecs.LOG_SIZE, files::logBytes);
    metrics.bind(MetricSpecs.DISK_FREE, files::freeBytes);
    metrics.bind(MetricSpecs.DISK_SIZE, () -> Volume.of(files.directory()).bytes());
    metrics.bind(MetricSpecs.DISK_FULL, () -> NodeStorage.isDiskShort(storage) ? 1 : 0);
    metrics.bind(MetricSpecs.LOG_UNCLEAN_START, () -> isAfterCrash() ? 1 : 0);
    GroupLog log = storage.log();
    metrics.bind(MetricSpecs.LOG_APPENDED, log::appendedSequence);
    metrics.bind(MetricSpecs.LOG_WRITTEN, log::writtenSequence);
    metrics.bind(MetricSpecs.LOG_DURABLE, log::durableSequence);
    metrics.bind(MetricSpecs.LOG_COMMITTED, watermark::committedSequence);
    metrics.bind(MetricSpecs.LOG_RING_USED, () -> log.appendedSequence() - log.writtenSequence());
  }

  /// Neither an empty folder nor an image has a log that could have been closed.
  private boolean isAfterCrash() {
    StartReport start = storage.startReport();
    return !start.isFresh()
        && storage.imageOutcome() != ImageOutcome.INSTALLED
        && !start.log().wasCleanStop();
  }

  private void bindCheckpoint(NodeSaves saves) {
    metrics.bind(MetricSpecs.CHECKPOINT_AGE, saves::ageSeconds);
    metrics.bind(MetricSpecs.CHECKPOINT_SEQUENCE, storage::redoSequence);
    metrics.bind(MetricSpecs.CHECKPOINT_DIRTY, storage.keyspace()::dirtyEntries);
  }

  private void bindMemory() {
    metrics.bind(MetricSpecs.MEMORY_USED, storage::keyspaceBytes);
    metrics.bind(MetricSpecs.MEMORY_COLLECTIONS, storage.keyspace()::heapBytes);
    metrics.bind(MetricSpecs.MEMORY_LIMIT, storage.evictor()::limitBytes);
  }

  private void bindStore() {
    bind(MetricSpecs.ROCKSDB_BLOCK_CACHE, StoreFigures::cacheBytes);
    bind(MetricSpecs.ROCKSDB_MEMTABLES, StoreFigures::memtableBytes);
    bind(MetricSpecs.ROCKSDB_TABLE_READERS, StoreFigures::tableReaderBytes);
    bind(MetricSpecs.ROCKSDB_FILES, StoreFigures::fileBytes);
    bind(MetricSpecs.ROCKSDB_PENDING, StoreFigures::pendingCompactionBytes);
    bind(MetricSpecs.ROCKSDB_COMPACTIONS, StoreFigures::runningCompactions);
    bind(MetricSpecs.ROCKSDB_STOPPED, store -> store.isWriteStopped() ? 1 : 0);
  }

  private void bind(MetricSpec spec, ToDoubleFunction<StoreFigures> number) {
    metrics.bind(spec, () -> number.applyAsDouble(storage.storeFigures()));
  }
}

package io.trivet.storage.store;

import io.trivet.storage.platform.SystemCalls;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.Options;
import org.rocksdb.RocksObject;
import org.rocksdb.SstPartitionerFixedPrefixFactory;
import org.rocksdb.WriteBufferManager;

/// The native objects that configure a RocksDB: memory is bounded by one cache, which also accounts
/// for memtables, indexes and filters.
///
/// Threads: one opens and closes.
final class RocksSettings implements AutoCloseable {

  private static final int BLOOM_BITS = 10;

  /// Pinned, because RocksDB's default can rise. Older nodes read these tables in an upgrade.
  private static final int TABLE_FORMAT = 7;

  /// A cold key costs the reading of a block; twice the size would spare a twentieth of the disk.
  static final long BLOCK_BYTES = 4 << 10;

  /// Only one index entry of so many has a whole key. RocksDB's default of 1 repeats the name of a
  /// collection for each of its pages.
  private static final int INDEX_RESTART_INTERVAL = 16;

  /// Each shard of the table cache has an equal part of the open files. With RocksDB's 64 shards,
  /// some overflow long before the limit, and each miss reads a file's whole index and filter.
  private static final int LEAST_FILES_PER_SHARD = 1024;

  static final long FILE_BYTES = 32L << 20;
  static final long BASE_LEVEL_BYTES = 128L << 20;

  /// A checkpoint every 16 MiB of log leaves files of about that size: compacted eight at a time
  /// they cost what four larger ones would.
  static final int LEVEL_0_FILES = 8;

  /// Of level 0, of the first level in use, and so on; the last for all others. In the upper levels
  /// rows are soon written again, and zstd would be most of what that costs. Only a store of more
  /// than a gigabyte has a third level in use, and most of its rows there.
  private static final List<CompressionType> COMPRESSION =
      List.of(
          CompressionType.LZ4_COMPRESSION,
          CompressionType.LZ4_COMPRESSION,
          CompressionType.LZ4_COMPRESSION,
          CompressionType.ZSTD_COMPRESSION);

  /// Rows of this size go to blob files, which have no cache. Pages of collections stay below it,
  /// unless their elements are that large (ADR 0136).
  static final int MIN_BLOB_BYTES = 8 << 10;

  /// Persistent: never change, never reuse.
  static final CompressionType BLOB_COMPRESSION = CompressionType.LZ4_COMPRESSION;

  private static final long MIN_FILE_BYTES = 4 << 20;
  private static final int MIN_FILES_PER_VOLUME = 32;
  private static final long SYNC_STEP_BYTES = 1 << 20;
  private static final long LOG_FILE_BYTES = 4 << 20;
  private static final long MANIFEST_BYTES = 16 << 20;
  private static final int MEMTABLES = 3;

  /// Their threads come on top of the background jobs.
  private static final int MOST_SUBCOMPACTIONS = 4;

  static {
    SystemCalls.useDecimalPoint(); // RocksDB parses changed options with strtod
  }

  private final BlockCache cache;
  private final WriteBufferManager writeBuffers;
  private final BloomFilter filter;
  private final CompactionPace pace = new CompactionPace(2 * LEVEL_0_FILES);

  /// A compaction puts each kind of row into files of its own, so that [TombstoneCompaction] can
  /// free the pages of collections without rewriting all entries.
  private final SstPartitionerFixedPrefixFactory partitioner =
      new SstPartitionerFixedPrefixFactory(1);

  private final Options options;

  RocksSettings(RocksOptions wanted, boolean isNew) {
    cache = wanted.cache();
    Cache blocks = cache.join(this);
    writeBuffers = new WriteBufferManager(MEMTABLES * wanted.writeBufferBytes(), blocks);
    filter = new BloomFilter(BLOOM_BITS);
    options = withInsertHints();
    options
        .setCreateIfMissing(isNew)
        .setErrorIfExists(isNew)
        .setWriteBufferManager(writeBuffers)
        .setWriteBufferSize(wanted.writeBufferBytes())
        .setMaxWriteBufferNumber(MEMTABLES)
        .setMaxOpenFiles(wanted.openFiles())
        .setTableCacheNumshardbits(tableCacheShardBits(wanted.openFiles()))
        .setMaxBackgroundJobs(wanted.backgroundJobs())
        .setAdviseRandomOnOpen(false) // only the kernel reads ahead in blob files
        .setEnableBlobFiles(true)
        .setMinBlobSize(MIN_BLOB_BYTES)
        .setBlobFileSize(FILE_BYTES)
        .setBlobCompressionType(BLOB_COMPRESSION)
        .setTableFormatConfig(tables(blocks));
    shapeLevels(wanted);
    beStrict();
  }

  Options options() {
    return options;
  }

  /// RocksDB allocates the whole of a file before it writes any, which could fill a small volume.
  void fitFilesTo(long volumeBytes) {
    options.setTargetFileSizeBase(
        Math.clamp(volumeBytes / MIN_FILES_PER_VOLUME, MIN_FILE_BYTES, FILE_BYTES));
  }

  CompactionPace pace() {
    return pace;
  }

  long cacheUsage() {
    return cache.usedBytesOfEach();
  }

  @Override
  public void close() {
    for (RocksObject each : List.of(options, partitioner, filter, writeBuffers)) {
      each.close();
    }
    pace.close();
    cache.leave(this);
  }

  /// The memtable remembers where the last row of each kind went, and looks near it first: a
  /// checkpoint writes them nearly in order. The Java API has no setter for that.
  private static Options withInsertHints() {
    Properties hints = new Properties();
    hints.setProperty("memtable_insert_with_hint_prefix_extractor", "fixed:1");
    try (DBOptions database = new DBOptions();
        ColumnFamilyOptions family = ColumnFamilyOptions.getColumnFamilyOptionsFromProps(hints)) {
      return new Options(database, Objects.requireNonNull(family));
    }
  }

  private static int tableCacheShardBits(int openFiles) {
    int shards = Math.max(1, openFiles / LEAST_FILES_PER_SHARD);
    return Integer.numberOfTrailingZeros(Integer.highestOneBit(shards));
  }

  /// Index and filter of a file lie in small parts. The cache is divided, and keeps nothing larger
  /// than a division: the whole filter of a million rows would be read anew for each row.
  private BlockBasedTableConfig tables(Cache blocks) {
    return new BlockBasedTableConfig()
        .setFormatVersion(TABLE_FORMAT)
        .setBlockCache(blocks)
        .setCacheIndexAndFilterBlocks(true)
        .setCacheIndexAndFilterBlocksWithHighPriority(true)
        .setPinL0FilterAndIndexBlocksInCache(true)
        .setFilterPolicy(filter)
        .setIndexType(IndexType.kTwoLevelIndexSearch)
        .setIndexBlockRestartInterval(INDEX_RESTART_INTERVAL)
        .setPartitionFilters(true)
        .setPinTopLevelIndexAndFilter(true)
        .setWholeKeyFiltering(true)
        .setOptimizeFiltersForMemory(true)
        .setBlockSize(BLOCK_BYTES);
  }

  private void shapeLevels(RocksOptions wanted) {
    options
        .setCompressionPerLevel(COMPRESSION)
        .setLevelCompactionDynamicLevelBytes(true)
        .setLevel0FileNumCompactionTrigger(LEVEL_0_FILES)
        .setLevel0SlowdownWritesTrigger(5 * LEVEL_0_FILES)
        .setLevel0StopWritesTrigger(9 * LEVEL_0_FILES)
        .setTargetFileSizeBase(FILE_BYTES)
        .setSstPartitionerFactory(partitioner)
        .setMaxBytesForLevelBase(Math.max(BASE_LEVEL_BYTES, 4 * wanted.writeBufferBytes()))
        .setRateLimiter(pace.limiter())
        .setBytesPerSync(SYNC_STEP_BYTES)
        .setMaxSubcompactions(Math.min(MOST_SUBCOMPACTIONS, wanted.backgroundJobs()))
        .setDisableAutoCompactions(true); // until the store is told to
  }

  /// Damage and failures show at once and stay: nothing is retried in the background, nothing is
  /// flushed that nobody asked for at the end.
  private void beStrict() {
    options
        .setParanoidChecks(true)
        .setMaxBgErrorResumeCount(0)
        .setAvoidFlushDuringShutdown(true)
        .setMaxManifestFileSize(MANIFEST_BYTES)
        .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
        .setMaxLogFileSize(LOG_FILE_BYTES)
        .setKeepLogFileNum(2)
        .setStatsDumpPeriodSec(0)
        .setStatsPersistPeriodSec(0);
  }
}

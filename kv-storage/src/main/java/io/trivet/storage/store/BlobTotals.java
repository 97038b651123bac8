package io.trivet.storage.store;

import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/// Sums over a store's blob files. They are cheap to read, unlike a [BlobCatalog].
///
/// @param garbageBytes of the values whose references compactions have dropped
/// @param tableBytes the size of all tables
record BlobTotals(long files, long bytes, long garbageBytes, long tables, long tableBytes) {
  private static final int TOLERATED_FILES = 64;
  private static final long SURPLUS_FILE_BYTES = 1 << 20;

  /// So many make any store wasteful, because the manifest of a full resync has a bounded size.
  private static final int MAX_SURPLUS_FILES = 16_384;

  private static final int BYTES_PER_WASTED_BYTE = 4;

  /// Reads the current sums.
  static BlobTotals of(RocksDB database) throws RocksDBException {
    long tables = 0;
    for (int level = 0; level < database.numberLevels(); level++) {
      tables += Long.parseLong(database.getProperty("rocksdb.num-files-at-level" + level));
    }
    return new BlobTotals(
        database.getLongProperty("rocksdb.num-blob-files"),
        database.getLongProperty("rocksdb.live-blob-file-size"),
        database.getLongProperty("rocksdb.live-blob-file-garbage-size"),
        tables,
        database.getLongProperty("rocksdb.live-sst-files-size"));
  }

  /// Whether at least a quarter of the blob files is wasted.
  boolean isWasteful() {
    return isWorthwhile(wastedBytes(), bytes) || surplusFiles() > MAX_SURPLUS_FILES;
  }

  /// Whether freeing so many bytes justifies rewriting files of that size.
  static boolean isWorthwhile(long freedBytes, long inputBytes) {
    return freedBytes > 0 && BYTES_PER_WASTED_BYTE * freedBytes >= inputBytes;
  }

  /// Garbage, and a charge for small files: each flush adds one, and RocksDB never merges them.
  long wastedBytes() {
    return garbageBytes + surplusFiles() * SURPLUS_FILE_BYTES;
  }

  /// Even a collection leaves one partly filled blob file for each table.
  private long surplusFiles() {
    long needed = bytes / RocksSettings.FILE_BYTES + tables;
    return Math.max(0, files - needed - TOLERATED_FILES);
  }

  /// Whether blob files are at least a third of the store.
  boolean isLargeShare() {
    return bytes > 0 && 2 * bytes >= tableBytes;
  }
}

package io.trivet.storage.store;

import java.util.Arrays;
import java.util.List;
import org.rocksdb.LevelMetaData;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileMetaData;

/// About what a compaction of one file into the last level would read and free.
record CompactionEstimate(long inputBytes, long freedBytes) {
  private static final long INPUT_BYTES_PER_ROW = 256 << 10;

  /// Assumes that each tombstone deletes an average row of the files below. A range tombstone
  /// counts only once, so a file also counts as deleted if its first and last rows are.
  ///
  /// @param below all levels under the file's
  static CompactionEstimate of(RocksDB database, SstFileMetaData file, List<LevelMetaData> below)
      throws RocksDBException {
    byte[] first = file.smallestKey();
    byte[] last = file.largestKey();
    long bytes = 0;
    long rows = 0;
    long deletedFileBytes = 0;
    for (LevelMetaData level : below) {
      for (SstFileMetaData lower : overlapping(level, first, last)) {
        first = isBefore(lower.smallestKey(), first) ? lower.smallestKey() : first;
        last = isBefore(last, lower.largestKey()) ? lower.largestKey() : last;
        bytes += lower.size();
        rows += rows(lower);
        if (isDeleted(database, lower.smallestKey()) && isDeleted(database, lower.largestKey())) {
          deletedFileBytes += lower.size();
        }
      }
    }
    double share = Math.min(1, (double) file.numDeletions() / Math.max(1, rows));
    return new CompactionEstimate(
        file.size() + bytes, Math.max(deletedFileBytes, (long) (share * bytes)));
  }

  /// Whether it is cheap enough to find out how many blobs the file's rows replace or delete.
  boolean isAffordableFor(SstFileMetaData file) {
    return inputBytes <= RocksSettings.BASE_LEVEL_BYTES + rows(file) * INPUT_BYTES_PER_ROW;
  }

  private static boolean isDeleted(RocksDB database, byte[] key) throws RocksDBException {
    return database.get(key, new byte[0]) == RocksDB.NOT_FOUND;
  }

  /// After a restart, RocksDB has the counts of only some files.
  private static long rows(SstFileMetaData file) {
    return file.numEntries() > 0 ? file.numEntries() : file.size() / RocksSettings.BLOCK_BYTES;
  }

  private static List<SstFileMetaData> overlapping(LevelMetaData level, byte[] first, byte[] last) {
    return level.files().stream()
        .filter(each -> !isBefore(each.largestKey(), first) && !isBefore(last, each.smallestKey()))
        .toList();
  }

  private static boolean isBefore(byte[] key, byte[] other) {
    return Arrays.compareUnsigned(key, other) < 0;
  }

  /// The disk space that it needs before it frees any.
  long outputBytes() {
    return inputBytes - freedBytes;
  }
}

package io.trivet.storage.store;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/// A store's blob files, oldest first, and the choice of those to collect (ADR 0136).
///
/// RocksDB's Java API has their metadata only as text, in the property `rocksdb.sstables`.
record BlobCatalog(List<Entry> files) {
  private static final Pattern LINE =
      Pattern.compile(
          "blob_file_number: (\\d+) .* total_blob_bytes: (\\d+) .* linked_ssts: \\{([ \\d]*)}"
              + " .* garbage_blob_bytes: (\\d+)");
  private static final Pattern NUMBER = Pattern.compile("[1-9]\\d*");

  /// Each batch may rewrite all tables, so it copies several times their size.
  private static final int BATCH_BYTES_PER_TABLE_BYTE = 8;

  /// One blob file.
  ///
  /// @param tables those that refer to it and to no older blob file
  record Entry(long number, long liveBytes, long garbageBytes, List<LiveFileMetaData> tables) {
    private long tableBytes() {
      return tables.stream().mapToLong(LiveFileMetaData::size).sum();
    }
  }

  /// Reads the current files. A table that is being replaced may be left out.
  static BlobCatalog of(RocksDB database) throws RocksDBException {
    Matcher line = LINE.matcher(database.getProperty("rocksdb.sstables"));
    Map<String, LiveFileMetaData> tables = new HashMap<>();
    for (LiveFileMetaData table : database.getLiveFilesMetaData()) {
      NUMBER.matcher(table.fileName()).results().forEach(each -> tables.put(each.group(), table));
    }
    List<Entry> files = new ArrayList<>();
    while (line.find()) {
      long garbageBytes = Long.parseLong(line.group(4));
      files.add(
          new Entry(
              Long.parseLong(line.group(1)),
              Long.parseLong(line.group(2)) - garbageBytes,
              garbageBytes,
              Arrays.stream(line.group(3).split(" ", -1))
                  .map(tables::get)
                  .filter(Objects::nonNull)
                  .toList()));
    }
    return new BlobCatalog(files);
  }

  /// The number of the newest file; 0 if there is none.
  long lastNumber() {
    return files.isEmpty() ? 0 : files.getLast().number;
  }

  /// The files up to that number.
  BlobCatalog upTo(long lastNumber) {
    return new BlobCatalog(files.stream().filter(file -> file.number <= lastNumber).toList());
  }

  /// The tables that refer to these files.
  List<LiveFileMetaData> tables() {
    return files.stream().flatMap(file -> file.tables.stream()).toList();
  }

  /// The bytes that a collection of these files copies.
  long liveBytes() {
    return files.stream().mapToLong(Entry::liveBytes).sum();
  }

  /// Divides `[from, to)` so that no part wholly contains a table that refers to a blob file.
  ///
  /// @return the start and end of each part; none while a compaction may make another such table
  List<byte[]> rangesWithoutBlobs(byte[] from, byte[] to) {
    List<LiveFileMetaData> overlapping =
        tables().stream()
            .filter(table ->
                Arrays.compareUnsigned(from, table.largestKey()) <= 0
                    && Arrays.compareUnsigned(table.smallestKey(), to) < 0)
            .sorted(Comparator.comparing(LiveFileMetaData::largestKey, Arrays::compareUnsigned))
            .toList();
    List<byte[]> bounds = new ArrayList<>();
    byte[] start = from;
    for (LiveFileMetaData table : overlapping) {
      if (table.beingCompacted()) {
        return List.of();
      }
      byte[] last = table.largestKey();
      addRange(start, Arrays.compareUnsigned(last, to) < 0 ? last : to, bounds);
      start = Arrays.copyOf(last, last.length + 1);
    }
    addRange(start, to, bounds);
    return List.copyOf(bounds);
  }

  private static void addRange(byte[] from, byte[] to, List<byte[]> bounds) {
    if (Arrays.compareUnsigned(from, to) < 0) {
      bounds.add(from);
      bounds.add(to);
    }
  }

  /// The oldest files, if they are worth collecting and fit; else none. RocksDB can only collect by
  /// age, so a wasteful store also copies files without garbage to reach the others.
  ///
  /// @param isEager whether the batch's own garbage is reason enough
  /// @param roomBytes the disk space that it may use before it frees any
  BlobCatalog nextBatch(BlobTotals totals, boolean isEager, long roomBytes) {
    long liveBytes = 0;
    long garbageBytes = 0;
    long tableBytes = 0;
    long lastNumber = 0;
    // Reaching the store's garbage may take every batch, so it must justify all their tables.
    boolean isWasteful =
        totals.isWasteful()
            && BlobTotals.isWorthwhile(
                totals.wastedBytes(), files.stream().mapToLong(Entry::tableBytes).sum());
    for (Entry file : files) {
      long wantedBytes = RocksSettings.FILE_BYTES + BATCH_BYTES_PER_TABLE_BYTE * tableBytes;
      boolean isFull = lastNumber > 0 && liveBytes >= Math.min(wantedBytes, roomBytes / 4);
      liveBytes += file.liveBytes;
      garbageBytes += file.garbageBytes;
      tableBytes += file.tableBytes();
      if (isFull || liveBytes + Math.min(tableBytes, RocksSettings.FILE_BYTES) > roomBytes) {
        break;
      }
      if (isWasteful
          || (isEager
              && BlobTotals.isWorthwhile(garbageBytes, garbageBytes + liveBytes + tableBytes))) {
        lastNumber = file.number;
      }
    }
    return upTo(lastNumber);
  }
}

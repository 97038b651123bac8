package io.trivet.storage.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.CompactionOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.FlushOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

@Timeout(60)
final class TombstoneCompactionTest {
  private static final int ROWS = 10_000;
  private static final long AMPLE = 1L << 30;

  private final SplittableRandom random = new SplittableRandom(1);

  @TempDir Path folder;
  private RocksSettings settings;
  private RocksDB database;

  /// The last level has 1 MB of entries and 1 MB of a collection's rows.
  @BeforeEach
  void fill() throws RocksDBException {
    RocksDB.loadLibrary();
    settings = new RocksSettings(RocksOptions.defaults(), true);
    database = RocksDB.open(settings.options(), folder.resolve("small").toString());
    for (int i = 0; i < ROWS; i++) {
      database.put(key(StoreKey.ENTRY, i), value(100));
      database.put(key(StoreKey.ROW, i), value(100));
    }
    flushTo(6);
  }

  @AfterEach
  void close() {
    database.close();
    settings.close();
  }

  @Test
  void aTrimNeedsSpaceOnlyForTheRestOfItsRows() throws RocksDBException {
    trim(ROWS * 9 / 10);
    assertThat(compact(() -> 16 << 20)).isFalse();
    assertThat(compact(() -> (16 << 20) + 500_000)).isTrue();
    assertThat(fileBytes()).isLessThan(1_400_000);
    assertThat(database.get(key(StoreKey.ROW, 0))).isNull();
    assertThat(database.get(key(StoreKey.ROW, ROWS * 9 / 10))).hasSize(100);
  }

  @Test
  void aDeletedRangeIsFreed() throws RocksDBException {
    database.deleteRange(key(StoreKey.ROW, 0), key(StoreKey.ROW, ROWS));
    flushTo(5);
    assertThat(compact(() -> AMPLE)).isTrue();
    assertThat(fileBytes()).isLessThan(1_300_000);
  }

  @Test
  void aFewDeletionsRewriteNothing() throws RocksDBException {
    trim(ROWS / 10);
    assertThat(compact(() -> AMPLE)).isFalse();
  }

  @Test
  void aCompactionIsAbortedWhenTheDiskFillsAndCanBeRepeated() throws RocksDBException {
    trim(ROWS / 2);
    long before = fileBytes();
    settings.pace().limiter().setBytesPerSecond(10_000);
    AtomicLong polls = new AtomicLong();
    LongSupplier filling =
        () -> {
          if (polls.getAndIncrement() == 0) {
            return AMPLE;
          }
          settings.pace().limiter().setBytesPerSecond(1_000_000);
          return 0;
        };
    assertThat(compact(filling)).isTrue();
    assertThat(fileBytes()).isEqualTo(before);
    assertThat(folder.resolve("small").toFile().list((_, name) -> name.endsWith(".sst")))
        .hasSameSizeAs(database.getLiveFilesMetaData());

    settings.pace().adjust(0, 0);
    database.put(key(StoreKey.ENTRY, 0), value(1));
    assertThat(compact(() -> AMPLE)).isTrue();
    assertThat(fileBytes()).isLessThan(before - 500_000);
  }

  @Test
  void overwrittenBlobsAreFoundAndCollectedWithinTheFreeSpace() throws RocksDBException {
    for (int file = 0; file < 4; file++) {
      for (int i = 0; i < 100; i++) {
        database.put(key(StoreKey.PIECE, 4 * i + file), value(10_000));
      }
      flushTo(6);
    }
    for (int i = 0; i < 200; i++) {
      database.put(key(StoreKey.PIECE, i), value(1));
    }
    flushTo(5);
    assertThat(compact(() -> AMPLE)).isTrue();
    assertThat(collectBlobs((16 << 20) + 400_000).bytes()).isGreaterThan(4_000_000);
    assertThat(collectBlobs((16 << 20) + 600_000).bytes()).isLessThan(2_100_000);
    assertThat(database.getOptions().enableBlobGarbageCollection()).isFalse();
  }

  private BlobTotals collectBlobs(long freeBytes) throws RocksDBException {
    try (var compaction = new TombstoneCompaction(database, () -> freeBytes, Thread::new)) {
      compaction.enable(true);
      compaction.collectBlobs(true);
    }
    return BlobTotals.of(database);
  }

  /// Only a store above 128 MiB has a level between the first and the last.
  @Test
  @Tag("servers")
  void aStoreFreesATrimmedQueueAmongManySmallKeysAndMayCloseMeanwhile() throws StoreException {
    Path path = folder.resolve("large");
    try (RocksStore store = RocksStore.open(path, RocksOptions.defaults(), true)) {
      put(store, StoreKey.ENTRY, 500_000, 100);
      put(store, StoreKey.ROW, 15_000, 8000);
      reclaimUntil(store, () -> store.figures().pendingCompactionBytes() == 0);
      assertThat(store.figures().fileBytes()).isGreaterThan(160 << 20);
      StoreBatch batch = new StoreBatch();
      for (int i = 0; i < 14_000; i++) {
        batch.delete(key(StoreKey.ROW, i));
      }
      store.write(batch);
      long read = store.pace().limiter().getTotalBytesThrough();
      store.reclaim();
      await(() -> store.pace().limiter().getTotalBytesThrough() > read + (4 << 20));
    }
    try (RocksStore store = RocksStore.open(path, RocksOptions.defaults(), false)) {
      reclaimUntil(store, () -> store.figures().fileBytes() < 80 << 20);
      assertThat(store.get(key(StoreKey.ROW, 13_999))).isNull();
      assertThat(store.get(key(StoreKey.ROW, 14_000))).hasSize(8000);
    }
  }

  private void put(RocksStore store, byte kind, int rows, int bytes) throws StoreException {
    StoreBatch batch = new StoreBatch();
    for (int i = 0; i < rows; i++) {
      batch.put(key(kind, i), value(bytes));
      if (batch.size() > 4 << 20 || i == rows - 1) {
        batch.put(key(StoreKey.COUNT, 0), value(1)); // as in a checkpoint, all files overlap
        store.write(batch);
        batch.clear();
      }
    }
  }

  private static void reclaimUntil(RocksStore store, BooleanSupplier isDone) throws StoreException {
    store.flush();
    store.compact();
    store.reclaim();
    store.pace().limiter().setBytesPerSecond(CompactionPace.UNLIMITED);
    await(isDone);
  }

  private static void await(BooleanSupplier condition) {
    while (!condition.getAsBoolean()) {
      assertThat(Thread.interrupted()).as("timed out").isFalse();
      Thread.onSpinWait();
    }
  }

  private void trim(int rows) throws RocksDBException {
    database.put(key(StoreKey.ENTRY, 0), value(100));
    for (int i = 0; i < rows; i++) {
      database.delete(key(StoreKey.ROW, i));
    }
    flushTo(5);
  }

  private void flushTo(int level) throws RocksDBException {
    try (FlushOptions flush = new FlushOptions();
        CompactionOptions options = new CompactionOptions()) {
      database.flush(flush);
      String file =
          database.getColumnFamilyMetaData().levels().getFirst().files().getFirst().fileName();
      database.compactFiles(
          options.setCompression(CompressionType.NO_COMPRESSION), List.of(file), level, 0, null);
    }
  }

  private boolean compact(LongSupplier freeBytes) throws RocksDBException {
    try (TombstoneCompaction compaction =
        new TombstoneCompaction(database, freeBytes, Thread::new)) {
      return compaction.compactNext(new HashSet<>());
    }
  }

  private long fileBytes() {
    return database.getColumnFamilyMetaData().size();
  }

  private static byte[] key(byte kind, int number) {
    return ByteBuffer.allocate(5).put(kind).putInt(number).array();
  }

  private byte[] value(int length) {
    byte[] value = new byte[length];
    random.nextBytes(value);
    return value;
  }
}

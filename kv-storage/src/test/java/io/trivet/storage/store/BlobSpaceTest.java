package io.trivet.storage.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Large values are written once, and their space comes back.
@Timeout(60)
final class BlobSpaceTest {
  private static final int ROWS = 200;
  private static final int VALUE_BYTES = 10_000;

  @TempDir Path directory;
  @AutoClose private RocksStore store;

  /// Each of four blob files has rows of both tables.
  @BeforeEach
  void fill() throws IOException {
    store = RocksStore.open(directory, RocksOptions.defaults(), true);
    for (int file : List.of(0, 1, 2, 3)) {
      put(row -> row % 4 == file, VALUE_BYTES);
    }
    store.compact();
    reclaim();
  }

  @Test
  void littleGarbageCopiesNoBlobsAndPagesStayInTables() throws IOException {
    List<String> before = blobFiles();
    put(row -> row < ROWS / 10, 5_000);
    reclaim();
    assertThat(blobFiles()).hasSize(4).isEqualTo(before);
  }

  @Test
  void scatteredDeletionsAreFreed() throws IOException {
    delete(row -> row % 3 == 0);
    reclaim();
    assertHoldsOnly(row -> row % 3 != 0);
  }

  @Test
  void garbageBehindOlderLiveFilesIsFreed() throws IOException {
    delete(row -> row % 4 >= 2 && row > 10);
    reclaim();
    assertHoldsOnly(row -> row % 4 < 2 || row <= 10);
  }

  @Test
  void aDroppedRangeIsFreedAfterTheNextFlush() throws IOException {
    store.dropRange(new byte[] {StoreKey.ENTRY}, new byte[] {StoreKey.ENTRY + 1});
    flush();
    assertHoldsOnly(row -> row >= ROWS / 2);
  }

  @Test
  void aDropDeletesTheTablesWithoutBlobsAtOnce() throws IOException {
    put(row -> row >= ROWS / 2, 5_000);
    reclaim();
    store.stopCompacting();
    long beforeBytes = store.figures().fileBytes();
    List<String> blobs = blobFiles();

    store.dropRange(new byte[] {StoreKey.ENTRY}, new byte[] {StoreKey.PIECE + 1});

    assertThat(store.figures().fileBytes()).isLessThan(beforeBytes - ROWS / 2 * 5_000L);
    assertThat(blobFiles()).isNotEmpty().isEqualTo(blobs);
    assertThat(store.get(key(0))).isNull();
  }

  @Test
  void overwrittenValuesAreFreedWhileCheckpointsContinue() throws IOException {
    put(row -> row >= 20, 1);
    for (int i = 0; i < 16; i++) {
      flush();
    }
    assertHoldsOnly(row -> row < 20);
  }

  @Test
  void smallBlobFilesAreMerged() throws IOException {
    for (int each : IntStream.range(0, 80).toArray()) {
      put(row -> row == ROWS + each, VALUE_BYTES, 2 * ROWS);
    }
    assertThat(blobFiles()).hasSizeLessThan(64);
  }

  private void assertHoldsOnly(IntPredicate isLive) throws IOException {
    int[] rows = IntStream.range(0, ROWS).filter(isLive).toArray();
    long liveBytes = (long) rows.length * VALUE_BYTES;
    assertThat(store.figures().fileBytes()).isBetween(liveBytes, liveBytes * 11 / 10);
    assertThat(directory.toFile().list((_, name) -> name.endsWith(".blob")))
        .containsExactlyInAnyOrderElementsOf(blobFiles());
    for (int row : rows) {
      assertThat(store.get(key(row))).isEqualTo(value(row, VALUE_BYTES));
    }
  }

  private List<String> blobFiles() throws IOException {
    return store.files().stream().filter(name -> name.endsWith(".blob")).toList();
  }

  private void put(IntPredicate rows, int bytes) throws IOException {
    put(rows, bytes, ROWS);
  }

  private void put(IntPredicate rows, int bytes, int end) throws IOException {
    StoreBatch batch = new StoreBatch();
    IntStream.range(0, end).filter(rows).forEach(row -> batch.put(key(row), value(row, bytes)));
    batch.put(new byte[] {StoreKey.COUNT}, new byte[1]); // as in a checkpoint, all files overlap
    store.write(batch);
    flush();
  }

  private void delete(IntPredicate rows) throws IOException {
    StoreBatch batch = new StoreBatch();
    IntStream.range(0, ROWS).filter(rows).forEach(row -> batch.delete(key(row)));
    store.write(batch);
  }

  private void flush() throws IOException {
    store.flush();
    awaitReclaimed();
  }

  private void reclaim() throws IOException {
    store.reclaim();
    awaitReclaimed();
  }

  private void awaitReclaimed() {
    while (!store.hasReclaimed()) {
      assertThat(Thread.interrupted()).as("timed out").isFalse();
      Thread.onSpinWait();
    }
  }

  private static byte[] key(int row) {
    byte kind = row < ROWS / 2 ? StoreKey.ENTRY : StoreKey.PIECE;
    return ByteBuffer.allocate(5).put(kind).putInt(row).array();
  }

  private static byte[] value(int row, int bytes) {
    byte[] value = new byte[bytes];
    new SplittableRandom(row).nextBytes(value);
    return value;
  }
}

package io.trivet.storage.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A corrupt blob file is reported, and never read as a missing or different value.
final class BlobFileTest {
  private static final byte[] KEY = {1};
  private static final byte[] VALUE = new byte[RocksSettings.MIN_BLOB_BYTES];
  private static final int COMPRESSION_AT = 13;
  private static final int FIRST_VALUE_AT = 63;

  @TempDir Path directory;
  private RocksHome home;
  private String name;
  private Path file;
  private byte[] bytes;

  @BeforeEach
  void write() throws IOException {
    home = new RocksHome(directory.resolve("store"), RocksOptions.defaults());
    StoreBatch rows = new StoreBatch();
    rows.put(KEY, VALUE);
    rows.put(new byte[] {2}, VALUE);
    home.create(rows);
    try (CheckpointStore store = home.open()) {
      name = store.files().stream().filter(each -> each.endsWith(".blob")).findAny().orElseThrow();
    }
    file = directory.resolve("store").resolve(name);
    bytes = Files.readAllBytes(file);
  }

  @Test
  void soundFilesPassWhateverTheSizeOfTheirValues() throws IOException {
    byte[] large = new byte[300_000];
    new SplittableRandom(1).nextBytes(large);
    StoreBatch rows = new StoreBatch();
    rows.put(new byte[] {3}, large);
    try (CheckpointStore store = home.open()) {
      store.write(rows);
      store.flush();
      for (String each : store.files()) {
        assertThat(store.check(each)).isEqualTo(Files.size(file.resolveSibling(each)));
      }
      assertThat(store.get(KEY)).isEqualTo(VALUE);
      assertThat(store.mayHave(KEY)).isTrue();
    }
  }

  @Test
  void theCheckFindsAFlippedBitAndATruncationAnywhere() throws IOException {
    for (int at = 0; at < bytes.length; at++) {
      flip(at, at % Byte.SIZE);
      assertCorrupt(() -> StoreFile.check(file, ""));
      Files.write(file, Arrays.copyOf(bytes, at));
      assertCorrupt(() -> StoreFile.check(file, ""));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"flipped", "uncompressed", "truncated", "deleted"})
  void everyKindOfReadFails(String damage) throws IOException {
    switch (damage) {
      case "flipped" -> flip(FIRST_VALUE_AT, 0);
      case "uncompressed" -> flip(COMPRESSION_AT, 2);
      case "truncated" -> Files.write(file, Arrays.copyOf(bytes, FIRST_VALUE_AT));
      default -> Files.delete(file);
    }
    try (CheckpointStore store = home.open();
        StoreCursor cursor = store.cursor(KEY, new byte[] {3})) {
      assertCorrupt(() -> store.get(KEY));
      assertCorrupt(() -> store.getAll(List.of(KEY)));
      assertCorrupt(cursor::next);
      assertCorrupt(() -> store.check(name));
    }
    assertThat(Files.exists(file)).isEqualTo(!damage.equals("deleted"));
  }

  @Test
  void anUnfinishedFileIsDeletedAtOpenFlushAndClose() throws IOException {
    Path unfinished = file.resolveSibling("000099.blob");
    Files.write(unfinished, Arrays.copyOf(bytes, FIRST_VALUE_AT));
    try (CheckpointStore store = home.open()) {
      assertThat(unfinished).doesNotExist();
      Files.write(unfinished, new byte[0]);
      store.flush();
      assertThat(unfinished).doesNotExist();
      Files.write(unfinished, new byte[0]);
    }
    assertThat(unfinished).doesNotExist();
  }

  @Test
  void onlyAWholeFileHasAFooter() throws IOException {
    assertThat(BlobFile.hasFooter(file)).isTrue();
    for (int length : new int[] {0, 31, FIRST_VALUE_AT, bytes.length - 1}) {
      Files.write(file, Arrays.copyOf(bytes, length));
      assertThat(BlobFile.hasFooter(file)).as("%d bytes", length).isFalse();
    }
  }

  private void flip(int at, int bit) throws IOException {
    byte[] changed = bytes.clone();
    changed[at] ^= (byte) (1 << bit);
    Files.write(file, changed);
  }

  private static void assertCorrupt(ThrowingCallable read) {
    assertThatThrownBy(read).isInstanceOf(CorruptStoreException.class);
  }
}

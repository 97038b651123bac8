package io.trivet.storage.store;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A row that cannot be read is never taken for one that is not there.
final class DamagedRowsTest {
  @TempDir Path directory;

  @Test
  void severalRowsFailAsOneDoes() throws IOException {
    Path place = directory.resolve("store");
    RocksHome home =
        new RocksHome(place, RocksOptions.defaults().withCache(new BlockCache(1 << 20)));
    StoreBatch first = new StoreBatch();
    byte[] one = {1};
    byte[] two = {2};
    first.put(one, new byte[100]);
    first.put(two, new byte[100]);
    home.create(first);
    damage(place);
    try (CheckpointStore store = home.open()) {
      assertThatThrownBy(() -> store.get(one)).isInstanceOf(CorruptStoreException.class);
      assertThatThrownBy(() -> store.getAll(List.of(one, two)))
          .isInstanceOf(CorruptStoreException.class);
    }
  }

  private static void damage(Path place) throws IOException {
    try (Stream<Path> files = Files.list(place)) {
      for (Path file : files.filter(each -> each.toString().endsWith(".sst")).toList()) {
        try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
          bytes.seek(10);
          int old = bytes.read();
          bytes.seek(10);
          bytes.write(old ^ 0xff);
        }
      }
    }
  }
}

package io.trivet.it.tier;

import io.trivet.it.group.Patience;
import io.trivet.it.nemesis.Command;
import io.trivet.storage.store.CheckpointStore;
import io.trivet.storage.store.RocksHome;
import io.trivet.storage.store.RocksOptions;
import io.trivet.storage.store.StoreBatch;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A store on a volume that is too small to rewrite it. Mounting that needs root.
@Tag("nemesis")
final class FullDiskCompactionIT {
  private static final int ROWS = 10_000;

  @TempDir private Path volume;

  @BeforeEach
  void mount() {
    Command.run("mount", "-t", "tmpfs", "-o", "size=72m", "tmpfs", volume.toString());
  }

  @AfterEach
  void unmount() {
    Command.run("umount", volume.toString());
  }

  @Test
  void stubsFreeSpaceAfterACompactionHasFilledTheDisk() throws IOException {
    RocksHome home =
        new RocksHome(
            volume.resolve("store"), RocksOptions.defaults().withWriteBufferBytes(8 << 20));
    StoreBatch first = new StoreBatch();
    first.put(new byte[] {'m'}, new byte[1]);
    home.create(first);
    try (CheckpointStore store = home.open()) {
      for (int part = 0; part < 10; part++) {
        write(store, part, 10, ColdData.VALUE_BYTES);
      }
      store.compact();
      Patience.until(
          () -> "a refused compaction",
          () ->
              Files.readString(volume.resolve("store/LOG")).contains("less than")
                  && volume.toFile().getUsableSpace() > 20 << 20);

      write(store, 0, 1, 50);

      Patience.until(
          () -> "free space",
          () -> {
            Future<Boolean> done = store.compactRange(new byte[] {'e'}, new byte[] {'f'});
            Patience.until(() -> "the end of a compaction", done::isDone);
            return store.usedBytes() < 100L * ROWS;
          });
    }
  }

  private static void write(CheckpointStore store, int first, int step, int bytes)
      throws IOException {
    StoreBatch batch = new StoreBatch();
    for (int row = first; row < ROWS; row += step) {
      batch.put(
          Bytes.utf8("e" + row).array(),
          Bytes.utf8(ColdData.value(row).substring(0, bytes)).array());
    }
    store.write(batch);
    store.flush();
  }
}

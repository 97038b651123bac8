package io.trivet.server.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.storage.disk.DiskFullException;
import io.trivet.storage.member.Storage;
import io.trivet.storage.member.StorageListener;
import io.trivet.storage.member.StorageOptions;
import io.trivet.storage.time.SettableClock;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

final class ImagesTest {
  private static final String IMAGE = "glob:**/image-*";

  @Test
  void imageWhoseStandbyStaysAwayIsDeletedOnceItIsVoid(@TempDir Path folder) throws IOException {
    Random random = new Random(1);
    StorageOptions options = StorageOptions.defaults();
    try (Storage storage =
        Storage.open(folder, options, new SettableClock(), random, new StorageListener() {})) {
      storage.start(() -> 0, () -> false, Thread.ofPlatform().daemon().factory());
      Images images = new Images(storage, random, 0);
      images.open(Images.idOf(0)).close();
      images.look(Runnable::run);
      assertThat(folder).isDirectoryContaining(IMAGE);

      SomeFrames.fill(storage.log(), 1);
      storage.log().pruneBefore(0);
      images.look(Runnable::run);
      assertThat(folder).isDirectoryNotContaining(IMAGE);
    }
  }

  @Test
  @Timeout(60)
  void noneIsMadeWhileTheDiskIsShort(@TempDir Path folder) throws IOException {
    Random random = new Random(1);
    SettableClock clock = new SettableClock();
    try (Storage storage =
        Storage.open(folder, StorageOptions.defaults(), clock, random, new StorageListener() {})) {
      storage.start(() -> 0, () -> false, Thread.ofPlatform().daemon().factory());
      storage.diskReserve().bytes(Long.MAX_VALUE);
      clock.advanceMs(1_000);
      while (!storage.diskReserve().isTouched()) {
        assertThat(Thread.interrupted()).as("the time is up").isFalse();
      }

      assertThatThrownBy(() -> new Images(storage, random, Long.MAX_VALUE).open(Images.idOf(0)))
          .isInstanceOf(DiskFullException.class);
      assertThat(folder).isDirectoryNotContaining(IMAGE);
    }
  }
}

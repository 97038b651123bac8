package io.trivet.server.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.raft.NodeId;
import io.trivet.server.replication.ImageFeed;
import io.trivet.storage.disk.DiskFullException;
import io.trivet.storage.image.ImageManifest;
import io.trivet.storage.member.Storage;
import io.trivet.storage.member.StorageListener;
import io.trivet.storage.member.StorageOptions;
import io.trivet.storage.time.SettableClock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

final class ImagesTest {
  private static final String IMAGE = "glob:**/image-*";
  static final NodeId STANDBY = new NodeId("n2");
  private static final NodeId OTHER = new NodeId("n3");

  /// Of a primary with two standbys.
  static Images images(Storage storage, Random random, long maxPinnedBytes) {
    Images images = new Images(new StoredImages(storage), random, maxPinnedBytes, Runnable::run);
    images.keepOnlyFor(Set.of(STANDBY, OTHER));
    return images;
  }

  @Test
  void eachStandbyKeepsItsImageUntilItFollowsOrIsRetired(@TempDir Path folder) throws IOException {
    Random random = new Random(1);
    StorageOptions options = StorageOptions.defaults();
    try (Storage storage =
        Storage.open(folder, options, new SettableClock(), random, new StorageListener() {})) {
      storage.start(() -> 0, () -> false, Thread.ofPlatform().daemon().factory());
      Images images = images(storage, random, Long.MAX_VALUE);
      ImageFeed first = images.open(STANDBY, Images.idOf(0));
      UUID id = Images.idOf(ImageManifest.decode(ByteBuffer.wrap(first.manifest().array())).id());
      images.open(OTHER, Images.idOf(0)).close();

      images.release(OTHER);
      assertThat(images.open(STANDBY, id)).isSameAs(first);

      images.keepOnlyFor(Set.of(OTHER));
      assertThat(folder).isDirectoryNotContaining(IMAGE);
      assertThatThrownBy(() -> images.open(STANDBY, id)).hasMessageContaining("no longer");
      assertThat(folder).isDirectoryNotContaining(IMAGE);
    }
  }

  @Test
  void imageWhoseStandbyStaysAwayIsDeletedOnceItIsVoid(@TempDir Path folder) throws IOException {
    Random random = new Random(1);
    StorageOptions options = StorageOptions.defaults();
    try (Storage storage =
        Storage.open(folder, options, new SettableClock(), random, new StorageListener() {})) {
      storage.start(() -> 0, () -> false, Thread.ofPlatform().daemon().factory());
      Images images = images(storage, random, 0);
      images.open(STANDBY, Images.idOf(0)).close();
      images.keepOnlyFor(Set.of(STANDBY));
      assertThat(folder).isDirectoryContaining(IMAGE);

      SomeFrames.fill(storage.log(), 1);
      storage.log().pruneBefore(0);
      images.keepOnlyFor(Set.of(STANDBY));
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

      assertThatThrownBy(
              () -> images(storage, random, Long.MAX_VALUE).open(STANDBY, Images.idOf(0)))
          .isInstanceOf(DiskFullException.class);
      assertThat(folder).isDirectoryNotContaining(IMAGE);
    }
  }
}

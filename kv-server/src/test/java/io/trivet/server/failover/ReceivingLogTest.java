package io.trivet.server.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.disk.SimDisk;
import io.trivet.storage.frame.FrameWriter;
import io.trivet.storage.log.SyncPolicy;
import io.trivet.storage.member.SimStorage;
import io.trivet.storage.member.SimStore;
import io.trivet.storage.member.Storage;
import io.trivet.storage.member.StorageListener;
import io.trivet.storage.member.StorageOptions;
import io.trivet.storage.store.CheckpointStore;
import io.trivet.storage.store.HighestVersion;
import io.trivet.storage.store.RocksHome;
import io.trivet.storage.store.StoreBatch;
import io.trivet.storage.time.SettableClock;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Random;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What a primary sends finds its place in the log, whatever this node had begun before.
final class ReceivingLogTest {
  private static final int FRAME_BYTES = 40;

  private Storage storage;
  private ReceivingLog received;

  @BeforeEach
  void open() throws IOException {
    storage =
        SimStorage.recover(
            new SimDisk(new SplittableRandom(1)),
            new SimStore(new SplittableRandom(2)),
            StorageOptions.defaults(),
            new SettableClock(),
            new Random(3),
            new StorageListener() {});
    received = new ReceivingLog(storage);
  }

  @AfterEach
  void close() throws IOException {
    received.close();
    storage.close();
  }

  /// Such a node was appointed with less of epoch 4 than the other had, and died before it wrote
  /// anything; the other, appointed after it, never heard of epoch 5.
  @Test
  void takesFramesOlderThanAnEpochInWhichThisNodeWroteNothing() throws IOException {
    received.openAt(0);
    take(0, 4);
    received.close();
    storage.log().openEpoch(5);

    received.openAt(FRAME_BYTES);
    take(FRAME_BYTES, 4);
    take(2 * FRAME_BYTES, 6);

    assertThat(storage.log().epochs().epochOfFrameAt(FRAME_BYTES)).isEqualTo(4);
    assertThat(storage.log().lastEpoch()).isEqualTo(6);
  }

  /// What waited for the disk would be cut off as something that the primary lacks.
  @Test
  void whatCameInIsPartOfTheLineageThatIsCompared() throws IOException {
    storage.log().setSyncPolicy(SyncPolicy.ALWAYS);
    received.openAt(0);
    take(0, 4);
    assertThat(Lineages.of(storage.log()).endSequence()).isZero();
    received.settle();
    assertThat(Lineages.of(storage.log()).endSequence()).isEqualTo(FRAME_BYTES);
  }

  /// The log goes on behind what the checkpoint shows, and has no word of the frames before that.
  @Test
  void doesNotGoOnWhereAForcedStartLeftAGap(@TempDir Path folder) throws IOException {
    StorageOptions options = StorageOptions.defaults();
    open(folder, options).close();
    try (CheckpointStore store =
        new RocksHome(folder.resolve("checkpoint"), options.rocks()).open()) {
      StoreBatch batch = new StoreBatch();
      HighestVersion.write(batch, 4 * FRAME_BYTES);
      store.write(batch);
      store.flush();
    }
    try (Storage cut = open(folder, options.withLog(options.log().withForceTruncate(true)))) {
      long end = cut.log().appendedSequence();
      assertThat(end).isEqualTo(4 * FRAME_BYTES + 1);
      assertThat(cut.log().recovery().isDamaged()).isTrue();
      assertThat(new ReceivingLog(cut).mayGoOnAt(end)).isFalse();
      cut.log().lossIsKnown();
      cut.start(() -> 0, () -> false, Thread.ofPlatform().daemon().factory());
    }
    try (Storage next = open(folder, options)) {
      assertThat(new ReceivingLog(next).mayGoOnAt(4 * FRAME_BYTES + 1)).as("next start").isFalse();
      assertThat(next.log().recovery().isDamaged()).isFalse();
      assertThat(next.log().appendedSequence()).isEqualTo(4 * FRAME_BYTES + 1);

      next.beginEpoch(next.nextEpoch());
      assertThat(new ReceivingLog(next).mayGoOnAt(4 * FRAME_BYTES + 1)).as("was primary").isTrue();
    }
    assertThat(received.mayGoOnAt(0)).isTrue();
  }

  private static Storage open(Path folder, StorageOptions options) throws IOException {
    return Storage.open(
        folder, options, new SettableClock(), new SplittableRandom(1), new StorageListener() {});
  }

  /// Gives it a frame, which it may take only after the frame's epoch has begun.
  private void take(long start, int epoch) throws IOException {
    try (FrameWriter frame = new FrameWriter()) {
      frame.begin(Long.BYTES);
      frame.putLong(start);
      frame.sum();
      frame.seal(start, epoch, 0, start);
      if (received.take(frame.address(), frame.frameBytes()) == 0) {
        received.beginNextEpoch();
        assertThat(received.take(frame.address(), frame.frameBytes())).isEqualTo(FRAME_BYTES);
      }
    }
  }
}

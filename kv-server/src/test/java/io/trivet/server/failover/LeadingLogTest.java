package io.trivet.server.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.trivet.server.commit.CommitWatermark;
import io.trivet.server.commit.ReleasePermit;
import io.trivet.server.receipt.ReceiptLog;
import io.trivet.server.replication.LogFeed;
import io.trivet.storage.checkpoint.CheckpointReport;
import io.trivet.storage.image.ImageManifest;
import io.trivet.storage.log.LogOptions;
import io.trivet.storage.member.Storage;
import io.trivet.storage.member.StorageListener;
import io.trivet.storage.member.StorageOptions;
import io.trivet.storage.time.SettableClock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A standby gets past what the primary cannot read of its own log (I37).
final class LeadingLogTest implements StorageListener {
  private static final int SEGMENT_BYTES = 1 << 16;
  private static final LogOptions SMALL =
      LogOptions.defaults().withSegmentBytes(SEGMENT_BYTES).withRingBytes(SEGMENT_BYTES);

  private final Random random = new Random(1);
  private final CompletableFuture<CheckpointReport> checkpoint = new CompletableFuture<>();
  private final CompletableFuture<Boolean> threadsMayRun =
      new CompletableFuture<Boolean>().completeOnTimeout(false, 1, TimeUnit.MINUTES);

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void damagedSegmentIsPassedByAnImage(boolean isGone, @TempDir Path folder) throws IOException {
    StorageOptions options = StorageOptions.defaults().withLog(SMALL);
    try (Storage storage = Storage.open(folder, options, new SettableClock(), random, this)) {
      SomeFrames.fill(storage.log(), 4 * SEGMENT_BYTES);
      storage.beginEpoch(2);
      long end = storage.log().flush();
      storage.start(() -> end, () -> false, this::heldThread);
      CommitWatermark watermark = new CommitWatermark(end, ReleasePermit.ALWAYS);
      Images images = ImagesTest.images(storage, random, Long.MAX_VALUE);
      LeadingLog log =
          new LeadingLog(2, storage, watermark, images, new ReceiptLog(2, () -> 0), () -> true);
      damageSecondSegment(folder, isGone);

      try (LogFeed feed = log.feed(0)) {
        long reached = feed.read(end);
        assertThatIOException().isThrownBy(() -> feed.read(end));
        assertThat(log.firstSequence()).isGreaterThan(reached);
      }
      assertThatIOException().isThrownBy(() -> log.image(ImagesTest.STANDBY, Images.idOf(0)));
      threadsMayRun.complete(true);
      assertThat(checkpoint).succeedsWithin(Duration.ofMinutes(1));
      ByteBuffer manifest =
          ByteBuffer.wrap(log.image(ImagesTest.STANDBY, Images.idOf(0)).manifest().array());
      assertThat(ImageManifest.decode(manifest).redoSequence()).isEqualTo(end);
      images.release(ImagesTest.STANDBY);
    }
  }

  /// Finding the corruption requests a checkpoint, which must not overtake the first full resync.
  private Thread heldThread(Runnable work) {
    return Thread.ofPlatform()
        .daemon()
        .unstarted(() -> {
          var _ = threadsMayRun.join();
          work.run();
        });
  }

  @Override
  public void checkpointed(CheckpointReport report) {
    checkpoint.complete(report);
  }

  private static void damageSecondSegment(Path folder, boolean isGone) throws IOException {
    try (Stream<Path> files = Files.list(folder.resolve("wal"))) {
      Path second = files.filter(file -> file.toString().endsWith(".wal")).sorted().toList().get(1);
      if (isGone) {
        Files.delete(second);
      } else {
        Files.write(second, new byte[SEGMENT_BYTES]);
      }
    }
  }
}

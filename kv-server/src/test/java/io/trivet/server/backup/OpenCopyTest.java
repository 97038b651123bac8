package io.trivet.server.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.commit.ReleasePermit;
import io.trivet.storage.digest.Verification;
import io.trivet.storage.member.Storage;
import io.trivet.storage.member.StorageListener;
import io.trivet.storage.member.StorageOptions;
import io.trivet.storage.time.Clock;
import io.trivet.storage.time.SystemClock;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
final class OpenCopyTest {

  @Test
  void digestsWaitBehindAVerificationForAsLongAsThatMoves(@TempDir Path folder) throws IOException {
    try (Storage storage =
        Storage.open(
            folder,
            StorageOptions.defaults(),
            new SystemClock(),
            new Random(1),
            new StorageListener() {})) {
      storage.beginEpoch(storage.nextEpoch());
      storage.start(
          storage.log()::writtenSequence, () -> true, Thread.ofPlatform().daemon().factory());
      Clock clock = new SlowDigests(storage);
      Primacy primacy = new Primacy(storage, null, ReleasePermit.ALWAYS, () -> true, clock);
      OpenCopy copy = new OpenCopy(1, null, primacy);
      Verification ahead = storage.verify(0, 2_000);
      long keys = copy.digest(0, 0);
      assertThat(keys).as("the client hears of it in time").isEqualTo(OpenCopy.STILL_WAITING);
      while (keys == OpenCopy.STILL_WAITING) {
        keys = copy.digest(0, 0);
      }
      assertThat(keys).isZero();
      assertThat(ahead.isDone()).isTrue();
    }
  }

  /// Whenever it finds new digests, they have taken 40 seconds.
  private static final class SlowDigests implements Clock {
    private final Storage storage;
    private long seenProgress;
    private long nowNs;

    SlowDigests(Storage storage) {
      this.storage = storage;
    }

    @Override
    public long wallMs() {
      return 0;
    }

    @Override
    public long monotonicNs() {
      long progress = storage.digestProgress();
      if (progress != seenProgress) {
        seenProgress = progress;
        nowNs += TimeUnit.SECONDS.toNanos(40);
      }
      return nowNs;
    }
  }
}

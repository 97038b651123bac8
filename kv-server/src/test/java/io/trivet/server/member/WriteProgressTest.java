package io.trivet.server.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.commit.CommitWatermark;
import io.trivet.server.commit.ReleasePermit;
import io.trivet.server.commit.WriteStalls;
import io.trivet.storage.disk.SimDisk;
import io.trivet.storage.member.SimStorage;
import io.trivet.storage.member.SimStore;
import io.trivet.storage.member.Storage;
import io.trivet.storage.member.StorageListener;
import io.trivet.storage.member.StorageOptions;
import io.trivet.storage.time.SettableClock;
import java.io.IOException;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// A primary is reported when its writes wait without progress, and only then.
final class WriteProgressTest {
  private final Random random = new Random(1);
  private final SettableClock clock = new SettableClock();
  private final WriteStalls stalls = new WriteStalls(clock::monotonicNs);
  private final CommitWatermark watermark = new CommitWatermark(0, ReleasePermit.ALWAYS);
  private final Storage storage;
  private final WriteProgress progress;
  private boolean mayWrite = true;

  WriteProgressTest() throws IOException {
    storage =
        SimStorage.recover(
            new SimDisk(random),
            new SimStore(random),
            StorageOptions.defaults(),
            clock,
            random,
            new StorageListener() {});
    storage.beginEpoch(1);
    watermark.advance(storage.log().appendedSequence());
    progress = new WriteProgress(storage, watermark, () -> mayWrite, stalls);
  }

  @AfterEach
  void close() throws IOException {
    storage.close();
  }

  @Test
  void aWriteThatIsNotCommittedIsReportedUntilItIs() {
    assertThat(reasonAfter(100)).as("idle").isEmpty();
    long sequence = storage.appendEmptyFrame(1);
    assertThat(reasonAfter(8)).isEmpty();
    assertThat(reasonAfter(6)).contains("not committed");
    watermark.advance(sequence);
    assertThat(reasonAfter(2)).isEmpty();
  }

  @Test
  void aBacklogThatAdvancesIsNotReported() {
    for (int i = 0; i < 20; i++) {
      watermark.advance(storage.log().appendedSequence());
      storage.appendEmptyFrame(1);
      assertThat(reasonAfter(8)).isEmpty();
    }
  }

  @Test
  void aStandbyOrAPausedPrimaryIsNotReported() {
    mayWrite = false;
    storage.appendEmptyFrame(1);
    assertThat(reasonAfter(100)).isEmpty();
  }

  @Test
  void aWaitForMemoryIsReportedAfterAMinute() {
    storage.evictor().maxBytes(1 << 20);
    storage.keyspace().addHeapBytes(2 << 20);
    storage.awaitMemory(1, false, _ -> {});
    assertThat(reasonAfter(50)).isEmpty();
    assertThat(reasonAfter(20)).contains("free memory");
  }

  private String reasonAfter(int seconds) {
    for (int ms = 0; ms < 1000 * seconds; ms += WriteProgress.SAMPLE_MS) {
      clock.advanceMs(WriteProgress.SAMPLE_MS);
      progress.sample();
    }
    return stalls.reason();
  }
}

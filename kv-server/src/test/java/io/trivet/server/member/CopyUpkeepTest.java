package io.trivet.server.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.CommitPolicy;
import io.trivet.raft.ConfigVersion;
import io.trivet.raft.GroupConfig;
import io.trivet.raft.InSyncSet;
import io.trivet.raft.Incarnation;
import io.trivet.raft.LogPosition;
import io.trivet.raft.Member;
import io.trivet.raft.NodeId;
import io.trivet.server.failover.CopyHealth;
import io.trivet.storage.member.CorruptCopy;
import io.trivet.storage.member.Storage;
import io.trivet.storage.member.StorageListener;
import io.trivet.storage.member.StorageOptions;
import io.trivet.storage.time.SettableClock;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The pace of the scrub, on a clock that moves only while it waits. A clean pass shows by clearing
/// a finding.
final class CopyUpkeepTest {
  private static final long GIVES_UP_S = 10_000;

  private final SettableClock clock = new SettableClock();
  private final CopyHealth health = new CopyHealth("");

  @TempDir Path folder;

  /// An empty checkpoint has a table and a MANIFEST of a kilobyte or two together.
  @Test
  void passTakesAsLongAsTheRateAsks() throws IOException {
    assertThat(secondsToACleanPass(1 << 20)).isBetween(10L, 11L);
    assertThat(secondsToACleanPass(10)).isBetween(100L, 1_000L);
  }

  @Test
  void rateOfZeroTurnsItOff() throws IOException {
    assertThat(secondsToACleanPass(0)).isEqualTo(GIVES_UP_S);
  }

  @Test
  void requestedPassBeginsAtOnceAndOneThatBeganEarlierDoesNotCount() throws IOException {
    try (Storage storage = open()) {
      CopyUpkeep upkeep = new CopyUpkeep(storage, health, folder, () -> 1 << 20, () -> null, clock);
      long beganNs = clock.monotonicNs();
      health.requestScrub();
      clock.advanceNs(upkeep.step());
      assertThat(health.isScrubDue()).isFalse();
      health.requestScrub();
      for (int i = 0; i < 50 && health.isScrubDue(); i++) {
        clock.advanceNs(upkeep.step());
        assertThat(health.awaitsScrub()).isTrue();
      }
      for (int i = 0; i < 50 && health.awaitsScrub(); i++) {
        clock.advanceNs(upkeep.step());
      }
      assertThat(health.awaitsScrub()).isFalse();
      assertThat(clock.monotonicNs() - beganNs).isLessThan(TimeUnit.SECONDS.toNanos(2));
    }
  }

  @Test
  void copyFromBeforeAForcedEpochIsKeptOnceTheMemberIsInSync() throws IOException {
    open().close();
    CorruptCopy.setAside(folder);
    NodeId self = new NodeId("n1");
    Member member = new Member(self, new Incarnation(new UUID(1, 1), new UUID(2, 2)));
    GroupConfig forced =
        new GroupConfig(
            new ConfigVersion(2, 9),
            self,
            false,
            new InSyncSet(List.of(member)),
            CommitPolicy.DEFAULT,
            LogPosition.START,
            2);
    try (Storage storage = open()) {
      long _ = new CopyUpkeep(storage, health, folder, () -> 0, () -> forced, clock).step();
    }
    assertThat(folder.resolve("corrupt-before-epoch-2/checkpoint")).isDirectory();
  }

  private Storage open() throws IOException {
    return Storage.open(
        folder,
        StorageOptions.defaults(),
        clock,
        new SplittableRandom(1),
        new StorageListener() {});
  }

  private long secondsToACleanPass(long bytesPerSecond) throws IOException {
    health.found(new IOException("a read failed once"));
    try (Storage storage = open()) {
      CopyUpkeep upkeep =
          new CopyUpkeep(storage, health, folder, () -> bytesPerSecond, () -> null, clock);
      long waitedNs = 0;
      while (health.state() != CopyHealth.State.SOUND
          && waitedNs < TimeUnit.SECONDS.toNanos(GIVES_UP_S)) {
        long waitNs = upkeep.step();
        clock.advanceNs(waitNs);
        waitedNs += waitNs;
      }
      return TimeUnit.NANOSECONDS.toSeconds(waitedNs);
    }
  }
}

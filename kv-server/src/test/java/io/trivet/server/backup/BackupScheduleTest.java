package io.trivet.server.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.repository.BackupManifest;
import io.trivet.storage.repository.FrameMark;
import io.trivet.storage.repository.History;
import io.trivet.storage.repository.MemoryStore;
import io.trivet.storage.repository.Repository;
import io.trivet.storage.time.SettableClock;
import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/// An hourly schedule that keeps three backups.
final class BackupScheduleTest {
  private static final long MINUTE_MS = 60_000;

  private final SettableClock clock = new SettableClock();
  private final SplittableRandom random = new SplittableRandom(1);
  private final Repository repository = new Repository(new MemoryStore());
  private BackupSchedule.Role role = BackupSchedule.Role.ACTIVE;
  private BackupSchedule schedule = schedule(3);
  private boolean isFailing;
  private int attempts;

  @Test
  void backsUpAtOnceAndThenHourlyAcrossRestarts() throws IOException {
    assertThat(attemptsIn(1)).isOne();
    schedule = schedule(3);
    assertThat(attemptsIn(59)).isZero();
    assertThat(attemptsIn(300)).isEqualTo(5);
    assertThat(repository.backups()).hasSize(3);

    schedule = schedule(0);
    assertThat(attemptsIn(120)).isEqualTo(2);
    assertThat(repository.backups()).hasSize(5);
  }

  @Test
  void eachGapStartsOneBackupThatDisplacesNoRecentOne() throws IOException {
    assertThat(attemptsIn(5)).isOne();
    for (int gap = 0; gap < 5; gap++) {
      long nowMs = clock.wallMs();
      repository
          .archive()
          .publish(
              new History(
                  History.newId(2, nowMs, random),
                  nowMs,
                  nowMs,
                  new FrameMark(0, 1, 1, 0, nowMs),
                  List.of()));
      assertThat(attemptsIn(5)).isOne();
    }
    assertThat(repository.backups()).hasSize(6);
  }

  @Test
  void failuresBackOffAndPruneNothing() throws IOException {
    assertThat(attemptsIn(180)).isEqualTo(3);
    isFailing = true;
    assertThat(attemptsIn(60)).isEqualTo(6);
    assertThat(attemptsIn(600)).isEqualTo(10);
    assertThat(schedule.failures()).isEqualTo(16);
    assertThat(repository.backups()).hasSize(3);
  }

  @Test
  void restoredMemberTakesOverOnlyAfterItsOriginalHasStopped() throws IOException {
    role = BackupSchedule.Role.IDLE;
    assertThat(attemptsIn(5)).isZero();
    role = BackupSchedule.Role.RESTORED;
    for (int hour = 0; hour < 3; hour++) {
      commit(clock.wallMs());
      assertThat(attemptsIn(70)).isZero();
    }
    assertThat(attemptsIn(60)).isOne();
  }

  @Test
  void corruptOrFutureBackupDoesNotSuspendTheSchedule() throws IOException {
    commit(clock.wallMs() + 10_000 * MINUTE_MS);
    repository.store().put("backups/" + Repository.newId(1_000, random), new byte[1]);

    assertThat(attemptsIn(120)).isEqualTo(2);
    assertThat(schedule.failures()).as("of pruning").isEqualTo(2);
  }

  private BackupSchedule schedule(int keep) {
    return new BackupSchedule(
        repository::store, _ -> backUp(), () -> role, 60 * MINUTE_MS, keep, clock);
  }

  private BackupManifest backUp() throws IOException {
    attempts++;
    if (isFailing) {
      throw new IOException("no primary");
    }
    return commit(clock.wallMs());
  }

  private BackupManifest commit(long timeMs) throws IOException {
    var backup =
        new BackupManifest(Repository.newId(timeMs, random), "", timeMs, "", false, List.of());
    repository.commit(backup);
    return backup;
  }

  private int attemptsIn(int minutes) {
    attempts = 0;
    for (int minute = 0; minute < minutes; minute++) {
      schedule.tick();
      clock.advanceMs(MINUTE_MS);
    }
    return attempts;
  }
}

package io.trivet.server.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.backup.ScheduleGuard.Position;
import io.trivet.server.backup.ScheduleGuard.Restore;
import io.trivet.storage.image.ImageManifest;
import io.trivet.storage.log.EpochTable;
import io.trivet.storage.object.Chunk;
import io.trivet.storage.repository.BackupManifest;
import io.trivet.storage.repository.FrameMark;
import io.trivet.storage.repository.History;
import io.trivet.storage.repository.MemoryStore;
import io.trivet.storage.repository.Repository;
import io.trivet.storage.repository.RepositoryLock;
import io.trivet.storage.time.SettableClock;
import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// An hourly schedule that keeps three backups.
final class BackupScheduleTest {
  private static final long MINUTE_MS = 60_000;

  private final SettableClock clock = new SettableClock();
  private final SplittableRandom random = new SplittableRandom(1);
  private final MemoryStore directory = new MemoryStore();
  private final SimMember member = new SimMember();
  private Repository repository = new Repository(new MemoryStore());
  private String place = "/backups";
  private BackupSchedule schedule = schedule(3);
  private boolean isFailing;
  private int attempts;
  private long skewMs;

  BackupScheduleTest() throws IOException {}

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
  void failuresBackOffAndDeleteOnlyTheirChunks() throws IOException {
    assertThat(attemptsIn(180)).isEqualTo(3);
    isFailing = true;
    assertThat(attemptsIn(60)).isEqualTo(6);
    assertThat(attemptsIn(600)).isEqualTo(10);
    assertThat(schedule.failures()).isEqualTo(16);
    assertThat(repository.chunks().keySet())
        .containsExactlyInAnyOrderElementsOf(
            repository.backups().stream().flatMap(each -> each.chunks().stream()).toList());
    assertThat(repository.backups()).hasSize(3);
  }

  @Test
  void chunksOfAFailedFirstBackupStayForOneRetryAndDuringAnotherBackup() throws IOException {
    schedule = schedule(0);
    isFailing = true;
    assertThat(attemptsIn(1)).isOne();
    try (RepositoryLock _ =
        RepositoryLock.take(repository.store(), RepositoryLock.Purpose.BACKUP, clock, random)) {
      assertThat(attemptsIn(1)).isOne();
    }
    assertThat(repository.chunks()).hasSize(2);
    assertThat(attemptsIn(2)).isOne();
    assertThat(repository.chunks()).isEmpty();
  }

  @Test
  void restoredMemberWaitsForAManualBackupIntoThisRepository() throws IOException {
    member.lastBackupMs = commit(clock.wallMs()).timeMs() + 1; // into another repository
    member.restore = Restore.UNCONFIRMED;
    assertThat(attemptsIn(600)).isZero();
    assertThat(schedule.failures()).isPositive();

    backUp();
    assertThat(attemptsIn(1)).isZero();
    member.lastBackupMs = clock.wallMs();
    schedule = schedule(3);
    assertThat(attemptsIn(120)).isEqualTo(2);
    assertThat(schedule.failures()).isZero();
  }

  @Test
  void restoredStandbyNoticesABackupAndTakesNone() throws IOException {
    member.isActive = false;
    member.restore = Restore.UNCONFIRMED;
    backUp();
    assertThat(attemptsIn(120)).isZero();
    assertThat(member.restore).isEqualTo(Restore.NONE);
  }

  @Test
  void restoredMemberUsesAnEmptyRepository() {
    member.restore = Restore.UNCONFIRMED;
    assertThat(attemptsIn(120)).isEqualTo(2);
    assertThat(member.restore).isEqualTo(Restore.NONE);
  }

  @ParameterizedTest
  @CsvSource({"2, 0, 99, false", "2, 0, 500, true", "1, 0, 500, false", "3, 99, 500, false"})
  void emptiedDataWaitsForAManualBackupEvenAfterGrowthAndFailover(
      int epoch, long epochStart, long sequence, boolean isNew) throws IOException {
    commit(clock.wallMs());
    member.position = new Position(epoch, epochStart, sequence, isNew);
    assertThat(attemptsIn(120)).isZero();
    member.position = new Position(9, 900, 1_000, true);
    schedule = schedule(3);
    assertThat(attemptsIn(120)).isZero();
    assertThat(schedule.failures()).isPositive();

    backUp();
    assertThat(attemptsIn(61)).isOne();
    assertThat(repository.store().list("holds")).isEmpty();
  }

  @Test
  void restoredDataIsBackedUpAtOnce() throws IOException {
    commit(clock.wallMs() - MINUTE_MS);
    member.restore = Restore.REPLACES_ORIGINAL;
    assertThat(attemptsIn(10)).isOne();
  }

  @Test
  void restoreThatOwnsTheArchiveEndsASuspension() throws IOException {
    commit(clock.wallMs());
    member.position = new Position(1, 0, 50, true);
    assertThat(attemptsIn(120)).isZero();
    member.restore = Restore.REPLACES_ORIGINAL;
    assertThat(attemptsIn(60)).isOne();
  }

  @ParameterizedTest
  @CsvSource({"REPLACES_ORIGINAL, true", "UNCONFIRMED, true", "UNCONFIRMED, false"})
  void backupsFromBeforeARestoreStayForAWeekAcrossFailovers(Restore restore, boolean isPrimary)
      throws IOException {
    assertThat(attemptsIn(180)).isEqualTo(3);
    List<String> before = List.copyOf(repository.timesMs().keySet());
    member.lastBackupMs = 0;
    member.restore = restore;
    member.isActive = isPrimary;
    schedule = schedule(3);
    if (restore == Restore.UNCONFIRMED) {
      schedule.tick();
      assertThat(repository.store().list("restores")).as("of a trial").isEmpty();
      backUp();
    }
    schedule.tick();

    member.restore = Restore.NONE;
    member.isActive = true;
    schedule = schedule(3);
    clock.advanceMs((7 * 24 - 10) * 60 * MINUTE_MS);
    assertThat(attemptsIn(600)).isEqualTo(10);
    assertThat(repository.timesMs().keySet()).containsAll(before).hasSize(6);
    assertThat(attemptsIn(120)).isEqualTo(2);
    assertThat(repository.backups()).hasSize(3);
    assertThat(repository.store().list("restores")).isEmpty();
  }

  @Test
  void leftoverLockFailsPruningOnlyIfItPersists() throws IOException {
    for (int hour = 0; hour < 3; hour++) {
      assertThat(schedule.failures()).isZero();
      var _ = RepositoryLock.take(repository.store(), RepositoryLock.Purpose.BACKUP, clock, random);
      assertThat(attemptsIn(60)).isOne();
    }
    assertThat(schedule.error()).startsWith("cannot prune: a backup is running");
    assertThat(attemptsIn(60)).isOne();
    assertThat(schedule.error()).isEmpty();
    assertThat(repository.backups()).hasSize(3);
  }

  @Test
  void errorLastsUntilABackupSucceeds() {
    isFailing = true;
    assertThat(attemptsIn(1)).isOne();
    assertThat(schedule.error()).isEqualTo("no primary");
    isFailing = false;
    assertThat(attemptsIn(1)).isOne();
    assertThat(schedule.error()).isEmpty();
  }

  @Test
  void promotedReplacementContinuesTheSchedule() throws IOException {
    commit(clock.wallMs());
    member.position = new Position(3, 100, 100, true);
    assertThat(attemptsIn(61)).isOne();
  }

  @ParameterizedTest
  @ValueSource(ints = {5, 200, 10_000})
  void fastClockOfAnotherPrimaryChangesNeitherIntervalNorRetention(int minutes) throws IOException {
    for (int burst = 0; burst < 5; burst++) {
      backUp();
      clock.advanceMs(MINUTE_MS);
    }
    skewMs = minutes * MINUTE_MS;
    assertThat(attemptsIn(120)).isEqualTo(2);
    assertThat(repository.backups()).hasSize(7);
    assertThat(attemptsIn(600)).isEqualTo(10);
    skewMs = 0;
    assertThat(attemptsIn(600)).isEqualTo(10);
    assertThat(schedule.failures()).isZero();
  }

  @Test
  void corruptOrFutureBackupDoesNotSuspendTheSchedule() throws IOException {
    commit(clock.wallMs() + 10_000 * MINUTE_MS);
    repository.store().put("backups/" + Repository.newId(1_000, random), new byte[1]);

    assertThat(attemptsIn(120)).isEqualTo(2);
    assertThat(schedule.failures()).as("of pruning").isEqualTo(2);
  }

  @ParameterizedTest
  @CsvSource({"true, true", "true, false", "false, true"})
  void emptiedDirectoryGetsNoBackupForTenMinutes(boolean wasPrimary, boolean restarts)
      throws IOException {
    member.isActive = wasPrimary;
    backUp();
    assertThat(attemptsIn(1)).isZero();
    member.isActive = true;
    for (int outage = 0; outage < 2; outage++) {
      repository = new Repository(new MemoryStore());
      schedule = restarts ? schedule(3) : schedule;
      assertThat(attemptsIn(10)).isZero();
      assertThat(schedule.error()).contains("mounted");
      assertThat(attemptsIn(1)).isOne();
    }
  }

  @Test
  void anotherDirectoryAndAnEmptiedBucketAreUsedAtOnce() throws IOException {
    for (String next : List.of("/backups", "/other", "s3://bucket", "s3://bucket")) {
      place = next;
      repository = new Repository(new MemoryStore());
      schedule = schedule(3);
      assertThat(attemptsIn(1)).isOne();
    }
  }

  private BackupSchedule schedule(int keep) throws IOException {
    return new BackupSchedule(
        () -> repository.store(),
        new KnownRepository(directory, place),
        _ -> backUp(),
        member,
        60 * MINUTE_MS,
        keep,
        clock);
  }

  private BackupManifest backUp() throws IOException {
    attempts++;
    if (isFailing) {
      putChunk();
      throw new IOException("no primary");
    }
    member.lastBackupMs = clock.wallMs() + skewMs;
    if (member.restore == Restore.REPLACES_ORIGINAL) {
      member.restore = Restore.NONE;
    }

    return commit(member.lastBackupMs);
  }

  private Chunk putChunk() throws IOException {
    byte[] bytes = new byte[8];
    random.nextBytes(bytes);
    repository.put(Chunk.of(bytes), bytes);
    return Chunk.of(bytes);
  }

  private BackupManifest commit(long timeMs) throws IOException {
    long end = member.position.sequence();
    var shard =
        new BackupManifest.Shard(
            0,
            new ImageManifest(1, 0, 0, 0, EpochTable.empty(), List.of()),
            List.of(),
            List.of(putChunk()),
            end,
            new FrameMark(0, end, member.position.epoch(), 0, timeMs),
            null);
    var backup =
        new BackupManifest(Repository.newId(timeMs, random), "", timeMs, "", false, List.of(shard));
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

  private static final class SimMember implements ScheduleGuard.Member {
    boolean isActive = true;
    long lastBackupMs;
    Position position = new Position(2, 0, 100, false);
    Restore restore = Restore.NONE;

    @Override
    public boolean isActive() {
      return isActive;
    }

    @Override
    public long lastBackupMs() {
      return lastBackupMs;
    }

    @Override
    public Position position() {
      return position;
    }

    @Override
    public boolean isRestored() {
      return restore != Restore.NONE;
    }

    @Override
    public Restore restore() {
      return restore;
    }

    @Override
    public void confirmRestore() {
      restore = Restore.NONE;
    }
  }
}

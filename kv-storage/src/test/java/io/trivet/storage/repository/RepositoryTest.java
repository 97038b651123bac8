package io.trivet.storage.repository;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.storage.frame.FrameDescriptor;
import io.trivet.storage.image.ImageFile;
import io.trivet.storage.image.ImageManifest;
import io.trivet.storage.log.EpochTable;
import io.trivet.storage.object.Chunk;
import io.trivet.storage.object.RepositoryException;
import io.trivet.storage.time.SettableClock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What is chosen, read and pruned of a repository, with logs whose `n`th frame ends at `100 n` and
/// is of the millisecond `10 n`.
class RepositoryTest {
  private static final int FRAME_BYTES = 100;

  private final SplittableRandom random = new SplittableRandom(1);
  private final SettableClock clock = new SettableClock(1_000_000);
  private final MemoryStore store = new MemoryStore();
  private final Repository repository = new Repository(store);
  private final byte[] log = frames(new byte[0], 20);

  @Test
  void manifestOfTheFirstFormatIsReadAndWrittenAlike() throws IOException {
    ImageManifest image =
        new ImageManifest(7, 100, 1, 200, EpochTable.empty(), List.of(new ImageFile("CURRENT", 0)));
    FrameMark last = new FrameMark(200, 300, 1, -2, 30);
    List<Chunk> chunks = List.of(Chunk.of(new byte[0]));
    BackupManifest backup =
        new BackupManifest(
            "id",
            "",
            30,
            "map\n",
            true,
            List.of(
                new BackupManifest.Shard(2, image, List.of(List.of()), chunks, 300, last, null)));
    String text =
        """
        trivet-backup 1
        time 1970-01-01T00:00:00.030Z
        digests yes
        map bWFwCg==
        shard 2
        sequence 300
        frame 200:300:1:fffffffe:30
        image AQAAAAcAAAAAAAAAZAAAAAAAAAABAAAAyAAAAAAAAAAAAAAAAQAAAAcAQ1VSUkVOVAAAAAAAAAAA
        file CURRENT
        log e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
        sha256 2ea190394ada9583cd1f946c669f78f60b2f2b7a9093e16ac97a40f278b15916
        """;

    assertThat(new String(backup.encode(), StandardCharsets.UTF_8)).isEqualTo(text);
    assertThat(decode(text)).isEqualTo(backup);
  }

  @Test
  void everyChangedByteOfAManifestIsNoticed() throws IOException {
    byte[] bytes = backup(log, 3).encode();
    for (int i = 0; i < bytes.length; i++) {
      byte[] changed = bytes.clone();
      changed[i] ^= (byte) (1 << random.nextInt(8));
      byte[] shorter = Arrays.copyOf(bytes, i);
      assertThatThrownBy(() -> BackupManifest.decode("", "", changed))
          .hasMessageContaining("corrupt");
      assertThatThrownBy(() -> BackupManifest.decode("", "", shorter))
          .hasMessageContaining("corrupt");
    }
  }

  @Test
  void newerFormatIsRefused() {
    String body = "trivet-backup 3\n";
    String sum = Chunk.of(body.getBytes(StandardCharsets.UTF_8)).sha256();
    assertThatThrownBy(() -> decode(body + "sha256 " + sum + "\n"))
        .hasMessageContaining("format 3");
  }

  @Test
  void partsOfAnySizeThatOverlapGiveTheLogUpToEveryMoment() throws IOException {
    backup(log, 3);
    History history = history(log, 0, 999);
    for (int from = 0; from < log.length; ) {
      int to = Math.min(log.length, from + random.nextInt(1, 250));
      part(history, log, Math.max(0, from - random.nextInt(80)), to);
      from = to;
    }
    for (int frames = 3; frames <= 20; frames++) {
      byte[] expected = Arrays.copyOf(log, frames * FRAME_BYTES);
      long sequence = Math.min(log.length, expected.length + random.nextInt(FRAME_BYTES));
      assertThat(replayed(new Moment.AtTime(frames * 10 + random.nextInt(10)))).isEqualTo(expected);
      assertThat(replayed(new Moment.AtSequence(sequence))).isEqualTo(expected);
    }
    assertThat(replayed(new Moment.Latest())).isEqualTo(log);
    assertThat(replayed(new Moment.OfBackup())).hasSize(300);
  }

  @Test
  void momentOutsideOfTheArchiveIsRefused() throws IOException {
    backup(log, 3);
    assertRefused(new Moment.Latest(), "no archived log");
    part(history(log, 0, 999), log, 0, 2_000);
    assertRefused(new Moment.AtTime(29), "before the backup");
    assertRefused(new Moment.AtTime(1_000), "no timeline contains");
    assertRefused(new Moment.AtTime(1_000), "--to-latest");
    assertRefused(new Moment.AtSequence(2_001), "no timeline contains");
  }

  @Test
  void missingOrDamagedPartEndsTheReplayWithAnError() throws IOException {
    backup(log, 3);
    History history = history(log, 0, 999);
    part(history, log, 0, 1_000);
    part(history, log, 1_200, 2_000);
    assertThat(replayed(new Moment.AtSequence(1_000))).hasSize(1_000);
    assertRefused(new Moment.Latest(), "gap: the WAL after sequence 1000");

    String name = LogPart.of(1_000, Arrays.copyOfRange(log, 1_000, 1_200)).name();
    store.put("log/" + history.id() + "/" + name, new byte[200]);
    assertRefused(new Moment.Latest(), name + " is corrupt");
  }

  @Test
  void twoLogsInOneHistoryAreReplayedOnlyAsFarAsTheyAgree() throws IOException {
    backup(log, 3);
    History history = history(log, 0, 999);
    part(history, log, 0, 1_500);
    part(history, frames(Arrays.copyOf(log, 1_000), 10), 800, 2_000);
    assertThat(replayed(new Moment.AtSequence(1_000))).hasSize(1_000);
    assertRefused(new Moment.Latest(), "forks at sequence 10");
  }

  @Test
  void logWithTheSameSequencesAndTimesDoesNotGoOnFromAnothersBackup() throws IOException {
    backup(log, 3);
    byte[] other = frames(new byte[0], 20);
    part(history(other, 0, 999), other, 0, 2_000);
    assertRefused(new Moment.Latest(), "a gap, a restore or a forced failover");
  }

  @Test
  void momentBelongsToTheHistoryOfItsTimeAndTwoAtOnceAreLeftToTheUser() throws IOException {
    backup(log, 3);
    backup(log, 12);
    byte[] fork = frames(Arrays.copyOf(log, 500), 15);
    History first = history(log, 0, 210);
    part(first, log, 0, 2_000);
    part(history(fork, 205, 999), fork, 0, 2_000);

    assertThat(replayed(new Moment.AtTime(204))).isEqualTo(log);
    assertThat(replayed(new Moment.AtTime(211))).isEqualTo(fork);
    assertRefused(new Moment.AtTime(207), "choose one with --history");
    assertRefused(new Moment.Latest(), "choose one with --history");
    RestorePlan plan =
        RestorePlan.choose(repository, new Moment.Latest(), null, Set.of(first.id()));
    assertThat(plan.shards().getFirst().frames().readAllBytes()).isEqualTo(log);
  }

  @Test
  void backupThatIsNewerThanTheArchiveIsTheLatestMoment() throws IOException {
    backup(log, 3);
    part(history(Arrays.copyOf(log, 500), 0, 50), log, 0, 500);
    backup(log, 12);
    assertThat(replayed(new Moment.Latest())).hasSize(1_200);
  }

  @ParameterizedTest
  @ValueSource(longs = {250, 310})
  void namedTimelineIsRestoredDespiteNewerBackupsOfAFork(long forkBegunMs) throws IOException {
    backup(log, 3);
    History original = history(log, 0, 200);
    part(original, log, 0, 2_000);
    assertThat(latestOf(original.id()).exhaustsTimelines()).isTrue();
    byte[] fork = frames(Arrays.copyOf(log, 500), 30);
    part(history(fork, forkBegunMs, 999), fork, 0, 3_500);
    backup(fork, 30);

    RestorePlan plan = latestOf(original.id());

    assertThat(plan.shards().getFirst().frames().readAllBytes()).isEqualTo(log);
    assertThat(plan.exhaustsTimelines()).isFalse();
    assertThatThrownBy(() -> latestOf("typo")).hasMessageContaining("has no timeline typo");
  }

  @Test
  void backupThatExtendsANamedTimelineIsItsLatestMoment() throws IOException {
    backup(log, 3);
    History lagging = history(Arrays.copyOf(log, 500), 0, 50);
    part(lagging, log, 0, 500);
    BackupManifest ahead = backup(log, 12);

    assertThat(latestOf(lagging.id()).backup().id()).isEqualTo(ahead.id());
  }

  private RestorePlan latestOf(String timeline) throws IOException {
    return RestorePlan.choose(repository, new Moment.Latest(), null, Set.of(timeline));
  }

  @Test
  void latestOfAClusterIsAllThatThereIsOfEachShard() throws IOException {
    List<BackupManifest.Shard> shards = new ArrayList<>();
    int[] archivedFrames = {2, 7, 20}; // by its own clock the second ends before the backup
    for (int frames : archivedFrames) {
      shards.add(shard(shards.size() + 1, log, 3));
      byte[] archived = Arrays.copyOf(log, frames * FRAME_BYTES);
      String id = History.newId(shards.size(), 0, random);
      History history = new History(id, 0, frames * 10L, last(archived), List.of());
      repository.archive().publish(history);
      part(history, log, 0, archived.length);
    }
    repository.commit(
        new BackupManifest(Repository.newId(0, random), "", 100, "map", false, shards));

    List<Integer> frames = new ArrayList<>();
    for (ShardCopy shard :
        RestorePlan.choose(repository, new Moment.Latest(), null, Set.of()).shards()) {
      frames.add(shard.frames().readAllBytes().length / FRAME_BYTES);
    }
    assertThat(frames).containsExactly(3, 7, 20);
  }

  @Test
  void pruneKeepsAllThatTheRemainingBackupsLeadTo() throws IOException {
    byte[] earlier = frames(new byte[0], 1);
    part(history(earlier, 0, 10), earlier, 0, 100);
    backup(log, 3);
    backup(log, 11);
    backup(log, 15);
    History history = history(log, 20, 999);
    for (int from = 0; from < log.length; from += 500) {
      part(history, log, from, from + 500);
    }

    Pruning pruned = prune(1, 110);
    assertThat(pruned.backups()).extracting(BackupManifest::timeMs).containsExactly(30L);
    assertThat(pruned.chunks()).isEqualTo(1);
    assertThat(pruned.logBytes()).isEqualTo(100 + 1_000);
    assertThat(repository.archive().histories()).containsExactly(history);
    assertThat(replayed(new Moment.AtTime(120))).isEqualTo(Arrays.copyOf(log, 1_200));
  }

  @Test
  void pruneKeepsTheNewestOfEachOrigin() throws IOException {
    backup("a", log, 1);
    BackupManifest ofA = backup("a", log, 2);
    backup("b", log, 3);
    BackupManifest ofB = backup("b", log, 4);
    prune(1, Long.MAX_VALUE);
    assertThat(repository.backups())
        .extracting(BackupManifest::id)
        .containsExactly(ofA.id(), ofB.id());
  }

  @Test
  void restoreTakesNoneOfTwoOriginsUntilOneIsChosenOrDropped() throws IOException {
    BackupManifest first = backup("a", log, 1);
    backup("b", log, 2);
    assertRefused(new Moment.OfBackup(), "choose with --backup");
    assertThat(
            RestorePlan.choose(repository, new Moment.OfBackup(), first.id(), Set.of())
                .backup()
                .origin())
        .isEqualTo("a");

    assertThatThrownBy(() -> prune(1, 0, "c")).hasMessageContaining("one of [a, b]");
    assertThatThrownBy(() -> prune(1, 0, "a", "b")).hasMessageContaining("not the last");
    prune(1, 0, "b");
    assertThat(replayed(new Moment.OfBackup())).hasSize(FRAME_BYTES);
  }

  @Test
  void backupOfAFormerOriginKeepsItsLogUntilTheOriginIsDropped() throws IOException {
    backup("former", log, 3);
    backup("present", log, 11);
    History history = history(log, 20, 999);
    for (int from = 0; from < log.length; from += 500) {
      part(history, log, from, from + 500);
    }
    assertThat(prune(1, Long.MAX_VALUE).logBytes()).isZero();
    assertThat(prune(1, Long.MAX_VALUE, "former").logBytes()).isEqualTo(1_000);
  }

  @Test
  void nothingIsDoneUnderALockThatWasGivenBack() throws IOException {
    RepositoryLock lock = RepositoryLock.take(store, RepositoryLock.Purpose.PRUNE, clock, random);
    lock.close();
    assertThatThrownBy(() -> lock.holding(() -> store.put("all/late", new byte[0])))
        .isInstanceOf(RepositoryException.class);
    assertThat(store.list("all")).isEmpty();
  }

  @Test
  void pruneWaitsForABackupUntilThatIsTakenForDead() throws IOException {
    backup(log, 3);
    RepositoryLock lock = RepositoryLock.take(store, RepositoryLock.Purpose.BACKUP, clock, random);
    clock.advanceMs(RepositoryLock.STALE_MS);
    lock.renew();
    clock.advanceMs(RepositoryLock.STALE_MS);
    assertThatThrownBy(() -> prune(1, 0)).hasMessageContaining("a backup is running");

    clock.advanceMs(1);
    prune(1, 0);
    assertThatThrownBy(lock::renew).hasMessageContaining("expired");
    assertThat(store.list("locks")).isEmpty();
  }

  @Test
  void fullPlaceIsPrunedOnceALockThatWasNeverRenewedIsStale() throws IOException {
    backup(log, 3);
    backup(log, 5);
    RepositoryLock.take(store, RepositoryLock.Purpose.BACKUP, clock, random);
    store.fill();
    assertThatThrownBy(() -> prune(1, Long.MAX_VALUE)).hasMessageContaining("a backup is running");
    clock.advanceMs(RepositoryLock.STALE_MS + 1);
    assertThat(prune(1, Long.MAX_VALUE).backups()).hasSize(1);
  }

  @Test
  void backupWithoutOneOfItsChunksGetsNoManifest() throws IOException {
    BackupManifest backup = backup(log, 3);
    repository.delete(backup);
    repository.delete(backup.chunks().iterator().next());
    assertThatThrownBy(() -> repository.commit(backup)).isInstanceOf(RepositoryException.class);
    assertThat(repository.backups()).isEmpty();
  }

  @Test
  void onlyFramesAfterTheBackupPointMakeATimelineNewer() throws IOException {
    History idle = history(log, 0, 5_000);

    assertThat(repository.archive().newerThan(backup(log, 19))).containsExactly(idle);
    assertThat(repository.archive().newerThan(backup(log, 20))).isEmpty();
  }

  private Pruning prune(int keep, long keepFromMs, String... dropped) throws IOException {
    try (RepositoryLock lock =
        RepositoryLock.take(store, RepositoryLock.Purpose.PRUNE, clock, random)) {
      return Pruning.run(repository, lock, keep, keepFromMs, Set.of(dropped));
    }
  }

  private static BackupManifest decode(String text) throws IOException {
    return BackupManifest.decode("id", "key", text.getBytes(StandardCharsets.UTF_8));
  }

  private void assertRefused(Moment moment, String why) {
    assertThatThrownBy(() -> replayed(moment))
        .isInstanceOf(RepositoryException.class)
        .hasMessageContaining(why);
  }

  private byte[] replayed(Moment moment) throws IOException {
    return RestorePlan.choose(repository, moment, null, Set.of())
        .shards()
        .getFirst()
        .frames()
        .readAllBytes();
  }

  /// A log that goes on behind another with frames that no other has.
  private byte[] frames(byte[] before, int count) {
    ByteBuffer all =
        ByteBuffer.allocate(before.length + count * FRAME_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    all.put(before);
    for (int at = before.length; at < all.limit(); at += FRAME_BYTES) {
      all.putLong(at, (at + FRAME_BYTES) / 10L << 16);
      all.putInt(at + FrameDescriptor.LENGTH_AT, FRAME_BYTES);
      all.putLong(at + FrameDescriptor.START_AT, at);
      all.putInt(at + FrameDescriptor.CRC_AT, random.nextInt());
    }
    return all.array();
  }

  private BackupManifest backup(byte[] of, int frames) throws IOException {
    return backup("origin", of, frames);
  }

  private BackupManifest backup(String origin, byte[] of, int frames) throws IOException {
    BackupManifest.Shard shard = shard(0, of, frames);
    BackupManifest backup =
        new BackupManifest(
            Repository.newId(0, random), origin, shard.last().timeMs(), "", false, List.of(shard));
    repository.commit(backup);
    return backup;
  }

  private BackupManifest.Shard shard(int number, byte[] of, int frames) throws IOException {
    byte[] bytes = Arrays.copyOf(of, frames * FRAME_BYTES);
    repository.put(Chunk.of(bytes), bytes);
    ImageManifest image = new ImageManifest(0, 0, 0, 0, EpochTable.empty(), List.of());
    return new BackupManifest.Shard(
        number, image, List.of(), List.of(Chunk.of(bytes)), bytes.length, last(bytes), null);
  }

  private History history(byte[] of, long begunMs, long reachMs) throws IOException {
    History history =
        new History(History.newId(0, begunMs, random), begunMs, reachMs, last(of), List.of());
    repository.archive().publish(history);
    return history;
  }

  private void part(History history, byte[] of, int from, int to) throws IOException {
    repository.archive().append(history.id(), from, Arrays.copyOfRange(of, from, to));
  }

  private static FrameMark last(byte[] frames) {
    return FrameMark.of(ByteBuffer.wrap(frames).position(frames.length - FRAME_BYTES));
  }
}

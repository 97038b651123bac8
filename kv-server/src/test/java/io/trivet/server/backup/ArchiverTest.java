package io.trivet.server.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.commit.CommitWatermark;
import io.trivet.server.commit.ReleasePermit;
import io.trivet.storage.effect.ShardSplit;
import io.trivet.storage.effect.SlotSpan;
import io.trivet.storage.member.SlotTrim;
import io.trivet.storage.member.Storage;
import io.trivet.storage.member.StorageListener;
import io.trivet.storage.member.StorageOptions;
import io.trivet.storage.repository.ArchivedSplit;
import io.trivet.storage.repository.FolderStore;
import io.trivet.storage.repository.FrameMark;
import io.trivet.storage.repository.History;
import io.trivet.storage.repository.LogArchive;
import io.trivet.storage.time.SettableClock;
import io.trivet.storage.time.SystemClock;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The stop of a primary that has lost its majority, and a copy of it that runs elsewhere.
@Timeout(60)
final class ArchiverTest {
  private static final ThreadFactory THREADS = Thread.ofPlatform().daemon().factory();
  private static final String HOME = "here";
  private static final String MAP =
      """
      trivet-map 1
      cluster aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa 1
      keepers a
      node a a:1 a:1000
      node b b:1 b:1000
      node c c:1 c:1000
      shard 1 0-16383 a b c
      """;
  private static final long INTERVAL_MS = 60_000;

  private final SystemClock clock = new SystemClock();
  private final SettableClock turnClock = new SettableClock(clock.wallMs());
  private final AtomicBoolean isPrimary = new AtomicBoolean(true);
  private final CommitWatermark watermark = new CommitWatermark(0, ReleasePermit.ALWAYS);
  private Storage storage;
  private FolderStore store;
  private Archiver archiver;
  private Path directory;

  @BeforeEach
  void archiveOneWrite(@TempDir Path data, @TempDir Path place) throws IOException {
    storage =
        Storage.open(
            data, StorageOptions.defaults(), clock, new Random(1), new StorageListener() {});
    storage.beginEpoch(storage.nextEpoch());
    storage.start(watermark::committedSequence, () -> true, THREADS);
    store = new FolderStore(place);
    directory = data;
    archiver = archiver(watermark);
    watermark.advance(write());
    archiver.turn();
  }

  @AfterEach
  void close() throws IOException {
    storage.close();
  }

  @Test
  void whatWasCommittedIsArchivedAndNoMore() throws IOException {
    long committed = write();
    watermark.advance(committed);
    write();
    stopWithoutMajority(archiver);
    assertThat(history().last().sequence()).isEqualTo(committed);
  }

  @Test
  void soIsThatOfAPrimaryWhichHasHadNoTurnYet() throws IOException {
    long committed = write();
    watermark.advance(committed);
    stopWithoutMajority(archiver(watermark));
    assertThat(history().last().sequence()).isEqualTo(committed);
  }

  @Test
  void historyThatASuccessorHasLedOnStaysAsItIs() throws IOException {
    watermark.advance(write());
    Archiver successor = archiver(new CommitWatermark(write(), ReleasePermit.ALWAYS));
    successor.turn();
    History led = history();
    stopWithoutMajority(archiver);
    stopWithoutMajority(successor);
    assertThat(history()).isEqualTo(led);
  }

  @Test
  void aRestoredOrCopiedMemberLeavesTheArchiveToItsOriginal() throws IOException {
    for (boolean isRestored : List.of(false, true)) {
      if (isRestored) {
        ArchiveClaim.markRestored(directory);
      }
      Archiver copy = archiver(watermark, isRestored ? HOME : "elsewhere");
      for (int turn = 0; turn < 8; turn++) {
        archiver.turn();
        History before = history();
        watermark.advance(write());
        copy.turn();
        assertThat(history()).isEqualTo(before);
        turnClock.advanceMs(INTERVAL_MS);
      }
      assertThat(copy.facts().error()).startsWith("another server writes this archive");
      turnClock.advanceMs(10 * INTERVAL_MS); // as while the original restarts
      copy.turn();
      assertThat(history().last().sequence()).isLessThan(watermark.committedSequence());
    }
  }

  @ParameterizedTest
  @CsvSource({"false, 1", "true, 3"})
  void aRestoredMemberContinuesOnlyTheNewestTimeline(boolean hasFork, int timelines)
      throws IOException {
    LogArchive archive = new LogArchive(store);
    if (hasFork) {
      long timeMs = history().reachMs() + 1;
      FrameMark foreign = new FrameMark(0, history().last().sequence(), 7, 0, timeMs);
      archive.publish(
          new History(History.newId(0, timeMs, new Random(1)), timeMs, timeMs, foreign, List.of()));
    }
    ArchiveClaim.markRestored(directory);
    archiver = archiver(watermark);

    for (int turn = 0; turn < 6; turn++) {
      turnClock.advanceMs(INTERVAL_MS);
      writeAndArchive();
    }

    assertThat(archive.histories()).hasSize(timelines);
    assertThat(archive.histories().getLast().last().sequence())
        .isEqualTo(watermark.committedSequence());
  }

  @Test
  void aMemberThatHasMovedArchivesOnceNobodyElseDoesAndAtOnceAfterThat() throws IOException {
    Archiver moved = archiver(watermark, "elsewhere");
    moved.turn();
    watermark.advance(write());
    turnClock.advanceMs(1);
    archiver.turn(); // a predecessor's last turn
    watermark.advance(write());
    for (int turn = 0; turn < 4; turn++) {
      assertThat(history().last().sequence()).isLessThan(watermark.committedSequence());
      turnClock.advanceMs(INTERVAL_MS);
      moved.turn();
    }
    assertThat(history().last().sequence()).isEqualTo(watermark.committedSequence());
    watermark.advance(write());
    archiver(watermark, "elsewhere").turn();
    assertThat(history().last().sequence()).isEqualTo(watermark.committedSequence());
  }

  @Test
  void timelineKeepsTheSplitsOfItsShardAndEachMapOnce() throws IOException {
    long end = write();
    ShardSplit own =
        new ShardSplit(1, new SlotSpan(0, 15_000), 2, new SlotSpan(15_000, 16_384), end);
    ShardSplit other =
        new ShardSplit(3, new SlotSpan(0, 14_000), 4, new SlotSpan(14_000, 15_000), end);
    long trimmed = SlotTrim.append(storage, own.parentSlots(), own, 1);
    watermark.advance(SlotTrim.append(storage, other.parentSlots(), other, 2));
    storage.log().flush();
    Files.delete(directory.resolve("backup-repository")); // as a conversion to shard 1 does
    Archiver first = archiver(watermark, HOME, 1);
    first.turn();
    turnClock.advanceMs(1);
    first.turn();
    History history = new LogArchive(store).histories(1).getFirst();
    assertThat(store.list("maps/" + history.id())).hasSize(1);

    watermark.advance(write());
    archiver(watermark, HOME, 1).turn();

    ArchivedSplit split = history.splits().getFirst();
    assertThat(new LogArchive(store).histories(1))
        .singleElement()
        .extracting(History::splits)
        .isEqualTo(List.of(split));
    assertThat(split.split()).isEqualTo(own);
    assertThat(split.frame().sequence()).isEqualTo(trimmed);
    assertThat(split.base()).isNotNull().isEqualTo(LogTap.frameEndingAt(storage, 1, end));
  }

  @Test
  void unmountedRepositoryFailsTheTurnsAndGetsTheWalLater(@TempDir Path away) throws IOException {
    Path place = unmount(away);
    for (int turn = 0; turn < 3; turn++) {
      writeAndArchive();
      assertThat(archiver.facts().error()).contains("mounted");
    }
    assertThat(place).isEmptyDirectory();
    assertCompleteAfterMounting(away);
  }

  @Test
  void repositoryThatStaysEmptyGetsANewTimeline(@TempDir Path away) throws IOException {
    String former = history().id();
    unmount(away);
    for (int turn = 0; turn < 3; turn++) {
      turnClock.advanceMs(10 * INTERVAL_MS);
      writeAndArchive();
    }
    assertThat(archiver.facts().error()).isEmpty();
    assertThat(history().id()).isNotEqualTo(former);
    assertCompleteAfterMounting(away);
  }

  @Test
  void rebootedMemberWaitsForAnUnmountedRepository(@TempDir Path away) throws IOException {
    Path place = unmount(away);
    archiver = archiver(watermark, "rebooted");
    writeAndArchive();
    assertThat(place).isEmptyDirectory();
    assertThat(archiver.facts().error()).contains("mounted");
    assertCompleteAfterMounting(away);
  }

  @Test
  void anotherRepositoryIsUsedAtOnce(@TempDir Path other) throws IOException {
    store = new FolderStore(other);
    archiver = archiver(watermark);
    writeAndArchive();
    assertThat(history().last().sequence()).isEqualTo(watermark.committedSequence());
  }

  private Path unmount(Path away) throws IOException {
    Path place = Path.of(store.place());
    Files.move(place, away.resolve("volume"));
    return Files.createDirectory(place);
  }

  private void assertCompleteAfterMounting(Path away) throws IOException {
    Path place = Path.of(store.place());
    Files.move(place, away.resolve("hidden"));
    Files.move(away.resolve("volume"), place);
    writeAndArchive();
    writeAndArchive();
    assertThat(archiver.facts().error()).isEmpty();
    assertThat(store.sizes("log/" + history().id()).values().stream().reduce(0L, Long::sum))
        .isEqualTo(watermark.committedSequence());
  }

  private void writeAndArchive() throws IOException {
    watermark.advance(write());
    archiver.turn();
  }

  private Archiver archiver(CommitWatermark committed) throws IOException {
    return archiver(committed, HOME);
  }

  private Archiver archiver(CommitWatermark committed, String home) throws IOException {
    return archiver(committed, home, 0);
  }

  private Archiver archiver(CommitWatermark committed, String home, int shard) throws IOException {
    ArchiveClaim claim = new ArchiveClaim(new FolderStore(directory), home, turnClock);
    Primacy primacy =
        new Primacy(storage, committed, ReleasePermit.ALWAYS, isPrimary::get, turnClock);
    return new Archiver(
        () -> new FolderStore(Path.of(store.place())),
        shard,
        primacy,
        claim,
        new KnownRepository(new FolderStore(directory), store.place()),
        () -> INTERVAL_MS,
        () -> Long.MAX_VALUE / 2,
        () -> MAP);
  }

  private void stopWithoutMajority(Archiver stopped) {
    isPrimary.set(false);
    stopped.finish();
    stopped.start(THREADS);
    stopped.close();
  }

  private History history() throws IOException {
    assertThat(new LogArchive(store).histories()).hasSize(1);
    return new LogArchive(store).histories().getFirst();
  }

  private long write() throws IOException {
    try (OwnedTxn txn = storage.transaction()) {
      txn.begin(0, clock.wallMs());
      txn.lockAll();
      txn.putString(Bytes.utf8("key"), Bytes.utf8("value"));
      long sequence = txn.commit();
      txn.unlock();
      storage.log().flush();
      return sequence;
    }
  }
}

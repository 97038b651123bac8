package io.trivet.server.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.server.commit.CommitWatermark;
import io.trivet.server.commit.ReleasePermit;
import io.trivet.server.config.ConfigLoader;
import io.trivet.server.reply.Reply;
import io.trivet.storage.member.Storage;
import io.trivet.storage.member.StorageListener;
import io.trivet.storage.member.StorageOptions;
import io.trivet.storage.repository.FolderStore;
import io.trivet.storage.time.SettableClock;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Copies whose clients hang and stay connected, and the mark of a restore.
@Timeout(60)
final class MemberBackupsTest {
  private static final String IMAGE = "glob:**/image-*";
  private static final ThreadFactory THREADS = Thread.ofPlatform().daemon().factory();

  private final SettableClock clock = new SettableClock();
  @TempDir Path folder;
  private Storage storage;
  private Primacy primacy;
  private MemberBackups backups;

  @AfterEach
  void close() throws IOException {
    backups.close();
    storage.close();
  }

  @Test
  void copyIsDeletedWhenTheDiskIsShort() throws Exception {
    open(0);
    begin(1);
    assertThat(folder).isDirectoryContaining(IMAGE);
    storage.diskReserve().bytes(Long.MAX_VALUE);
    clock.advanceMs(1_000);
    while (!storage.diskReserve().isTouched()) {
      assertThat(Thread.interrupted()).as("the time is up").isFalse();
    }
    assertThat(copiesAfter(0)).isZero();
    assertThatThrownBy(() -> step(1)).hasMessageContaining("the disk has no space");
    backups.close();
    assertThat(folder).isDirectoryNotContaining(IMAGE);
  }

  @Test
  void copyEndsAQuarterOfAnHourAfterItsLastStep() throws Exception {
    open(0);
    begin(1);
    assertThat(copiesAfter(14)).isOne();
    step(1);
    assertThat(copiesAfter(14)).isOne();
    assertThat(copiesAfter(2)).isZero();
    assertThatThrownBy(() -> step(1)).hasMessageContaining("for 15 minutes");
    begin(1);
    assertThat(copiesAfter(0)).isOne();
  }

  @Test
  void copyOfAShardWaitsForItsTurnUntilNoOtherCouldBegin() throws Exception {
    open(1);
    begin(1);
    assertThat(copiesAfter(600)).isOne();
    for (int client = 2; client <= 4; client++) {
      backups.begin(client);
    }
    assertThat(copiesAfter(0)).isEqualTo(3);
    begin(5);
  }

  @Test
  void markedMemberCountsAsRestoredOnlyUntilItsNextBackup() throws Exception {
    open(1);
    ArchiveClaim.markRestored(folder);
    FolderStore directory = new FolderStore(folder);
    assertThat(new ScheduledMember(primacy, directory, null, backups::lastBackupMs).isRestored())
        .isTrue();

    backups.backedUp(1_000);
    assertThat(new ScheduledMember(primacy, directory, null, backups::lastBackupMs).isRestored())
        .isFalse();
  }

  private void open(int shard) throws Exception {
    storage =
        Storage.open(
            folder, StorageOptions.defaults(), clock, new Random(1), new StorageListener() {});
    storage.start(() -> 0, () -> false, THREADS);
    ReleasePermit permit = ReleasePermit.ALWAYS;
    primacy = new Primacy(storage, new CommitWatermark(0, permit), permit, () -> true, clock);
    List<String> words = List.of("--dir", folder.toString());
    backups =
        MemberBackups.open(ConfigLoader.load(null, words), shard, () -> "", primacy, null, THREADS);
  }

  private void begin(long client) {
    backups.begin(client);
    var opened =
        backups.submit(
            client,
            copy -> {
              copy.open();
              return Reply.OK;
            });
    assertThat(opened.toCompletableFuture().join()).isEqualTo(Reply.OK);
  }

  private void step(long client) {
    backups.submit(client, _ -> Reply.OK).toCompletableFuture().join();
  }

  private int copiesAfter(int minutes) {
    clock.advanceMs(TimeUnit.MINUTES.toMillis(minutes));
    backups.sweep(_ -> true);
    return backups.copies();
  }
}

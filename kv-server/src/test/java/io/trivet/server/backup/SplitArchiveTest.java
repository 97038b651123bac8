package io.trivet.server.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.commit.CommitWatermark;
import io.trivet.server.commit.ReleasePermit;
import io.trivet.storage.effect.ShardSplit;
import io.trivet.storage.effect.SlotSpan;
import io.trivet.storage.image.ImageFile;
import io.trivet.storage.image.ImageSource;
import io.trivet.storage.key.Slot;
import io.trivet.storage.member.CloneInstall;
import io.trivet.storage.member.SimStorage;
import io.trivet.storage.member.SlotTrim;
import io.trivet.storage.member.Storage;
import io.trivet.storage.member.StorageListener;
import io.trivet.storage.object.Chunk;
import io.trivet.storage.repository.BackupManifest;
import io.trivet.storage.repository.FolderStore;
import io.trivet.storage.repository.FrameMark;
import io.trivet.storage.repository.Moment;
import io.trivet.storage.repository.Repository;
import io.trivet.storage.repository.RestorePlan;
import io.trivet.storage.repository.ShardCopy;
import io.trivet.storage.snapshot.RunningClone;
import io.trivet.storage.snapshot.Snapshot;
import io.trivet.storage.snapshot.SnapshotMaker;
import io.trivet.storage.snapshot.SnapshotSettings;
import io.trivet.storage.time.SettableClock;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ThreadFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A backup, a move and a split with real storages and archivers, and a restore through all of it.
@Timeout(60)
final class SplitArchiveTest {

  private static final ThreadFactory THREADS = Thread.ofPlatform().daemon().factory();
  private static final SlotSpan LOWER = new SlotSpan(0, 8192);
  private static final SlotSpan UPPER = new SlotSpan(8192, Slot.COUNT);

  private final SettableClock clock = new SettableClock(1_000_000);
  private final SplittableRandom random = new SplittableRandom(1);
  private final List<Storage> storages = new ArrayList<>();
  private Path root;
  private Repository repository;

  @AfterEach
  void close() throws IOException {
    for (Storage storage : storages) {
      storage.close();
    }
  }

  /// Keys with the tag b are in the lower half, those with a in the upper.
  @Test
  void restoreLeadsFromTheParentsBackupAcrossAMoveToBothShards(@TempDir Path directory)
      throws IOException {
    root = directory;
    repository = new Repository(new FolderStore(root));
    Storage first = promote("first", 1);
    write(first, "{a}backup", "{b}backup");
    backUp(first);
    archive(first, 1);
    write(first, "{a}before", "{b}before");
    first.checkpointNow(60_000);
    copy(first, "moved");
    archive(first, 1);

    Storage parent = promote("moved", 2);
    long end = write(parent, "{a}moved", "{b}moved");
    copy(parent, "child");
    ShardSplit split = new ShardSplit(1, LOWER, 2, UPPER, end);
    Storage child = promote("child", 3);
    SlotTrim.append(child, UPPER, split, clock.wallMs());
    write(child, "{a}child");
    long childOnlyMs = clock.wallMs();
    clock.advanceMs(10);
    parent.beginEpoch(3);
    SlotTrim.append(parent, LOWER, split, clock.wallMs());
    write(parent, "{b}parent");
    archive(parent, 1);
    archive(child, 2);

    assertThat(repository.archive().histories()).hasSize(2);
    assertThat(restore(new Moment.AtTime(childOnlyMs)))
        .containsExactly(
            Set.of("{b}backup", "{b}before", "{b}moved"),
            Set.of("{a}backup", "{a}before", "{a}moved", "{a}child"));
  }

  private Storage promote(String name, int epoch) throws IOException {
    Storage storage =
        Storage.open(
            root.resolve(name), SimStorage.SMALL_LOG, clock, random, new StorageListener() {});
    storages.add(storage);
    storage.beginEpoch(epoch);
    storage.start(storage.log()::writtenSequence, () -> false, THREADS);
    return storage;
  }

  /// As after a full resync, the copy's WAL begins at the source's checkpoint.
  private void copy(Storage source, String name) throws IOException {
    long end = source.log().flush();
    int epoch = source.log().lastEpoch();
    try (RunningClone clone =
        RunningClone.begin(source, epoch, () -> end, root.resolve(name), clock, THREADS)) {
      assertThat(clone.syncThrough(end)).isTrue();
    }
    CloneInstall.adopt(root.resolve(name));
  }

  private long write(Storage storage, String... keys) throws IOException {
    clock.advanceMs(10);
    try (OwnedTxn txn = storage.transaction()) {
      txn.lasting(); // so that it reads cold keys itself
      txn.begin(0, clock.wallMs());
      txn.lockAll();
      for (String key : keys) {
        txn.putString(Bytes.utf8(key), Bytes.utf8("value"));
      }
      txn.commit();
      txn.unlock();
    }
    return storage.log().flush();
  }

  private void archive(Storage storage, int shard) throws IOException {
    CommitWatermark committed = new CommitWatermark(storage.log().flush(), ReleasePermit.ALWAYS);
    Primacy primacy = new Primacy(storage, committed, ReleasePermit.ALWAYS, () -> true, clock);
    ArchiveClaim claim = new ArchiveClaim(new FolderStore(root), "here", clock);
    KnownRepository known = new KnownRepository(new FolderStore(root), "");
    Archiver archiver =
        new Archiver(
            repository::store, shard, primacy, claim, known, () -> 1_000, () -> 1L << 30, () -> "");
    archiver.turn();
    assertThat(archiver.facts().error()).isEmpty();
  }

  private void backUp(Storage storage) throws IOException {
    long end = storage.checkpointNow(60_000).redoSequence();
    try (ImageSource image = ImageSource.make(storage, random, Long.MAX_VALUE)) {
      List<List<Chunk>> files = new ArrayList<>();
      for (ImageFile file : image.manifest().files()) {
        byte[] bytes =
            Files.readAllBytes(storage.imageDirectory(image.manifest().id()).resolve(file.name()));
        repository.put(Chunk.of(bytes), bytes);
        files.add(List.of(Chunk.of(bytes)));
      }
      FrameMark last = LogTap.frameEndingAt(storage, 1, end);
      BackupManifest.Shard shard =
          new BackupManifest.Shard(1, image.manifest(), files, List.of(), end, last, SlotSpan.ALL);
      long nowMs = clock.wallMs();
      repository.commit(
          new BackupManifest(
              Repository.newId(nowMs, random), "", nowMs, "", false, List.of(shard)));
    }
  }

  private List<Set<String>> restore(Moment moment) throws IOException {
    List<Set<String>> shards = new ArrayList<>();
    for (ShardCopy copy : RestorePlan.choose(repository, moment, null, Set.of()).shards()) {
      Path folder = Files.createTempDirectory(root, "restored");
      Path files = Files.createDirectories(SnapshotMaker.imageFolder(folder));
      for (int i = 0; i < copy.image().files().size(); i++) {
        Files.copy(copy.file(i), files.resolve(copy.image().files().get(i).name()));
      }
      Set<String> keys = new HashSet<>();
      try (SnapshotMaker maker =
          SnapshotMaker.begin(
              folder, copy.image(), new SnapshotSettings(1 << 26, clock, THREADS))) {
        maker.replay("the log", copy.frames(), (_, _) -> true);
        maker.keepOnly(copy.slots());
        try (Snapshot snapshot = maker.finish()) {
          snapshot.forEach(
              0, key -> keys.add(new String(key.key().array(), StandardCharsets.UTF_8)));
        }
      }
      shards.add(keys);
    }
    return shards;
  }
}

package io.trivet.server.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.CommitPolicy;
import io.trivet.raft.Member;
import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.group.Lineage;
import io.trivet.raft.group.Lineage.EpochStart;
import io.trivet.server.commit.CommitWatermark;
import io.trivet.server.config.GroupMember;
import io.trivet.server.config.GroupSettings;
import io.trivet.server.config.GroupSettings.Bootstrap;
import io.trivet.server.replication.ImageFeed;
import io.trivet.server.replication.ImageTarget;
import io.trivet.server.replication.StandbyCopy;
import io.trivet.server.view.ServingState;
import io.trivet.storage.disk.SimDisk;
import io.trivet.storage.key.Slot;
import io.trivet.storage.log.LogReader;
import io.trivet.storage.member.ImageOutcome;
import io.trivet.storage.member.Storage;
import io.trivet.storage.member.StorageListener;
import io.trivet.storage.member.StorageOptions;
import io.trivet.storage.memory.Native;
import io.trivet.storage.time.SettableClock;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FollowingTest {
  private static final String DIVERGED = "glob:**/diverged-*";
  private static final Lineage EMPTY = new Lineage(List.of(), 0);

  private final Random random = new Random(1);
  private final List<Object> told = new ArrayList<>();

  /// With `write-policy primary` they were acknowledged.
  @Test
  void framesThatThePrimaryLacksAreKeptWhenAnImageTakesTheirPlace(@TempDir Path folder)
      throws IOException {
    try (Storage storage = open(folder)) {
      Following following = following(storage);
      SomeFrames.fill(storage.log(), 1);
      long common = storage.log().appendedSequence();
      following.prepare(0, common, EMPTY, Long.MAX_VALUE, told::add);
      following.prepare(0, 0, EMPTY, Long.MAX_VALUE, told::add);
      assertThat(folder.resolve("wal")).isDirectoryNotContaining(DIVERGED);

      SomeFrames.fill(storage.log(), common + 1);
      following.prepare(0, common, EMPTY, Long.MAX_VALUE, told::add);
      assertThat(folder.resolve("wal")).isDirectoryContaining(DIVERGED);
      assertThat(told).hasSize(3).hasOnlyElementsOfType(StandbyCopy.ImageWanted.class);
    }
  }

  /// The next start would put it in the place of all that this copy acknowledges from now on.
  @Test
  void imageThatHasComeIsForgottenWhenTheLogGoesOnWithoutIt(@TempDir Path folder) throws Exception {
    try (Storage primary = open(folder.resolve("primary"));
        Storage standby = open(folder.resolve("standby"))) {
      primary.start(() -> 0, () -> false, Thread.ofPlatform().daemon().factory());
      Images images = ImagesTest.images(primary, random, Long.MAX_VALUE);
      Following following = following(standby);
      send(images.open(ImagesTest.STANDBY, Images.idOf(0)), following);
      images.release(ImagesTest.STANDBY);
      following.prepare(0, 0, EMPTY, 0, told::add);
      following.close();
      following.finishApplying();
      assertThat(told).containsExactly(new StandbyCopy.Follow(0));
    }
    try (Storage standby = open(folder.resolve("standby"))) {
      assertThat(standby.imageOutcome()).isEqualTo(ImageOutcome.NONE);
    }
  }

  /// The log here is empty, so it agrees with each of them.
  @Test
  void imageIsMadeWholeOnlyByALogThatHasAllThatItMayShow(@TempDir Path folder) throws Exception {
    long end;
    try (Storage primary = open(folder.resolve("primary"));
        Storage standby = open(folder.resolve("standby"))) {
      SomeFrames.fill(primary.log(), 1);
      end = primary.log().appendedSequence();
      primary.start(() -> end, () -> false, Thread.ofPlatform().daemon().factory());
      Images images = ImagesTest.images(primary, random, Long.MAX_VALUE);
      send(images.open(ImagesTest.STANDBY, Images.idOf(0)), following(standby));
      images.release(ImagesTest.STANDBY);
    }
    try (Storage standby = open(folder.resolve("standby"))) {
      Following following = following(standby);

      following.prepare(0, 0, withNextEpoch(end / 2, end / 2), 0, told::add);
      following.prepare(0, 0, withNextEpoch(end / 2, 2 * end), 0, told::add);
      following.prepare(0, 0, withNextEpoch(end, 2 * end), 0, told::add);

      following.close();
      following.finishApplying();
      var wanted = new StandbyCopy.ImageWanted(Images.idOf(0));
      assertThat(told).containsExactly(wanted, wanted, new StandbyCopy.Follow(0));
    }
  }

  /// With the real RocksDB, whose directory holds the spool in between.
  @Test
  void spoolIsInstalledWithItsImageAndAppendedToTheLog(@TempDir Path folder) throws Exception {
    long end;
    try (Storage primary = open(folder.resolve("primary"));
        Storage standby = open(folder.resolve("standby"))) {
      SomeFrames.fill(primary.log(), 1);
      SomeFrames.fill(primary.log(), 20_000);
      end = primary.log().appendedSequence();
      primary.start(() -> end, () -> false, Thread.ofPlatform().daemon().factory());
      Images images = ImagesTest.images(primary, random, Long.MAX_VALUE);
      ImageFeed image = images.open(ImagesTest.STANDBY, Images.idOf(0));
      var target = new ReceivedImage(new StoredImages(standby), image.manifest(), () -> true);
      try (LogReader reader = primary.log().reader(0, 1 << 16)) {
        int bytes = reader.read(end);
        target.spool().append(0, Native.view(reader.address(), bytes), true);
      }
      send(image, target);
      images.release(ImagesTest.STANDBY);
    }

    try (Storage standby = open(folder.resolve("standby"));
        GroupThread group = new GroupThread("main", Thread::new, () -> 0, told::add)) {
      CompletableFuture<Void> done = new CompletableFuture<>();
      MemberThreads threads = new MemberThreads(group, Runnable::run, null);
      new SpoolReplay(data(standby), following(standby), threads, done::completeExceptionally)
          .start(() -> done.complete(null));

      assertThat(done).succeedsWithin(Duration.ofMinutes(1));
      assertThat(standby.imageOutcome()).isEqualTo(ImageOutcome.INSTALLED);
      assertThat(standby.log().durableSequence()).isEqualTo(end);
      assertThat(standby.log().lastEpoch()).isEqualTo(2);
      assertThat(folder.resolve("standby/checkpoint")).isDirectoryNotContaining("glob:**/spool-*");
    }
  }

  /// I21, also after a second restart, which finds the frames below the redo sequence.
  @Test
  void framesThatARecoveryHasCheckpointedAreNotReadBeforeTheyCommit(@TempDir Path folder)
      throws IOException {
    long end = writeUncommittedBitmaps(folder);
    open(folder, StorageOptions.defaults().withMaxMemoryBytes(1 << 20)).close();

    try (Storage storage = open(folder)) {
      MemberData data = data(storage);
      Following following = following(data);
      assertThat(storage.startReport().redoSequence()).isPositive();
      assertThat(storage.startReport().committedSequence()).isZero();
      assertThat(following.ageMs()).isEqualTo(ServingState.Standby.NO_STATE);

      data.watermark().advance(end);
      assertThat(following.ageMs()).isNotEqualTo(ServingState.Standby.NO_STATE);
      storage.start(() -> end, () -> false, Thread.ofPlatform().daemon().factory());
      storage.checkpointNow(60_000);
    }
    try (Storage storage = open(folder)) {
      assertThat(storage.startReport().committedSequence()).isEqualTo(end);
      assertThat(following(storage).ageMs()).isNotEqualTo(ServingState.Standby.NO_STATE);
    }
  }

  private long writeUncommittedBitmaps(Path folder) throws IOException {
    try (Storage storage = open(folder);
        OwnedTxn txn = storage.transaction()) {
      storage.beginEpoch(storage.nextEpoch());
      for (int i = 0; i < 3; i++) {
        Bytes key = Bytes.utf8("bitmap:" + i);
        txn.begin(0, 1);
        txn.lock(Slot.of(key.array()));
        txn.putRange(key, 5 << 20, key);
        txn.commit();
        txn.unlock();
      }
      return storage.log().flush();
    }
  }

  private static Lineage withNextEpoch(long startSequence, long endSequence) {
    return new Lineage(
        List.of(new EpochStart(1, 0), new EpochStart(2, startSequence)), endSequence);
  }

  private static void send(ImageFeed image, Following following) throws IOException {
    send(image, following.image(image.manifest()));
  }

  private static void send(ImageFeed image, ImageTarget target) throws IOException {
    try (target) {
      for (ImageTarget.Missing next : target.missing()) {
        ByteBuffer bytes = ByteBuffer.allocate((int) next.bytes());
        image.read(next.file(), next.offset(), bytes);
        target.write(next.file(), next.offset(), bytes.flip());
      }
      target.complete();
    }
  }

  private Storage open(Path folder) throws IOException {
    return open(folder, StorageOptions.defaults());
  }

  private Storage open(Path folder, StorageOptions options) throws IOException {
    return Storage.open(folder, options, new SettableClock(), random, new StorageListener() {});
  }

  private MemberFiles files(Storage storage, SimDisk disk) throws IOException {
    return MemberFiles.open(disk, random, storage.log().lineage(), new UUID(1, 1));
  }

  private static MemberData data(Storage storage) {
    RoleGate gate = new RoleGate(() -> 0, () -> false);
    return new MemberData(
        storage,
        new CommitWatermark(storage.startReport().committedSequence(), gate),
        gate,
        new StoredImages(storage),
        () -> MemberData.NO_ARCHIVE,
        null,
        null);
  }

  private Following following(Storage storage) throws IOException {
    return following(data(storage));
  }

  private Following following(MemberData data) throws IOException {
    GroupMember self =
        new GroupMember(
            new NodeId("n1"),
            GroupMember.Kind.DATA,
            new NodeAddress("n1", 1),
            new NodeAddress("n1", 2));
    var settings =
        new GroupSettings(
            "main", self, List.of(self), CommitPolicy.DEFAULT, 250, 500, 300, Bootstrap.GROUP, 0);
    MemberFiles files = files(data.storage(), new SimDisk(random));
    return new Following(
        data,
        files,
        new Member(self.id(), files.incarnation()),
        0,
        () -> false,
        new ClientDoor(data, new RoleState(settings, new SettableClock()), new NoClients()),
        work -> ApplyThread.start(work, Thread::new),
        Runnable::run,
        () -> 0,
        () -> {},
        told::add);
  }
}

package io.trivet.server.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.CommitPolicy;
import io.trivet.raft.Member;
import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.server.commit.CommitWatermark;
import io.trivet.server.config.GroupMember;
import io.trivet.server.config.GroupSettings;
import io.trivet.server.replication.StandbyCopy;
import io.trivet.storage.disk.SimDisk;
import io.trivet.storage.member.Storage;
import io.trivet.storage.member.StorageListener;
import io.trivet.storage.member.StorageOptions;
import io.trivet.storage.time.SettableClock;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FollowingTest {
  private static final String DIVERGED = "glob:**/diverged-*";

  private final Random random = new Random(1);
  private final List<Object> told = new ArrayList<>();

  /// With `write-policy primary` they were acknowledged.
  @Test
  void framesThatThePrimaryLacksAreKeptWhenAnImageTakesTheirPlace(@TempDir Path folder)
      throws IOException {
    StorageOptions options = StorageOptions.defaults();
    try (Storage storage =
        Storage.open(folder, options, new SettableClock(), random, new StorageListener() {})) {
      Following following = following(storage);
      SomeFrames.fill(storage.log(), 1);
      long common = storage.log().appendedSequence();
      following.prepare(0, common, Long.MAX_VALUE, told::add);
      following.prepare(0, 0, Long.MAX_VALUE, told::add);
      assertThat(folder.resolve("wal")).isDirectoryNotContaining(DIVERGED);

      SomeFrames.fill(storage.log(), common + 1);
      following.prepare(0, common, Long.MAX_VALUE, told::add);
      assertThat(folder.resolve("wal")).isDirectoryContaining(DIVERGED);
      assertThat(told).hasSize(3).hasOnlyElementsOfType(StandbyCopy.ImageWanted.class);
    }
  }

  private Following following(Storage storage) throws IOException {
    GroupMember self =
        new GroupMember(
            new NodeId("n1"),
            GroupMember.Kind.DATA,
            new NodeAddress("n1", 1),
            new NodeAddress("n1", 2));
    var settings =
        new GroupSettings("main", self, List.of(self), CommitPolicy.DEFAULT, 250, 500, 300);
    RoleGate gate = new RoleGate(() -> 0, () -> false);
    MemberData data = new MemberData(storage, new CommitWatermark(0, gate), gate);
    MemberFiles files =
        MemberFiles.open(new SimDisk(random), random, storage.log().lineage(), new UUID(1, 1));
    return new Following(
        storage,
        files,
        new Member(self.id(), files.incarnation()),
        () -> false,
        data.watermark(),
        new ClientDoor(data, new RoleState(settings), new SimNode.Nobody()),
        work -> ApplyThread.start(work, Thread::new),
        Runnable::run,
        () -> 0,
        () -> {},
        told::add);
  }
}

package io.trivet.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.jraft.Tombstones;
import io.trivet.server.cluster.host.StoredClone;
import io.trivet.server.cluster.host.StoredMember;
import io.trivet.server.cluster.host.StoredMember.Data;
import io.trivet.server.failover.ClonedCopy;
import io.trivet.storage.member.VolatileClones;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The members' directories on a real disk.
final class ShardDirectoriesTest {
  @TempDir Path root;

  private ShardDirectories directories;

  @BeforeEach
  void makeACopy() throws IOException {
    directories =
        new ShardDirectories(root, Tombstones.open(root.resolve("retired")), new VolatileClones());
    create("shard-3/raft/votes", "shard-3/wal/1", "shard-3/group/identity", "shard-3/group-data");
  }

  @Test
  void recordKeepsItsFormatAndACorruptOneCostsNoData() throws IOException {
    StoredMember member = new StoredMember(5, Data.DROPPED, 258);
    directories.write(3, member);
    Path file = root.resolve("shard-3/enlistment");
    assertThat(HexFormat.of().formatHex(Files.readAllBytes(file)))
        .matches("54564d461700000011000000.{8}" + "0500000000000000" + "02" + "0201000000000000");
    assertThat(directories.scan()).isEqualTo(Map.of(3, member));

    Files.writeString(file, "corrupt");
    create("shard-4/raft/votes", "shard-04/wal/1", "shard-5.old/wal/1");
    assertThat(directories.scan())
        .isEqualTo(Map.of(3, StoredMember.unrecorded(true), 4, StoredMember.unrecorded(false)));
  }

  @Test
  void clearingLeavesTheVoteAndTheRecord() throws IOException {
    directories.write(3, new StoredMember(0, Data.DROPPED, 0));
    create("deleted-shard-3/wal/of-an-interrupted-attempt");
    directories.clear(3, false);
    assertThat(files()).containsExactly("shard-3/enlistment", "shard-3/raft/votes");

    directories.clear(3, true);
    assertThat(root.toFile().list()).as("nothing to set aside").containsExactly("shard-3");
  }

  @Test
  void removedNodeDeletesOnlyItsDroppedCopies() throws IOException {
    create("shard-4/wal/1", "shard-5/wal/1");
    directories.write(3, new StoredMember(1, Data.DROPPED, 1));
    directories.write(4, new StoredMember(1, Data.DOUBTFUL, 1));
    directories.write(5, new StoredMember(1, Data.PRESENT, 1));

    directories.clearDropped();

    assertThat(files()).contains("shard-4/wal/1", "shard-5/wal/1").doesNotContain("shard-3/wal/1");
  }

  @Test
  void interruptedSettingAsideEndsInOneDirectory() throws IOException {
    create("set-aside-shard-3.new/checkpoint/1", "set-aside-shard-3-1/wal/older");
    directories.clear(3, true);
    assertThat(files())
        .containsExactly(
            "set-aside-shard-3-1/wal/older",
            "set-aside-shard-3-2/checkpoint/1",
            "set-aside-shard-3-2/group-data",
            "set-aside-shard-3-2/group/identity",
            "set-aside-shard-3-2/wal/1",
            "shard-3/raft/votes");
  }

  @Test
  void deletionSparesOnlyWhatAForcedEpochMayHaveLost() throws IOException {
    create("shard-3/corrupt/wal/1", "shard-3/corrupt-before-epoch-7/wal/1");
    directories.delete(3, false);
    directories.delete(3, false);
    assertThat(files()).containsExactly("set-aside-shard-3-1/wal/1");
    assertThat(directories.scan()).isEmpty();
  }

  @Test
  void nextStartFinishesADeletion() throws IOException {
    Files.move(root.resolve("shard-3"), root.resolve("deleted-shard-3"));
    assertThat(directories.scan()).isEmpty();
    assertThat(root).isEmptyDirectory();
  }

  @Test
  void memberFilesOfAnInterruptedAdoptionAreNoCopyAndGoWithTheClone() throws IOException {
    create("shard-4/raft/votes", "shard-4/clone/wal/1", "shard-4/group/identity");
    ClonedCopy named = ClonedCopy.identify(root.resolve("shard-4"), 7, new SplittableRandom(1));

    assertThat(directories.scan()).containsEntry(4, StoredMember.unrecorded(false));
    assertThat(directories.findClone(4)).isEqualTo(new StoredClone(named.incarnation(), 7));
    directories.discardClone(4);

    assertThat(root.resolve("shard-4").toFile().list()).containsExactly("raft");
  }

  @Test
  void cloneWithoutAnIdentityIsDeletedAndOneWithACorruptOneIsSetAside() throws IOException {
    create("shard-4/clone/wal/1", "shard-5/clone/wal/1", "shard-5/clone.old/wal/1");
    Files.writeString(root.resolve("shard-5/clone/identity"), "corrupt");

    assertThat(directories.scan()).containsKeys(4, 5);
    assertThat(directories.findClone(4)).isNull();
    assertThat(directories.findClone(5)).isNull();

    assertThat(files())
        .filteredOn(name -> !name.startsWith("shard-3"))
        .containsExactly("set-aside-shard-5-1/identity", "set-aside-shard-5-1/wal/1");
  }

  private void create(String... names) throws IOException {
    for (String name : names) {
      Files.createDirectories(root.resolve(name).getParent());
      Files.createFile(root.resolve(name));
    }
  }

  private List<String> files() throws IOException {
    try (Stream<Path> all = Files.walk(root)) {
      return all.filter(Files::isRegularFile)
          .map(file -> root.relativize(file).toString())
          .sorted()
          .toList();
    }
  }
}

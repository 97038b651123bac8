package io.trivet.server.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.raft.Incarnation;
import io.trivet.storage.disk.Disk;
import io.trivet.storage.disk.RealDisk;
import io.trivet.storage.member.SimStorage;
import io.trivet.storage.member.Storage;
import io.trivet.storage.member.StorageListener;
import io.trivet.storage.platform.BootId;
import io.trivet.storage.snapshot.RunningClone;
import io.trivet.storage.time.SystemClock;
import java.io.IOException;
import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.ThreadFactory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The identity under which a clone starts as a copy of the child shard (I6, ADR 0038).
@Timeout(60)
final class ClonedCopyTest {

  private static final ThreadFactory THREADS = Thread.ofPlatform().daemon().factory();

  private final SplittableRandom random = new SplittableRandom(1);
  private final SystemClock clock = new SystemClock();
  private Path child;
  private ClonedCopy clone;
  private long end;

  @BeforeEach
  void cloneAParent(@TempDir Path root) throws IOException {
    child = root.resolve("child");
    try (Storage parent = open(root.resolve("parent"))) {
      parent.beginEpoch(3);
      end = parent.log().flush();
      parent.start(() -> end, () -> false, THREADS);
      try (RunningClone running = RunningClone.begin(parent, 3, () -> end, child, clock, THREADS)) {
        assertThat(ClonedCopy.in(child)).isNull();
        clone = ClonedCopy.identify(child, 3, random);
        assertThat(running.syncThrough(end)).isTrue();
      }
    }
  }

  @Test
  void adoptedCloneIsTheCopyThatTheSplitNamesEvenAfterAPowerCut() throws IOException {
    assertThat(ClonedCopy.in(child)).isEqualTo(clone);
    ClonedCopy.adopt(child, end);
    ClonedCopy.adopt(child, end);

    MemberFiles files = start(new UUID(7, 7));
    assertThat(files.incarnation()).isEqualTo(clone.incarnation());
    assertThat(files.isOfNoGroup(3)).isFalse();
    assertThat(files.wasCorrupt()).isFalse();
    assertThat(ClonedCopy.in(child)).isNull();
  }

  @Test
  void cloneWhoseWalEndsBeforeTheSplitGetsAnotherIdentity() throws IOException {
    ClonedCopy.adopt(child, end + 100);

    assertThat(start(BootId.current()).incarnation().storageId())
        .isNotEqualTo(clone.incarnation().storageId());
  }

  @Test
  void memberWithOtherDataKeepsIt() throws IOException {
    Incarnation own = start(BootId.current()).incarnation();

    assertThatThrownBy(() -> ClonedCopy.adopt(child, end)).hasMessageContaining("already has data");
    assertThat(start(BootId.current()).incarnation()).isEqualTo(own);
  }

  private MemberFiles start(UUID bootId) throws IOException {
    try (Storage storage = open(child)) {
      Disk disk = RealDisk.at(child.resolve(GroupNode.MEMBER));
      MemberFiles files =
          MemberFiles.start(disk, random, storage.log(), storage.imageOutcome(), bootId);
      files.logEnd().close();
      return files;
    }
  }

  private Storage open(Path directory) throws IOException {
    return Storage.open(directory, SimStorage.SMALL_LOG, clock, random, new StorageListener() {});
  }
}

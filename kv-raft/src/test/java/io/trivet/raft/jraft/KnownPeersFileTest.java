package io.trivet.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.peer.Origin;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What tells a node's directory from its copies, on the real file system.
final class KnownPeersFileTest {

  @TempDir private Path root;

  @Test
  void directoryKeepsItsOriginWhenItIsRenamedAndItsCopyHasAnother() throws IOException {
    KnownPeersFile first = peers("first/peers", "");
    assertThat(first.origin()).isNull();
    first.markOrigin();
    Origin origin = first.origin();

    Path mark = Files.move(root.resolve("first"), root.resolve("moved")).resolve("peers-origin");
    Files.setPosixFilePermissions(mark, PosixFilePermissions.fromString("rw-rw----"));
    Files.copy(mark, root.resolve("peers-origin"), StandardCopyOption.COPY_ATTRIBUTES);

    assertThat(peers("moved/peers", "").origin()).isEqualTo(origin);
    assertThat(peers("peers", "").origin().isSameAs(origin)).isFalse();
  }

  @Test
  void snapshotOnAnotherVolumeIsACopyIfBothVolumesHaveAnId() throws IOException {
    peers("peers", "").markOrigin();
    Origin original = peers("peers", "vol1").origin();

    assertThat(peers("peers", "vol1").origin().isSameAs(original)).isTrue();
    assertThat(peers("peers", "vol2").origin().isSameAs(original)).isFalse();
    assertThat(peers("peers", "").origin().isSameAs(original)).isTrue();
  }

  private KnownPeersFile peers(String path, String volumeId) {
    return new KnownPeersFile(root.resolve(path), _ -> volumeId);
  }
}

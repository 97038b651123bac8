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
final class FileOriginsTest {

  @TempDir private Path root;

  @Test
  void directoryKeepsItsOriginWhenItIsRenamedAndItsCopyHasAnother() throws IOException {
    KnownPeersFile first = new KnownPeersFile(root.resolve("first/peers"));
    assertThat(first.origin()).isNull();
    first.markOrigin();
    Origin origin = first.origin();

    Path mark = Files.move(root.resolve("first"), root.resolve("moved")).resolve("peers-origin");
    Files.setPosixFilePermissions(mark, PosixFilePermissions.fromString("rw-rw----"));
    Files.copy(mark, root.resolve("peers-origin"), StandardCopyOption.COPY_ATTRIBUTES);

    assertThat(new KnownPeersFile(root.resolve("moved/peers")).origin()).isEqualTo(origin);
    assertThat(new KnownPeersFile(root.resolve("peers")).origin().isSameAs(origin)).isFalse();
  }

  @Test
  void snapshotOnAnotherVolumeIsACopyIfBothVolumesHaveAnId() throws IOException {
    Path file = Files.createFile(root.resolve("mark"));
    Path devices = root.resolve("block");
    Origin unknown = FileOrigins.of(file, devices);
    String name = FileOrigins.name((long) Files.getAttribute(file, "unix:dev"));
    Path id = Files.createDirectories(devices.resolve(name)).resolve("wwid");

    Files.writeString(id, "nvme.1d0f vol1\n");
    Origin original = FileOrigins.of(file, devices);
    Files.writeString(id, "nvme.1d0f vol2\n");

    assertThat(original.volume()).isEqualTo("nvme.1d0fvol1");
    assertThat(FileOrigins.of(file, devices).isSameAs(original)).isFalse();
    assertThat(unknown.isSameAs(original)).isTrue();
    assertThat(FileOrigins.name(0x11_03_2c)).isEqualTo("259:300");
  }
}

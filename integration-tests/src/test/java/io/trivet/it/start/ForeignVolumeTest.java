package io.trivet.it.start;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.it.process.NodeProcess;
import io.trivet.it.wire.Wire;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A `dir` as Kubernetes mounts it: another user owns it, and the server's group may write.
@Tag("docker")
final class ForeignVolumeTest {
  private static final int OTHER_USER = 10_001;

  @Test
  void theServerKeepsItsDataPrivateThere(@TempDir Path folder) throws IOException {
    Path volume = Files.createDirectory(folder.resolve("data"));
    Files.setAttribute(volume, "unix:uid", OTHER_USER);
    Files.setPosixFilePermissions(volume, PosixFilePermissions.fromString("rwxrwxr-x"));

    try (NodeProcess node =
        NodeProcess.startThrough(List.of("setpriv", "--bounding-set=-fowner"), folder)) {
      assertThat(increment(node)).isEqualTo("1");
      assertThat(node.terminate()).isZero();
      assertThat(node.log()).contains("Ready to accept connections");
      node.restart();
      assertThat(increment(node)).isEqualTo("2");
    }

    assertThat(mode(volume)).isEqualTo("rwxrwxr-x");
    try (Stream<Path> files = Files.list(volume)) {
      for (Path file : files.toList()) {
        assertThat(mode(file)).as("%s", file).endsWith("------");
      }
    }
  }

  private static String increment(NodeProcess node) throws IOException {
    try (Wire client = Wire.connect(node.port())) {
      return client.call("INCR", "starts").text();
    }
  }

  private static String mode(Path file) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
  }
}

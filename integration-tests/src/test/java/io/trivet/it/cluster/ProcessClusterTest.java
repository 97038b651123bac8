package io.trivet.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.it.process.NodeProcess;
import io.trivet.it.wire.Wire;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("servers")
final class ProcessClusterTest {
  @Test
  void smallNodesWithTlsAndAPasswordKeepAKeyOverARestart(@TempDir Path root) throws IOException {
    try (ProcessCluster cluster =
        new ProcessCluster(root)
            .tls()
            .password("sesame")
            .command(_ -> NodeProcess.smallCommand(512))) {
      cluster.create("--shards=1", "--copies=3");
      cluster.served(1, "SET", "key", "value");

      cluster.kill(1);
      cluster.start(1);

      assertThat(cluster.served(1, "GET", "key").text()).isEqualTo("value");
      assertThat(cluster.status(1)).contains("2 of 2 standbys in sync");
      try (Wire anonymous = Wire.connect(cluster.port(1))) {
        assertThat(anonymous.call("GET", "key").text()).startsWith("NOAUTH");
      }
    }
  }
}

package io.trivet.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// No library writes to a node's output past the logger, as a new version may.
@Tag("servers")
@Timeout(120)
final class ClusterLogTest {
  @Test
  void everyLineHasTheFormatOfTheLog(@TempDir Path directory) {
    try (ProcessCluster cluster = new ProcessCluster(directory)) {
      cluster.create();
      cluster.served(1, "MSET", "{a}", "1", "{b}", "1", "{c}", "1");
      cluster.failOver(1);

      for (int node : ProcessCluster.FIRST_NODES) {
        assertThat(cluster.log(node).lines())
            .isNotEmpty()
            .allMatch(line -> line.matches("\\d{4}-\\S+ (INFO|WARN|ERROR) .*"));
      }
    }
  }
}

package io.trivet.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.it.group.Patience;
import io.trivet.it.wire.Wire;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A planned failover rolls back a long script, and no node repeats it: SCRIPT KILL cannot stop a
/// script that has written, so it would block the successor too.
///
/// The key `{c}` is in shard 2, whose primary is on node 2. Node 1 forwards the script.
@Tag("servers")
@Timeout(120)
final class ScriptFailoverTest {
  private static final String ENDLESS = "redis.call('incr', KEYS[1]) while true do end";

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void endlessWriterGetsAnErrorAndDoesNotBlockTheSuccessor(int node, @TempDir Path directory)
      throws IOException {
    try (ProcessCluster cluster = new ProcessCluster(directory)) {
      cluster.options("--busy-reply-threshold=50");
      cluster.create();
      cluster.served(node, "SET", "{c}", "7");
      try (Wire client = cluster.connect(node);
          Wire other = cluster.connect(3)) {
        client.send(List.of("EVAL", ENDLESS, "1", "{c}"));
        client.flush();
        Patience.until(cluster::logs, () -> other.call("GET", "{c}").text().startsWith("BUSY"));

        cluster.failOver(2);

        assertThat(client.read().text()).startsWith("ERR the script was rolled back");
        assertThat(client.call("INCR", "{c}").text()).isEqualTo("8");
      }
    }
  }
}

package io.trivet.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.cli.cluster.Verify;
import io.trivet.it.group.Patience;
import io.trivet.it.process.KvCall;
import io.trivet.it.process.KvCommand;
import io.trivet.it.wire.Wire;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Takes a cluster with a password through each command that changes it.
@Tag("servers")
final class ResizeCommandsTest {
  private static final int KEYS = 200;

  private final ProcessCluster cluster;

  ResizeCommandsTest(@TempDir Path folder) {
    this.cluster = new ProcessCluster(folder).password("sesame");
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void eachCommandDoesItsJobAndNoKeyIsLost() throws IOException {
    cluster.start(1, 2, 3, 4, 5);
    cluster.done("create @1 @2 @3 --shards 2 --copies 1 --yes");
    try (Wire wire = cluster.connect(3)) {
      for (int i = 0; i < KEYS; i++) {
        assertThat(wire.call("SET", "key" + i, "value" + i).text()).isEqualTo("OK");
      }
    }

    KvCommand verify =
        KvCall.run(new Verify(), "127.0.0.1:" + cluster.port(1), "-a", GrowAndShrinkIT.PASSWORD);
    assertThat(verify.output()).contains("shard 1: nothing to compare", "2 with one copy");
    assertThat(verify.exitCode()).isZero();

    assertThat(cluster.kv("remove-node @1 n3 --yes").output()).contains("Add a node first");
    cluster.done("set-copies @1 2 --yes");
    assertThat(cluster.status(1)).contains("2 of 2 standbys in sync");
    assertThat(cluster.done("reshard @1 --shards 4 --dry-run")).contains("split at slot");
    cluster.done("reshard @1 --shards 3 --yes");
    cluster.done("reshard @1 --shard 3 --yes");
    assertThat(cluster.status(1)).contains("4 of 4 standbys in sync");

    cluster.done("add-node @4 @1 --yes");
    assertThat(cluster.done("rebalance @1 --dry-run")).contains("to n4");
    cancelARebalance();
    cluster.done("rebalance @1 --yes");
    assertThat(cluster.done("wait @4")).contains("Done: rebalance");
    assertThat(cluster.status(4)).contains("n4 127.0.0.1:");

    cluster.done("remove-node @1 n1 --yes");
    cluster.process(2).kill();
    cluster.done("replace-node @3 n2 @5 --yes");
    assertThat(cluster.status(5)).contains("4 of 4 standbys in sync").doesNotContain("n1 ", "n2 ");
    try (Wire wire = cluster.connect(5)) {
      for (int i = 0; i < KEYS; i++) {
        assertThat(wire.call("GET", "key" + i).text()).isEqualTo("value" + i);
      }
    }
  }

  /// The rebalance needs n4, so it cannot end while that is down.
  private void cancelARebalance() {
    KvCommand started = cluster.kv("rebalance @1 --yes --timeout 0");
    cluster.process(4).kill();
    assertThat(started.output()).contains("The cluster continues");
    assertThat(started.exitCode()).isOne();
    assertThat(cluster.kv("status @1").output()).contains("running rebalance");

    KvCommand cancel = cluster.kv("cancel @1 --yes --timeout 5");
    assertThat(cancel.output()).contains("The operation is cancelled");
    cluster.start(4);
    assertThat(cluster.kv("wait @1").output()).contains("Cancelled: rebalance");
    Patience.until(
        () -> cluster.kv("rebalance @1 --dry-run").output() + cluster.logs(),
        () -> cluster.kv("rebalance @1 --dry-run").output().contains("to n4"));
  }
}

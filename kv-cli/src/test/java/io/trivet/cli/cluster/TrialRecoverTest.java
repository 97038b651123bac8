package io.trivet.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.cli.group.Overview;
import io.trivet.cli.group.RecoveryScope;
import io.trivet.cli.node.ClientPort;
import io.trivet.cli.node.Login;
import io.trivet.cli.resp.ServerAddress;
import io.trivet.raft.NodeAddress;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapNode;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/// `kv cluster recover` on a copy whose map lists the nodes of the original cluster.
final class TrialRecoverTest {
  @Test
  void cloneIsRefusedEvenIfItsOriginalCannotBeCompared() throws IOException {
    try (FakeCluster original = new FakeCluster();
        FakeNode trial = new FakeNode("n1 *:7000 *:17000")) {
      trial.having(mapOf(original));
      trial.reports("group_id:shard-3-001122334455", "run_id:other");

      assertThat(recover(trial)).contains("may be a restored or cloned copy");
    }
  }

  @Test
  void restoreThatMovedOnlyOneNodeIsRefused() throws IOException {
    try (FakeCluster original = new FakeCluster();
        FakeNode trial = new FakeNode("n1 *:7000 *:17000")) {
      ClusterMap map = mapOf(original);
      List<MapNode> nodes = new ArrayList<>(map.nodes());
      NodeAddress client = NodeAddress.parse(trial.address());
      nodes.set(0, new MapNode(nodes.getFirst().id(), "", client, client));
      ClusterMap moved =
          new ClusterMap(
              map.clusterId(), map.version(), map.keepers(), nodes, map.shards(), map.settings());
      Overview overview = Lookout.through(port(original)).overview();

      assertThatThrownBy(() ->
              new RecoveryScope().requireOneCluster(port(original), moved, overview, Founder::map))
          .hasMessageContaining("another deployment or restore");
      new RecoveryScope().requireOneCluster(port(original), map, overview, Founder::map);
    }
  }

  private static ClientPort port(FakeCluster cluster) throws IOException {
    return new ClientPort(ServerAddress.parse(cluster.address(1)), Login.NONE);
  }

  private static ClusterMap mapOf(FakeCluster cluster) throws IOException {
    return Lookout.through(port(cluster)).map();
  }

  private static String recover(FakeNode node) {
    StringWriter printed = new StringWriter();
    PrintWriter out = new PrintWriter(printed, true);
    assertThat(
            new CommandLine(new ClusterRecover())
                .setOut(out)
                .setErr(out)
                .execute(node.address(), "--yes"))
        .isOne();
    return printed.toString();
  }
}

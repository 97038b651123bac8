package io.trivet.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.cli.group.Group;
import io.trivet.cli.node.ClientPort;
import io.trivet.cli.node.Login;
import io.trivet.cli.resp.ServerAddress;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

@Timeout(30)
final class ClusterStatusTest {
  private final StringWriter printed = new StringWriter();

  @Test
  void anyNodeTellsOfAllAndTheExitCodeWhetherAllIsWell() throws IOException {
    try (FakeCluster cluster = new FakeCluster()) {
      assertThat(status(cluster.address(2))).isZero();
      assertThat(printed.toString())
          .contains("16384 of 16384 slots served, 3 of 3 standbys in sync")
          .contains("n1    " + cluster.address(1) + " ");
      cluster.kill(1);
      assertThat(status(cluster.address(2))).isEqualTo(1);
      assertThat(printed.toString())
          .contains("10923 of 16384 slots served")
          .contains("n1: " + cluster.address(1) + " does not answer: Connection refused");
    }
  }

  @ParameterizedTest
  @CsvSource({"'map,2,3', shard 1", "'1,2,3', the map"})
  void memberWithoutAVoteFailsTheStatus(String votes, String missing) throws IOException {
    try (FakeCluster cluster = new FakeCluster()) {
      cluster.votes(3, votes);
      assertThat(status(cluster.address(1))).isOne();
      assertThat(printed.toString())
          .contains("3 of 3 standbys in sync", "n3 has no vote in " + missing + "\n");
    }
  }

  @Test
  void shardWithoutAPromotableStandbyIsNamedButHealthy() throws IOException {
    try (FakeCluster cluster = new FakeCluster()) {
      cluster.report(3, 2, "auto_failover:0");
      assertThat(status(cluster.address(1))).isZero();
      assertThat(printed.toString())
          .containsOnlyOnce("no automatic failover")
          .containsPattern("shard 2 has no automatic failover: .* on n3");
    }
  }

  @Test
  void corruptCopyFailsTheStatusOfClusterAndGroup() throws IOException {
    try (FakeCluster cluster = new FakeCluster()) {
      cluster.corrupt(2, 2);
      assertThat(status(cluster.address(1))).isOne();
      assertThat(printed.toString())
          .contains("3 of 3 standbys in sync", "shard 2 has a corrupt copy on n2: 7.sst\n");
      PrintWriter out = new PrintWriter(printed, true);
      CommandLine group = new CommandLine(new Group()).setOut(out).setErr(out);
      assertThat(group.execute("status", cluster.address(2, 2))).isOne();
      assertThat(printed.toString()).contains("the group has a corrupt copy on n2: 7.sst\n");
    }
  }

  @Test
  void stuckWritesAndOverdueTransactionsFailTheStatus() throws IOException {
    try (FakeCluster cluster = new FakeCluster()) {
      cluster.report(3, 3, "trivet_writes_stuck_reason:the reason");
      assertThat(status(cluster.address(1))).isOne();
      assertThat(printed.toString()).contains("shard 3 on n3: the reason\n");

      cluster.report(2, 0, "cluster_transactions_overdue:1");
      assertThat(status(cluster.address(1))).isOne();
      assertThat(printed.toString()).contains("n2 has an overdue transaction");
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void fullDiskOfAPrimaryOrStandbyFailsTheStatus(int node) throws IOException {
    try (FakeCluster cluster = new FakeCluster()) {
      cluster.report(node, 2, "aof_last_write_status:err");
      assertThat(status(cluster.address(1))).isOne();
      assertThat(printed.toString()).contains("shard 2 on n" + node + ": the disk is full");
    }
  }

  @Test
  void nodeThatLostItsDiskIsToldFromOneThatRuns() throws IOException {
    try (FakeCluster cluster = new FakeCluster()) {
      cluster.wipe(2);
      status(cluster.address(1));
      assertThat(printed.toString())
          .contains("n2: " + cluster.address(2) + " has lost its data")
          .contains("If shards are down, run kv cluster recover", "repeat kv cluster create");
    }
  }

  @Test
  void clusterIsWatchedThroughItsOtherNodesOnceOneHasToldWhoTheyAre() throws IOException {
    try (FakeCluster cluster = new FakeCluster()) {
      ServerAddress first = ServerAddress.parse(cluster.address(1));
      Lookout lookout = new Lookout(List.of(new ClientPort(first, Login.NONE)), _ -> Login.NONE);
      assertThat(lookout.look().isWhole()).isTrue();
      cluster.kill(1);
      assertThat(lookout.look().picture()).contains("2 of 3 standbys in sync");
    }
  }

  @Test
  void nodeWithoutAMapSaysHowToMakeACluster() throws IOException {
    try (FakeNode waiting = new FakeNode("n1 *:7000 *:17000")) {
      assertThat(status(waiting.address())).isEqualTo(1);
      assertThat(printed.toString())
          .contains(waiting.address() + " is not in a cluster yet: run kv cluster create")
          .contains("kv cluster restore");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "shard-1-001122334455, 1-1, 0, 3 of 3 standbys in sync",
    "shard-3-001122334455, 1-3, 0, 3 of 3 standbys in sync",
    "shard-1-001122334455, other, 1, is a restored or cloned copy of n1",
    "'', other, 1, is a restored or cloned copy of n1"
  })
  void unlistedAddressStandsForTheClusterUnlessItIsAClone(
      String group, String runId, int code, String text) throws IOException {
    try (FakeCluster cluster = new FakeCluster();
        FakeNode unlisted = new FakeNode("n1 *:7000 *:17000")) {
      ClientPort first = new ClientPort(ServerAddress.parse(cluster.address(1)), Login.NONE);
      unlisted.having(Lookout.through(first).look().map());
      unlisted.reports("group_id:" + group, "run_id:" + runId);
      assertThat(status(unlisted.address())).isEqualTo(code);
      assertThat(printed.toString()).contains(text);
    }
  }

  private int status(String address) {
    PrintWriter out = new PrintWriter(printed, true);
    return new CommandLine(new ClusterStatus()).setOut(out).setErr(out).execute(address);
  }
}

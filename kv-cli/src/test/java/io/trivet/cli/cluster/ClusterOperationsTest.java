package io.trivet.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/// What an operator does to single shards, given only a node port.
@Timeout(30)
final class ClusterOperationsTest {
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  @ParameterizedTest
  @ValueSource(strings = {"--shard 2", "--shard 2 --to n3", "--node n2"})
  void failoverMovesOnlyTheNamedShard(String options) throws IOException {
    try (FakeCluster cluster = new FakeCluster()) {
      assertThat(run("failover " + cluster.address(1) + " " + options)).as(err.toString()).isZero();
      assertThat(out.toString()).startsWith("shard 2: n3 is primary of epoch 4");

      assertThat(run("status --json " + cluster.address(1))).isZero();
      assertThat(json())
          .contains(
              "{'shard':1,'slots':[[0,5460]],'primary':'n1'",
              "{'shard':2,'slots':[[5461,10922]],'primary':'n3'");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "--json, 2, give either --shard or --node",
    "--shard 1 --node n1, 2, give either --shard or --node",
    "--node n1 --force, 2, apply to one shard",
    "--shard 4, 1, 'no shard 4, only 1,2,3'",
    "--node n4, 1, no node n4",
    "--shard 1 --to n3, 1, the copies are on n1 and n2",
    "--shard 1 --force --accept-loss, 1, needs --to"
  })
  void unclearFailoverIsRefused(String options, int code, String reason) throws IOException {
    try (FakeCluster cluster = new FakeCluster()) {
      assertThat(run("failover " + cluster.address(1) + " " + options)).isEqualTo(code);
      assertThat(err.toString()).contains(reason);
      assertThat(out.toString()).isEmpty();
    }
  }

  @Test
  void forcedFailoverOnlyReportsUntilTheLossIsAccepted() throws IOException {
    try (FakeCluster cluster = new FakeCluster()) {
      cluster.kill(1);
      String force = "failover " + cluster.address(3) + " --shard 1 --force --json";

      assertThat(run("failover " + cluster.address(3) + " --node n1")).isOne();
      assertThat(run(force)).isOne();
      assertThat(json()).startsWith("{'done':false,'results':[{'node':'n2','sequence':40,");
      assertThat(run(force + " --to n2")).isOne();
      assertThat(run(force + " --to n2 --accept-loss")).isZero();
      assertThat(json())
          .isEqualTo(
              "{'done':true,'results':[{'shard':1,'primary':'n2','epoch':4,'changed':true}]}");
    }
  }

  @Test
  void callReachesEachPrimaryOrTheNamedCopy() throws IOException {
    try (FakeCluster cluster = new FakeCluster()) {
      assertThat(run("call " + cluster.address(1) + " --shard 2 --node n3 -- echo -h")).isZero();
      assertThat(out.toString()).isEqualTo("shard 2 on n3:\n  -h\n  %s\n", cluster.address(3, 2));

      cluster.kill(1);
      assertThat(run("call -u redis://" + cluster.address(2) + " --json echo x")).isOne();
      assertThat(json())
          .contains(
              "{'shard':1,'node':null,'reply':null,'error':'noprimary",
              "{'shard':3,'node':'n3','reply':['x','" + cluster.address(3, 3) + "'],'error':null}");
    }
  }

  @Test
  void statusAsJsonNamesWhatIsDown() throws IOException {
    try (FakeCluster cluster = new FakeCluster()) {
      cluster.kill(1);

      assertThat(run("status --json " + cluster.address(2))).isOne();
      assertThat(json())
          .startsWith("{'healthy':false,")
          .contains("'slots_served':10923", "'state':'down'", "'primary':null");
    }
  }

  @Test
  void noTransactionIsPreparedOnlyIfEveryShardSaysSo() throws IOException {
    try (FakeCluster cluster = new FakeCluster()) {
      assertThat(run("transactions " + cluster.address(2))).isZero();
      assertThat(out.toString()).isEqualTo("No transaction is prepared.\n");

      cluster.kill(1);
      assertThat(run("transactions " + cluster.address(2))).isOne();
      assertThat(out.toString()).contains("[1] have no primary").doesNotContain("No transaction");
    }
  }

  @Test
  void verifyComparesOneShard() throws IOException {
    try (FakeCluster cluster = new FakeCluster()) {
      assertThat(run(new Verify(), cluster.address(1) + " --shard 3 --json")).isZero();
      assertThat(json()).startsWith("{'equal':true,'shards':[{'shard':3,'state':'equal'");
      assertThat(err.toString()).contains("1 of 1 shards");
    }
  }

  @Test
  void recoverSaysWhatItWaitsFor() throws IOException {
    try (FakeCluster cluster = new FakeCluster()) {
      cluster.kill(1);
      cluster.kill(2);

      assertThat(run("recover --dry-run --json --timeout 1 " + cluster.address(3))).isOne();
      assertThat(err.toString())
          .startsWith("Waiting up to 1 s for shard 1, shard 2 to resume")
          .contains("no answer from n1 and n2");
      assertThat(json()).startsWith("{'steps':[").endsWith("'recovered':false}");
    }
  }

  /// The last output without white space, and with single quotes.
  private String json() {
    return out.toString().replaceAll("\\s", "").replace('"', '\'');
  }

  private int run(String line) {
    return run(new Cluster(), line);
  }

  private int run(Object command, String line) {
    out.getBuffer().setLength(0);
    return new CommandLine(command)
        .setOut(new PrintWriter(out, true))
        .setErr(new PrintWriter(err, true))
        .execute(line.split(" ", -1));
  }
}

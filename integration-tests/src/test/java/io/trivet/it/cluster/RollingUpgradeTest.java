package io.trivet.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.cli.cluster.Cluster;
import io.trivet.cli.doctor.Doctor;
import io.trivet.it.group.Patience;
import io.trivet.it.process.KvCall;
import io.trivet.it.process.KvCommand;
import io.trivet.it.process.NodeProcess;
import io.trivet.raft.PeerVersions;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Protocol;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.exceptions.JedisException;

/// A cluster goes from peer version 1 to the newest as docs/operate/upgrade.md says, while clients
/// write.
///
/// The older nodes are this build under `max-peer-version 1`, which ends at what version 2 writes;
/// with `-Dtrivet.older=CLASSPATH` they are an older build itself. The newer ones want another
/// lease, which is such a thing.
@Tag("upgrade")
final class RollingUpgradeTest {
  private static final String OLDER = System.getProperty("trivet.older", "");
  private static final List<Integer> NODES = List.of(1, 2, 3);
  private static final int NEWEST = PeerVersions.KNOWN.newest();
  private static final String WAIT = "--wait=240";

  @TempDir private Path folder;

  @AutoClose private ProcessCluster cluster;

  @BeforeEach
  void configure() {
    cluster = new ProcessCluster(folder);
  }

  @Test
  void nodesAreUpgradedOneAtATimeAndNothingIsLost() {
    NODES.forEach(node -> start(node, false));
    NODES.forEach(cluster::awaitAnswer);
    cluster.done("create @1 @2 @3 --yes");
    List<Integer> ports = NODES.stream().map(cluster::port).toList();
    try (ClusterLoad load = new ClusterLoad(ClusterClient.jedis(ports), "upgrade")) {
      for (int node : NODES) {
        assertThat(check(1, WAIT).output()).contains("peer version in force: 1");
        assertThat(cluster.logs()).doesNotContain("RaisePeerVersion", "ChangeLease");
        until(node, jedis -> addOnce(jedis).startsWith("ERR "));
        until(1, jedis -> renameAcrossShards(jedis).startsWith("CROSSSLOT "));
        upgrade(node, load);
      }
      Patience.until(
          () -> check(1).output(), () -> check(1).output().contains("in force: " + NEWEST));
      Patience.until(cluster::logs, () -> cluster.logs().contains("ChangeLease"));
      until(1, jedis -> addOnce(jedis).matches("\\d+-\\d+"));
      NODES.forEach(node -> until(node, jedis -> renameAcrossShards(jedis).equals("OK")));
      load.awaitMore(100);
      assertThat(load.lost()).isEmpty();
    }
    expectNoWayBack();
  }

  private void upgrade(int node, ClusterLoad load) {
    int other = node % NODES.size() + 1;
    KvCommand handOver = check(other, "--node=n" + node, "--hand-over", WAIT);
    assertThat(handOver.output()).contains("n" + node + " may be stopped now");
    assertThat(handOver.exitCode()).isZero();
    load.awaitMore(100); // an older standby follows a newer primary
    assertThat(cluster.process(node).terminate()).isZero();

    KvCommand second = check(other, "--node=n" + other, "--hand-over");
    assertThat(second.output()).contains("would have no majority: n" + node + " is down");
    assertThat(second.exitCode()).isEqualTo(1);
    assertThat(KvCall.run(new Doctor(), cluster.address(other)).output())
        .contains("a cluster of 3 nodes", "PROBLEM  node: n" + node + " cannot be examined");
    load.awaitMore(100);

    start(node, true);
    KvCommand back = check(other, WAIT);
    assertThat(back.output()).containsPattern("n" + node + " +\\S+ +1-" + NEWEST + " ");
    assertThat(back.exitCode()).as(back.output()).isZero();
    NODES.forEach(this::expectForwarding);
  }

  private void expectNoWayBack() {
    cluster.process(1).kill();
    start(1, false);
    assertThat(cluster.process(1).endsWithin(60_000)).isTrue();
    assertThat(cluster.process(1).log())
        .contains(
            OLDER.isEmpty()
                ? "the cluster has gone on to peer version " + NEWEST + ", and this node knows 1-1"
                : "of kind 10");
  }

  /// The keys are of all three shards.
  private void expectForwarding(int node) {
    until(
        node,
        jedis ->
            jedis.mset("a", "1", "b", "2", "c", "" + node).equals("OK")
                && jedis.mget("a", "b", "c").equals(List.of("1", "2", "" + node)));
  }

  /// The id of an idempotent XADD, whose effects need peer version 3, or its error.
  private static String addOnce(Jedis jedis) {
    try {
      Object id = jedis.sendCommand(Protocol.Command.XADD, "s", "IDMP", "p", "i", "*", "f", "v");
      return new String((byte[]) id, StandardCharsets.UTF_8);
    } catch (JedisDataException refused) {
      return refused.getMessage();
    }
  }

  private static String renameAcrossShards(Jedis jedis) {
    try {
      jedis.set("{a}old", "v");
      return jedis.rename("{a}old", "{b}new");
    } catch (JedisDataException refused) {
      return refused.getMessage();
    }
  }

  private void until(int node, Predicate<Jedis> holds) {
    Patience.until(
        cluster.process(node)::log,
        () -> {
          try (Jedis jedis = new Jedis("127.0.0.1", cluster.port(node))) {
            return holds.test(jedis);
          } catch (JedisException notYet) {
            return false;
          }
        });
  }

  private void start(int node, boolean isNewer) {
    List<String> command = NodeProcess.command(ProcessCluster.HEAP_MB);
    if (isNewer) {
      command.add("--group-lease-ms=400");
      command.add("--finalize-upgrade-after=1");
    } else if (OLDER.isEmpty()) {
      command.add("--max-peer-version=1");
    } else {
      command.set(command.indexOf("-cp") + 1, OLDER);
    }
    cluster.command(_ -> command).launch(node);
  }

  private KvCommand check(int asked, String... options) {
    List<String> words = new ArrayList<>(List.of("upgrade-check", cluster.address(asked)));
    words.addAll(List.of(options));
    return KvCall.run(new Cluster(), words.toArray(new String[0]));
  }
}

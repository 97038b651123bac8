package io.trivet.server.failover;

import static io.trivet.raft.agent.SimWorld.MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.NodeId;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapShard;
import io.trivet.raft.map.Operation;
import io.trivet.raft.map.PolicySettings;
import io.trivet.server.view.ChangeReply;
import io.trivet.server.view.ChangeReply.Kind;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// The real control plane in the cluster simulation: requests of operators, and repairs.
@ExtendWith(SimSeeds.class)
@Tag("simulations")
final class MapLeadershipTest {
  private static final long SEED = Long.getLong("trivet.seed", 0);

  private SimulatedCluster cluster;
  private Simulation simulation;

  @Test
  void requestThatIsRepeatedAfterItsLeaderDiedIsAppliedOnce() throws IOException {
    run(
        4,
        () -> {
          long version = map().version();
          assertThat(ask(4, "PLAN SET-COPIES 3").text())
              .contains("result:planned", "after:0", "bytes:" + 2 * SimControl.SHARD_BYTES);
          assertThat(map().version()).as("after a dry run").isEqualTo(version);

          SimMachine leader = cluster.awake(cluster.keepers.leader()).machine;
          List<ChangeReply> lost = send(4, "APPLY SET-COPIES 3 AFTER 0");
          simulation.await(
              MS / 100, 1_000 * MS, () -> map().operation() != null, () -> "no commit");
          cluster.machines.stopFor(leader, 1_000 * MS, leader::killed);
          long id = map().operation().id();
          await(map -> map.operation().status() == Operation.Status.DONE && !lost.isEmpty());
          assertThat(lost.getFirst().kind()).isEqualTo(Kind.IN_DOUBT);

          assertThat(ask(4, "APPLY SET-COPIES 3 AFTER 0").text())
              .contains("result:running", "operation:" + id);
          assertThat(ask(4, "APPLY SET-COPIES 2 AFTER 0").text()).contains("after this request");
          assertThat(ask(2, "PROGRESS").text())
              .contains("status:done", "done_moves:2", "requested_by:operator on n4");
          assertThat(map().operation().id()).isEqualTo(id);
          cluster.groups.forEach(
              group -> assertThat(group.quorum.newest().inSync().size()).isEqualTo(3));
        });
  }

  @Test
  void requestIsNotRefusedForAnOutageThatHasEnded() throws IOException {
    run(
        4,
        () -> {
          cluster.repairAfterMs = Long.MAX_VALUE;
          for (int extraMs = 0; extraMs < 1_000; extraMs += 300) {
            SimMachine leader = cluster.awake(cluster.keepers.leader()).machine;
            NodeId member =
                map().shard(1).members().stream()
                    .filter(id -> !id.equals(leader.id))
                    .findFirst()
                    .orElseThrow();
            SimMachine down = cluster.awake(member).machine;
            cluster.machines.stop(down, down::killed);
            simulation.pass((5_000 + extraMs) * MS);
            assertThat(ask(leader.index + 1, "PLAN REBALANCE").text()).contains("is down");

            cluster.machines.start(down);
            await(_ ->
                cluster.groups.stream()
                    .allMatch(group -> group.quorum.newest().inSync().size() == 2));
            simulation.pass(300 * MS);

            assertThat(ask(leader.index + 1, "PLAN REBALANCE").text()).contains("result:");
          }
        });
  }

  @Test
  void leaderIsDrainedAndRemoved() throws IOException {
    run(
        4,
        () -> {
          NodeId leader = cluster.keepers.leader();
          assertThat(ask(4, "APPLY REMOVE-NODE " + leader).text()).contains("result:applied");
          await(map -> map.node(leader) == null && map.isSettled());
          assertThat(map().keepers()).hasSize(3).doesNotContain(leader);
          assertThat(ask(4, "PLAN REMOVE-NODE n4").kind()).isEqualTo(Kind.REFUSED);
        });
  }

  @Test
  void missingCopyIsRebuiltOnTheVoterAndTheMissingVoterBlocksARepair() throws IOException {
    run(
        3,
        () -> {
          cluster.repairAfterMs = 3_000;
          SimMachine dead = cluster.machines.all().get(1);
          assertThat(map().shard(1).isCopy(dead.id)).isTrue();
          cluster.machines.stop(dead, dead::killed);
          simulation.pass(2_900 * MS);
          assertThat(map().isSettled()).as("before repair-after").isTrue();

          await(map -> map.shards().stream().noneMatch(shard -> shard.isCopy(dead.id)));
          simulation.pass(2_000 * MS);
          assertThat(cluster.groups.getFirst().quorum.newest().inSync().size()).isEqualTo(2);
          assertThat(ask(3, "PROGRESS").text()).contains("missing0:node=n2", "add a node");
          assertThat(cluster.awake(cluster.keepers.leader()).control.gauges().blockedRepairs())
              .isEqualTo(2);
          cluster.machines.start(dead);
        });
  }

  @Test
  void nodeThatOnlyTheLeaderMissesIsNotReplaced() throws IOException {
    run(
        4,
        () -> {
          cluster.repairAfterMs = 1_000;
          SimMachine leader = cluster.awake(cluster.keepers.leader()).machine;
          MapShard shard =
              map().shards().stream()
                  .filter(each -> !each.isCopy(leader.id))
                  .findFirst()
                  .orElseThrow();
          NodeId primary = cluster.groups.get(shard.number() - 1).quorum.newest().primary();
          NodeId missed =
              shard.members().stream()
                  .filter(id -> !id.equals(primary) && !id.equals(leader.id))
                  .findFirst()
                  .orElseThrow();
          cluster.machines.network.cut(cluster.awake(missed).machine, leader, 8_000 * MS);
          simulation.pass(7_000 * MS);
          assertThat(ask(leader.index + 1, "PROGRESS").text()).contains("node=" + missed);
          assertThat(map().shard(shard.number())).isEqualTo(shard);
          cluster.repairAfterMs = Long.MAX_VALUE;
        });
  }

  @Test
  void requestBeforeTheUpgradeNamesTheNodeThatHoldsItBack() throws IOException {
    cluster = new SimulatedCluster(SEED, SimPlant.NONE);
    cluster.runWith(running -> {
      simulation = running;
      SimMachine down = cluster.machines.all().get(2);
      cluster.machines.stopFor(down, 2_000 * MS, down::killed);
      simulation.pass(500 * MS);
      assertThat(ask(1, "APPLY REBALANCE"))
          .matches(reply -> reply.kind() == Kind.REFUSED && reply.text().contains("n3 is down"));
      assertThat(ask(1, "APPLY RESHARD many").kind()).isEqualTo(Kind.INVALID);
    });
  }

  /// Runs a chapter once the leader has switched the map to format 2.
  private void run(int machines, Runnable chapter) throws IOException {
    cluster = SimulatedCluster.upgraded(SEED, SimPlant.NONE, machines);
    cluster.runWith(running -> {
      simulation = running;
      await(map -> map.isElastic() && map.isSettled());
      await(this::hasAllPolicies);
      simulation.pass(1_500 * MS);
      chapter.run();
    });
  }

  private boolean hasAllPolicies(ClusterMap map) {
    return IntStream.range(0, cluster.groups.size())
        .allMatch(i ->
            PolicySettings.record(
                    map, Map.of(i + 1, cluster.groups.get(i).quorum.newest().policy()))
                == null);
  }

  private ClusterMap map() {
    return cluster.keepers.newest();
  }

  private void await(Predicate<ClusterMap> isReached) {
    simulation.await(30_000 * MS, () -> isReached.test(map()), () -> map() + "\n" + cluster);
  }

  private List<ChangeReply> send(int node, String request) {
    List<ChangeReply> replies = new ArrayList<>();
    SimNode asked = cluster.awake(new NodeId("n" + node));
    asked.control.submit(List.of(request.split(" ")), "operator", replies::add);
    return replies;
  }

  private ChangeReply ask(int node, String request) {
    List<ChangeReply> replies = send(node, request);
    await(_ -> !replies.isEmpty());
    return replies.getFirst();
  }
}

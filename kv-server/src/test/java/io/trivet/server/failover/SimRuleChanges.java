package io.trivet.server.failover;

import static io.trivet.raft.agent.SimWorld.MS;

import io.trivet.raft.agent.SimWorld;
import io.trivet.server.crossshard.host.RunningShard;
import io.trivet.server.history.ListAccess;
import io.trivet.storage.key.PlacementRules;
import io.trivet.storage.value.Bytes;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Keeps changing the placement rules of a simulated cluster, while clients use the keys that they
/// move.
final class SimRuleChanges {
  private static final List<String> PATTERNS = List.of("job:", "job:*:", "job:a", "job:b:1", "jo");
  private static final List<Bytes> KEYS =
      Stream.of("job:a:1", "job:a:2", "job:b:1", "job:b:12", "job:c:1", "job:c:5")
          .map(Bytes::utf8)
          .toList();

  private final SimulatedCluster cluster;
  private final SimWorld world;
  private final List<Bytes> keys;
  private boolean isStopped;

  SimRuleChanges(SimulatedCluster cluster) {
    this(cluster, KEYS);
  }

  SimRuleChanges(SimulatedCluster cluster, List<Bytes> keys) {
    this.keys = keys;
    this.cluster = cluster;
    this.world = cluster.world;
  }

  void start() {
    cluster.machines.areClientsHeld = true;
    cluster.awaitRedundancy();
    cluster.machines.areClientsHeld = false;
    cluster.simulation.start(SimClient.ofMovingKeys(cluster, keys));
    cluster.simulation.start(SimClient.ofMovingKeys(cluster, keys));
    changeLater();
  }

  void stop() {
    isStopped = true;
  }

  private void changeLater() {
    world.after(
        world.between(20 * MS, 700 * MS),
        () -> {
          if (!isStopped) {
            change(cluster.awake(cluster.machines.any().id));
            changeLater();
          }
        });
  }

  private void change(@Nullable SimNode node) {
    RunningShard home =
        node == null
            ? null
            : node.process.runningShards.find(1 + world.random.nextInt(cluster.groups.size()));
    if (home != null) {
      PlacementRules basis = node.table.facts().rules();
      List<String> patterns = PATTERNS.stream().filter(_ -> world.chance(30)).toList();
      home.ruleChanger().change(basis, basis.next(patterns), _ -> {});
    }
  }

  /// Ends the history with all lists, as a node port gives them after the faults.
  ///
  /// @return how many changes were committed
  int finish() {
    if (cluster.simulation.hasLostShard()) {
      return 0;
    }
    SimMachine machine = cluster.machines.any();
    SimRequest read = readAll(machine);
    for (int attempt = 0; attempt < 10 && !read.isAcknowledged(); attempt++) {
      read = readAll(machine);
    }
    SimWatch.check(read.isAcknowledged(), "I37: the moved keys are not served: %s", read.error);
    for (ListAccess access : read.accesses) {
      cluster.machines.history.addFinal(
          Bytes.utf8(access.key()), ((ListAccess.Read) access).elements());
    }
    return cluster.awake(machine.id).table.facts().rules().changes();
  }

  private SimRequest readAll(SimMachine machine) {
    cluster.simulation.pass(500 * MS);
    SimRequest read = new SimRequest(keys.stream().map(SimRequest::read).toList());
    cluster.send(SimulatedCluster.nodePort(machine), read);
    cluster.simulation.await(15_000 * MS, () -> read.isOver, () -> "I37: no reply to " + read);
    return read;
  }
}

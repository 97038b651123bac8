package io.trivet.server.failover;

import static io.trivet.raft.agent.SimWorld.MS;

import io.trivet.raft.agent.SimWorld;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapMachine;
import java.util.function.Consumer;

/// The metadata voters of a simulated cluster. A node is answered only while it reaches a majority
/// of those that the map names. It learns what they decided late, or from another node.
final class SimKeepers {
  private static final long LOOK_NS = 50 * MS;

  private final SimulatedCluster cluster;
  private final SimWorld world;
  private ClusterMap newest;
  private long stuckUntilNs;

  SimKeepers(SimulatedCluster cluster, ClusterMap first) {
    this.cluster = cluster;
    this.world = cluster.world;
    this.newest = first;
  }

  ClusterMap newest() {
    return newest;
  }

  /// They decide nothing for so long although their nodes run, as when their disks are full.
  void leave(long durationNs) {
    stuckUntilNs = Math.max(stuckUntilNs, world.nowNs() + durationNs);
  }

  void comeBack() {
    stuckUntilNs = 0;
  }

  /// A node asks for the next map, and does not wait for an answer.
  void propose(SimMachine from, ClusterMap next) {
    world.after(
        world.delayNs(4 * MS, 600 * MS),
        () -> {
          if (answer(from) && MapMachine.refusal(newest, next) == null) {
            newest = next;
          }
        });
  }

  /// Shows a node the newest map from time to time, while it is a metadata voter.
  void watch(SimRun node, Consumer<ClusterMap> watcher) {
    long waitNs = world.chance(10) ? world.between(LOOK_NS, 4_000 * MS) : LOOK_NS;
    node.later(
        waitNs,
        () -> {
          if (newest.runsKeeper(node.machine().id) && answer(node.machine())) {
            watcher.accept(newest);
          }
          watch(node, watcher);
        });
  }

  private boolean answer(SimMachine asker) {
    long reached =
        newest.keepers().stream()
            .map(cluster::awake)
            .filter(node -> node != null && cluster.machines.network.areJoined(asker, node.machine))
            .count();
    return world.nowNs() >= stuckUntilNs && 2 * reached > newest.keepers().size();
  }
}

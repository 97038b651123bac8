package io.trivet.server.failover;

import static io.trivet.raft.agent.SimWorld.MS;
import static io.trivet.server.failover.SimWatch.check;

import io.trivet.raft.NodeId;
import io.trivet.raft.agent.SimWorld;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapMachine;
import io.trivet.raft.map.MapOutcome;
import io.trivet.raft.map.MapQuorum;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The metadata voters of a simulated cluster. A node is answered only while it reaches a majority
/// of those that the map names. It learns what they decided late, or from another node.
final class SimKeepers {
  private static final long LOOK_NS = 50 * MS;

  private final SimulatedCluster cluster;
  private final SimWorld world;
  private ClusterMap newest;
  private long stuckUntilNs;
  private @Nullable NodeId leader;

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
    propose(from, next, _ -> {});
  }

  private void propose(SimMachine from, ClusterMap next, Consumer<MapOutcome> decided) {
    world.after(world.delayNs(4 * MS, 600 * MS), () -> decided.accept(decide(from, next)));
  }

  private MapOutcome decide(SimMachine from, ClusterMap next) {
    if (!answer(from)) {
      return new MapOutcome.Unknown();
    }
    String refusal = MapMachine.refusal(newest, next);
    if (refusal != null) {
      check(next.version() <= newest.version(), "a proposed map breaks a rule: %s", refusal);
      return new MapOutcome.Refused(refusal);
    }
    newest = next;
    return new MapOutcome.Committed(next);
  }

  /// The leader stays while it reaches a majority; null if no metadata voter does.
  @Nullable NodeId leader() {
    if (leader == null || !canLead(leader)) {
      leader = newest.keepers().stream().filter(this::canLead).findFirst().orElse(null);
    }
    return leader;
  }

  private boolean canLead(NodeId id) {
    SimNode node = cluster.awake(id);
    return node != null && newest.wantedKeepers().contains(id) && answer(node.machine);
  }

  /// The quorum as a node's control plane has it. Raft's membership follows the map at once.
  MapQuorum quorum(SimMachine machine) {
    return new MapQuorum() {
      @Override
      public void propose(ClusterMap next, Consumer<MapOutcome> decided) {
        SimKeepers.this.propose(machine, next, decided);
      }

      @Override
      public void catchUp(ClusterMap known) {}

      @Override
      public void watch(Consumer<ClusterMap> watcher) {
        throw new UnsupportedOperationException();
      }

      @Override
      public boolean isMember() {
        return newest.runsKeeper(machine.id);
      }

      @Override
      public boolean isLeader() {
        return machine.id.equals(leader());
      }

      @Override
      public List<NodeId> actualKeepers() {
        return newest.wantedKeepers();
      }

      @Override
      public void close() {}
    };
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

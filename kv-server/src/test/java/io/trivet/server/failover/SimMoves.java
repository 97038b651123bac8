package io.trivet.server.failover;

import static io.trivet.raft.agent.SimWorld.MS;
import static io.trivet.server.failover.SimWatch.check;

import io.trivet.raft.NodeId;
import io.trivet.raft.agent.SimWorld;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapMachine;
import io.trivet.raft.map.MapShard;
import io.trivet.raft.map.MemberRole;
import io.trivet.server.cluster.Maps;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Stands in for an operator who changes the members of shards while there are faults.
final class SimMoves {
  private final SimulatedCluster cluster;
  private final SimWorld world;
  private boolean isChanging;

  SimMoves(SimulatedCluster cluster) {
    this.cluster = cluster;
    this.world = cluster.world;
    world.after(0, this::operate);
  }

  /// From now on members are moved and converted, and moves redirected or cancelled.
  void begin() {
    isChanging = true;
  }

  /// Whether every shard that can has carried out the newest map, and has reported that.
  boolean isSettled() {
    ClusterMap map = cluster.keepers.newest();
    return map.isElastic()
        && cluster.hopeful().allMatch(group -> map.shard(cluster.shardOf(group)).isSettled());
  }

  /// What a node still has, or lacks, against the newest map; empty if nothing.
  String leftovers(SimNode node) {
    ClusterMap map = cluster.keepers.newest();
    NodeId id = node.machine.id;
    SimDirectories directories = node.part().directories;
    for (SimulatedGroup group : cluster.hopeful().toList()) {
      int number = cluster.shardOf(group);
      MemberRole role = map.shard(number).wantedRole(id);
      boolean isFreed =
          map.freedPorts().stream().anyMatch(p -> p.node().equals(id) && p.shard() == number);
      if (directories.scan().containsKey(number) != (role != MemberRole.NONE)
          || node.members.containsKey(number) != (role != MemberRole.NONE)
          || directories.hasData(number) != (role == MemberRole.COPY)
          || node.redirects.containsValue(number) != isFreed) {
        return "%s is no %s of shard %d".formatted(node, role, number);
      }
    }
    return "";
  }

  private void operate() {
    SimNode asked = cluster.awake(cluster.machines.any().id);
    ClusterMap next = asked == null ? null : next(Objects.requireNonNull(asked.facts().map()));
    if (next != null) {
      String refusal = MapMachine.refusal(asked.facts().map(), next);
      check(refusal == null, "a proposed map breaks a rule: %s", refusal);
      cluster.keepers.propose(asked.machine, next);
    }
    world.after(world.between(20 * MS, 100 * MS), this::operate);
  }

  private @Nullable ClusterMap next(ClusterMap map) {
    if (!map.isElastic()) {
      return null;
    }
    MapShard shard = map.shards().get(world.random.nextInt(map.shards().size()));
    if (cluster.plant == SimPlant.MOVE_IS_REPORTED_BEFORE_IT_IS_DONE && !shard.isSettled()) {
      long version = cluster.groups.get(shard.number() - 1).quorum.newest().at().version();
      return Maps.reported(map, shard.number(), version);
    }
    boolean changes = isChanging && !cluster.machines.areFaultsOver();
    if (!changes || !world.chance(shard.isSettled() ? 40 : 3)) {
      return null;
    }
    NodeId one = shard.wanted().get(world.random.nextInt(MapShard.MEMBERS));
    NodeId other = cluster.machines.any().id;
    ClusterMap next =
        shard.wantedRole(one) == shard.wantedRole(other)
            ? null
            : Maps.exchanged(map, shard.number(), one, other);
    return next != null && next.shard(shard.number()).isCopy(shard.preferred()) ? next : null;
  }
}

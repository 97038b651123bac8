package io.trivet.server.failover;

import static io.trivet.raft.agent.SimWorld.MS;
import static io.trivet.server.failover.SimWatch.check;

import io.trivet.raft.NodeId;
import io.trivet.raft.Roster;
import io.trivet.raft.RosterEntry;
import io.trivet.raft.ShardIntent;
import io.trivet.raft.agent.RosterStatus;
import io.trivet.raft.agent.SimWorld;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapMachine;
import io.trivet.raft.map.MapShard;
import io.trivet.raft.map.MemberRole;
import io.trivet.server.cluster.Maps;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Stands in for the map's leader and an operator: it records what the shards report, and changes
/// their members while there are faults. Everything from the changed map on is real.
final class SimMoves {
  private final SimulatedCluster cluster;
  private final SimWorld world;
  private boolean isChanging;

  SimMoves(SimulatedCluster cluster) {
    this.cluster = cluster;
    this.world = cluster.world;
    world.after(0, this::lead);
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

  private void lead() {
    SimNode leader = cluster.awake(cluster.machines.any().id);
    ClusterMap next = leader == null ? null : next(Objects.requireNonNull(leader.facts().map()));
    if (next != null) {
      String refusal = MapMachine.refusal(leader.facts().map(), next);
      check(refusal == null, "the stand-in proposes a map that breaks a rule: %s", refusal);
      cluster.keepers.propose(leader.machine, next);
    }
    world.after(world.between(20 * MS, 100 * MS), this::lead);
  }

  private @Nullable ClusterMap next(ClusterMap map) {
    if (!map.isElastic()) {
      return map.edit().elastic().build();
    }
    MapShard shard = map.shards().get(world.random.nextInt(map.shards().size()));
    Roster carriedOut = shard.isSettled() ? null : report(map, shard);
    if (carriedOut != null) {
      return Maps.reported(map, shard.number(), carriedOut.version());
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

  /// The settled roster that a primary reports for the shard's newest intent; null if none does.
  private @Nullable Roster report(ClusterMap map, MapShard shard) {
    ShardIntent intent = Objects.requireNonNull(map.intent(shard));
    for (SimMachine machine : cluster.machines.all()) {
      SimNode node = cluster.awake(machine.id);
      RosterStatus status = node == null ? null : node.host.rosterStatuses().get(shard.number());
      Roster roster = status == null ? null : status.shard().roster();
      if (roster != null && roster.mapVersion() == intent.mapVersion()) {
        boolean isDone =
            status.isSettled()
                && roster.entries().stream()
                    .map(RosterEntry::member)
                    .toList()
                    .equals(intent.members());
        if (isDone || cluster.plant == SimPlant.MOVE_IS_REPORTED_BEFORE_IT_IS_DONE) {
          return roster;
        }
      }
    }
    return null;
  }
}

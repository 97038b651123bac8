package io.trivet.raft.map;

import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.PeerVersions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What the leader of the map's quorum does next: a function of the committed map, its observations
/// and the time. It remembers nothing, so a new leader resumes by calling it, and a refused
/// proposal is simply computed again. All that is due goes into one version.
public final class MapLeader {

  /// The result of one step.
  ///
  /// @param next to be proposed; null if nothing is due
  /// @param obstacles for the cluster's status; they are not stored in the map
  /// @param blockedRepairs how many of them hold up a repair
  public record Step(@Nullable ClusterMap next, List<Obstacle> obstacles, int blockedRepairs) {
    public Step {
      obstacles = List.copyOf(obstacles);
    }
  }

  private MapLeader() {}

  /// Takes one step.
  ///
  /// @param repairAfterMs for how long a node must be missing; Long.MAX_VALUE never repairs
  /// @param nowEpochMs the wall clock, which only times the quarantine of ports
  public static Step step(ClusterMap map, Observations seen, long repairAfterMs, long nowEpochMs) {
    if (!map.isElastic()) {
      return new Step(upgrade(map, seen, nowEpochMs), List.of(), 0);
    }
    MapEdit edit = map.edit();
    List<Obstacle> obstacles = new ArrayList<>();
    Repairs repairs = new Repairs(edit, seen, repairAfterMs, obstacles);
    OperationRunner operation = new OperationRunner(edit, seen, repairAfterMs, obstacles);

    // A port that seems to wait for longer than it can was freed by a leader with a wrong clock.
    edit.releasePorts(port ->
        port.untilEpochMs() <= nowEpochMs
            || port.untilEpochMs() > nowEpochMs + 2 * ShardReports.QUARANTINE_MS);
    recordAddresses(edit, seen);
    PortBlocks.fit(edit, seen);
    ShardReports.record(edit, seen, nowEpochMs);
    if (map.recovery() > 0) {
      LostSplits.restore(edit, seen);
    }
    operation.complete();
    long lostMs = repairs.isPaused() ? Long.MAX_VALUE : repairAfterMs;
    moveKeepers(map, edit, seen, wantedKeepers(map, edit, seen, lostMs, operation));
    repairs.withdraw();
    NodeLoads loads = new NodeLoads(edit, seen);
    repairs.start(loads);
    int blockedRepairs = obstacles.size();
    operation.advance(loads);

    ClusterMap next = edit.build();
    return new Step(
        next.withVersion(map.version()).equals(map) ? null : next, obstacles, blockedRepairs);
  }

  /// Format 2 follows the peer version and every shard's first roster; null until then.
  private static @Nullable ClusterMap upgrade(ClusterMap map, Observations seen, long nowEpochMs) {
    if (map.peerVersion() < PeerVersions.WITH_ROSTER
        || map.shards().stream().anyMatch(shard -> seen.shard(shard.number()) == null)) {
      return null;
    }
    MapEdit edit = map.edit().elastic();
    PortBlocks.fit(edit, seen);
    ShardReports.record(edit, seen, nowEpochMs);
    return edit.build();
  }

  /// An address that leaves no room for the node's shard ports would make the keepers refuse this
  /// map, and all else that is in it.
  private static void recordAddresses(MapEdit edit, Observations seen) {
    Map<NodeId, NodeAddress> announced = new HashMap<>();
    for (MapNode node : edit.nodes()) {
      NodeStatus.Up up = seen.up(node.id());
      if (up != null) {
        announced.put(node.id(), up.client());
        edit.put(node.at(node.client(), up.peerAddress()));
      }
    }
    List<MapNode> moved = Addresses.accept(edit.nodes(), announced);
    Map<NodeId, Integer> highest = PortBlocks.highestOffsets(edit);
    if (moved.stream()
        .allMatch(n -> n.client().port() + highest.getOrDefault(n.id(), 1) <= MapRules.LAST_PORT)) {
      moved.forEach(edit::put);
    }
  }

  /// A node that is being replaced keeps its vote for its successor, or five would shrink to three.
  private static List<NodeId> wantedKeepers(
      ClusterMap map, MapEdit edit, Observations seen, long lostMs, OperationRunner operation) {
    List<NodeId> present = map.wantedKeepers();
    List<NodeId> wanted =
        Keepers.wanted(edit.nodes(), present, seen, id -> seen.isMissing(id, lostMs));
    return wanted.size() < present.size() && operation.awaitedSuccessor() != null
        ? present
        : wanted;
  }

  /// Also removes the draining nodes that nothing names any more.
  private static void moveKeepers(
      ClusterMap map, MapEdit edit, Observations seen, List<NodeId> wanted) {
    edit.wantedKeepers(wanted);
    List<NodeId> actual = seen.keepers();
    if (actual == null || actual.isEmpty() || !actual.stream().allMatch(edit::hasNode)) {
      edit.keepers(withUnwanted(map.keepers(), map, wanted));
      return;
    }
    edit.keepers(withUnwanted(actual, map, wanted));
    Set<NodeId> stable = Set.copyOf(actual);
    if (stable.equals(Set.copyOf(wanted)) && stable.equals(Set.copyOf(map.wantedKeepers()))) {
      for (MapNode node : map.nodes()) {
        if (node.isDraining() && !stable.contains(node.id()) && map.shardsOf(node.id()).isEmpty()) {
          edit.remove(node.id());
        }
      }
    }
  }

  /// A node in neither list deletes its vote. Raft may be adding one that is no longer wanted, so
  /// it counts as a keeper until a later observation shows that it is none.
  private static List<NodeId> withUnwanted(
      List<NodeId> keepers, ClusterMap map, List<NodeId> wanted) {
    Stream<NodeId> unwanted = map.wantedKeepers().stream().filter(id -> !wanted.contains(id));
    return Stream.concat(keepers.stream(), unwanted).toList();
  }
}

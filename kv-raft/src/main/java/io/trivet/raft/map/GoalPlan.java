package io.trivet.raft.map;

import io.trivet.raft.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The moves that remain between the wanted members and a goal. An operation is planned with it
/// when it opens, and again whenever a repair has made its queue obsolete.
final class GoalPlan {
  private static final long MEGABYTE = 1 << 20;

  private final MapEdit map;
  private final Observations seen;
  private final List<MapShard> shards;

  private GoalPlan(MapEdit map, Observations seen) {
    this.map = map;
    this.seen = seen;
    this.shards = map.shards().stream().filter(shard -> !shard.isChild()).toList();
  }

  /// Empty if the goal is reached. The draft is not changed; a node to be removed is draining in
  /// it.
  ///
  /// @throws PlacementException if the goal is unsafe or impossible now
  static List<Move> moves(MapEdit map, Observations seen, Goal goal) throws PlacementException {
    GoalPlan plan = new GoalPlan(map, seen);
    List<Move> moves =
        switch (goal) {
          case Goal.Rebalance _ -> plan.rebalance();
          case Goal.RemoveNode(NodeId node) -> plan.drain(node);
          case Goal.ReplaceNode(NodeId node, NodeId successor) -> plan.replace(node, successor);
          case Goal.Reshard(int count) -> plan.split(Splits.toCount(plan.shards, count));
          case Goal.SplitShard(int number) -> plan.split(Splits.into(map.shard(number), 2));
          case Goal.SetCopies(int count) -> plan.setCopies(count);
        };
    plan.checkDisks(moves);
    return moves;
  }

  private List<Move> rebalance() throws PlacementException {
    for (MapShard shard : shards) {
      requireHealthy(shard, null);
    }
    return new Balancer(map, seen).rebalance();
  }

  private List<Move> drain(NodeId node) throws PlacementException {
    for (MapShard shard : shardsWanting(node)) {
      requireHealthy(shard, node);
    }
    return new Balancer(map, seen).drain();
  }

  /// If the successor fails, or a repair has taken its place in a shard, any node will do.
  private List<Move> replace(NodeId node, NodeId successor) throws PlacementException {
    if (successorLack(map, seen, node, successor) != null) {
      return drain(node);
    }
    List<Move> moves = new ArrayList<>();
    for (MapShard shard : shardsWanting(node)) {
      requireHealthy(shard, node);
      moves.add(
          shard.wantedRole(node) == MemberRole.COPY
              ? new Move.Copy(shard.number(), node, successor, seen.bytes(shard.number()))
              : new Move.Voter(shard.number(), node, successor));
    }
    return moves;
  }

  /// Why one node cannot take all members of another; null if it can.
  static @Nullable String successorLack(
      MapEdit map, Observations seen, NodeId node, NodeId successor) {
    NodeStatus.Up up = seen.up(successor);
    if (up == null) {
      return successor + " is down";
    }
    NodeLoads loads = new NodeLoads(map, seen);
    int ports = loads.members(successor);
    int copies = loads.copies(successor);
    for (MapShard shard : new GoalPlan(map, seen).shardsWanting(node)) {
      if (!Moves.canReplace(map, shard, node, successor)) {
        return "shard %d already has a member on %s or in its zone"
            .formatted(shard.number(), successor);
      }
      ports += shard.member(successor) == null ? 1 : 0;
      copies += shard.wantedRole(node) == MemberRole.COPY ? 1 : 0;
    }
    if (ports > map.node(successor).shardPorts()) {
      return "%s needs %d shard ports; raise its shard-ports".formatted(successor, ports);
    }
    return copies > up.maxCopies()
        ? "%s lacks the memory for %d copies".formatted(successor, copies)
        : null;
  }

  private List<MapShard> shardsWanting(NodeId node) {
    return shards.stream().filter(shard -> shard.wantedRole(node) != MemberRole.NONE).toList();
  }

  private List<Move> split(List<Move> splits) throws PlacementException {
    if (seen.isImporting()) {
      throw new PlacementException("an import is in progress. Split when it has finished");
    }
    for (Move split : splits) {
      MapShard shard = map.shard(split.shard());
      requireInSync(shard, requireHealthy(shard, null), shard.wantedCopies().size());
    }
    Splits.checkRoom(map, seen, splits);
    return splits;
  }

  private List<Move> setCopies(int count) throws PlacementException {
    for (MapShard shard : shards) {
      int present = shard.wantedCopies().size();
      if (present < count) {
        requireHealthy(shard, null);
      } else if (present > count) {
        ShardStatus status = requirePrimary(shard);
        if (status.minInSync() > count) {
          throw new PlacementException(
              "shard %d has min-in-sync %d and would refuse all writes. Lower min-in-sync first"
                  .formatted(shard.number(), status.minInSync()));
        }
        requireInSync(shard, status, count);
      }
    }
    return new Balancer(map, seen).setCopies(count);
  }

  /// A member retires only while all that stay are up, so a move beside a missing one would stall.
  private ShardStatus requireHealthy(MapShard shard, @Nullable NodeId leaving)
      throws PlacementException {
    for (NodeId node : shard.wanted()) {
      if (!node.equals(leaving) && !seen.isUp(node)) {
        throw new PlacementException(
            "%s, a member of shard %d, is down. Start, remove or replace it first"
                .formatted(node, shard.number()));
      }
    }
    return requirePrimary(shard);
  }

  private ShardStatus requirePrimary(MapShard shard) throws PlacementException {
    ShardStatus status = seen.shard(shard.number());
    if (status == null) {
      throw new PlacementException(
          "shard " + shard.number() + " has no primary. See kv cluster status");
    }
    return status;
  }

  private void requireInSync(MapShard shard, ShardStatus status, int count)
      throws PlacementException {
    long inSync =
        shard.wantedCopies().stream().filter(status.inSync()::contains).filter(seen::isUp).count();
    if (inSync < count) {
      throw new PlacementException(
          "shard %d has %d copies in sync and needs %d. Wait until they have caught up"
              .formatted(shard.number(), inSync, count));
    }
  }

  /// Space that the plan frees is not counted: nothing says that it is freed first.
  private void checkDisks(List<Move> moves) throws PlacementException {
    Map<NodeId, Long> incoming = new TreeMap<>();
    for (Move move : moves) {
      NodeId target = Moves.target(move);
      if (target != null && move.bytes() > 0) {
        incoming.merge(target, move.bytes(), Long::sum);
      }
    }
    for (Map.Entry<NodeId, Long> entry : incoming.entrySet()) {
      long free = Objects.requireNonNull(seen.up(entry.getKey())).freeDiskBytes();
      requireDisk(entry.getKey(), NodeLoads.diskFor(entry.getValue()), free);
    }
  }

  static void requireDisk(NodeId node, long neededBytes, long freeBytes) throws PlacementException {
    if (neededBytes > freeBytes) {
      throw new PlacementException(
          "%s needs %d MB of free disk space and has %d MB. Free some, or add a node"
              .formatted(node, Math.ceilDiv(neededBytes, MEGABYTE), freeBytes / MEGABYTE));
    }
  }
}

package io.trivet.raft.map;

import io.trivet.raft.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Replaces the members of nodes that have been missing for `repair-after`.
///
/// A repair only changes the intent. The shard keeps the absent copy until the new one is in sync
/// (E6), and a shard without a primary reports nothing and is never repaired (E13).
///
/// Threads: confined to its caller; one step per instance.
final class Repairs {
  private final MapEdit edit;
  private final Observations seen;
  private final long repairAfterMs;
  private final List<Obstacle> obstacles;
  private final List<NodeId> upNodes;

  /// For one step of the leader.
  ///
  /// @param obstacles receives the reasons why repairs wait
  Repairs(MapEdit edit, Observations seen, long repairAfterMs, List<Obstacle> obstacles) {
    this.edit = edit;
    this.seen = seen;
    this.repairAfterMs = repairAfterMs;
    this.obstacles = obstacles;
    this.upNodes = edit.nodes().stream().map(MapNode::id).filter(seen::isUp).toList();
  }

  /// Whether so many nodes are missing that a partition is likelier than their loss, and repairs
  /// would overload the rest. The loss of one zone, however large, is repaired.
  boolean isPaused() {
    List<MapNode> missing = edit.nodes().stream().filter(node -> !seen.isUp(node.id())).toList();
    return 3 * missing.size() > edit.nodes().size()
        && missing.stream().anyMatch(node -> node.isApartFrom(missing.getFirst()));
  }

  /// Undoes the repairs that have become needless, and all moves whose target is lost.
  void withdraw() {
    for (MapShard shard : edit.shards()) {
      ShardStatus status = seen.shard(shard.number());
      if (status == null) {
        continue;
      }
      Move repair = edit.repair(shard.number());
      if (repair != null && (hasLostTarget(repair, status) || isNeedless(repair, status))) {
        Moves.undo(edit, seen, repair);
        edit.endRepair(shard.number());
      }
      Move running = runningMove(shard);
      if (running != null && hasLostTarget(running, status)) {
        Moves.undo(edit, seen, running);
        abandon(running);
      }
    }
  }

  private boolean hasLostTarget(Move move, ShardStatus status) {
    NodeId target = Moves.target(move);
    return target != null && isLost(target, status);
  }

  private boolean isLost(NodeId node, ShardStatus status) {
    return seen.isMissing(node, repairAfterMs)
        && status.missingMs().getOrDefault(node, -1L) >= repairAfterMs;
  }

  /// Whether the absent node is back before its replacement is ready.
  private boolean isNeedless(Move repair, ShardStatus status) {
    NodeId absent = Moves.source(repair);
    NodeId target = Moves.target(repair);
    return absent != null
        && target != null
        && seen.isUp(absent)
        && !status.missingMs().containsKey(absent)
        && !edit.node(absent).isDraining()
        && !(repair instanceof Move.Copy
            ? status.inSync().contains(target)
            : status.roster().hasVote(target));
  }

  private @Nullable Move runningMove(MapShard shard) {
    Operation open = edit.openOperation();
    return open == null ? null : firstOf(shard, open.running());
  }

  private static @Nullable Move firstOf(MapShard shard, List<Move> moves) {
    return moves.stream().filter(move -> move.shard() == shard.number()).findFirst().orElse(null);
  }

  /// The operation plans again whatever it still needs of the shard.
  private void abandon(Move move) {
    Operation open = edit.openOperation();
    if (open != null) {
      List<Move> running = open.running().stream().filter(each -> !each.equals(move)).toList();
      edit.operation(open.withMoves(running, open.queued()));
    }
  }

  /// Starts the repairs that can start, and keeps the operation off the nodes that the others wait
  /// for.
  void start(NodeLoads loads) {
    boolean isPaused = isPaused();
    List<Move> waiting = new ArrayList<>();
    for (MapShard shard : edit.shards()) {
      NodeId lost = lostMember(shard);
      if (lost == null) {
        continue;
      }
      if (isPaused) {
        obstacles.add(
            new Obstacle(
                Obstacle.CLUSTER,
                "repairs are paused: more than a third of the nodes are missing, and not all in"
                    + " one zone. Start them, or remove them one by one"));
        return;
      }
      Move move = plan(shard, lost, loads);
      if (move != null && loads.isBusy(shard.number(), Moves.receivers(shard, move))) {
        waiting.add(move);
      } else if (move != null) {
        begin(shard, move, loads);
      }
    }
    for (Move move : waiting) {
      loads.reserve(move.shard(), Moves.receivers(edit.shard(move.shard()), move));
    }
  }

  private void begin(MapShard shard, Move move, NodeLoads loads) {
    Move running = runningMove(shard);
    if (running != null) {
      abandon(running);
    }
    Moves.start(edit, loads, move);
    edit.beginRepair(move);
  }

  /// The wanted member to replace, a copy before a voter; null if there is none.
  private @Nullable NodeId lostMember(MapShard shard) {
    ShardStatus status = seen.shard(shard.number());
    if (status == null || shard.isChild()) {
      return null;
    }
    Move repair = edit.repair(shard.number());
    NodeId beingReplaced = repair == null ? null : Moves.source(repair);
    return shard.wanted().stream()
        .filter(node -> isLost(node, status) && !node.equals(beingReplaced))
        .min(Comparator.comparing(node -> shard.wantedRole(node) != MemberRole.COPY))
        .orElse(null);
  }

  /// Null if nothing is to be started now.
  private @Nullable Move plan(MapShard shard, NodeId lost, NodeLoads loads) {
    if (edit.childOf(shard.number()) != null) {
      Moves.cancelSplit(edit, shard);
      return null;
    }
    if (isLeftToOperation(shard, lost, loads)) {
      return null;
    }
    MemberRole role = shard.wantedRole(lost);
    String lack = "no other node runs in a suitable zone; add a node";
    for (NodeId node : candidates(shard, lost, role, loads)) {
      lack = loads.lack(shard, node, role);
      if (lack == null) {
        return role == MemberRole.COPY
            ? new Move.Copy(shard.number(), lost, node, seen.bytes(shard.number()))
            : new Move.Voter(shard.number(), lost, node);
      }
    }
    String what = role == MemberRole.COPY ? "copy" : "voter";
    obstacles.add(
        new Obstacle(shard.number(), "the " + what + " on " + lost + " is not replaced: " + lack));
    return null;
  }

  /// An operator who removes or replaces the node has chosen where its members go.
  private boolean isLeftToOperation(MapShard shard, NodeId lost, NodeLoads loads) {
    Operation open = edit.openOperation();
    Move next = open == null ? null : firstOf(shard, open.queued());
    return next != null
        && lost.equals(Moves.source(next))
        && edit.node(lost).isDraining()
        && (runningMove(shard) != null
            || (shard.isSettled() && OperationRunner.obstacle(edit, seen, loads, next) == null));
  }

  /// Best first: a former copy that has not left, the emptiest nodes, and then the shard's voters.
  /// A node that refuses promotion comes last, but is better than a missing copy.
  private List<NodeId> candidates(MapShard shard, NodeId lost, MemberRole role, NodeLoads loads) {
    boolean isCopy = role == MemberRole.COPY;
    return upNodes.stream()
        .filter(node ->
            (isCopy && shard.wantedRole(node) == MemberRole.VOTER)
                || Moves.canReplace(edit, shard, lost, node))
        .sorted(
            Comparator.comparing((NodeId node) -> !(isCopy && shard.isCopy(node)))
                .thenComparing(node -> isCopy && !seen.isPromotable(node))
                .thenComparing(node -> shard.wantedRole(node) == MemberRole.VOTER)
                .thenComparingInt(node -> isCopy ? loads.copies(node) : loads.members(node))
                .thenComparing(loads::isReceiving)
                .thenComparingInt(loads::members))
        .toList();
  }
}

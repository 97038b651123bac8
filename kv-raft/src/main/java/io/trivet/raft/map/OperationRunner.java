package io.trivet.raft.map;

import io.trivet.raft.NodeId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Advances the open operation: counts completed moves, starts queued ones, plans again when a
/// repair or a lost node has made the queue obsolete, and ends it when its goal is reached.
///
/// Threads: confined to its caller; one step per instance.
final class OperationRunner {
  private final MapEdit edit;
  private final Observations seen;
  private final long repairAfterMs;
  private final List<Obstacle> obstacles;

  /// For one step of the leader.
  ///
  /// @param obstacles receives the reasons why moves wait
  OperationRunner(MapEdit edit, Observations seen, long repairAfterMs, List<Obstacle> obstacles) {
    this.edit = edit;
    this.seen = seen;
    this.repairAfterMs = repairAfterMs;
    this.obstacles = obstacles;
  }

  /// Takes note of the running moves that have ended.
  void complete() {
    Operation open = edit.openOperation();
    if (open == null) {
      return;
    }
    for (Move move : open.running()) {
      MapShard shard = edit.shard(move.shard());
      if (isComplete(shard, move)) {
        open = open.completed(move);
      } else if (move instanceof Move.Split && edit.childOf(shard.number()) == null) {
        open = open.requeued(move); // aborted in favour of a repair
      }
    }
    edit.operation(open);
  }

  private boolean isComplete(MapShard shard, Move move) {
    if (move instanceof Move.Split(_, int firstSlot)) {
      return shard.range().last() < firstSlot;
    }
    if (move instanceof Move.Primary(_, NodeId node)) {
      ShardStatus status = seen.shard(shard.number());
      NodeStatus.Up up = seen.up(node);
      boolean isDeclined = up != null && !up.takesPrimaries();
      return shard.isSettled() && (isDeclined || (status != null && status.primary().equals(node)));
    }
    return shard.isSettled();
  }

  /// The new node of an open replacement while it is down and not yet given up; else null.
  @Nullable NodeId awaitedSuccessor() {
    Operation open = edit.openOperation();
    return open != null
            && open.goal() instanceof Goal.ReplaceNode(_, NodeId successor)
            && !seen.isUp(successor)
            && !seen.isMissing(successor, repairAfterMs)
        ? successor
        : null;
  }

  /// Starts what can start, or ends the operation.
  void advance(NodeLoads loads) {
    Operation open = edit.openOperation();
    if (open == null) {
      return;
    }
    boolean isIdle = open.running().isEmpty() && open.queued().isEmpty();
    if (isIdle && isReached(open.goal())) {
      end(open);
      return;
    }
    NodeId awaited = awaitedSuccessor();
    if (isIdle && awaited != null) {
      obstacles.add(new Obstacle(Obstacle.CLUSTER, awaited + " is down"));
    }
    if (!isSplit(open.goal()) && (isIdle || isObsolete(open.queued()))) {
      try {
        open = open.withMoves(open.running(), GoalPlan.moves(edit, seen, open.goal()));
      } catch (PlacementException e) {
        obstacles.add(
            new Obstacle(Obstacle.CLUSTER, open.goal().command() + ": " + e.getMessage()));
        edit.operation(start(open, loads));
        return;
      }
      if (isIdle && open.queued().isEmpty() && open.goal() instanceof Goal.Rebalance) {
        end(open);
        return;
      }
    }
    edit.operation(start(open, loads));
  }

  /// Only its own splits change a shard's slots, so they never become obsolete.
  private static boolean isSplit(Goal goal) {
    return goal instanceof Goal.Reshard || goal instanceof Goal.SplitShard;
  }

  /// Given that no move is open. Only a new plan tells whether a rebalance has more to do.
  private boolean isReached(Goal goal) {
    return switch (goal) {
      case Goal.Rebalance _ -> false;
      case Goal.RemoveNode remove -> !edit.hasNode(remove.node());
      case Goal.ReplaceNode replace -> !edit.hasNode(replace.node());
      case Goal.Reshard _, Goal.SplitShard _ -> true;
      case Goal.SetCopies(int count) ->
          edit.shards().stream()
              .allMatch(shard -> shard.wantedCopies().size() == count && shard.isSettled());
    };
  }

  private void end(Operation open) {
    if (open.goal() instanceof Goal.SetCopies(int count)) {
      edit.copies(count);
    }
    edit.operation(open.ended(Operation.Status.DONE));
  }

  private boolean isObsolete(List<Move> queued) {
    Map<Integer, MapShard> planned = new HashMap<>();
    for (Move move : queued) {
      MapShard shard = planned.computeIfAbsent(move.shard(), edit::shard);
      NodeId target = Moves.target(move);
      if (!Moves.applies(edit, shard, move)
          || (target != null && seen.isMissing(target, repairAfterMs))) {
        return true;
      }
      planned.put(move.shard(), Moves.after(shard, move));
    }
    return false;
  }

  private Operation start(Operation open, NodeLoads loads) {
    List<Move> running = new ArrayList<>(open.running());
    List<Move> queued = new ArrayList<>();
    Set<Integer> visited = new HashSet<>();
    running.forEach(move -> visited.add(move.shard()));
    running.forEach(this::explainStall);
    for (Move move : open.queued()) {
      if (visited.add(move.shard()) && canStart(move, loads)) {
        Moves.start(edit, loads, move);
        running.add(move);
      } else {
        queued.add(move);
      }
    }
    return open.withMoves(running, queued);
  }

  private void explainStall(Move move) {
    String reason = healthObstacle(edit.shard(move.shard()), seen, move);
    if (reason != null) {
      obstacles.add(new Obstacle(move.shard(), reason));
    }
  }

  private boolean canStart(Move move, NodeLoads loads) {
    MapShard shard = edit.shard(move.shard());
    String reason = obstacle(edit, seen, loads, move);
    if (reason != null) {
      obstacles.add(new Obstacle(shard.number(), reason));
    }
    return reason == null
        && shard.isSettled()
        && !loads.isBusy(shard.number(), Moves.receivers(shard, move));
  }

  /// Why a move cannot start even when its turn has come; null if it can.
  static @Nullable String obstacle(MapEdit edit, Observations seen, NodeLoads loads, Move move) {
    MapShard shard = edit.shard(move.shard());
    if (!Moves.applies(edit, shard, move)) {
      return "a repair has changed its members, and the operation has yet to be planned again";
    }
    String reason = healthObstacle(shard, seen, move);
    if (reason != null) {
      return reason;
    }
    ShardStatus status = Objects.requireNonNull(seen.shard(shard.number()));
    for (NodeId copy : shard.wantedCopies()) {
      if (!copy.equals(Moves.source(move))
          && !status.inSync().contains(copy)
          && !(move instanceof Move.DropCopy)) {
        return "the copy on " + copy + " is not in sync";
      }
    }
    return switch (move) {
      case Move.Copy copy -> loads.lack(shard, copy.to(), MemberRole.COPY);
      case Move.AddCopy add -> loads.lack(shard, add.node(), MemberRole.COPY);
      case Move.Voter voter -> loads.lack(shard, voter.to(), MemberRole.VOTER);
      case Move.Split _ ->
          seen.isImporting() ? "an import is in progress" : loads.lackForChild(shard);
      case Move.DropCopy _, Move.Primary _ -> null;
    };
  }

  private static @Nullable String healthObstacle(MapShard shard, Observations seen, Move move) {
    if (seen.shard(shard.number()) == null) {
      return "no primary has reported yet";
    }
    List<NodeId> needed = move instanceof Move.DropCopy ? shard.wantedCopies() : shard.wanted();
    for (NodeId node : needed) {
      if (!node.equals(Moves.source(move)) && !seen.isUp(node)) {
        return node + " is down";
      }
    }
    return null;
  }
}

package io.trivet.raft.map;

import java.util.List;

/// The [Planner]'s answer to a request. Nothing has changed yet.
public sealed interface PlanResult {

  /// The request takes effect when this map is committed; a dry run only prints the moves.
  ///
  /// @param warnings sentences that the operator should read before confirming
  record Accepted(ClusterMap next, List<Move> moves, List<String> warnings) implements PlanResult {
    public Accepted {
      moves = List.copyOf(moves);
      warnings = List.copyOf(warnings);
    }
  }

  /// The same request is already running, so a repeated command can wait for it.
  record InProgress(Operation operation) implements PlanResult {}

  /// The cluster is already as requested.
  record Unchanged(String reason) implements PlanResult {}

  /// The request is unsafe or impossible.
  ///
  /// @param reason with the remedy
  record Refused(String reason) implements PlanResult {}
}

package io.trivet.server.cluster.leader;

import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.Move;
import io.trivet.raft.map.Operation;
import io.trivet.raft.map.PlanResult;
import io.trivet.server.view.ChangeReply;
import java.util.List;

/// The lines `name:value` with which CLUSTER PLAN, APPLY and PROGRESS answer. Clients read them:
/// names may be added, but never changed.
final class ReplyText {
  private final StringBuilder text = new StringBuilder();

  /// The answer to a request that was planned on a map.
  ///
  /// @param isApplied whether the accepted map has been committed
  static ChangeReply of(ChangeRequest request, ClusterMap map, PlanResult plan, boolean isApplied) {
    ReplyText reply = new ReplyText();
    switch (plan) {
      case PlanResult.Refused(String reason) -> {
        return new ChangeReply(ChangeReply.Kind.REFUSED, reason);
      }
      case PlanResult.Unchanged(String reason) ->
          reply.line("result", "unchanged").line("reason", reason).moves(List.of());
      case PlanResult.InProgress(Operation operation) ->
          reply.line("result", "running").line("operation", operation.id()).moves(List.of());
      case PlanResult.Accepted(ClusterMap next, List<Move> moves, List<String> warnings) -> {
        reply.line("result", isApplied ? "applied" : "planned");
        if (isApplied) {
          boolean onlyAddsNode = request.goal() == null && request.offer() != null;
          reply.line("operation", onlyAddsNode ? 0 : newestOperation(next));
        }
        reply.moves(moves).numbered("warning", warnings);
      }
    }
    return reply
        .line("after", newestOperation(map))
        .line("map_version", map.version() + (isApplied ? 1 : 0))
        .reply();
  }

  /// 0 if there has been none.
  static long newestOperation(ClusterMap map) {
    Operation operation = map.operation();
    return operation == null ? 0 : operation.id();
  }

  private ReplyText moves(List<Move> moves) {
    return line("moves", moves.size())
        .line("bytes", moves.stream().mapToLong(Move::bytes).sum())
        .numbered("move", moves.stream().map(ReplyText::describe).toList());
  }

  /// A move as `name=value` pairs.
  static String describe(Move move) {
    return switch (move) {
      case Move.Copy copy -> pairs("copy", move, "from=" + copy.from() + ",to=" + copy.to());
      case Move.Voter voter -> pairs("voter", move, "from=" + voter.from() + ",to=" + voter.to());
      case Move.AddCopy add -> pairs("add-copy", move, "to=" + add.node());
      case Move.DropCopy drop -> pairs("drop-copy", move, "from=" + drop.node());
      case Move.Primary primary -> pairs("primary", move, "to=" + primary.node());
      case Move.Split split -> pairs("split", move, "slot=" + split.firstSlot());
    };
  }

  private static String pairs(String kind, Move move, String own) {
    return "kind=" + kind + ",shard=" + move.shard() + "," + own + ",bytes=" + move.bytes();
  }

  ReplyText line(String name, Object value) {
    text.append(name).append(':').append(value).append("\r\n");
    return this;
  }

  /// One line for each value, named with its index.
  ReplyText numbered(String name, List<String> values) {
    for (int i = 0; i < values.size(); i++) {
      line(name + i, values.get(i));
    }
    return this;
  }

  ChangeReply reply() {
    return new ChangeReply(ChangeReply.Kind.OK, text.toString());
  }
}

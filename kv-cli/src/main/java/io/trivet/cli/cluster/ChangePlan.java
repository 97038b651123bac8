package io.trivet.cli.cluster;

import io.trivet.cli.node.Amounts;
import io.trivet.cli.node.JsonObject;
import java.io.IOException;
import java.util.List;
import java.util.Locale;

/// The reply to CLUSTER PLAN or CLUSTER APPLY.
///
/// @param reason why nothing has to change; else empty
/// @param after the newest operation when the plan was made, which makes APPLY safe to repeat
/// @param operation the one to follow; 0 if the request opens none
/// @param bytes that the moves send over the network
record ChangePlan(
    Result result,
    String reason,
    long after,
    long operation,
    long mapVersion,
    long bytes,
    List<MoveStatus> moves,
    List<String> warnings) {

  /// What the cluster made of the request.
  enum Result {
    PLANNED,
    APPLIED,
    /// An earlier command or attempt has committed the same request.
    RUNNING,
    UNCHANGED
  }

  /// Reads a reply.
  ///
  /// @throws IOException if its result is unknown to this release
  static ChangePlan parse(String reply) throws IOException {
    ReplyFields fields = ReplyFields.ofLines(reply);
    Result result;
    try {
      result = Result.valueOf(fields.text("result").toUpperCase(Locale.ROOT));
    } catch (IllegalArgumentException e) {
      throw new IOException(
          "the cluster replied with the unknown result '%s'. Use the kv command of its release"
              .formatted(fields.text("result")),
          e);
    }
    return new ChangePlan(
        result,
        fields.text("reason"),
        fields.number("after"),
        fields.number("operation"),
        fields.number("map_version"),
        fields.number("bytes"),
        fields.list("move").stream().map(MoveStatus::parse).toList(),
        fields.list("warning"));
  }

  /// What the operator confirms.
  ///
  /// @param title the request, in a few words
  String text(String title) {
    StringBuilder text = new StringBuilder("Plan: " + title + "\n");
    moves.forEach(move -> text.append("  ").append(move.text()).append('\n'));
    text.append(moves.size())
        .append(moves.size() == 1 ? " move, " : " moves, ")
        .append(Amounts.bytes((double) bytes))
        .append(" to transfer.\n");
    warnings.forEach(warning -> text.append(warning).append('\n'));
    return text.toString();
  }

  /// For `--json`.
  JsonObject json() {
    return new JsonObject()
        .with("bytes", bytes)
        .with("moves", moves.stream().map(MoveStatus::json).toList())
        .with("warnings", warnings);
  }
}

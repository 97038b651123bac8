package io.trivet.cli.cluster;

import io.trivet.cli.node.Amounts;
import io.trivet.cli.node.JsonObject;
import io.trivet.raft.map.Operation;
import java.time.Instant;
import java.util.List;
import java.util.Locale;

/// An operator's request and how far it is.
///
/// @param command the `kv cluster` subcommand, without addresses
/// @param status `running`, `done` or `cancelled`
/// @param doneBytes including those of running transfers, if the map's leader told them
/// @param secondsLeft negative while unknown
public record OperationStatus(
    long id,
    String command,
    String requestedBy,
    long startedEpochMs,
    String status,
    long doneMoves,
    long totalMoves,
    long doneBytes,
    long totalBytes,
    long secondsLeft,
    List<MoveStatus> running) {

  /// A shorter estimate would be printed in milliseconds, which suggests a precision it lacks.
  private static final long LEAST_SECONDS = 2;

  /// From a reply to CLUSTER PROGRESS that has an operation.
  static OperationStatus parse(ReplyFields fields) {
    return new OperationStatus(
        fields.number("operation"),
        fields.text("command"),
        fields.text("requested_by"),
        fields.number("started_ms"),
        fields.text("status"),
        fields.number("done_moves"),
        fields.number("total_moves"),
        fields.number("done_bytes"),
        fields.number("total_bytes"),
        fields.number("seconds_left"),
        fields.list("move").stream().map(MoveStatus::parse).toList());
  }

  /// From the map.
  static OperationStatus of(Operation operation) {
    return new OperationStatus(
        operation.id(),
        operation.goal().command(),
        operation.requestedBy(),
        operation.startedEpochMs(),
        operation.status().name().toLowerCase(Locale.ROOT),
        operation.doneMoves(),
        operation.totalMoves(),
        operation.doneBytes(),
        operation.totalBytes(),
        -1,
        operation.running().stream().map(MoveStatus::of).toList());
  }

  /// Whether it has not ended.
  boolean isOpen() {
    return status.equals("running");
  }

  /// One line with its progress and the time left.
  public String summary() {
    String text = "%s: %d of %d moves".formatted(command, doneMoves, totalMoves);
    if (totalBytes > 0) {
      text +=
          ", %s of %s"
              .formatted(Amounts.bytes((double) doneBytes), Amounts.bytes((double) totalBytes));
    }
    if (!isOpen()) {
      return text;
    }
    if (doneMoves == totalMoves || (totalBytes > 0 && doneBytes == totalBytes)) {
      return text + ", finishing";
    }
    return secondsLeft < 0
        ? text + ", time left unknown"
        : text + ", about " + Amounts.time((double) Math.max(LEAST_SECONDS, secondsLeft)) + " left";
  }

  /// For `--json`.
  JsonObject json() {
    return new JsonObject()
        .with("id", id)
        .with("command", command)
        .with("requested_by", requestedBy)
        .with("started", Instant.ofEpochMilli(startedEpochMs).toString())
        .with("status", status)
        .with("done_moves", doneMoves)
        .with("total_moves", totalMoves)
        .with("done_bytes", doneBytes)
        .with("total_bytes", totalBytes)
        .with("seconds_left", isOpen() && secondsLeft >= 0 ? Long.valueOf(secondsLeft) : null)
        .with("running", running.stream().map(MoveStatus::json).toList());
  }
}

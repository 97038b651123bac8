package io.trivet.cli.cluster;

import io.trivet.cli.node.Amounts;
import io.trivet.cli.node.ClientPort;
import io.trivet.cli.node.JsonObject;
import io.trivet.cli.resp.RespValue;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapShard;
import io.trivet.raft.map.Obstacle;
import io.trivet.raft.map.Operation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a cluster is changing: the newest operation, the repairs, and what they wait for.
///
/// @param isSettled whether nothing is in progress
/// @param operation open or ended; null if there has been none
/// @param repairsDue a sentence for each missing node whose repair has not begun
/// @param obstacles a sentence for each reason why a repair or the operation is paused
public record Activity(
    long mapVersion,
    boolean isSettled,
    @Nullable OperationStatus operation,
    List<MoveStatus> repairs,
    List<String> repairsDue,
    List<String> obstacles) {
  private static final int TIMEOUT_MS = 2_000;

  /// Asks a node, which asks the map's leader. Without an answer it tells what the map does.
  static Activity ask(ClientPort port, ClusterMap map) {
    try {
      RespValue reply = port.call(TIMEOUT_MS, "CLUSTER", "PROGRESS");
      if (reply instanceof RespValue.Failure failure) {
        return failure.code().equals("TRYAGAIN") ? of(map, failure.message()) : of(map);
      }
      return parse(reply.text(), map);
    } catch (IOException refusedOrSilent) {
      return of(map);
    }
  }

  /// From a reply to CLUSTER PROGRESS.
  static Activity parse(String reply, ClusterMap map) {
    ReplyFields fields = ReplyFields.ofLines(reply);
    return new Activity(
        fields.number("map_version"),
        fields.number("settled") == 1,
        fields.number("operation") == 0 ? null : OperationStatus.parse(fields),
        fields.list("repair").stream().map(MoveStatus::parse).toList(),
        repairsDue(fields, map),
        fields.list("obstacle").stream().map(Activity::obstacle).toList());
  }

  /// From the map alone.
  static Activity of(ClusterMap map) {
    return of(map, List.of());
  }

  /// The same while the map's leader cannot be reached.
  static Activity of(ClusterMap map, String problem) {
    String reason = problem.replaceFirst("^TRYAGAIN ", "");
    return of(map, List.of("repairs and operations need the leader of the cluster map: " + reason));
  }

  private static Activity of(ClusterMap map, List<String> obstacles) {
    Operation operation = map.operation();
    return new Activity(
        map.version(),
        map.isSettled(),
        operation == null ? null : OperationStatus.of(operation),
        map.repairs().stream().map(MoveStatus::of).toList(),
        List.of(),
        obstacles);
  }

  private static List<String> repairsDue(ReplyFields fields, ClusterMap map) {
    List<String> lines = new ArrayList<>();
    for (String line : fields.list("missing")) {
      ReplyFields missing = ReplyFields.ofPairs(line);
      String node = missing.text("node");
      long seconds = fields.number("repair_after") - missing.number("seconds");
      boolean isMember =
          map.shards().stream()
              .flatMap(shard -> shard.wanted().stream())
              .anyMatch(id -> id.text().equals(node));
      List<MapShard> alone =
          map.shards().stream()
              .filter(shard -> shard.copies().stream().allMatch(id -> id.text().equals(node)))
              .toList();
      if (!alone.isEmpty()) {
        lines.add(
            "%s is missing with the only copy of shard %s, which cannot be rebuilt"
                .formatted(node, PlanText.numbers(alone)));
      } else if (isMember && seconds > 0) {
        lines.add(
            "%s is missing; its shards are repaired in %s unless it returns"
                .formatted(node, Amounts.time((double) seconds)));
      }
    }
    return lines;
  }

  private static String obstacle(String line) {
    ReplyFields fields = ReplyFields.ofPairs(line);
    long shard = fields.number("shard");
    return (shard == Obstacle.CLUSTER ? "" : "shard " + shard + ": ") + fields.text("reason");
  }

  /// The operation that has not ended; null if there is none.
  public @Nullable OperationStatus openOperation() {
    return operation != null && operation.isOpen() ? operation : null;
  }

  /// For `kv cluster status`; none if nothing is going on.
  List<String> lines() {
    List<String> lines = new ArrayList<>();
    OperationStatus open = openOperation();
    if (open != null) {
      lines.add("running " + open.summary() + "; requested by " + open.requestedBy());
      open.running().forEach(move -> lines.add("  " + move.text()));
    }
    repairs.forEach(repair -> lines.add("repairing " + repair.text()));
    lines.addAll(repairsDue);
    obstacles.forEach(obstacle -> lines.add("paused: " + obstacle));
    return lines;
  }

  /// Adds its fields to a JSON result.
  JsonObject addTo(JsonObject result) {
    return result
        .with("settled", isSettled)
        .with("operation", operation == null ? null : operation.json())
        .with("repairs", repairs.stream().map(MoveStatus::json).toList())
        .with("repairs_due", repairsDue)
        .with("obstacles", obstacles);
  }
}

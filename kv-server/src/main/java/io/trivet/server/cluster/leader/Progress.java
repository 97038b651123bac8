package io.trivet.server.cluster.leader;

import io.trivet.raft.NodeId;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.Move;
import io.trivet.raft.map.Obstacle;
import io.trivet.raft.map.Operation;
import io.trivet.server.replication.TransferProgress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// How far the running moves and the open operation are, by the primaries' reports. The map counts
/// only completed moves.
final class Progress {
  /// Healthy moves also wait for an upload or a planned failover, but not for so long.
  private static final long EXPLAINED_AFTER_SECONDS = 15;

  /// What has to change for an operation not to count as stalled.
  private record Mark(long operation, int doneMoves, long doneBytes) {}

  /// The most that each running move or repair has had of its planned bytes. A transfer is no
  /// longer reported while its copy catches up.
  private Map<Move, Long> sentBytes = Map.of();

  private Mark mark = new Mark(0, 0, 0);
  private long markedNs;

  /// The open operation as this leader first saw it.
  private Mark first = mark;

  private long firstNs;

  /// Of the open operation's transfers, when it last had any; 0 before.
  private long bytesPerSecond;

  /// Takes note of the newest map and reports.
  void follow(ClusterMap map, Map<Integer, ShardReport> reports, long nowNs) {
    Operation open = map.openOperation();
    List<Move> running = open == null ? List.of() : open.running();
    Map<Move, Long> sent = new HashMap<>();
    map.repairs().forEach(move -> sent.put(move, sent(move, reports)));
    running.forEach(move -> sent.put(move, sent(move, reports)));
    sentBytes = sent;

    Mark now =
        open == null ? new Mark(0, 0, 0) : new Mark(open.id(), open.doneMoves(), doneBytes(open));
    long rate = running.stream().mapToLong(move -> transfer(move, reports).bytesPerSecond()).sum();
    if (rate > 0 || now.operation() != mark.operation()) {
      bytesPerSecond = rate;
    }
    if (now.operation() != first.operation()) {
      first = now;
      firstNs = nowNs;
    }
    if (open == null || !now.equals(mark)) {
      mark = now;
      markedNs = nowNs;
    }
  }

  /// The image may be larger or smaller than planned, so its share counts.
  private long sent(Move move, Map<Integer, ShardReport> reports) {
    TransferProgress transfer = transfer(move, reports);
    double share = (double) transfer.doneBytes() / Math.max(1, transfer.totalBytes());
    return Math.max(sentBytes.getOrDefault(move, 0L), (long) (Math.min(1, share) * move.bytes()));
  }

  private static TransferProgress transfer(Move move, Map<Integer, ShardReport> reports) {
    ShardReport report = reports.get(move.shard());
    return report == null ? new TransferProgress(false, 0, 0, 0) : report.transfer();
  }

  private long doneBytes(Operation operation) {
    return operation.doneBytes()
        + operation.running().stream().mapToLong(move -> sentBytes.getOrDefault(move, 0L)).sum();
  }

  /// For how long the open operation has neither completed a move nor sent data; 0 without one.
  long stalledSeconds(long nowNs) {
    return mark.operation() == 0 ? 0 : TimeUnit.NANOSECONDS.toSeconds(nowNs - markedNs);
  }

  /// What the primaries of the running moves wait for, once the open operation has stalled.
  List<Obstacle> stalls(ClusterMap map, Map<Integer, ShardReport> reports, long nowNs) {
    Operation open = map.openOperation();
    if (open == null || stalledSeconds(nowNs) < EXPLAINED_AFTER_SECONDS) {
      return List.of();
    }
    List<Obstacle> found = new ArrayList<>();
    for (Move move : open.running()) {
      ShardReport report = reports.get(move.shard());
      String reason = report == null ? null : stall(move, report);
      if (reason != null) {
        found.add(new Obstacle(move.shard(), reason));
      }
    }
    return List.copyOf(found);
  }

  private static @Nullable String stall(Move move, ShardReport report) {
    NodeId primary = report.status().primary();
    String failover = "the planned failover from " + primary + " has not succeeded; see its log";
    return switch (report.delay()) {
      case MIN_IN_SYNC -> "min-in-sync is higher than the wanted number of copies";
      case UNARCHIVED_WAL -> "the leaving copy has WAL that is not archived yet";
      case PLANNED_FAILOVER -> failover;
      case NONE ->
          move instanceof Move.Primary(_, NodeId node) && !node.equals(primary) ? failover : null;
    };
  }

  /// Adds the newest operation and the repairs of the map that was last followed.
  void describe(ClusterMap map, ReplyText reply) {
    Operation operation = map.operation();
    reply.line("operation", ReplyText.newestOperation(map));
    if (operation != null) {
      reply
          .line("command", operation.goal().command())
          .line("requested_by", operation.requestedBy())
          .line("started_ms", operation.startedEpochMs())
          .line("status", operation.status().name().toLowerCase(Locale.ROOT))
          .line("done_moves", operation.doneMoves())
          .line("total_moves", operation.totalMoves())
          .line("done_bytes", doneBytes(operation))
          .line("total_bytes", operation.totalBytes())
          .line("seconds_left", secondsLeft(operation))
          .numbered("move", describe(operation.running()));
    }
    reply.numbered("repair", describe(map.repairs()));
  }

  private List<String> describe(List<Move> moves) {
    return moves.stream()
        .map(move -> ReplyText.describe(move) + ",done_bytes=" + sentBytes.getOrDefault(move, 0L))
        .toList();
  }

  /// -1 if it is unknown.
  private long secondsLeft(Operation operation) {
    if (!operation.isOpen()) {
      return 0;
    }
    int timedMoves = operation.doneMoves() - first.doneMoves();
    if (operation.totalBytes() == 0 && timedMoves > 0) {
      long moveNs = (markedNs - firstNs) / timedMoves;
      return TimeUnit.NANOSECONDS.toSeconds(
          moveNs * (operation.totalMoves() - operation.doneMoves()));
    }
    long left = operation.totalBytes() - doneBytes(operation);
    return bytesPerSecond == 0 || left == 0 ? -1 : Math.ceilDiv(left, bytesPerSecond);
  }
}

package io.trivet.server.crossshard.protocol;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.trivet.server.crossshard.protocol.TransactionMessage.Abort;
import io.trivet.server.crossshard.protocol.TransactionMessage.Execute;
import io.trivet.server.crossshard.protocol.TransactionMessage.Heartbeat;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// What home knows about the shards of one attempt: which owe a reply, and how they have voted.
///
/// Threads: the shard's. Invariants: a request is sent once (T9).
final class Votes {
  private static final long HEARTBEAT_NS = MILLISECONDS.toNanos(250);

  private static final class Vote {
    boolean isAwaited;
    boolean isCast;
    long heardNs;
    @Nullable LogPosition prepared;

    boolean holdsReservations() {
      return !isCast || prepared != null;
    }
  }

  private final ShardContext context;
  private final AttemptId id;
  private final Map<Integer, Vote> shards = new TreeMap<>();
  private int awaited;
  private long heartbeatAtNs;

  Votes(ShardContext context, AttemptId id) {
    this.context = context;
    this.id = id;
    this.heartbeatAtNs = context.nowNs() + HEARTBEAT_NS;
  }

  /// Whether a request has been sent to the shard.
  boolean includes(int shard) {
    return shards.containsKey(shard);
  }

  void ask(int shard, Execute request) {
    Vote vote = shards.computeIfAbsent(shard, _ -> new Vote());
    vote.isAwaited = true;
    vote.heardNs = context.nowNs();
    awaited++;
    context.send(shard, request);
  }

  /// Notes a reply.
  ///
  /// @param prepared null unless the shard has prepared
  /// @return false if none was awaited
  boolean replied(int shard, boolean isCast, @Nullable LogPosition prepared) {
    Vote vote = shards.get(shard);
    if (vote == null || !vote.isAwaited) {
      return false;
    }
    vote.isAwaited = false;
    vote.isCast = isCast;
    vote.prepared = prepared;
    awaited--;
    return true;
  }

  boolean awaitsReply() {
    return awaited > 0;
  }

  void working(int shard) {
    Vote vote = shards.get(shard);
    if (vote != null) {
      vote.heardNs = context.nowNs();
    }
  }

  /// The shards other than home that have not voted.
  List<Integer> missing() {
    List<Integer> missing = new ArrayList<>();
    shards.forEach((shard, vote) -> {
      if (!vote.isCast && shard != id.home()) {
        missing.add(shard);
      }
    });
    return missing;
  }

  /// The positions of the prepare records, by ascending shard.
  List<LogPosition> prepares() {
    List<LogPosition> positions = new ArrayList<>();
    for (Vote vote : shards.values()) {
      if (vote.prepared != null) {
        positions.add(vote.prepared);
      }
    }
    return positions;
  }

  /// A shard that owes a reply and has stopped answering heartbeats; null if there is none.
  @Nullable Integer silentShard() {
    for (Map.Entry<Integer, Vote> each : shards.entrySet()) {
      int shard = each.getKey();
      Vote vote = each.getValue();
      if (!vote.isAwaited || shard == id.home()) {
        continue;
      }
      if (context.environment.transport().isTransferring(shard)) {
        vote.heardNs = context.nowNs();
      } else if (context.isSilent(vote.heardNs + ShardContext.SILENCE_NS)) {
        return shard;
      }
    }
    return null;
  }

  void sendHeartbeatsIfDue() {
    if (context.isDue(heartbeatAtNs)) {
      heartbeatAtNs = context.nowNs() + HEARTBEAT_NS;
      shards.forEach((shard, vote) -> {
        if (vote.holdsReservations() && shard != id.home()) {
          context.send(shard, new Heartbeat(id));
        }
      });
    }
  }

  /// Releases all shards, including home. A shard that misses this finds out by its timeout.
  void abort() {
    shards.forEach((shard, vote) -> {
      if (vote.holdsReservations()) {
        context.send(shard, new Abort(id, false));
      }
    });
    shards.clear();
  }
}

package io.trivet.server.cluster.leader;

import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapNode;
import io.trivet.raft.map.NodeStatus;
import io.trivet.raft.map.Observations;
import io.trivet.raft.map.ShardStatus;
import io.trivet.server.cluster.ClusterTable;
import io.trivet.server.cluster.leader.ControlMessage.Report;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The newest report of each node during one leadership, and the [Observations] that follow.
///
/// A node is up while its report is fresh, and missing while its gossip is not heard. A node that
/// gossips but does not report is neither: it gets no new member, and loses none.
final class Observer {
  private static final long FRESH_NS = TimeUnit.MILLISECONDS.toNanos(ClusterTable.FRESH_MS);

  /// For which a first report is awaited: a new node needs its map and a connection.
  private static final long FIRST_REPORT_NS = TimeUnit.SECONDS.toNanos(5);

  private record Received<T>(T value, long atNs) {
    boolean isFresh(long nowNs) {
      return nowNs - atNs <= FRESH_NS;
    }
  }

  private final Absences absences;
  private final long leadsSinceNs;

  /// By peer id, which a new node never shares with a removed one of its name.
  private final Map<NodeAddress, Received<Capacity>> reports = new HashMap<>();

  /// A report outlasts a planned failover, during which no node has one.
  private final Map<Integer, Received<ShardReport>> shards = new HashMap<>();

  private final Map<NodeAddress, Long> awaitedSinceNs = new HashMap<>();

  Observer(Absences absences, long nowNs) {
    this.absences = absences;
    this.leadsSinceNs = nowNs;
  }

  void received(MapNode node, Report report, long nowNs) {
    reports.put(node.peer(), new Received<>(report.capacity(), nowNs));
    for (ShardReport shard : report.shards()) {
      Received<ShardReport> last = shards.get(shard.shard());
      if (last == null
          || !last.isFresh(nowNs)
          || last.value().configVersion() <= shard.configVersion()) {
        shards.put(shard.shard(), new Received<>(shard, nowNs));
      }
    }
  }

  /// Whether a node has never reported, and may be about to. Plans made meanwhile would take it for
  /// down.
  boolean awaits(MapNode node, long nowNs) {
    return !reports.containsKey(node.peer())
        && !absences.isLost(node.id())
        && nowNs - awaitedSinceNs.computeIfAbsent(node.peer(), _ -> nowNs) < FIRST_REPORT_NS;
  }

  /// The fresh report with the newest configuration of each shard, by number.
  Map<Integer, ShardReport> shards(long nowNs) {
    Map<Integer, ShardReport> fresh = new HashMap<>();
    shards.forEach((number, last) -> {
      if (last.isFresh(nowNs)) {
        fresh.put(number, last.value());
      }
    });
    return fresh;
  }

  /// The addresses are the map's: `AddressWatch` and the peer handshake follow nodes that move.
  Observations observe(ClusterMap map, @Nullable List<NodeId> keepers, long nowNs) {
    long ledMs = TimeUnit.NANOSECONDS.toMillis(nowNs - leadsSinceNs);
    Map<NodeId, NodeStatus> nodes = new HashMap<>();
    for (MapNode node : map.nodes()) {
      Received<Capacity> report = reports.get(node.peer());
      Long absentMs = absences.ms(node.id());
      if (report != null && report.isFresh(nowNs)) {
        nodes.put(node.id(), report.value().at(node.client(), node.peerAddress()));
      } else if (absentMs != null) {
        nodes.put(node.id(), new NodeStatus.Missing(Math.min(absentMs, ledMs)));
      }
    }
    Map<Integer, ShardStatus> statuses = new HashMap<>();
    boolean isImporting = false;
    for (ShardReport report : shards(nowNs).values()) {
      statuses.put(report.shard(), report.status());
      isImporting |= report.isImporting();
    }
    return new Observations(nodes, statuses, keepers, isImporting);
  }
}

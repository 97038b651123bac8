package io.trivet.server.cluster.leader;

import io.trivet.raft.NodeId;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapNode;
import io.trivet.raft.map.Move;
import io.trivet.raft.map.Obstacle;
import io.trivet.raft.map.Operation;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Logs what the map's leader has committed, and what holds it up.
final class MapLog {
  private static final Logger LOG = LoggerFactory.getLogger(MapLog.class);

  private MapLog() {}

  /// The differences between a map and the next that concern an operator.
  static void changes(ClusterMap before, ClusterMap after) {
    if (after.isElastic() && !before.isElastic()) {
      LOG.info("the cluster map has format 2: nodes, shards and copies can change from now on");
    }
    added(ids(before), ids(after)).forEach(node -> LOG.info("node added node={}", node));
    added(ids(after), ids(before)).forEach(node -> LOG.info("node removed node={}", node));
    if (!after.keepers().equals(before.keepers())) {
      LOG.info("metadata voters changed nodes={}", after.keepers());
    }
    added(before.repairs(), after.repairs())
        .forEach(move -> LOG.warn("replacing a missing member {}", ReplyText.describe(move)));
    added(after.repairs(), before.repairs())
        .forEach(move -> LOG.info("repair ended {}", ReplyText.describe(move)));
    added(running(before), running(after))
        .forEach(move -> LOG.info("move started {}", ReplyText.describe(move)));
    Operation was = before.operation();
    Operation now = after.operation();
    if (now != null && (was == null || was.id() != now.id() || was.status() != now.status())) {
      LOG.info(
          "operation {} id={} command={} requestedBy={}",
          now.status().name().toLowerCase(Locale.ROOT),
          now.id(),
          now.goal().command(),
          now.requestedBy());
    }
  }

  /// The obstacles that are new.
  static void obstacles(List<Obstacle> before, List<Obstacle> after) {
    added(before, after)
        .forEach(each ->
            LOG.warn("a move or repair waits shard={} reason={}", each.shard(), each.reason()));
  }

  private static List<NodeId> ids(ClusterMap map) {
    return map.nodes().stream().map(MapNode::id).toList();
  }

  private static List<Move> running(ClusterMap map) {
    Operation open = map.openOperation();
    return open == null ? List.of() : open.running();
  }

  private static <T> Stream<T> added(List<T> before, List<T> after) {
    return after.stream().filter(each -> !before.contains(each));
  }
}

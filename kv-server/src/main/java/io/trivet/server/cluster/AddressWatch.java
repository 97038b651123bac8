package io.trivet.server.cluster;

import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.map.Addresses;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapEdit;
import io.trivet.raft.map.MapNode;
import io.trivet.raft.map.MapOutcome;
import io.trivet.raft.map.MapQuorum;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Has the map follow the addresses at which clients reach the nodes: a container may come back
/// with another one, even with that of a node that is down.
///
/// A node whose configuration and the map differ says so each second, and the keepers of the map
/// that hear it propose the next one ([Addresses]).
///
/// Threads: the event loop of the peer port.
public final class AddressWatch {
  private static final Logger LOG = LoggerFactory.getLogger(AddressWatch.class);

  private final ClusterTable table;
  private final UnaryOperator<NodeAddress> own;
  private final Supplier<@Nullable MapQuorum> keeper;
  private final Map<NodeId, NodeAddress> said = new HashMap<>();
  private final AtomicBoolean isProposing = new AtomicBoolean();
  private Set<NodeAddress> disputed = Set.of();
  private volatile String lastRefusal = "";

  /// @param own where clients reach this node now, given where other nodes do
  /// @param keeper this node's part in deciding on the map; null if it has none
  public AddressWatch(
      ClusterTable table, UnaryOperator<NodeAddress> own, Supplier<@Nullable MapQuorum> keeper) {
    this.table = table;
    this.own = own;
    this.keeper = keeper;
  }

  /// Where clients reach this node, if the map says otherwise; else null.
  @Nullable NodeAddress moved() {
    ClusterMap map = table.facts().map();
    MapNode here = map == null ? null : map.node(table.self());
    if (here == null) {
      return null;
    }
    NodeAddress now = own.apply(here.peer());
    return now.equals(here.client()) ? null : now;
  }

  /// A node, which may be this one, tells its [#moved].
  void heard(NodeId node, @Nullable NodeAddress client) {
    ClusterMap map = table.facts().map();
    MapNode known = map == null ? null : map.node(node);
    MapQuorum quorum = keeper.get();
    if (map == null || known == null || quorum == null) {
      return;
    }
    said.put(node, client == null ? known.client() : client);
    findDisputed();
    List<MapNode> nodes = Addresses.accept(map.nodes(), said);
    if (!nodes.equals(map.nodes()) && isProposing.compareAndSet(false, true)) {
      MapEdit next = map.edit();
      nodes.forEach(next::put);
      quorum.propose(next.build(), outcome -> decided(outcome, quorum, map));
    }
  }

  /// This node's part in deciding on the map; null if it has none.
  @Nullable MapQuorum keeper() {
    return keeper.get();
  }

  /// A node says nothing more: what it said may be old when it is heard again.
  void lost(NodeId node) {
    said.remove(node);
  }

  private void findDisputed() {
    Set<NodeAddress> now = Addresses.disputed(said.values());
    if (!now.equals(disputed)) {
      disputed = now;
      now.forEach(address ->
          LOG.warn(
              "several nodes announce the same client address, so the cluster map keeps their"
                  + " old addresses. Correct cluster-announce-ip or cluster-announce-port"
                  + " address={}",
              address));
    }
  }

  /// Threads: any.
  ///
  /// @param before the map that the proposal was made from: the keepers may be behind it
  private void decided(MapOutcome outcome, MapQuorum quorum, ClusterMap before) {
    isProposing.set(false);
    if (outcome instanceof MapOutcome.Refused(String reason)) {
      quorum.catchUp(before);
      if (!reason.equals(lastRefusal)) {
        lastRefusal = reason;
        LOG.info("node addresses are not updated in the cluster map yet reason={}", reason);
      }
    }
  }
}

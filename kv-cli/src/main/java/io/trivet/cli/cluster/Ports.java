package io.trivet.cli.cluster;

import io.trivet.raft.NodeAddress;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapNode;
import io.trivet.raft.map.MapShard;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What can be wrong with the addresses of a planned cluster, which no node sees by itself.
final class Ports {
  private Ports() {}

  /// A sentence on the first thing that is wrong; null if nothing is.
  static @Nullable String conflict(ClusterMap map) {
    String loopback = loopbackConflict(map.nodes());
    return loopback == null ? overlap(map) : loopback;
  }

  /// A sentence if some nodes have a loopback address and others do not; else null.
  static @Nullable String loopbackConflict(List<MapNode> nodes) {
    MapNode local = null;
    MapNode remote = null;
    for (MapNode node : nodes) {
      if (isLoopback(node.peerAddress().host())) {
        local = node;
      } else {
        remote = node;
      }
    }
    if (local != null && remote != null) {
      return "%s would be %s to %s, which is elsewhere: name it by an address that all reach"
          .formatted(local.id(), local.peerAddress(), remote.id());
    }
    return null;
  }

  /// Every node serves its members on the ports that follow its own.
  private static @Nullable String overlap(ClusterMap map) {
    Map<NodeAddress, String> uses = new HashMap<>();
    for (MapNode node : map.nodes()) {
      uses.put(node.client(), node.id() + " has its node port");
      uses.put(node.peerAddress(), node.id() + " has its peer port");
    }
    for (MapNode node : map.nodes()) {
      for (MapShard shard : map.isElastic() ? map.shardsOf(node.id()) : map.shards()) {
        String use = node.id() + " serves shard " + shard.number();
        String other = uses.put(node.client(shard), use);
        if (other != null) {
          return "on %s %s, and %s: nodes on one machine need ports at least %d apart"
              .formatted(node.client(shard), other, use, block(map, node) + 1);
        }
      }
    }
    return null;
  }

  private static int block(ClusterMap map, MapNode node) {
    return map.isElastic() ? node.shardPorts() : map.lastShard();
  }

  private static boolean isLoopback(String host) {
    try {
      return InetAddress.getByName(host).isLoopbackAddress();
    } catch (UnknownHostException onlyTheOthersKnowIt) {
      return false;
    }
  }
}

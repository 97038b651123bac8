package io.trivet.raft.peer;

import io.netty.channel.Channel;
import io.trivet.raft.NodeId;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// The open connections that have passed the handshake, with the process at their other end.
///
/// Threads: any. Bounded: by the open connections.
final class AcceptedConnections {
  private final Map<Channel, Other> connections = new ConcurrentHashMap<>();

  private record Other(NodeId node, String process, boolean isOutbound) {}

  /// Notes a connection until it is closed.
  void add(Channel channel, NodeId node, String process, boolean isOutbound) {
    connections.put(channel, new Other(node, process, isOutbound));
    channel.closeFuture().addListener(_ -> connections.remove(channel));
  }

  /// The nodes to which this one has a connection of its own.
  Set<NodeId> reached() {
    return connections.values().stream()
        .filter(Other::isOutbound)
        .map(Other::node)
        .collect(Collectors.toSet());
  }

  /// Closes the connections of a node's other processes: one that was only paused must not go on
  /// under the same identity.
  void closeOtherProcesses(NodeId node, String process) {
    close(other -> other.node().equals(node) && !other.process().equals(process));
  }

  /// Closes the connections of all nodes but these.
  void retainOnly(Set<NodeId> members) {
    close(other -> !members.contains(other.node()));
  }

  private void close(Predicate<Other> isOver) {
    connections.forEach((channel, other) -> {
      if (isOver.test(other)) {
        var _ = channel.close();
      }
    });
  }
}

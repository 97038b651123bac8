package io.trivet.server.forward;

import io.trivet.raft.NodeId;
import io.trivet.server.resp.Request;
import io.trivet.server.session.Monitors;
import io.trivet.server.session.Session;
import io.trivet.server.view.ClusterFacts;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Passes the other nodes' MONITOR lines to one client of the node port, over a connection to each.
/// A line says when the commands of a node are missing, and another when they are back.
///
/// Threads: the client's event loop.
final class ClusterMonitor {
  private static final Request MONITOR = Request.of("MONITOR");

  /// At most between two looks at the nodes and the client.
  private static final int WATCH_MS = 250;

  /// How long the reply to MONITOR waits for a node.
  private static final int START_MS = 2_000;

  private final Session session;
  private final LaneLoop lanes;
  private final Map<NodeId, NodeStream> streams = new HashMap<>();
  private final Set<NodeId> connecting = new HashSet<>();
  private final Set<NodeId> missing = new HashSet<>();
  private Runnable whenStarted = () -> {};
  private boolean isWatching;
  private boolean isClosed;

  ClusterMonitor(Session session, LaneLoop lanes) {
    this.session = session;
    this.lanes = lanes;
  }

  /// Follows the other nodes for as long as the client monitors.
  ///
  /// @param started runs once the reachable nodes send their lines
  void start(Runnable started) {
    release();
    whenStarted = started;
    isClosed = false;
    review();
    if (connecting.isEmpty()) {
      release();
    } else {
      lanes.schedule(this::stopWaiting, START_MS);
    }
  }

  private void review() {
    if (isClosed || !session.isMonitor()) {
      close();
      return;
    }
    ClusterFacts facts = lanes.cluster().facts();
    for (NodeId node : facts.otherNodes(lanes.cluster().self())) {
      if (streams.containsKey(node)) {
        continue;
      }
      if (facts.isHeard(node)) {
        connect(node);
      } else {
        lost(node);
      }
    }
    if (!isWatching) {
      isWatching = true;
      lanes.cluster().await(facts, WATCH_MS, lanes.executor(), this::watch);
    }
  }

  private void watch() {
    isWatching = false;
    review();
  }

  private void connect(NodeId node) {
    NodeStream stream = new NodeStream(lanes, node, this::pushed, () -> ended(node));
    streams.put(node, stream);
    connecting.add(node);
    stream.ask(MONITOR, "+OK", () -> connected(node));
  }

  /// The push has one element, which is the line.
  private void pushed(String push) {
    String line = push.substring(push.indexOf('+'));
    session.buffers().show(line.getBytes(StandardCharsets.ISO_8859_1));
  }

  private void connected(NodeId node) {
    if (missing.remove(node)) {
      tell(node, "(node is back, its commands are shown again)");
    }
    settled(node);
  }

  private void ended(NodeId node) {
    streams.remove(node);
    lost(node);
    settled(node);
  }

  private void lost(NodeId node) {
    if (!isClosed && missing.add(node)) {
      tell(node, "(node is unreachable, its commands are not shown)");
    }
  }

  private void tell(NodeId node, String text) {
    session.buffers().show(Monitors.notice(node.text(), text, session.server().clock().wallUs()));
  }

  private void settled(NodeId node) {
    connecting.remove(node);
    if (connecting.isEmpty()) {
      release();
    }
  }

  private void stopWaiting() {
    connecting.forEach(this::lost);
    release();
  }

  private void release() {
    whenStarted.run();
    whenStarted = () -> {};
  }

  /// Closes the connections.
  void close() {
    isClosed = true;
    List.copyOf(streams.values()).forEach(NodeStream::close);
    missing.clear();
  }
}

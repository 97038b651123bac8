package io.trivet.server.failover;

import static io.trivet.raft.agent.SimWorld.MS;

/// The way of a cluster's client: to the port that served it last, and on to where MOVED says.
final class SimFollower implements SimWay {
  private static final int MOST_STEPS = 16;

  private final SimulatedCluster cluster;
  private int port;
  private int steps;

  SimFollower(SimulatedCluster cluster, int port) {
    this.cluster = cluster;
    this.port = port;
  }

  /// How often the last request was sent on.
  int steps() {
    return steps;
  }

  @Override
  public void send(SimRequest request) {
    steps = 0;
    ask(request);
  }

  @Override
  public void turn() {
    port = cluster.anyPort();
  }

  private void ask(SimRequest request) {
    SimNode node = cluster.nodeAt(port);
    if (node == null) {
      request.refused();
      return;
    }
    int asked = port;
    node.ports.ask(
        cluster.offsetOf(asked),
        request,
        why -> {
          int next = why.startsWith("MOVED ") ? cluster.watch.moved(node, asked, request, why) : 0;
          cluster.world.after(cluster.world.delayNs(MS, 20 * MS), () -> refused(request, next));
        });
  }

  /// @param next to where it is sent on; 0 if nowhere
  private void refused(SimRequest request, int next) {
    if (next == 0 || steps == MOST_STEPS) {
      request.refused();
      return;
    }
    steps++;
    port = next;
    ask(request);
  }
}

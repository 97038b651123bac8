package io.trivet.server.failover;

import io.trivet.raft.agent.SimWorld;
import io.trivet.server.history.ListAccess;
import io.trivet.storage.value.Bytes;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Clients that send transactions to one node port at the same instant, so that they share commits.
final class SimBursts {
  private static final int CLIENTS = 8;

  private final SimulatedCluster cluster;
  private final SimWorld world;
  private final Map<SimRequest, SimConnection> running = new LinkedHashMap<>();

  SimBursts(SimulatedCluster cluster) {
    this.cluster = cluster;
    this.world = cluster.groups.getFirst().world;
  }

  /// Sends until the simulation ends.
  void run() {
    if (!cluster.machines.areClientsHeld && isIdle()) {
      running.values().stream().filter(SimConnection::isOpen).forEach(SimConnection::disconnect);
      running.clear();
      int port = SimulatedCluster.nodePort(cluster.machines.any());
      for (int i = 0; i < CLIENTS; i++) {
        SimRequest request = new SimRequest(cluster.groups.stream().map(this::anyAccess).toList());
        SimConnection connection = new SimConnection(cluster.machines, port, false);
        running.put(request, connection);
        connection.send(List.of(request));
      }
    }
    world.after(world.between(50 * SimWorld.MS, 200 * SimWorld.MS), this::run);
  }

  /// Whether every request has ended.
  boolean isIdle() {
    return running.keySet().stream().allMatch(request -> request.isOver);
  }

  private ListAccess anyAccess(SimulatedGroup group) {
    Bytes key = group.key(world.random.nextInt(SimulatedGroup.KEYS));
    return world.chance(10) ? SimRequest.read(key) : cluster.machines.history.newAppend(key);
  }
}

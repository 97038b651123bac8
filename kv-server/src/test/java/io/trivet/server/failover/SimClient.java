package io.trivet.server.failover;

import static io.trivet.raft.agent.SimWorld.MS;

import io.trivet.raft.agent.SimWorld;
import io.trivet.server.history.ListAccess;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A client that pipelines appends, reads and transactions. It either stays on a node port, or
/// looks for the port of each key's primary and follows MOVED.
final class SimClient {
  /// After which a primary's port is given up. A node port must answer in the end.
  private static final long PATIENCE_NS = 600 * MS;

  private static final int MAX_PIPELINE = 4;
  private static final int MAX_IN_FLIGHT = 8;

  private final SimulatedGroup group;
  private final @Nullable SimulatedCluster cluster;
  private final SimMachines machines;
  private final SimWorld world;
  private final boolean usesNodePort;
  private final long paceNs;
  private final Map<Integer, SimConnection> connections = new HashMap<>();
  private final Map<Integer, SimConnection> readers = new HashMap<>();
  private final Map<Bytes, Integer> movedKeys = new HashMap<>();
  private final Map<SimRequest, Integer> portsInFlight = new LinkedHashMap<>();
  private int port;
  private int readPercent = 30;

  /// In place of the groups' keys; their shards change, so only the history checks them.
  private List<Bytes> movingKeys = List.of();

  /// @param group whose keys it uses; on a node port it uses those of all shards
  SimClient(SimulatedGroup group, @Nullable SimulatedCluster cluster, boolean usesNodePort) {
    this.group = group;
    this.cluster = cluster;
    this.machines = group.machines;
    this.world = group.world;
    this.usesNodePort = usesNodePort;
    this.paceNs = world.between(8 * MS, 48 * MS);
    this.port = anyPort();
  }

  /// A client of the node ports for keys that placement rules move.
  static SimClient ofMovingKeys(SimulatedCluster cluster, List<Bytes> keys) {
    SimClient client = new SimClient(cluster.groups.getFirst(), cluster, true);
    client.movingKeys = keys;
    return client;
  }

  SimClient onlyReading() {
    readPercent = 100;
    return this;
  }

  /// Whether a node port owes it a reply.
  boolean awaitsNodePort() {
    return usesNodePort && !portsInFlight.isEmpty();
  }

  /// Sends until the simulation ends.
  void run() {
    portsInFlight.entrySet().removeIf(each -> isSettled(each.getKey(), each.getValue()));
    int count = 1 + world.random.nextInt(MAX_PIPELINE);
    if (!machines.areClientsHeld && portsInFlight.size() + count <= MAX_IN_FLIGHT) {
      sendPipeline(count);
    }
    world.after(count * world.between(paceNs / 4, paceNs), this::run);
  }

  private boolean isSettled(SimRequest request, int asked) {
    if (!request.isOver && (usesNodePort || world.nowNs() - request.sentNs < PATIENCE_NS)) {
      return false;
    }
    if (!request.isOver) {
      connections.remove(asked); // it stays open, so that a late reply is still checked
    }
    if (cluster != null && request.error.startsWith("MOVED ")) {
      movedKeys.put(request.firstKey(), SimClusterWatch.portOf(request.error));
    } else if (request.completedAt == 0 || (!usesNodePort && !request.error.isEmpty())) {
      movedKeys.values().removeIf(each -> each == asked);
      port = port == asked ? anyPort() : port;
    }
    return true;
  }

  private int anyPort() {
    if (cluster == null) {
      return group.specOf(group.copy(machines.any().index)).self().client().port();
    }
    return usesNodePort ? SimulatedCluster.nodePort(machines.any()) : cluster.anyShardPort();
  }

  private void sendPipeline(int count) {
    Map<Integer, List<SimRequest>> byPort = new TreeMap<>();
    Bytes key = anyKey();
    for (int i = 0; i < count; i++) {
      key = world.chance(40) ? key : anyKey();
      SimRequest request = newRequest(key);
      int asked = movedKeys.getOrDefault(key, port);
      if (cluster != null && movingKeys.isEmpty()) {
        request.whenAnswered = () -> cluster.watch.answered(asked, request);
      }
      portsInFlight.put(request, asked);
      byPort.computeIfAbsent(asked, _ -> new ArrayList<>()).add(request);
    }
    byPort.forEach((asked, requests) -> connection(connections, asked, false).send(requests));
    if (world.chance(1) && connections.containsKey(port)) {
      connections.remove(port).disconnect();
    }
    SimulatedGroup owner = cluster == null ? group : cluster.ownerOf(key);
    owner.changeAside(count);
    SimServer any = owner.copy(machines.any().index).server();
    if (any != null && movingKeys.isEmpty() && world.chance(20 * count)) {
      connection(readers, any.port(), true).send(List.of(new SimRequest(SimRequest.read(key))));
    }
  }

  private SimRequest newRequest(Bytes first) {
    if (SimRequest.isString(first.toString()) && world.chance(30)) {
      return new SimRequest(movingKeys.stream().map(SimRequest::read).toList());
    }
    List<ListAccess> accesses = new ArrayList<>(List.of(anyAccess(first)));
    boolean isOneSlot = cluster != null && !usesNodePort;
    for (int more = world.chance(15) ? 1 + world.random.nextInt(3) : 0; more > 0; more--) {
      accesses.add(anyAccess(isOneSlot ? first : anyKey()));
    }
    SimRequest request = new SimRequest(accesses);
    request.watches = accesses.size() > 1 && world.chance(15);
    return request;
  }

  private ListAccess anyAccess(Bytes key) {
    return world.chance(readPercent) ? SimRequest.read(key) : machines.history.newAppend(key);
  }

  private Bytes anyKey() {
    if (!movingKeys.isEmpty()) {
      return movingKeys.get(world.random.nextInt(movingKeys.size()));
    }
    SimulatedGroup owner =
        usesNodePort ? cluster.groups.get(world.random.nextInt(cluster.groups.size())) : group;
    return owner.key(world.random.nextInt(SimulatedGroup.KEYS));
  }

  private SimConnection connection(Map<Integer, SimConnection> open, int to, boolean isReader) {
    return open.compute(
        to,
        (_, known) ->
            known != null && known.isOpen() ? known : new SimConnection(machines, to, isReader));
  }

  @Override
  public String toString() {
    return portsInFlight.toString();
  }
}

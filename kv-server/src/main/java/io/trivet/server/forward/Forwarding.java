package io.trivet.server.forward;

import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.EventLoop;
import io.trivet.raft.peer.PeerTransport;
import io.trivet.server.command.CommandTable;
import io.trivet.server.dispatch.RemoteRoutes;
import io.trivet.server.execute.Client;
import io.trivet.server.route.LocalShards;
import io.trivet.server.view.ClusterAccess;
import io.trivet.server.view.ShardFacts;
import io.trivet.storage.time.Clock;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntSupplier;

/// The node port's ways to the primaries of all shards, on each event loop.
///
/// Threads: any.
public final class Forwarding {
  private final PeerTransport transport;
  private final ClusterAccess cluster;
  private final CommandTable commands;
  private final IntSupplier patienceMs;
  private final Clock clock;
  private final ByteBufAllocator allocator;
  private final Map<EventLoop, LaneLoop> loops = new ConcurrentHashMap<>();

  /// @param transport of the connections between nodes; its kind is that of the event loops
  /// @param cluster as the member sees it that listens on the node's own port
  /// @param patienceMs how long a command may look for somebody who executes it
  /// @param allocator of what is under way
  public Forwarding(
      PeerTransport transport,
      ClusterAccess cluster,
      CommandTable commands,
      IntSupplier patienceMs,
      Clock clock,
      ByteBufAllocator allocator) {
    this.commands = commands;
    this.allocator = allocator;
    this.transport = transport;
    this.cluster = cluster;
    this.patienceMs = patienceMs;
    this.clock = clock;
  }

  /// What a client that has connected needs.
  ///
  /// @param loop that owns the client
  /// @param members on this node, as that loop sees them
  public RemoteRoutes of(Client client, EventLoop loop, LocalShards members) {
    return new Forwarder(client, lanes(loop), commands, members);
  }

  /// A connection to the primary of a shard for the node's own use. It opens at the first request.
  public PrimaryClient connect(ShardFacts shard, EventLoop loop) {
    return new PrimaryClient(lanes(loop), shard);
  }

  private LaneLoop lanes(EventLoop loop) {
    return loops.computeIfAbsent(
        loop, _ -> new LaneLoop(loop, transport, cluster, patienceMs, clock, allocator));
  }
}

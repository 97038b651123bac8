package io.trivet.server.forward;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.EventLoop;
import io.trivet.raft.NodeId;
import io.trivet.raft.peer.PeerTransport;
import io.trivet.server.reply.Reply;
import io.trivet.server.resp.RespEncoder;
import io.trivet.server.thread.RootTask;
import io.trivet.server.view.ClusterAccess;
import io.trivet.server.view.ShardFacts;
import io.trivet.storage.time.Clock;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/// The lanes of one event loop, and what they need.
///
/// Threads: the event loop.
final class LaneLoop implements Executor {
  /// More than one to a shard, so that a client's large value does not hold up all others.
  static final int LANES = 2;

  private static final int REPLY_BYTES = 16;

  private static final int RECENT_SHARDS = 64;

  private record Way(Target target, int protocol, int number) {}

  /// A lane, and what it was last looked up with.
  private record Recent(ShardFacts shard, int protocol, Lane lane) {}

  private final EventLoop executor;
  private final PeerTransport transport;
  private final ClusterAccess cluster;
  private final IntSupplier patienceMs;
  private final Clock clock;
  private final ByteBufAllocator allocator;
  private final Map<Way, Lane> lanes = new HashMap<>();
  private final @Nullable Recent[] recent = new Recent[RECENT_SHARDS * LANES];
  private final SpareLanes spares = new SpareLanes(this);
  private final ScriptLoads scriptLoads = new ScriptLoads(this);

  /// @param patienceMs how long a command may look for somebody who executes it
  LaneLoop(
      EventLoop executor,
      PeerTransport transport,
      ClusterAccess cluster,
      IntSupplier patienceMs,
      Clock clock,
      ByteBufAllocator allocator) {
    this.executor = executor;
    this.transport = transport;
    this.cluster = cluster;
    this.patienceMs = patienceMs;
    this.clock = clock;
    this.allocator = allocator;
  }

  /// The lane for what takes its time.
  Lane slowLane(ShardFacts shard, int protocol) {
    return lane(new Way(new Target.Primary(shard), protocol, LANES));
  }

  /// The lane of a client to a shard: always the same one, so that its commands keep their order.
  @SuppressWarnings("ReferenceEquality") // spares each request the hashing of three records
  Lane lane(ShardFacts shard, int protocol, long client) {
    int number = (int) (client % LANES);
    int index = shard.number() % RECENT_SHARDS * LANES + number;
    Recent found = recent[index];
    if (found == null || found.shard != shard || found.protocol != protocol) {
      found =
          new Recent(shard, protocol, lane(new Way(new Target.Primary(shard), protocol, number)));
      recent[index] = found;
    }
    return found.lane;
  }

  /// The lane to the standby of a shard on a node.
  Lane standbyLane(int shard, NodeId node, int protocol) {
    return lane(new Way(new Target.Standby(shard, node), protocol, 0));
  }

  /// The lane for requests to a node as a whole. Its replies are in RESP2.
  Lane nodeLane(NodeId node) {
    return lane(new Way(new Target.Node(node), RespEncoder.RESP2, 0));
  }

  private Lane lane(Way way) {
    return lanes.computeIfAbsent(way, _ -> Lane.shared(this, way.target(), way.protocol()));
  }

  /// The lanes for one client at a time.
  SpareLanes spares() {
    return spares;
  }

  /// Which scripts have gone over which connections.
  ScriptLoads scriptLoads() {
    return scriptLoads;
  }

  EventLoop executor() {
    return executor;
  }

  PeerTransport transport() {
    return transport;
  }

  /// A timeout for a local network, extended for the round trip.
  int extended(int timeoutMs) {
    return timeoutMs + transport.roundTrip().allowanceMs();
  }

  ClusterAccess cluster() {
    return cluster;
  }

  long nowNs() {
    return clock.monotonicNs();
  }

  /// Until when a command that is given now may look for somebody who executes it.
  long deadlineNs() {
    return deadlineNs(nowNs());
  }

  /// The same for one that was given then.
  long deadlineNs(long givenNs) {
    return givenNs + TimeUnit.MILLISECONDS.toNanos(patienceMs.getAsInt());
  }

  ByteBuf buffer(int bytes) {
    return allocator.directBuffer(bytes);
  }

  /// A short reply that this node gives itself.
  ByteBuf encoded(Reply reply, int protocol) {
    ByteBuf bytes = buffer(REPLY_BYTES);
    new RespEncoder().write(reply, bytes, protocol);
    return bytes;
  }

  @Override
  public void execute(Runnable task) {
    executor.execute(RootTask.of(task));
  }

  void schedule(Runnable task, long delayMs) {
    var _ = executor.schedule(RootTask.of(task), delayMs, TimeUnit.MILLISECONDS);
  }
}

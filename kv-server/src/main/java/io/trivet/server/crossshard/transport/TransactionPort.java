package io.trivet.server.crossshard.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.trivet.raft.NodeId;
import io.trivet.raft.PeerVersions;
import io.trivet.raft.SlotRange;
import io.trivet.raft.map.MapShard;
import io.trivet.raft.peer.PeerProtocol;
import io.trivet.raft.peer.PeerTransport;
import io.trivet.raft.peer.SocketText;
import io.trivet.server.crossshard.host.RunningShard;
import io.trivet.server.crossshard.protocol.ShardRanges;
import io.trivet.server.crossshard.protocol.TransactionMessage;
import io.trivet.server.crossshard.protocol.Transport;
import io.trivet.server.view.ClusterFacts;
import io.trivet.server.view.ShardFacts;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A node's primaries, as transactions across shards reach them: by shard number on this node, and
/// through the peer port from others.
///
/// After the peer port's handshake, a connection starts with:
///
/// ```
/// | magic u32 | peer version u8 | shard u32 |  big-endian
/// ```
///
/// The shard's primary answers with an empty frame ([MessageFraming]). Without a primary, or for an
/// unknown version, the node closes the connection. Persistent: never change, never reuse.
///
/// Threads: any.
public final class TransactionPort {
  private static final Logger LOG = LoggerFactory.getLogger(TransactionPort.class);

  private static final int MAGIC = 0x54_52_56_58; // TRVX
  private static final int GREETING_BYTES = 9;
  private static final int GREETING_MS = 5_000;

  private record KnownRanges(ClusterFacts facts, ShardRanges ranges) {}

  private final NodeId self;
  private final Supplier<ClusterFacts> facts;
  private final BooleanSupplier expectsPauses;
  private final LongSupplier monotonicNs;
  private final Map<Integer, ShardEndpoint> serving = new ConcurrentHashMap<>();
  private volatile @Nullable KnownRanges known;

  /// @param facts what the node knows of its cluster now
  /// @param expectsPauses see [Transport#expectsPauses]
  public TransactionPort(
      NodeId self,
      Supplier<ClusterFacts> facts,
      BooleanSupplier expectsPauses,
      LongSupplier monotonicNs) {
    this.self = self;
    this.facts = facts;
    this.expectsPauses = expectsPauses;
    this.monotonicNs = monotonicNs;
  }

  /// The protocol for the peer port. Each primary of another node needs one connection to each of
  /// this node's, and closes it when its epoch ends.
  public PeerProtocol protocol() {
    return PeerProtocol.bounded(MAGIC, channel -> channel.pipeline().addLast(new Reception()));
  }

  /// The transport of a primary, which is closed when its epoch ends. Call it on the shard's loop.
  ///
  /// @param peers dials other nodes
  public Transport open(RunningShard shard, PeerTransport peers) {
    ShardEndpoint endpoint =
        open(shard.shard(), shard.epoch(), shard.loop(), peers, new StateMachine(shard));
    shard.whenEnded(endpoint::close);
    return endpoint;
  }

  ShardEndpoint open(
      int shard, int epoch, EventLoop loop, PeerTransport peers, ShardEndpoint.Receiver receiver) {
    ShardEndpoint endpoint = new ShardEndpoint(this, shard, epoch, loop, peers, receiver);
    serving.put(shard, endpoint);
    return endpoint;
  }

  /// The state machine starts in the same task as its transport, before anything can arrive.
  private record StateMachine(RunningShard shard) implements ShardEndpoint.Receiver {
    @Override
    public void receive(Transport.Connection from, TransactionMessage message) {
      shard.transactions().receive(from, message);
    }

    @Override
    public void disconnected(Transport.Connection connection) {
      shard.transactions().disconnected(connection);
    }

    @Override
    public void unreachable(int other) {
      shard.transactions().unreachable(other);
    }

    @Override
    public void countQueued(long bytes) {
      shard.transactions().countQueued(bytes);
    }
  }

  void remove(ShardEndpoint endpoint) {
    serving.remove(endpoint.shard(), endpoint);
  }

  /// The primary of a shard on this node; null if there is none, or a newer one is known.
  @Nullable ShardEndpoint localPrimary(int shard) {
    ShardEndpoint endpoint = serving.get(shard);
    ShardFacts found = endpoint == null ? null : facts.get().shard(shard);
    return endpoint != null && found != null && found.epoch() > endpoint.epoch() ? null : endpoint;
  }

  /// The shard, if a primary on another node is known to serve it; else null.
  @Nullable ShardFacts servedElsewhere(int shard) {
    ShardFacts found = facts.get().shard(shard);
    return found != null && found.isServed() && !found.primary().isOn(self) ? found : null;
  }

  boolean expectsPauses() {
    return expectsPauses.getAsBoolean();
  }

  long nowNs() {
    return monotonicNs.getAsLong();
  }

  /// The newest ranges in which each slot has a shard. In format 2 the map's own always are such.
  @SuppressWarnings("ReferenceEquality") // a change brings a new object
  ShardRanges ranges() {
    ClusterFacts now = facts.get();
    KnownRanges last = known;
    if (last == null || last.facts() != now) {
      List<MapShard> shards =
          now.coversAllSlots()
              ? now.shards().stream().map(ShardFacts::shard).toList()
              : Objects.requireNonNull(now.map()).shards();
      Map<Integer, SlotRange> ranges =
          shards.stream().collect(Collectors.toMap(MapShard::number, MapShard::range));
      last = new KnownRanges(now, new ShardRanges(ranges, now.rules()));
      known = last;
    }
    return last.ranges();
  }

  /// Starts a connection to the primary of a shard.
  static void greet(Channel channel, int shard) {
    ByteBuf greeting = channel.alloc().buffer(GREETING_BYTES);
    greeting.writeInt(MAGIC).writeByte(PeerVersions.WITH_TRANSACTIONS).writeInt(shard);
    var _ = channel.writeAndFlush(greeting);
  }

  /// Reads the greeting. Nothing follows it before it is answered.
  private final class Reception extends ByteToMessageDecoder {
    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
      var _ = ctx.executor().schedule(() -> closeIfSilent(ctx), GREETING_MS, TimeUnit.MILLISECONDS);
    }

    private static void closeIfSilent(ChannelHandlerContext ctx) {
      if (!ctx.isRemoved()) {
        var _ = ctx.close();
      }
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
      if (in.readableBytes() < GREETING_BYTES) {
        return;
      }
      int version = in.skipBytes(Integer.BYTES).readUnsignedByte();
      ShardEndpoint endpoint = serving.get(in.readInt());
      if (version != PeerVersions.WITH_TRANSACTIONS || in.isReadable()) {
        LOG.warn(
            "invalid transaction handshake; closing the connection remote={} version={}",
            SocketText.of(ctx.channel().remoteAddress()),
            version);
        in.skipBytes(in.readableBytes());
        var _ = ctx.close();
      } else if (endpoint == null) {
        var _ = ctx.close();
      } else {
        ctx.pipeline().remove(this);
        endpoint.accept(ctx.channel());
      }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
      LOG.debug("transaction connection failed before its handshake", cause);
      var _ = ctx.close();
    }
  }
}

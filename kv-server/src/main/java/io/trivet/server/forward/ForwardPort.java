package io.trivet.server.forward;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.util.AttributeKey;
import io.trivet.raft.PeerVersions;
import io.trivet.raft.SlotRange;
import io.trivet.raft.peer.PeerProtocol;
import io.trivet.raft.peer.SocketText;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.session.AssumedLayout;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Where other nodes bring the commands of their clients: on the peer port, for the member of this
/// node that each greeting names.
///
/// Threads: any; each connection on its event loop.
public final class ForwardPort {
  private static final Logger LOG = LoggerFactory.getLogger(ForwardPort.class);
  private static final int GREETING_MS = 5_000;
  private static final AttributeKey<AssumedLayout> SLOTS =
      AttributeKey.valueOf("trivet.assumedSlots");
  private static final AttributeKey<Boolean> MULTIPLEXED =
      AttributeKey.valueOf("trivet.multiplexed");
  private static final AttributeKey<LostRequests> LOST = AttributeKey.valueOf("trivet.lost");
  private static final AttributeKey<Integer> VERSION = AttributeKey.valueOf("trivet.peerVersion");

  /// A member that executes commands for other nodes.
  @FunctionalInterface
  public interface Host {
    /// Takes a connection that has greeted, and answers the greeting.
    ///
    /// @param protocol of the replies, 2 or 3
    void take(Channel channel, int protocol);
  }

  private final Map<String, Host> hosts = new ConcurrentHashMap<>();
  private final PeerVersions versions;

  /// @param versions in which it may be greeted
  public ForwardPort(PeerVersions versions) {
    this.versions = versions;
  }

  /// What the peer port speaks with nodes that forward. The hosts bound their connections.
  public PeerProtocol protocol() {
    return PeerProtocol.bounded(
        Greeting.MAGIC, channel -> channel.pipeline().addLast(new Reception()));
  }

  /// From now on a member takes commands for its shard, in place of the one before.
  ///
  /// @param shardId as [io.trivet.server.view.ShardFacts] has it
  public void open(String shardId, Host host) {
    hosts.put(shardId, host);
  }

  /// The member takes no more commands. Without this a member that has left the node would stay in
  /// the heap.
  public void close(String shardId, Host host) {
    hosts.remove(shardId, host);
  }

  /// Names who takes messages to all clients of the node, whatever shards it has.
  public void openForNode(Host host) {
    open(Greeting.NODE, host);
  }

  /// The slots that the sender on a connection assumes its shard to have; null if it names none.
  public static @Nullable AssumedLayout assumedLayout(Channel channel) {
    return channel.hasAttr(SLOTS) ? channel.attr(SLOTS).get() : null;
  }

  /// The peer version in the handshake of a connection.
  public static int peerVersion(Channel channel) {
    return channel.attr(VERSION).get();
  }

  /// Whether the requests on a connection come in batches, each with a [BatchHeader].
  public static boolean isMultiplexed(Channel channel) {
    return channel.hasAttr(MULTIPLEXED);
  }

  /// What the sender on a connection has asked about; null if it expects no [Welcome].
  public static @Nullable LostRequests lostRequests(Channel channel) {
    return channel.attr(LOST).get();
  }

  /// Waits for the greeting, and leaves the pipeline to the host. Nothing follows a greeting before
  /// it is answered.
  private final class Reception extends ByteToMessageDecoder {
    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
      var _ = ctx.executor().schedule(() -> closeIfSilent(ctx), GREETING_MS, TimeUnit.MILLISECONDS);
    }

    private static void closeIfSilent(ChannelHandlerContext ctx) {
      if (!ctx.isRemoved()) {
        LOG.warn(
            "forwarding handshake timed out remote={}",
            SocketText.of(ctx.channel().remoteAddress()));
        var _ = ctx.close();
      }
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
      Greeting greeting;
      try {
        greeting = Greeting.decode(in);
      } catch (IllegalArgumentException e) {
        refuse(ctx, "ERR invalid forwarding handshake, " + e.getMessage());
        return;
      }
      if (greeting == null) {
        return;
      }
      if (!versions.has(greeting.version())) {
        refuse(
            ctx,
            "ERR this node knows peer versions %s, not %d".formatted(versions, greeting.version()));
        return;
      }
      Host host = hosts.get(greeting.shardId());
      if (host == null) {
        refuse(ctx, ErrorText.CLUSTER_DOWN.text());
        return;
      }
      SlotRange slots = greeting.slots();
      if (slots != null) {
        ctx.channel().attr(SLOTS).set(new AssumedLayout(slots, greeting.rulesId()));
      }
      if (greeting.isMultiplexed()) {
        ctx.channel().attr(MULTIPLEXED).set(true);
      }
      ctx.channel().attr(VERSION).set(greeting.version());
      if (greeting.expectsWelcome()) {
        ctx.channel().attr(LOST).set(greeting.lost());
      }
      ctx.pipeline().remove(this);
      ctx.pipeline().addLast(new NativeInput(), new ReplyWatch());
      KeepAlive.setForLane(ctx.channel());
      host.take(ctx.channel(), greeting.protocol());
    }

    /// An [EarlyConnection] may be reset while it waits.
    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
      if (cause instanceof IOException) {
        var _ = ctx.close();
      } else {
        ctx.fireExceptionCaught(cause);
      }
    }

    private static void refuse(ChannelHandlerContext ctx, String reason) {
      String error = "-" + reason + "\r\n";
      var _ =
          ctx.writeAndFlush(Unpooled.copiedBuffer(error, StandardCharsets.US_ASCII))
              .addListener(ChannelFutureListener.CLOSE);
    }
  }
}

package io.trivet.raft.peer;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.trivet.raft.NodeAddress;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLException;

/// The plain-text connections of a node that prefers TLS, and the peers that need them.
///
/// Threads: any. Bounded: by the open connections and the peers' addresses.
final class PlainTextPeers {
  private final Map<Channel, NodeAddress> outbound = new ConcurrentHashMap<>();
  private final Set<Channel> inbound = ConcurrentHashMap.newKeySet();
  private final Set<NodeAddress> rejecting = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean hasAccepted = new AtomicBoolean();

  /// Whether TLS has failed with the process at an address, and need not be tried for each dial.
  boolean contains(NodeAddress address) {
    return rejecting.contains(address)
        || outbound.entrySet().stream()
            .anyMatch(each -> each.getValue().equals(address) && each.getKey().isActive());
  }

  /// Tracks a connection that this node makes, until it is closed.
  void dialed(Channel channel, NodeAddress address) {
    outbound.put(channel, address);
    channel.closeFuture().addListener(_ -> outbound.remove(channel));
  }

  /// Tracks an authenticated connection from a peer, until it is closed.
  void accepted(Channel channel) {
    hasAccepted.set(true);
    inbound.add(channel);
    channel.closeFuture().addListener(_ -> inbound.remove(channel));
  }

  /// A handler for a new TLS connection. With TLS 1.3 a peer rejects this node's certificate only
  /// after the dial has succeeded, so it is the next dial that falls back.
  ChannelHandler rejectionWatch(NodeAddress address) {
    return new ChannelInboundHandlerAdapter() {
      @Override
      public void channelRead(ChannelHandlerContext ctx, Object message) {
        ctx.pipeline().remove(this);
        ctx.fireChannelRead(message);
      }

      @Override
      public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (cause.getCause() instanceof SSLException) {
          rejecting.add(address);
        }
        ctx.fireExceptionCaught(cause);
      }
    };
  }

  /// TLS works with a peer: closes the connections to it, whose owners then dial again.
  void upgrade(NodeAddress address) {
    rejecting.remove(address);
    outbound.forEach((channel, to) -> {
      if (to.equals(address) && outbound.remove(channel, to)) {
        var _ = channel.close();
      }
    });
  }

  /// Forgets the rejections from all other addresses.
  void retainOnly(Collection<NodeAddress> members) {
    rejecting.retainAll(members);
  }

  /// Whether a peer has had a connection to this node since the previous call.
  boolean pollInboundUse() {
    return hasAccepted.getAndSet(false) || !inbound.isEmpty();
  }

  /// Closes all connections.
  void closeAll() {
    outbound.values().forEach(this::upgrade);
    for (Channel channel : inbound) {
      var _ = channel.close();
    }
  }
}

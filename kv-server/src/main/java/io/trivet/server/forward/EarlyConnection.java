package io.trivet.server.forward;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.trivet.raft.map.MapNode;
import io.trivet.raft.peer.PeerLink;
import org.jspecify.annotations.Nullable;

/// A connection to a shard's likely successor, opened during the failover. TCP, TLS and
/// authentication then add nothing to the pause.
///
/// It sends only the magic number of the [Greeting], so that it does not count against the peer
/// port's limit, which the failover's own connections need.
///
/// Threads: the lane's event loop.
final class EarlyConnection extends ChannelInboundHandlerAdapter {
  /// Less than [ForwardPort] waits for the rest of the greeting.
  private static final int KEPT_MS = 3_000;

  private final MapNode node;
  private final PeerLink link;
  private boolean isOver;

  private EarlyConnection(LaneLoop loop, MapNode node) {
    this.node = node;
    this.link = LaneConnection.link(loop, node, this::connected);
  }

  /// Begins to connect. A failure only means that [#takeFor] returns nothing.
  static EarlyConnection open(LaneLoop loop, MapNode node) {
    EarlyConnection early = new EarlyConnection(loop, node);
    var _ = early.link.connect();
    loop.schedule(early::close, KEPT_MS);
    return early;
  }

  private void connected(Channel channel) {
    channel.pipeline().addLast(this);
    var _ = channel.writeAndFlush(Unpooled.copyInt(Greeting.MAGIC));
  }

  /// The link, if it is connected to this node; the caller then owns it. Otherwise it is closed.
  @Nullable PeerLink takeFor(MapNode primary) {
    Channel channel = link.channel();
    if (isOver || channel == null || !node.equals(primary)) {
      close();
      return null;
    }
    isOver = true;
    channel.pipeline().remove(this);
    return link;
  }

  private void close() {
    if (!isOver) {
      isOver = true;
      link.close();
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    close();
  }
}

package io.trivet.server.cluster;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.epoll.EpollTcpInfo;
import io.trivet.raft.PeerVersions;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MalformedMapException;
import io.trivet.raft.map.MapNode;
import io.trivet.raft.map.MapText;
import io.trivet.raft.peer.PeerGreetings;
import io.trivet.raft.peer.PeerLink;
import io.trivet.server.view.NodeLinkFacts;
import io.trivet.storage.time.Clock;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The way to another node: over it this one says what it serves. The connection is made anew when
/// it is lost.
///
/// Threads: the event loop of the peer port; [#facts] and [#close] are for any.
final class SpeakingLink {
  private static final int CONNECT_MS = 1_000;

  /// Covers the time between two beats, and a delayed TCP acknowledgement.
  private static final int ACK_MS = 3 * NodeBeats.BEAT_MS;

  private static final long SILENT_NS = TimeUnit.SECONDS.toNanos(5);

  private final NodeTalk talk;
  private final MapNode node;
  private final PeerLink link;
  private final Clock clock;
  private volatile long sinceMs;
  private long sinceNs;

  /// @param node at the other end
  SpeakingLink(NodeTalk talk, MapNode node) {
    this.talk = talk;
    this.node = node;
    this.clock = talk.clock();
    this.sinceNs = clock.monotonicNs();
    this.link =
        new PeerLink(
            talk.transport(),
            InetSocketAddress.createUnresolved(node.peer().host(), node.peer().port()),
            CONNECT_MS,
            channel -> channel.pipeline().addLast(GossipCodec.connectorDecoder(), new Answers()),
            this::greet);
  }

  /// The node at the other end, as the map had it when the link was made.
  MapNode node() {
    return node;
  }

  /// Sends these bytes; if there is no connection, tries to make one instead. One that has been
  /// there for a while, and the other node says nothing, may lead nowhere: it is made anew.
  void say(ByteBuf bytes) {
    if (clock.monotonicNs() - sinceNs > SILENT_NS && !talk.table().facts().isHeard(node.id())) {
      link.disconnect();
    }
    Channel channel = link.channel();
    if (channel == null) {
      bytes.release();
      var _ = link.connect();
    } else {
      GossipCodec.send(channel, bytes);
    }
  }

  /// Says that this node is there, if there is a connection.
  ///
  /// @param bytes stay the caller's
  void beat(ByteBuf bytes) {
    Channel channel = link.channel();
    if (channel != null) {
      GossipCodec.send(channel, bytes.retainedDuplicate());
    }
  }

  /// Whether this node reaches the other one.
  boolean isUp() {
    return link.channel() != null;
  }

  /// Whether the other machine acknowledges what is sent, as its kernel does for a paused process.
  /// Only epoll tells; with other sockets an open connection counts.
  boolean isAcknowledged() {
    if (!(link.channel() instanceof EpollSocketChannel socket)) {
      return isUp();
    }
    try {
      EpollTcpInfo info = socket.tcpInfo();
      return (info.unacked() == 0 && info.probes() == 0) || info.lastAckRecv() < ACK_MS;
    } catch (ChannelException _) {
      return false; // closed meanwhile
    }
  }

  /// The connection; null if there is none.
  @Nullable NodeLinkFacts facts() {
    Channel channel = link.channel();
    return channel == null
        ? null
        : new NodeLinkFacts(true, node.id(), sinceMs, GossipCodec.unsentBytes(channel));
  }

  void close() {
    link.close();
  }

  private void greet() {
    Channel channel = link.channel();
    ClusterMap map = talk.table().facts().map();
    if (channel != null && map != null) {
      sinceMs = clock.wallMs();
      sinceNs = clock.monotonicNs();
      greetings().talks(node.peer(), greetings().own().oldest()); // it may have another one now
      TalkMessage hello = new TalkMessage.Hello(map.clusterId(), talk.table().self());
      GossipCodec.send(channel, GossipCodec.first(hello));
      GossipCodec.send(channel, talk.state());
    }
  }

  private void welcomed(Channel channel, PeerVersions told) {
    GossipCodec.send(channel, new TalkMessage.Versions(greetings().own()));
    int version = greetings().settle(channel, told);
    if (version == PeerVersions.NONE) {
      var _ = channel.close();
    } else {
      greetings().talks(node.peer(), version);
    }
  }

  private PeerGreetings greetings() {
    return talk.transport().greetings();
  }

  /// What the other node says to what it hears.
  private final class Answers extends SimpleChannelInboundHandler<TalkMessage> {
    @Override
    protected void channelRead0(ChannelHandlerContext ctx, TalkMessage answer)
        throws MalformedMapException {
      ClusterMap map = talk.table().facts().map();
      switch (answer) {
        case TalkMessage.Welcome(PeerVersions told) -> welcomed(ctx.channel(), told);
        case TalkMessage.Want() when map != null ->
            GossipCodec.send(ctx.channel(), new TalkMessage.Newest(MapText.encode(map)));
        case TalkMessage.Newest(String text) -> talk.offer(text);
        default -> close(ctx, "it sent an unexpected message");
      }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
      close(ctx, cause.toString());
    }

    private void close(ChannelHandlerContext ctx, String reason) {
      talk.closed(node.id(), ctx.channel(), reason);
      var _ = ctx.close();
    }
  }
}

package io.trivet.server.cluster;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.trivet.raft.NodeId;
import io.trivet.raft.PeerVersions;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MalformedMapException;
import io.trivet.raft.map.MapText;
import io.trivet.raft.peer.FrameDecoder;
import io.trivet.server.view.NodeLinkFacts;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A connection over which another node says what it serves. It is closed when anything else comes,
/// or nothing for a while.
///
/// Threads: its event loop; [#facts], [#settled], [#mapVersion] and [#close] are for any.
final class HearingLink extends SimpleChannelInboundHandler<TalkMessage> {
  /// For which a node with an older map is left to ask for the newer one.
  private static final long LAG_NS = TimeUnit.SECONDS.toNanos(2);

  private final Channel channel;
  private final FrameDecoder decoder;
  private final NodeTalk talk;
  private final boolean isMember;
  private final long sinceMs;
  private @Nullable NodeId node;
  private volatile int settled = PeerVersions.NONE;
  private volatile long mapVersion;

  /// Since when the other node's map has been older; null while it is not.
  private @Nullable Long behindSinceNs;

  HearingLink(Channel channel, FrameDecoder decoder, NodeTalk talk, boolean isMember) {
    this.channel = channel;
    this.decoder = decoder;
    this.talk = talk;
    this.isMember = isMember;
    this.sinceMs = talk.clock().wallMs();
  }

  NodeLinkFacts facts(NodeId speaker) {
    return new NodeLinkFacts(false, speaker, sinceMs, GossipCodec.unsentBytes(channel));
  }

  /// The peer version of the connection; none until the other node has answered the welcome.
  int settled() {
    return settled;
  }

  /// The version of the map that the other node said it has.
  long mapVersion() {
    return mapVersion;
  }

  void close() {
    var _ = channel.close();
  }

  @Override
  protected void channelRead0(ChannelHandlerContext ctx, TalkMessage message) {
    if (!channel.isActive()) {
      return; // it has been closed for what came before
    }
    NodeId speaker = node;
    switch (message) {
      case TalkMessage.Hello hello when speaker == null && isMember -> greeted(hello);
      case TalkMessage.Seek(NodeId seeker) when speaker == null -> answer(seeker);
      case TalkMessage.State state when speaker != null -> {
        mapVersion = state.mapVersion();
        talk.heard(speaker, state);
        compareMaps(speaker, state.mapVersion());
      }
      case TalkMessage.Beat beat when speaker != null -> talk.beaten(speaker, beat);
      case TalkMessage.PauseWarning(boolean isActive) when speaker != null ->
          talk.warned(speaker, isActive);
      case TalkMessage.Versions(PeerVersions told) when speaker != null -> settle(told);
      case TalkMessage.Newest(String text) when speaker != null -> take(text);
      case TalkMessage.Proposal(String text) when speaker != null -> propose(text);
      case TalkMessage.Control(String text) when speaker != null -> talk.control(speaker, text);
      default -> close("it sent an unexpected message");
    }
  }

  private void greeted(TalkMessage.Hello hello) {
    ClusterMap map = talk.table().facts().map();
    if (map != null && !map.clusterId().equals(hello.clusterId())) {
      close("it is of another cluster, " + hello.clusterId());
    } else if (!talk.isOf(channel, hello.node())) {
      close("it is not " + hello.node());
    } else {
      node = hello.node();
      decoder.trust();
      GossipCodec.send(channel, new TalkMessage.Welcome(talk.transport().greetings().own()));
      talk.joined(hello.node(), this);
    }
  }

  private void settle(PeerVersions told) {
    settled = talk.transport().greetings().settle(channel, told);
    if (settled == PeerVersions.NONE) {
      close();
    }
  }

  private void answer(NodeId seeker) {
    channel
        .writeAndFlush(GossipCodec.encode(talk.mapFor(channel, seeker)))
        .addListener(ChannelFutureListener.CLOSE);
  }

  /// Maps change often from peer version 3 on, and all nodes hear of each at once. So a node asks
  /// one other for it, and is sent it unasked only if it stays behind.
  private void compareMaps(NodeId speaker, long theirs) {
    ClusterMap map = talk.table().facts().map();
    long nowNs = talk.clock().monotonicNs();
    if (map == null || map.version() <= theirs) {
      behindSinceNs = null;
      if (map == null || (map.version() < theirs && talk.mayAskFor(theirs))) {
        GossipCodec.send(channel, new TalkMessage.Want());
      }
      return;
    }
    long sinceNs = Objects.requireNonNullElse(behindSinceNs, nowNs);
    behindSinceNs = sinceNs;
    if (nowNs - sinceNs > LAG_NS || !talk.isSparse() || !talk.reaches(speaker)) {
      GossipCodec.send(channel, new TalkMessage.Newest(MapText.encode(map)));
    }
  }

  private void propose(String text) {
    try {
      var _ = talk.proposeHere(MapText.decode(text));
    } catch (MalformedMapException e) {
      close(String.valueOf(e.getMessage()));
    }
  }

  private void take(String text) {
    if (settled == PeerVersions.NONE) {
      settle(PeerVersions.UNTOLD); // a node of version 1 takes the welcome for a wish
    }
    try {
      talk.offer(text);
    } catch (MalformedMapException e) {
      close(String.valueOf(e.getMessage()));
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    if (node != null) {
      talk.left(node, this);
    }
    ctx.fireChannelInactive();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    close(cause.toString());
  }

  private void close(String reason) {
    talk.closed(node, channel, reason);
    close();
  }
}

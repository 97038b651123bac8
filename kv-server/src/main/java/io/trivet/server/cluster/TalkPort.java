package io.trivet.server.cluster;

import io.netty.channel.Channel;
import io.trivet.raft.peer.PeerProtocol;
import org.jspecify.annotations.Nullable;

/// The talk of the nodes on a node's peer port. Until there is somebody to listen, others are
/// turned away, and come again.
///
/// Threads: any; each connection on its event loop.
public final class TalkPort {
  private volatile @Nullable NodeTalk talk;

  /// What the peer port speaks with other nodes.
  public PeerProtocol protocol() {
    return PeerProtocol.of(GossipCodec.MAGIC, channel -> accept(channel, true));
  }

  /// What it speaks with nodes that have no map: they may ask for it, and nothing else.
  public PeerProtocol seedProtocol() {
    return PeerProtocol.forSeeking(GossipCodec.MAGIC, channel -> accept(channel, false));
  }

  /// From now on other nodes are heard.
  public void open(NodeTalk listener) {
    talk = listener;
  }

  private void accept(Channel channel, boolean isMember) {
    NodeTalk listener = talk;
    if (listener == null) {
      var _ = channel.close();
    } else {
      listener.accept(channel, isMember);
    }
  }
}

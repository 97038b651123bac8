package io.trivet.server.forward;

import io.netty.channel.Channel;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.trivet.raft.NodeId;
import io.trivet.raft.jraft.TestAuthority;
import io.trivet.raft.peer.PeerTls;
import java.io.IOException;
import java.net.InetSocketAddress;

/// TLS between nodes that all show one certificate.
public final class OwnTls implements PeerTls {
  private final SslContext accepting;
  private final SslContext connecting;

  public OwnTls() throws IOException {
    TestAuthority authority = TestAuthority.named("forward");
    TestAuthority.Issued own = authority.issue("127.0.0.1");
    accepting = SslContextBuilder.forServer(own.key(), own.certificate()).build();
    connecting = SslContextBuilder.forClient().trustManager(authority.certificate()).build();
  }

  @Override
  public void accepting(Channel channel) {
    channel.pipeline().addLast(accepting.newHandler(channel.alloc()));
  }

  @Override
  public void connecting(Channel channel, InetSocketAddress peer) {
    channel.pipeline().addLast(connecting.newHandler(channel.alloc(), "127.0.0.1", peer.getPort()));
  }

  @Override
  public boolean isOf(Channel channel, NodeId member) {
    return true;
  }
}

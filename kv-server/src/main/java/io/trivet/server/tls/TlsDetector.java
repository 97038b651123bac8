package io.trivet.server.tls;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.trivet.raft.peer.PeerTls;
import java.util.List;
import java.util.function.Supplier;

/// Serves TLS and plain text on one port. At a connection's first byte it leaves the pipeline, and
/// puts the TLS handlers in its place if that byte starts a handshake. Later handlers bound the
/// wait.
///
/// Threads: the event loop of its channel.
final class TlsDetector extends ChannelInboundHandlerAdapter {
  private final Supplier<List<ChannelHandler>> handlers;

  TlsDetector(Supplier<List<ChannelHandler>> handlers) {
    this.handlers = handlers;
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    if (message instanceof ByteBuf bytes && bytes.isReadable()) {
      if (bytes.getByte(bytes.readerIndex()) == PeerTls.FIRST_BYTE) {
        handlers.get().reversed().forEach(each -> ctx.pipeline().addAfter(ctx.name(), null, each));
      }
      ctx.pipeline().remove(this);
    }
    ctx.fireChannelRead(message);
  }
}

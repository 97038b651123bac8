package io.trivet.server.tls;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.util.concurrent.Future;

/// Stands before the SslHandler of a client until the handshake is over: bounds what is read until
/// then, and tells the log of a failure.
///
/// With TLS 1.3 a client sends its requests, and may end its input, while its certificate is still
/// being checked. So too many bytes are no fault: the rest waits in the socket, for the end of the
/// handshake or of its time. And the end of the input waits here, for the SslHandler would drop
/// what it has not decrypted.
///
/// Threads: the event loop of its channel.
final class HandshakeGate extends ChannelDuplexHandler {
  /// Twice the longest message of a handshake that the JDK takes.
  static final int MOST_BYTES = 1 << 16;

  private final Future<Channel> handshake;
  private final HandshakeLog log;
  private long readBytes;
  private boolean hasInputEnded;

  HandshakeGate(Future<Channel> handshake, HandshakeLog log) {
    this.handshake = handshake;
    this.log = log;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext ctx) {
    // A task of its own comes behind the decryption of what is there.
    handshake.addListener(_ -> ctx.executor().execute(() -> end(ctx)));
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    readBytes += ((ByteBuf) message).readableBytes();
    if (isFull()) {
      ctx.channel().config().setAutoRead(false);
    }
    ctx.fireChannelRead(message);
  }

  @Override
  public void read(ChannelHandlerContext ctx) {
    if (!isFull()) {
      ctx.read();
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
    if (event != ChannelInputShutdownEvent.INSTANCE) {
      ctx.fireUserEventTriggered(event);
    } else if (readBytes == 0) {
      var _ = ctx.close(); // somebody has looked whether the port is there
    } else {
      hasInputEnded = true;
    }
  }

  private boolean isFull() {
    return readBytes > MOST_BYTES;
  }

  private void end(ChannelHandlerContext ctx) {
    if (!handshake.isSuccess()) {
      if (readBytes > 0) {
        log.failed(ctx.channel().remoteAddress(), handshake.cause());
      }
      var _ = ctx.close();
    } else if (!ctx.isRemoved()) {
      ctx.pipeline().remove(this);
      if (hasInputEnded) {
        ctx.fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
      } else if (isFull()) {
        ctx.channel().config().setAutoRead(true);
        ctx.channel().read();
      }
    }
  }
}

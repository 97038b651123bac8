package io.trivet.server.tls;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import java.io.IOException;

/// Stands behind the SslHandler of a client, and has the connection look like a plain one: bytes in
/// native memory, one end of the input, an IOException if it breaks, and a close that does not
/// wait.
///
/// Threads: the event loop of its channel.
final class PlainFace extends ChannelDuplexHandler {
  private boolean hasEnded;

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    ByteBuf bytes = (ByteBuf) message;
    if (bytes.hasMemoryAddress()) {
      ctx.fireChannelRead(bytes);
      return;
    }
    try {
      ctx.fireChannelRead(ctx.alloc().directBuffer(bytes.readableBytes()).writeBytes(bytes));
    } finally {
      bytes.release();
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
    boolean isEnd =
        event == ChannelInputShutdownEvent.INSTANCE
            || (event instanceof SslCloseCompletionEvent goodbye && goodbye.isSuccess());
    if (isEnd && !hasEnded) {
      hasEnded = true;
      ctx.fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
    }
  }

  /// The goodbye of TLS would queue behind what the client has not read.
  @Override
  public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
    ChannelOutboundBuffer unsent = ctx.channel().unsafe().outboundBuffer();
    var _ =
        (unsent == null || unsent.isEmpty() ? ctx : ctx.pipeline().firstContext()).close(promise);
  }

  /// Whatever bytes make TLS throw, they end no more than their connection.
  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    ctx.fireExceptionCaught(cause instanceof Error ? cause : new IOException(cause));
  }
}

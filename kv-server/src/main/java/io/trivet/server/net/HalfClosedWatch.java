package io.trivet.server.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.epoll.AbstractEpollStreamChannel;
import io.netty.channel.epoll.EpollIoOps;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.lang.reflect.Method;

/// Keeps a socket known to epoll whose client has sent its last byte.
///
/// Netty 4.2.18 takes a socket out of epoll when it awaits no event of it, and does not put it
/// back: a later reply that does not fit into the socket fails with ENOENT, and is cut off. So one
/// flag stays set, `EPOLLET`, which is no event. Netty has no public way to do that.
///
/// Threads: the event loop of each channel.
@Sharable
final class HalfClosedWatch extends ChannelInboundHandlerAdapter {
  private static final HalfClosedWatch INSTANCE = new HalfClosedWatch();

  private HalfClosedWatch() {}

  /// Does so for a channel that may be half closed, if it is one of epoll.
  static void keep(Channel channel) {
    if (channel instanceof AbstractEpollStreamChannel) {
      channel.pipeline().addFirst(INSTANCE);
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event)
      throws ReflectiveOperationException {
    if (event == ChannelInputShutdownEvent.INSTANCE && ctx.channel().isActive()) {
      Method setFlag =
          AbstractEpollStreamChannel.class.getSuperclass().getDeclaredMethod("setFlag", int.class);
      setFlag.setAccessible(true);
      setFlag.invoke(ctx.channel(), EpollIoOps.EPOLLET.value());
    }
    ctx.fireUserEventTriggered(event);
  }
}

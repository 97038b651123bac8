package io.trivet.server.forward;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.trivet.raft.peer.SocketText;
import io.trivet.server.thread.RootTask;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Closes the member's end of a lane that swallows its replies, about when the other end gives up.
/// A write that waits there would else be executed long after its client was told of the doubt.
///
/// Threads: the connection's event loop. No timer runs once all is acknowledged.
public final class ReplyWatch extends ChannelOutboundHandlerAdapter {
  private static final Logger LOG = LoggerFactory.getLogger(ReplyWatch.class);
  private static final int WATCH_MS = 250;

  private boolean isWatched;

  @Override
  public void flush(ChannelHandlerContext ctx) {
    ctx.flush();
    watchLater(ctx.channel());
  }

  private void watchLater(Channel channel) {
    if (!isWatched && channel.isActive()) {
      isWatched = true;
      Runnable look = RootTask.of(() -> watch(channel));
      var _ = channel.eventLoop().schedule(look, WATCH_MS, TimeUnit.MILLISECONDS);
    }
  }

  private void watch(Channel channel) {
    isWatched = false;
    if (!channel.isActive()) {
      return;
    }
    if (KeepAlive.isLaneDead(channel)) {
      LOG.info(
          "closing the connection of an unresponsive node remote={}",
          SocketText.of(channel.remoteAddress()));
      // Past TLS, which would wait for its last word to leave.
      var _ = channel.pipeline().firstContext().close();
    } else if (KeepAlive.awaitsAcknowledgement(channel)) {
      watchLater(channel);
    }
  }
}

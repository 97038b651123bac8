package io.trivet.server.forward;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CountDownLatch;

/// A member that answers as it is told, and dies when a word comes that it was told of.
final class DyingHost implements ForwardPort.Host {
  private final String answers;
  private final String lastWord;
  private final Runnable successor;
  private final CountDownLatch asked = new CountDownLatch(1);

  /// @param answers said before it dies, whatever was asked
  /// @param lastWord in the requests, at which it dies
  /// @param successor run before it does
  DyingHost(String answers, String lastWord, Runnable successor) {
    this.answers = answers;
    this.lastWord = lastWord;
    this.successor = successor;
  }

  /// Waits until requests have come.
  void awaitRequests() throws InterruptedException {
    asked.await();
  }

  @Override
  public void take(Channel channel, int protocol) {
    channel.pipeline().addLast(new Requests());
    var _ = channel.writeAndFlush(bytes("+OK\r\n"));
  }

  private static ByteBuf bytes(String text) {
    return Unpooled.copiedBuffer(text, StandardCharsets.ISO_8859_1);
  }

  private final class Requests extends ChannelInboundHandlerAdapter {
    private final StringBuilder all = new StringBuilder();

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
      ByteBuf in = (ByteBuf) message;
      all.append(in.toString(StandardCharsets.ISO_8859_1));
      in.release();
      asked.countDown();
      if (all.indexOf(lastWord) >= 0) {
        successor.run();
        var _ = ctx.writeAndFlush(bytes(answers)).addListener(ChannelFutureListener.CLOSE);
      }
    }
  }
}

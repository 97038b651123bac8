package io.trivet.server.forward;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.util.ReferenceCountUtil;
import io.trivet.server.net.Listener;
import io.trivet.server.redis.RedisTalk;
import io.trivet.server.resp.RespEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// A node is cut off from a primary that goes on serving, and gives up a write that its kernel has
/// not delivered yet.
@Timeout(60)
final class AbandonedWriteTest {
  /// More than a socket takes that is not read, and less than the sending one keeps.
  private static final int VALUE_BYTES = 400_000;

  @Test
  void itDoesNotArriveBehindLaterWrites() throws Exception {
    try (LiveMembers members = new LiveMembers();
        RedisTalk client = members.talk()) {
      members.raisePeerVersion();
      String key = members.key(2, 1);
      Listener primary = members.member(2, 2).listener();
      Cut cut = new Cut();
      members.replace(2, 2, cut);
      String set = "*3\r\n$3\r\nSET\r\n$%d\r\n%s\r\n$%d\r\n%s\r\n";
      client.send(bytes(set.formatted(key.length(), key, VALUE_BYTES, "x".repeat(VALUE_BYTES))));
      Channel stalled = cut.stalled.get();
      members.replace(2, 2, primary::take);

      members.hear(2, 1);
      members.member(1, 1).listener().passLoops().join();
      members.skipMs(LiveMembers.PATIENCE_MS);
      assertThat(client.next()).contains("INDOUBT");
      members.hear(2, 1, 2);
      assertThat(client.ask("SET", key, "later")).isEqualTo("OK");

      primary.take(stalled, RespEncoder.RESP2);
      stalled.closeFuture().await();
      assertThat(client.ask("STRLEN", key)).isEqualTo("5");
    }
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  /// Greets, and stalls at the first bytes until a member takes the connection, whose words are
  /// lost.
  private static final class Cut extends ChannelDuplexHandler implements ForwardPort.Host {
    final CompletableFuture<Channel> stalled = new CompletableFuture<>();
    private final List<Object> first = new ArrayList<>();

    @Override
    public void take(Channel channel, int protocol) {
      var _ = channel.writeAndFlush(Unpooled.wrappedBuffer(bytes(":1\r\n")));
      channel.pipeline().addLast(this);
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
      first.add(message);
      if (stalled.isDone()) {
        first.forEach(ctx::fireChannelRead);
        first.clear();
      } else {
        ctx.channel().config().setAutoRead(false);
        stalled.complete(ctx.channel());
      }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
      first.forEach(ReferenceCountUtil::release);
      ctx.fireChannelInactive();
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
      ReferenceCountUtil.release(message);
      promise.trySuccess();
    }
  }
}

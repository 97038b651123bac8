package io.trivet.server.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.util.concurrent.Promise;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class HandshakeGateTest {
  private final EmbeddedChannel channel = new EmbeddedChannel();
  private final Promise<Channel> handshake = channel.eventLoop().newPromise();
  private final List<Object> events = new ArrayList<>();

  @BeforeEach
  void open() {
    channel
        .pipeline()
        .addLast(
            new HandshakeGate(handshake, new HandshakeLog("client", () -> 0)),
            new ChannelInboundHandlerAdapter() {
              @Override
              public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
                events.add(event);
              }
            });
  }

  @Test
  void readsNoMoreThanItsBoundUntilTheHandshakeIsOver() {
    channel.writeInbound(Unpooled.wrappedBuffer(new byte[HandshakeGate.MOST_BYTES + 1]));
    assertThat(channel.config().isAutoRead()).isFalse();
    handshake.setSuccess(channel);
    channel.runPendingTasks();
    assertThat(channel.config().isAutoRead()).isTrue();
  }

  @Test
  void holdsTheEndOfTheInputBackUntilThen() {
    channel.writeInbound(Unpooled.wrappedBuffer(new byte[1]));
    channel.pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
    assertThat(events).isEmpty();
    handshake.setSuccess(channel);
    channel.runPendingTasks();
    assertThat(events).containsExactly(ChannelInputShutdownEvent.INSTANCE);
  }
}

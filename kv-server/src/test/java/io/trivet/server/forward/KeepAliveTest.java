package io.trivet.server.forward;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.trivet.server.config.Transport;
import io.trivet.server.net.IoTransport;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class KeepAliveTest {

  /// A socket that refuses it would be closed: so would that of every client.
  @ParameterizedTest
  @EnumSource(names = {"AUTO", "NIO"})
  void aSocketTakesEveryValueOfTheOption(Transport transport) throws ReflectiveOperationException {
    Channel channel = IoTransport.of(transport).channel().getConstructor().newInstance();
    try {
      for (int seconds : new int[] {1, 300, 32_767, 32_768, 86_400, Integer.MAX_VALUE}) {
        KeepAlive.set(channel, seconds);
      }
      assertThat(channel.config().getOption(ChannelOption.SO_KEEPALIVE)).isTrue();
    } finally {
      channel.unsafe().closeForcibly();
    }
  }
}

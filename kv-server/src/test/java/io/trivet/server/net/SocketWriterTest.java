package io.trivet.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.trivet.raft.jraft.TestAuthority;
import io.trivet.server.config.Transport;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class SocketWriterTest {
  private static final int MORE_THAN_A_SOCKET_HOLDS = 16 << 20;

  private final IoTransport io = IoTransport.of(Transport.AUTO);
  private final EventLoopGroup loop = io.eventLoops(1, Thread::new);
  private final ServerSocket readers = new ServerSocket(0, 2, InetAddress.getLoopbackAddress());

  SocketWriterTest() throws IOException {}

  @AfterEach
  void close() throws Exception {
    readers.close();
    loop.shutdownGracefully(0, 0, TimeUnit.SECONDS).sync();
  }

  @Test
  void aReplyDoesNotPassTheRestOfTheOneBeforeItWhenTheSocketHasRoomAgain() throws Exception {
    byte[] large = new byte[MORE_THAN_A_SOCKET_HOLDS];
    new SplittableRandom(1).nextBytes(large);
    Channel channel = connect();
    SocketWriter writer = new SocketWriter(channel, true);
    ByteArrayOutputStream read = new ByteArrayOutputStream();
    try (Socket reader = readers.accept()) {
      loop.submit(
              () -> {
                writer.write(channel.alloc().directBuffer().writeBytes(large));
                assertThat(writer.unsentBytes())
                    .as("all is kept")
                    .isGreaterThanOrEqualTo(large.length);
                int taken = (int) channel.unsafe().outboundBuffer().currentProgress();
                read.writeBytes(reader.getInputStream().readNBytes(taken));
                writer.write(channel.alloc().directBuffer().writeByte('!'));
                writer.closeWhenSent();
                return null;
              })
          .sync();
      read.writeBytes(reader.getInputStream().readNBytes(large.length - read.size()));
      assertThat(read.toByteArray()).isEqualTo(large);
      assertThat(reader.getInputStream().readAllBytes()).containsExactly('!');
    }
  }

  @Test
  void largeTlsReplyCountsInFullWhileItsBufferIsHeld() throws Exception {
    TestAuthority.Issued issued = TestAuthority.named("ca").issue("localhost");
    var server =
        (JdkSslContext)
            SslContextBuilder.forServer(issued.key(), issued.certificate())
                .sslProvider(SslProvider.JDK)
                .build();
    Channel channel = connect();
    channel.config().setWriteBufferWaterMark(WriteBufferWaterMark.DEFAULT);
    SslContext client =
        SslContextBuilder.forClient()
            .trustManager(issued.certificate())
            .endpointIdentificationAlgorithm(null)
            .build();
    channel.pipeline().addFirst(client.newHandler(channel.alloc()));
    SocketWriter writer = new SocketWriter(channel, false);
    int length = 2 * MORE_THAN_A_SOCKET_HOLDS;
    ByteBuf reply = Unpooled.directBuffer(length).writeZero(length);
    try (Socket reader =
        server.context().getSocketFactory().createSocket(readers.accept(), null, true)) {
      loop.submit(() -> writer.write(reply)).sync();

      reader.getInputStream().skipNBytes(length / 8);
      assertThat(reply.refCnt()).as("the buffer is held").isPositive();
      assertThat(loop.submit(writer::unsentBytes).get()).isGreaterThanOrEqualTo(length);

      reader.getInputStream().skipNBytes(length - length / 8);
      assertThat(loop.submit(writer::unsentBytes).get()).isZero();
    }
  }

  @Test
  void aSocketThatWasResetClosesItsChannel() throws Exception {
    Channel channel = connect();
    SocketWriter writer = new SocketWriter(channel, true);
    Socket reader = readers.accept();
    reader.setSoLinger(true, 0);
    boolean isOpen =
        loop.submit(
                () -> {
                  reader.close();
                  writer.write(channel.alloc().directBuffer().writeByte('1'));
                  writer.write(channel.alloc().directBuffer().writeByte('2'));
                  return channel.isOpen();
                })
            .get();
    assertThat(isOpen).isFalse();
  }

  /// A channel that is writable whatever it holds.
  private Channel connect() throws InterruptedException {
    return new Bootstrap()
        .group(loop)
        .channel(io.channel())
        .option(ChannelOption.WRITE_BUFFER_WATER_MARK, new WriteBufferWaterMark(1, 1 << 30))
        .handler(new ChannelInboundHandlerAdapter())
        .connect(readers.getLocalSocketAddress())
        .sync()
        .channel();
  }
}

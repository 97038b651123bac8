package io.trivet.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.EventLoopGroup;
import io.trivet.server.config.Transport;
import io.trivet.server.node.AllCommands;
import io.trivet.server.node.NodeFixture;
import io.trivet.server.redis.RedisTalk;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class ListenerTest {
  private static final int THREADS = 4;
  private static final int CONNECTIONS = 4_000;
  private static final int AT_ONCE = 100;

  /// A member that gives up its role does so while clients come and go.
  @Tag("servers")
  @Test
  void clientsMayConnectWhileAllAreClosed() throws Exception {
    IoTransport io = IoTransport.of(Transport.AUTO);
    EventLoopGroup loops = io.eventLoops(1, Thread::new);
    AtomicBoolean isOver = new AtomicBoolean();
    AtomicInteger connected = new AtomicInteger();
    List<Thread> clients = new ArrayList<>();
    try (NodeFixture node = new NodeFixture(AllCommands.declared());
        Listener listener = node.listener(io, loops)) {
      InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
      assertThat(listener.bind(new ListenAddress(any, false), 1_000)).isTrue();
      int port = listener.addresses().getFirst().getPort();
      for (int i = 0; i < THREADS; i++) {
        clients.add(Thread.ofPlatform().start(() -> connect(port, isOver, connected)));
      }
      for (int next = AT_ONCE; next <= CONNECTIONS; next += AT_ONCE) {
        while (connected.get() < next) {
          Thread.onSpinWait();
        }
        listener.closeClients().toCompletableFuture().join();
      }
    } finally {
      isOver.set(true);
      for (Thread client : clients) {
        client.join();
      }
      loops.shutdownGracefully(0, 5, TimeUnit.SECONDS).sync();
    }
  }

  @Test
  void onePortMayUseAllDescriptorsAndAnotherStillServesAFewClients() throws Exception {
    int fitting = 40;
    DescriptorPool pool = new DescriptorPool();
    pool.resize(fitting * DescriptorPool.PER_CLIENT);
    IoTransport io = IoTransport.of(Transport.AUTO);
    EventLoopGroup loops = io.eventLoops(1, Thread::new);
    List<RedisTalk> clients = new ArrayList<>();
    try (NodeFixture node = new NodeFixture(AllCommands.declared());
        Listener busy = node.listener(io, loops, pool);
        Listener other = node.listener(io, loops, pool)) {
      fill(busy, fitting, clients);
      fill(other, DescriptorPool.FEWEST_CLIENTS, clients);

      busy.closeClients().toCompletableFuture().join();
      try (RedisTalk client = talk(other)) {
        assertThat(client.ask("PING")).isEqualTo("PONG");
      }
    } finally {
      for (RedisTalk client : clients) {
        client.close();
      }
      loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).sync();
    }
  }

  /// Binds a listener, and expects it to serve exactly so many clients.
  private static void fill(Listener listener, int count, List<RedisTalk> clients)
      throws IOException {
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    assertThat(listener.bind(new ListenAddress(any, false), 100)).isTrue();
    for (int i = 0; i < count; i++) {
      clients.add(talk(listener));
      assertThat(clients.getLast().ask("PING")).isEqualTo("PONG");
    }
    try (RedisTalk surplus = talk(listener)) {
      assertThat(surplus.rest(5_000)).isEqualTo("-ERR max number of clients reached\r\n<closed>");
    }
  }

  private static RedisTalk talk(Listener listener) throws IOException {
    int port = listener.addresses().getFirst().getPort();
    return new RedisTalk(new Socket(InetAddress.getLoopbackAddress(), port));
  }

  /// Connects again and again, and leaves it to the server to end it.
  private static void connect(int port, AtomicBoolean isOver, AtomicInteger connected) {
    List<Socket> open = new ArrayList<>();
    while (!isOver.get()) {
      try {
        open.add(new Socket(InetAddress.getLoopbackAddress(), port));
        connected.incrementAndGet();
      } catch (IOException closing) {
        Thread.onSpinWait();
      }
    }
    for (Socket socket : open) {
      try {
        socket.close();
      } catch (IOException gone) {
        continue;
      }
    }
  }
}

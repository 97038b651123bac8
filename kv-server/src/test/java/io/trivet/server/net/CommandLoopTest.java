package io.trivet.server.net;

import static java.nio.charset.StandardCharsets.US_ASCII;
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
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// How one event loop divides its work.
@Timeout(60)
final class CommandLoopTest {
  private final IoTransport io = IoTransport.of(Transport.AUTO);
  private final EventLoopGroup loops = io.eventLoops(1, Thread::new);
  private final NodeFixture node = new NodeFixture(AllCommands.declared());
  private final Listener listener = node.listener(io, loops);
  private final List<RedisTalk> clients = new ArrayList<>();

  @BeforeEach
  void listen() throws IOException {
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    assertThat(listener.bind(new ListenAddress(any, false), 1_000)).isTrue();
  }

  @AfterEach
  void end() throws Exception {
    for (RedisTalk client : clients) {
      client.close();
    }
    listener.close();
    node.close();
    loops.shutdownGracefully(0, 5, TimeUnit.SECONDS).sync();
  }

  @Test
  void veryManyClientsThatAreReadyTogetherAreAnsweredInSeveralTurns() throws IOException {
    int turns = 4;
    while (clients.size() < turns * CommandLoop.MOST_CONNECTIONS) {
      assertThat(connect().ask("PING")).isEqualTo("PONG");
    }
    long before = number(clients.getFirst().ask("INFO", "stats"), "eventloop_cycles:");
    CompletableFuture<Boolean> allSent = holdLoop();
    try {
      for (RedisTalk client : clients) {
        client.send("INCR n\r\n".getBytes(US_ASCII));
      }
    } finally {
      allSent.complete(true);
    }
    Set<String> sums = new HashSet<>();
    for (RedisTalk client : clients) {
      sums.add(client.next());
    }
    assertThat(sums).hasSameSizeAs(clients).contains("1", "" + clients.size());
    assertThat(number(clients.getFirst().ask("INFO", "stats"), "eventloop_cycles:"))
        .isEqualTo(before + 1 + turns);
  }

  @Test
  void afterManyShortRequestsALongOneIsStillReadInOnePiece() throws IOException {
    RedisTalk client = connect();
    for (int i = 0; i < 100; i++) {
      client.ask("PING");
    }
    String id = client.ask("CLIENT", "ID");
    client.send("*3\r\n".getBytes(US_ASCII));
    RedisTalk other = connect();
    String line;
    do {
      line = other.ask("CLIENT", "LIST", "ID", id);
    } while (number(line, "qbuf=") == 0);
    assertThat(number(line, "qbuf-free=")).isGreaterThan(4_000);
  }

  @Test
  void aPipelineThatNeedsSeveralReadsIsAnsweredInOneTurn() throws IOException {
    RedisTalk client = connect();
    long before = number(client.ask("INFO", "stats"), "eventloop_cycles:");
    int requests = 1_000;
    CompletableFuture<Boolean> allSent = holdLoop();
    try {
      client.send("INCR n\r\n".repeat(requests).getBytes(US_ASCII));
    } finally {
      allSent.complete(true);
    }
    for (int i = 1; i <= requests; i++) {
      assertThat(client.next()).isEqualTo("" + i);
    }
    assertThat(number(client.ask("INFO", "stats"), "eventloop_cycles:")).isEqualTo(before + 2);
  }

  @Test
  void theColdKeysOfAPipelineAreReadTogether() throws IOException {
    RedisTalk client = getColdKeys(100);
    for (int i = 0; i < 100; i++) {
      assertThat(client.next()).isEqualTo("value" + i);
    }
    assertThat(node.disk().loads()).isEqualTo(2);
  }

  /// A client that has sent a GET for each of so many keys that are only on disk.
  private RedisTalk getColdKeys(int count) throws IOException {
    StringBuilder requests = new StringBuilder();
    for (int i = 0; i < count; i++) {
      String key = "key" + i;
      node.disk().put(0, key, "value" + i);
      requests.append("*2\r\n$3\r\nGET\r\n$%d\r\n%s\r\n".formatted(key.length(), key));
    }
    RedisTalk client = connect();
    client.send(requests.toString().getBytes(US_ASCII));
    return client;
  }

  private RedisTalk connect() throws IOException {
    int port = listener.addresses().getFirst().getPort();
    clients.add(new RedisTalk(new Socket(InetAddress.getLoopbackAddress(), port)));
    return clients.getLast();
  }

  /// The loop does nothing until the result is completed.
  private CompletableFuture<Boolean> holdLoop() {
    CompletableFuture<Boolean> isHeld = new CompletableFuture<>();
    CompletableFuture<Boolean> goesOn = new CompletableFuture<>();
    loops.execute(() -> {
      isHeld.complete(true);
      goesOn.join();
    });
    isHeld.join();
    return goesOn;
  }

  private static long number(String text, String name) {
    return Long.parseLong(text.replaceAll("(?s).*\\s" + name + "(\\d+).*", "$1"));
  }
}

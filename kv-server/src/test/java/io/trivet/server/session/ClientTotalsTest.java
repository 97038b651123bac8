package io.trivet.server.session;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.trivet.server.node.AllCommands;
import io.trivet.server.node.NodeClient;
import io.trivet.server.node.NodeFixture;
import io.trivet.server.view.ClientDirectory;
import io.trivet.server.view.ClientFacts;
import io.trivet.server.view.ClientKind;
import io.trivet.server.view.ClientLoad;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// The sums that INFO shows about clients, compared with a walk over all of them.
final class ClientTotalsTest {
  private static final List<String> COMMANDS =
      List.of(
          "WATCH a b",
          "UNWATCH",
          "MULTI",
          "EXEC",
          "DISCARD",
          "DBSIZE",
          "RESET",
          "SUBSCRIBE a",
          "PSUBSCRIBE a*",
          "UNSUBSCRIBE",
          "BLPOP a a b 0",
          "BLPOP b c 1",
          "RPUSH a 1",
          "RPUSH b 1",
          "CLIENT PAUSE 300 WRITE",
          "CLIENT SETNAME somebody");

  private final NodeFixture node = new NodeFixture(AllCommands.declared());
  private final ClientDirectory directory = node.access().clients();

  @AfterEach
  void close() {
    node.close();
  }

  @Test
  void sumsFollowWhateverClientsDo() {
    SplittableRandom random = new SplittableRandom(1);
    List<NodeClient> clients = new ArrayList<>();
    for (int step = 0; step < 600; step++) {
      if (clients.size() < 8) {
        clients.add(node.connect());
      }
      switch (random.nextInt(12)) {
        case 0 -> clients.remove(random.nextInt(clients.size())).disconnect();
        case 1 -> node.pass(400);
        default ->
            clients
                .get(random.nextInt(clients.size()))
                .send(COMMANDS.get(random.nextInt(COMMANDS.size())).split(" ", -1));
      }
      node.settle();
      assertEqualToWalk(clients);
    }
    clients.forEach(NodeClient::disconnect);
    assertEqualToWalk(List.of());
  }

  private void assertEqualToWalk(List<NodeClient> clients) {
    List<ClientFacts> all = directory.all();
    List<BlockedCall> calls =
        clients.stream()
            .map(each -> each.session().blockedCall())
            .filter(Objects::nonNull)
            .toList();
    ClientLoad load = directory.load();
    assertThat(directory.bufferBytes())
        .isEqualTo(all.stream().mapToLong(each -> each.memory().totalBytes()).sum());
    assertThat((long) directory.blockedCount())
        .isEqualTo(all.stream().filter(each -> each.flags().contains("b")).count());
    assertThat(load.subscribers())
        .isEqualTo(all.stream().filter(each -> each.kind() == ClientKind.PUBSUB).count());
    assertThat(load.watchers()).isEqualTo(all.stream().filter(each -> each.watched() > 0).count());
    assertThat(load.watchedKeys()).isEqualTo(all.stream().mapToLong(ClientFacts::watched).sum());
    assertThat(load.timedWaits())
        .isEqualTo(calls.stream().filter(call -> call.deadlineNs() != BlockedCall.NEVER).count());
    assertThat(load.awaitedKeys())
        .isEqualTo(calls.stream().flatMap(call -> call.keys().stream()).distinct().count());
  }

  @Test
  void onlyStreamConsumersNeedTheirKeysToStay() {
    NodeClient consumer = node.connect();
    consumer.ask("XGROUP", "CREATE", "s", "g", "$", "MKSTREAM");
    consumer.send("XREADGROUP", "GROUP", "g", "c", "BLOCK", "0", "STREAMS", "s", ">");
    node.connect().send("XREAD", "BLOCK", "0", "STREAMS", "s", "t", "$", "$");
    assertThat(node.connect().ask("INFO", "clients"))
        .contains("total_blocking_keys:2\r", "total_blocking_keys_on_nokey:1\r");
    consumer.disconnect();
    assertThat(node.connect().ask("INFO", "clients"))
        .contains("total_blocking_keys:2\r", "total_blocking_keys_on_nokey:0\r");
  }

  @Test
  void aLargeBufferIsRecentWhileItIsHeldAndForSomeSecondsAfter() {
    NodeClient slow = node.connect();
    slow.stopReading();
    slow.send("ECHO", "x".repeat(20_000));
    assertThat(directory.load().recentOutputBytes()).isGreaterThan(20_000);
    sweep(10);
    slow.disconnect();
    sweep(3);
    assertThat(directory.load().recentOutputBytes()).isGreaterThan(20_000);
    sweep(7);
    assertThat(directory.load().recentOutputBytes()).isZero();
  }

  private void sweep(int times) {
    for (int i = 0; i < times; i++) {
      node.sweep();
    }
  }

  /// Every description of a client is an object, so the bytes count the clients that are visited.
  @Test
  void infoAllocatesNoMoreBesideManyClients() {
    NodeClient client = node.connect();
    long aloneBytes = leastBytesOfInfo(client);
    for (int i = 0; i < 1_000; i++) {
      node.connect();
    }
    assertThat(leastBytesOfInfo(client)).isLessThan(aloneBytes + 4_000);
  }

  private static long leastBytesOfInfo(NodeClient client) {
    ThreadMXBean threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
    long least = Long.MAX_VALUE;
    for (int i = 0; i < 5; i++) {
      long before = threads.getCurrentThreadAllocatedBytes();
      client.ask("INFO");
      least = Math.min(least, threads.getCurrentThreadAllocatedBytes() - before);
    }
    return least;
  }
}

package io.trivet.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.member.HostedMember;
import io.trivet.server.redis.RedisTalk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A member that begins anew while the process goes on.
@Timeout(120)
@Tag("servers")
final class MemberRestartTest {

  private static final int TIMES = 5;

  @TempDir Path folder;

  @Test
  void nothingIsLostAndNothingUsesWhatWasClosed() throws Exception {
    try (RunningServer node =
        RunningServer.start(
            folder, "io-threads 2", "maxmemory 4mb", "checkpoint-interval-ms 100")) {
      AtomicBoolean isOver = new AtomicBoolean();
      AtomicInteger acknowledged = new AtomicInteger();
      List<Thread> clients = new ArrayList<>();
      clients.add(Thread.startVirtualThread(() -> write(node, isOver, acknowledged)));
      clients.add(Thread.startVirtualThread(() -> repeat(node, isOver, "BLPOP", "list", "0.01")));
      clients.add(Thread.startVirtualThread(() -> repeat(node, isOver, "KEYS", "*7")));
      clients.add(Thread.startVirtualThread(() -> repeat(node, isOver, "LPUSH", "list", "x")));
      clients.add(Thread.startVirtualThread(() -> look(node, isOver)));
      for (int i = 0; i < TIMES; i++) {
        int before = acknowledged.get();
        RunningServer.await(() -> acknowledged.get() > before + 500);
        ((HostedMember) node.server().serving()).restart();
        assertThat(node.server().addresses()).isNotEmpty();
      }
      isOver.set(true);
      for (Thread client : clients) {
        client.join();
      }
      try (RedisTalk client = node.talk()) {
        for (int i = 0; i < acknowledged.get(); i++) {
          assertThat(client.ask("GET", "key" + i)).isEqualTo(value(i));
        }
        assertThat(client.ask("CONFIG", "SET", "appendfsync", "always")).isEqualTo("OK");
        assertThat(client.ask("SET", "after", "all")).isEqualTo("OK");
      }
      assertThat(node.page("/metrics")).containsOnlyOnce("\ntrivet_connections ");
      assertThat(node.page("/ready")).startsWith("200");
    }
  }

  @Test
  void orderlyStopMayComeInBetween() throws Exception {
    try (RunningServer node = RunningServer.start(folder)) {
      HostedMember member = (HostedMember) node.server().serving();
      Thread restart = Thread.startVirtualThread(member::restart);
      RunningServer.await(() -> member.addresses().isEmpty());
      node.server().stop();
      restart.join();
      assertThat(node.server().isStoppedWell()).isTrue();
    }
  }

  /// Counts what was acknowledged; a request whose connection broke is sent again.
  private static void write(RunningServer node, AtomicBoolean isOver, AtomicInteger acknowledged) {
    while (!isOver.get()) {
      try (RedisTalk client = node.talk()) {
        while (!isOver.get()) {
          int next = acknowledged.get();
          if (!client.ask("SET", "key" + next, value(next)).equals("OK")) {
            break;
          }
          acknowledged.incrementAndGet();
        }
      } catch (IOException restarting) {
        Thread.onSpinWait();
      }
    }
  }

  private static String value(int number) {
    return Integer.toString(number).repeat(300);
  }

  private static void repeat(RunningServer node, AtomicBoolean isOver, String... command) {
    while (!isOver.get()) {
      try (RedisTalk client = node.talk()) {
        while (!isOver.get()) {
          client.ask(command);
        }
      } catch (IOException restarting) {
        Thread.onSpinWait();
      }
    }
  }

  private static void look(RunningServer node, AtomicBoolean isOver) {
    while (!isOver.get()) {
      try {
        node.page("/metrics");
      } catch (IOException | StringIndexOutOfBoundsException closedWithoutAnswer) {
        Thread.onSpinWait();
      }
    }
  }
}

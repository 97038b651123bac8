package io.trivet.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.it.group.Patience;
import io.trivet.it.wire.Wire;
import io.trivet.it.wire.WireReply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/// Clients of node 1 that always have requests in flight, and check that each is applied once.
final class BusyClients implements AutoCloseable {
  private static final int ROUNDS_OF_PROGRESS = 30;

  /// Clients that share their queues pop one at a time, so their rounds are much slower.
  private static final int SHARED_ROUNDS_OF_PROGRESS = 4;

  private final ProcessCluster nodes;
  private final ExecutorService threads = Executors.newCachedThreadPool();

  private final List<Client> clients = new ArrayList<>();
  private final List<Wire> secondConnections = new ArrayList<>();
  private final Set<String> poppedJobs = ConcurrentHashMap.newKeySet();
  private volatile boolean isOver;

  /// One round of a client, which checks its replies.
  private interface Round {
    /// @param number from 1
    void run(Wire wire, long number) throws IOException;
  }

  private record Client(AtomicLong rounds, int progress, Future<?> running) {}

  BusyClients(ProcessCluster nodes) {
    this.nodes = nodes;
  }

  /// Starts counters, transactions across shards, queues and subscribers.
  void startWriters() throws IOException {
    for (int i = 0; i < 3; i++) {
      String name = "-" + i;
      start((wire, number) -> count(wire, number, "{c}one" + name, 1));
      start((wire, number) -> count(wire, number, "{a}many" + name, 20));
      start((wire, number) -> transfer(wire, number, name));
      startQueue("{c}jobs" + name);
      startQueue("{b}idle" + name, "{c}tasks" + name);
      for (String tag : List.of("{a}", "{b}", "{c}")) {
        Round shared = (wire, number) -> share(wire, tag, tag + number + name);
        start(SHARED_ROUNDS_OF_PROGRESS, shared);
        startResults(tag + "result" + name);
      }
    }
  }

  /// Starts pipelines of reads and writes, which survive a failover from peer version 4 on.
  void startMixedPipelines() {
    for (int i = 0; i < 3; i++) {
      String name = "-" + i;
      start((wire, number) -> readAndCount(wire, number, "{c}read" + name, false));
      start((wire, number) -> readAndCount(wire, number, "{a}tracked" + name, true));
    }
  }

  /// Lets each client finish its round, and fails if one got a wrong reply.
  @Override
  public void close() throws IOException {
    isOver = true;
    threads.close();
    for (Wire wire : secondConnections) {
      wire.close();
    }
    for (Client client : clients) {
      if (client.running().state() == Future.State.FAILED) {
        throw new AssertionError("a client failed", client.running().exceptionNow());
      }
    }
  }

  private static void count(Wire wire, long number, String key, int depth) throws IOException {
    for (int i = 0; i < depth; i++) {
      wire.send(List.of("INCR", key));
    }
    for (int i = 1; i <= depth; i++) {
      assertThat(wire.read().text()).isEqualTo(String.valueOf((number - 1) * depth + i));
    }
  }

  /// Each read precedes a write of its key. The large value gets only a checksum in its receipt.
  private static void readAndCount(Wire wire, long number, String key, boolean tracks)
      throws IOException {
    String large = "x".repeat(20_000);
    if (number == 1) {
      assertThat(wire.call("CLIENT", "TRACKING", tracks ? "ON" : "OFF").text()).isEqualTo("OK");
      assertThat(wire.call("MSET", key, "0", key + "large", large).text()).isEqualTo("OK");
    }
    wire.send(List.of("GET", key + "large"));
    wire.send(List.of("GET", key));
    wire.send(List.of("INCR", key));
    assertThat(wire.read().text()).isEqualTo(large);
    assertThat(wire.read().text()).isEqualTo(String.valueOf(number - 1));
    assertThat(wire.read().text()).isEqualTo(String.valueOf(number));
  }

  private static void transfer(Wire wire, long number, String name) throws IOException {
    assertThat(wire.call("MULTI").text()).isEqualTo("OK");
    assertThat(wire.call("DECR", "{b}account" + name).text()).isEqualTo("QUEUED");
    assertThat(wire.call("INCR", "{c}account" + name).text()).isEqualTo("QUEUED");
    WireReply reply = wire.call("EXEC");
    assertThat(reply.text()).isEqualTo("[:" + -number + ", :" + number + "]");
  }

  /// As with Sidekiq, a push often finds its queue reserved by another client's BRPOP, and the rest
  /// of its pipeline waits behind it. A lost job would leave one of the clients blocked.
  private void share(Wire wire, String tag, String job) throws IOException {
    wire.send(List.of("SADD", tag + "queues", "shared"));
    wire.send(List.of("LPUSH", tag + "shared", "first" + job));
    wire.send(List.of("LPUSH", tag + "shared", "second" + job));
    for (int i = 0; i < 3; i++) {
      assertThat(wire.read().text()).containsOnlyDigits();
    }
    for (int i = 0; i < 2; i++) {
      String popped = wire.call("BRPOP", "{a}shared", "{b}shared", "{c}shared", "0").text();
      assertThat(popped).startsWith("[");
      assertThat(poppedJobs.add(popped)).as(popped).isTrue();
    }
  }

  /// A worker blocks on the lists, and a second connection pushes to the last.
  private void startQueue(String... lists) throws IOException {
    List<String> pop =
        Stream.of(List.of("BLPOP"), List.of(lists), List.of("0")).flatMap(List::stream).toList();
    String list = lists[lists.length - 1];
    Wire producer = nodes.connect(1);
    secondConnections.add(producer);
    start((worker, number) -> {
      worker.send(pop);
      worker.flush();
      assertThat(producer.call("RPUSH", list, "job" + number).text()).isEqualTo("1");
      assertThat(worker.read().text()).isEqualTo("[\"" + list + "\", \"job" + number + "\"]");
    });
  }

  /// As with Celery, a transaction stores and announces a result, and a subscriber waits for it.
  private void startResults(String key) throws IOException {
    Wire subscriber = nodes.connect(1);
    secondConnections.add(subscriber);
    assertThat(subscriber.call("SUBSCRIBE", key).text()).contains("subscribe");
    start((worker, number) -> {
      assertThat(worker.call("MULTI").text()).isEqualTo("OK");
      assertThat(worker.call("INCR", key).text()).isEqualTo("QUEUED");
      assertThat(worker.call("PUBLISH", key, "done" + number).text()).isEqualTo("QUEUED");
      assertThat(worker.call("EXEC").text()).isEqualTo("[:" + number + ", :1]");
      assertThat(subscriber.read().text()).endsWith("\"done" + number + "\"]");
    });
  }

  private void start(Round round) {
    start(ROUNDS_OF_PROGRESS, round);
  }

  private void start(int progress, Round round) {
    AtomicLong rounds = new AtomicLong();
    Future<?> running =
        threads.submit(() -> {
          try (Wire wire = nodes.connect(1)) {
            while (!isOver) {
              round.run(wire, rounds.get() + 1);
              rounds.incrementAndGet();
            }
          }
          return null;
        });
    clients.add(new Client(rounds, progress, running));
  }

  /// Returns when every client has completed further rounds, or has failed.
  void awaitProgress() {
    long[] targets =
        clients.stream().mapToLong(each -> each.rounds().get() + each.progress()).toArray();
    for (int i = 0; i < targets.length; i++) {
      Client client = clients.get(i);
      long wanted = targets[i];
      Patience.until(
          nodes::logs, () -> client.rounds().get() >= wanted || client.running().isDone());
    }
  }
}

package io.trivet.server.failover;

import static io.trivet.raft.agent.SimWorld.MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.agent.SimWorld;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Clients of one site that transfer money across shards. Each transfer is also counted, and queued
/// for a blocked consumer.
final class SimTransfers {
  private static final int ACCOUNTS = 8;
  private static final int CLIENTS = 3;

  private final SimSite site;
  private final SimWorld world;
  private final String prefix;
  private boolean isStopped;

  /// The counts that acknowledged transfers returned.
  final List<Integer> counts = new ArrayList<>();

  /// What a site holds.
  record Books(List<?> balances, int count, int queued, int consumed) {

    /// Checks that every transfer is there completely or not at all.
    Books requireWhole() {
      assertThat(balances.stream().mapToInt(SimTransfers::number).sum())
          .as("M6: the total in %s", this)
          .isZero();
      assertThat(queued + consumed).as("M3: the queued transfers in %s", this).isEqualTo(count);
      return this;
    }
  }

  /// Starts the clients.
  SimTransfers(SimSite site, String prefix) {
    this.site = site;
    this.world = site.cluster.world;
    this.prefix = prefix;
    for (int i = 0; i < CLIENTS; i++) {
      repeat(null, 0, this::transfer);
    }
    repeat(null, 0, () -> List.of("BLMOVE %s{q}new %<s{q}done LEFT RIGHT 0.1".formatted(prefix)));
  }

  private List<String> transfer() {
    long amount = world.between(1, 1_000);
    return List.of(
        "MULTI",
        "INCR " + prefix + "count",
        "DECRBY " + prefix + world.random.nextInt(ACCOUNTS) + " " + amount,
        "INCRBY " + prefix + world.random.nextInt(ACCOUNTS) + " " + amount,
        "RPUSH " + prefix + "{q}new x",
        "EXEC");
  }

  private void repeat(
      SimSite.@Nullable Socket socket, int awaited, Supplier<List<String>> request) {
    world.after(
        world.between(MS, 20 * MS),
        () -> {
          if (socket != null && socket.isOpen() && socket.replies.size() < awaited && !isStopped) {
            repeat(socket, awaited, request);
            return;
          }
          if (socket != null && socket.replies.peekLast() instanceof List<?> results) {
            counts.add((Integer) results.getFirst());
          }
          if (!isStopped) {
            send(socket, request);
          } else if (socket != null) {
            socket.disconnect();
          }
        });
  }

  private void send(SimSite.@Nullable Socket previous, Supplier<List<String>> request) {
    try {
      SimSite.Socket socket = previous != null && previous.isOpen() ? previous : site.connect();
      List<String> lines = request.get();
      socket.replies.clear();
      lines.forEach(socket::write);
      repeat(socket, lines.size(), request);
    } catch (IOException _) {
      repeat(null, 0, request);
    }
  }

  void stop() {
    isStopped = true;
  }

  /// Reads all keys in one transaction.
  static Books read(SimSite site, String prefix) throws IOException {
    SimSite.Socket socket = site.connect();
    try {
      Object reply = "";
      for (String line :
          List.of(
              "MULTI",
              IntStream.range(0, ACCOUNTS)
                  .mapToObj(i -> prefix + i)
                  .collect(Collectors.joining(" ", "MGET ", "")),
              "GET " + prefix + "count",
              "LLEN " + prefix + "{q}new",
              "LLEN " + prefix + "{q}done",
              "EXEC")) {
        socket.write(line);
        reply = socket.read();
      }
      List<?> results = (List<?>) reply;
      return new Books(
          (List<?>) results.getFirst(),
          number(results.get(1)),
          number(results.get(2)),
          number(results.get(3)));
    } finally {
      socket.disconnect();
    }
  }

  private static int number(Object reply) {
    return reply.equals(SimReplies.NIL) ? 0 : Integer.parseInt(reply.toString());
  }
}

package io.trivet.it.difference;

import io.trivet.it.difference.Documentation.Syntax;
import io.trivet.it.process.Reference;
import io.trivet.it.wire.Wire;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;

/// Clients that send whatever a server declares, side by side, and leave without waiting for their
/// answers: in a transaction, blocked, subscribed, paused. One in a few also changes a setting or a
/// role. Their replies are compared with nothing; the server has to stay well.
public final class UnrulyClients {
  private static final int CLIENTS = 8;

  /// What is meant to end, stall or change a server, or would call any host, if its words are left
  /// to chance.
  private static final Pattern NOT_BY_CHANCE =
      Pattern.compile("migrate|shutdown|debug.*|client.pause|config.(set|rewrite)|.*failover|.*of");

  private static final List<String> STATES =
      List.of(
          "MULTI",
          "EXEC",
          "WATCH a",
          "WATCH b",
          "BLPOP a 0",
          "BLMOVE b b LEFT RIGHT 0",
          "RPUSH a x",
          "RPUSH b x",
          "PEXPIRE a 1",
          "SUBSCRIBE a",
          "PUBLISH a x",
          "HELLO 3",
          "READONLY",
          "CLIENT REPLY SKIP",
          "WAIT 1 0",
          "DBSIZE");

  private static final List<String> CHANGES =
      List.of(
          "FAILOVER",
          "CLIENT PAUSE 20 WRITE",
          "CLIENT PAUSE 10",
          "CLIENT KILL TYPE normal",
          "SAVE",
          "CONFIG SET appendfsync always",
          "CONFIG SET appendfsync everysec",
          "CONFIG SET appendfsync no",
          "CONFIG SET min-in-sync 1",
          "CONFIG SET min-in-sync 2",
          "CONFIG SET confirmed-reads yes",
          "CONFIG SET confirmed-reads no");

  private final List<Integer> ports;
  private final Documentation documentation;
  private final List<Syntax> uncompared;
  private final AtomicLong replies = new AtomicLong();

  /// Clients of these ports of the loopback.
  public UnrulyClients(List<Integer> ports) throws IOException {
    this.ports = List.copyOf(ports);
    try (Wire wire = Wire.connect(ports.getFirst())) {
      documentation = Documentation.of(wire);
    }
    uncompared =
        documentation.commands().stream()
            .filter(syntax -> LeftOut.reasons().containsKey(syntax.name()))
            .filter(syntax -> !NOT_BY_CHANCE.matcher(syntax.name()).matches())
            .toList();
  }

  /// Makes so many connections; returns how many replies were read.
  public long run(long seed, int visits) throws InterruptedException, ExecutionException {
    List<Future<?>> all = new ArrayList<>();
    Random seeds = new Random(seed);
    try (ExecutorService clients = Executors.newFixedThreadPool(CLIENTS)) {
      seeds.longs(visits).forEach(each -> all.add(clients.submit(() -> visit(new Random(each)))));
    }
    for (Future<?> each : all) {
      each.get();
    }
    return replies.get();
  }

  /// Tells whether it had all the replies that it wanted.
  private boolean visit(Random random) {
    List<List<String>> requests = requests(random);
    try (Wire wire = Wire.connect(any(ports, random))) {
      wire.call("PING"); // a slow server is not overrun
      wire.patienceMs(1 + random.nextInt(60));
      if (random.nextBoolean()) {
        wire.resetAtClose();
      }
      for (List<String> request : requests) {
        wire.send(request);
      }
      wire.flush();
      for (int left = random.nextInt(2 * requests.size()); left > 0; left--) {
        wire.read();
        replies.incrementAndGet();
      }
      return true;
    } catch (IOException closedOrSilent) {
      return false;
    }
  }

  private List<List<String>> requests(Random random) {
    if (random.nextInt(40) == 0) {
      return List.of(words(any(CHANGES, random)));
    }
    List<List<String>> requests = new ArrayList<>();
    if (random.nextInt(20) == 0) {
      requests.addAll(List.of(words("MULTI"), words("SORT b ALPHA"))); // for a worker, and long
      random.ints(500).forEach(value -> requests.add(words("SET {b}long " + value)));
      requests.add(words("EXEC"));
    }
    RequestWriter writer = new RequestWriter(random, new Vocabulary(random), Reference.REDIS);
    for (Step step :
        new StreamWriter(documentation, Reference.REDIS, random.nextLong()).steps(20)) {
      switch (random.nextInt(6)) {
        case 0 -> requests.add(words(any(STATES, random)));
        case 1 -> requests.add(writer.request(any(uncompared, random)));
        default -> requests.addAll(step.requests());
      }
    }
    return requests;
  }

  private static List<String> words(String line) {
    return List.of(line.split(" ", -1));
  }

  private static <T> T any(List<T> choices, Random random) {
    return choices.get(random.nextInt(choices.size()));
  }
}

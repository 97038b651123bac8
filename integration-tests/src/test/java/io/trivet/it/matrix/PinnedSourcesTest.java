package io.trivet.it.matrix;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.it.matrix.Scenario.Client;
import io.trivet.it.matrix.Scenario.Data;
import io.trivet.it.matrix.Scenario.Event;
import io.trivet.it.matrix.Scenario.Placement;
import io.trivet.it.matrix.Scenario.Server;
import io.trivet.it.wire.Wire;
import io.trivet.it.wire.WireReply;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A small result is stored although the cold strings that its request has read exceed `maxmemory`,
/// also while other clients do the same (ADR 0102).
@Tag("matrix")
final class PinnedSourcesTest {
  private static final int CLIENTS = 3;
  private static final int SOURCES = 50;
  private static final String VALUE = "x".repeat(209_000);
  private static final List<Context> CONTEXTS =
      List.of(Context.PLAIN, Context.MULTI, Context.WATCH, Context.SCRIPT);

  /// Each stores [#VALUE] in its target.
  private enum Request {
    BITOP,
    BITOP_TO_ANOTHER_SHARD,
    COPY_AFTER_READS,
    SET_AFTER_READS,
    /// KEYS moves a transaction to a worker.
    COPY_AFTER_KEYS;

    String target(int client) {
      return (this == BITOP_TO_ANOTHER_SHARD ? "{b}" : "{a}") + "target:" + client;
    }

    List<Call> calls(int client) {
      List<String> keys = sources(client);
      String target = target(client);
      if (this == BITOP || this == BITOP_TO_ANOTHER_SHARD) {
        Stream<String> words = Stream.concat(Stream.of("BITOP", "OR", target), keys.stream());
        return List.of(new Call(words.toList(), keys, List.of(target)));
      }
      List<Call> calls = new ArrayList<>();
      if (this == COPY_AFTER_KEYS) {
        calls.add(new Call(List.of("KEYS", "none"), List.of(), List.of()));
      }
      keys.forEach(key -> calls.add(Call.of("GETRANGE", key, "0", "0")));
      calls.add(
          this == SET_AFTER_READS
              ? Call.of("SET", target, VALUE)
              : new Call(List.of("COPY", keys.getFirst(), target), List.of(), List.of(target)));
      return calls;
    }
  }

  @Test
  void onASingleNode(@TempDir Path directory) throws Exception {
    run(directory, Placement.SINGLE_NODE);
  }

  @Test
  void inACluster(@TempDir Path directory) throws Exception {
    run(directory, Placement.FORWARDED);
  }

  private static void run(Path directory, Placement placement) throws Exception {
    try (Deployment deployment =
            new Deployment(directory, Server.DURABLE, placement != Placement.SINGLE_NODE);
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      var _ = deployment.start();
      fill(deployment);
      List<String> failures = new ArrayList<>();
      for (Request request : Request.values()) {
        for (Context context : CONTEXTS) {
          Scenario scenario =
              new Scenario(
                  context, placement, Data.MANY_KEYS, Server.DURABLE, Client.DEFAULT, Event.NONE);
          deployment.unloadKeys();
          List<Callable<List<String>>> clients =
              IntStream.range(0, CLIENTS)
                  .<Callable<List<String>>>mapToObj(
                      i -> () -> run(deployment, scenario, request, i))
                  .toList();
          for (Future<List<String>> errors : threads.invokeAll(clients)) {
            errors.get().forEach(error -> failures.add(request + " in " + context + ": " + error));
          }
        }
      }
      assertThat(failures).isEmpty();
      deployment.checkHealth();
      deployment.checkNoFailover();
    }
  }

  /// Returns the errors among the replies.
  private static List<String> run(
      Deployment deployment, Scenario scenario, Request request, int number) throws IOException {
    try (var client = new ClientConnection(deployment.connect(scenario.placement()), scenario)) {
      List<WireReply> replies = new ArrayList<>();
      scenario.context().run(client, request.calls(number), replies);
      List<String> errors =
          replies.stream().filter(WireReply::isError).map(WireReply::text).distinct().toList();
      if (errors.isEmpty()) {
        WireReply stored = client.call(List.of("GETDEL", request.target(number)));
        assertThat(VALUE.equals(stored.text())).as("the result of %s", request).isTrue();
      }
      return errors;
    }
  }

  private static List<String> sources(int client) {
    return IntStream.range(0, SOURCES).mapToObj(i -> "{a}" + client + ":" + i).toList();
  }

  private static void fill(Deployment deployment) throws IOException {
    try (Wire wire = deployment.connect(Placement.LOCAL)) {
      for (int client = 0; client < CLIENTS; client++) {
        for (String key : sources(client)) {
          Replies.require(wire, "SET", key, VALUE);
        }
      }
    }
  }
}

package io.trivet.it.matrix;

import io.trivet.it.matrix.Scenario.Client;
import io.trivet.it.matrix.Scenario.Data;
import io.trivet.it.matrix.Scenario.Event;
import io.trivet.it.matrix.Scenario.Server;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Concurrent clients with random cases on one cluster, for `trivet.matrix.minutes`.
@Tag("matrix")
final class MatrixSoakTest {
  private static final long SEED = Long.getLong("trivet.matrix.seed", 1);
  private static final long MINUTES = Long.getLong("trivet.matrix.minutes", 1);
  private static final int CLIENTS = 6;
  private static final int HEAVY_CLIENTS = 3;
  private static final int ROUNDS_PER_EVENT = 10;

  /// Each adds a shard to the small nodes, or uses up a node's ports.
  private static final int MAX_RESIZES = 4;

  @Test
  void concurrentCasesCauseNoOutage(@TempDir Path directory) throws IOException {
    SplittableRandom random = new SplittableRandom(SEED);
    try (Deployment deployment = new Deployment(directory, Server.DURABLE, true)) {
      List<DataCommand> commands = deployment.start();
      ScenarioRunner runner = new ScenarioRunner(deployment);
      long endNs = System.nanoTime() + TimeUnit.MINUTES.toNanos(MINUTES);
      for (int round = 1; System.nanoTime() < endNs; round++) {
        Event event = event(round);
        List<Sample> samples = new ArrayList<>(List.of(draw(commands, event, _ -> true, random)));
        while (samples.size() < CLIENTS) {
          Predicate<Data> allowed =
              samples.size() < HEAVY_CLIENTS
                  ? data -> data != Data.BEYOND_NODE
                  : data -> !data.isHeavy();
          samples.add(draw(commands, event, allowed, random));
        }
        SplittableRandom other = random.split();
        if (event == Event.NONE) {
          runner.runBeside(samples, () -> draw(commands, event, Data.SMALL::equals, other));
        } else {
          runner.run(samples);
        }
        System.out.printf(
            "matrix: round=%d event=%s peak_mb=%d%n",
            round, event, deployment.peakMemoryBytes() >> 20);
      }
      runner.finish();
    }
  }

  private static Sample draw(
      List<DataCommand> commands, Event event, Predicate<Data> allowed, SplittableRandom random) {
    Client client = Client.values()[random.nextInt(Client.values().length)];
    List<Scenario> scenarios =
        Scenarios.product(Server.DURABLE, client, event).stream()
            .filter(scenario -> scenario.isCluster() && allowed.test(scenario.data()))
            .toList();
    return Sample.draw(scenarios.get(random.nextInt(scenarios.size())), commands, random);
  }

  private static Event event(int round) {
    int number = round / ROUNDS_PER_EVENT;
    List<Event> events =
        number <= 2 * MAX_RESIZES
            ? List.of(Event.MOVE, Event.FAILOVER, Event.SPLIT, Event.RESTART)
            : List.of(Event.FAILOVER, Event.RESTART);
    return round % ROUNDS_PER_EVENT == 0 ? events.get(number % events.size()) : Event.NONE;
  }
}

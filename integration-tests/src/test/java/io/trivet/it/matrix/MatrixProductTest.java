package io.trivet.it.matrix;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.it.matrix.Scenario.Client;
import io.trivet.it.matrix.Scenario.Data;
import io.trivet.it.matrix.Scenario.Event;
import io.trivet.it.matrix.Scenario.Placement;
import io.trivet.it.matrix.Scenario.Server;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Every combination of context, placement and data, on a durable server without events.
///
/// By default each combination gets a rotating share of the commands, and the few combinations that
/// exceed a whole node are left to the other tests. With `-Dtrivet.matrix.exhaustive=true`, each
/// gets all multi-key commands. `-Dtrivet.matrix.only=REGEX` selects among the names of the cases.
@Tag("matrix")
final class MatrixProductTest {
  private static final long SEED = Long.getLong("trivet.matrix.seed", 1);
  private static final boolean IS_EXHAUSTIVE = Boolean.getBoolean("trivet.matrix.exhaustive");
  private static final Pattern ONLY = Pattern.compile(System.getProperty("trivet.matrix.only", ""));

  @TempDir private Path directory;

  @Test
  void singleNode() throws IOException {
    run(Placement.SINGLE_NODE);
  }

  @Test
  void local() throws IOException {
    run(Placement.LOCAL);
  }

  @Test
  void forwarded() throws IOException {
    run(Placement.FORWARDED);
  }

  @Test
  void acrossShards() throws IOException {
    run(Placement.ACROSS_SHARDS);
  }

  private void run(Placement placement) throws IOException {
    SplittableRandom random = new SplittableRandom(SEED + placement.ordinal());
    try (Deployment deployment =
        new Deployment(directory, Server.DURABLE, placement != Placement.SINGLE_NODE)) {
      List<DataCommand> commands = new ArrayList<>(deployment.start());
      Collections.shuffle(commands, random);
      ScenarioRunner runner = new ScenarioRunner(deployment);
      for (Scenario scenario : Scenarios.product(Server.DURABLE, Client.DEFAULT, Event.NONE)) {
        if (scenario.placement() == placement && scenario.data() != Data.BEYOND_NODE) {
          List<Sample> samples =
              share(commands, scenario).stream()
                  .map(command -> new Sample(scenario, command, random.nextLong()))
                  .filter(sample -> ONLY.matcher(scenario + "/" + sample.command().name()).find())
                  .toList();
          runner.runInBatches(samples);
        }
      }
      runner.finish();
      if (placement == Placement.ACROSS_SHARDS
          && ONLY.matcher("PLAIN,ACROSS_SHARDS,SMALL").find()) {
        assertThat(deployment.clusterCount("cluster_transaction_batched_requests"))
            .as("requests that shared a commit")
            .isPositive();
        assertThat(deployment.clusterCount("cluster_transaction_validated_reads"))
            .as("reads without reservations")
            .isPositive();
      }
    }
  }

  /// On small data, every multi-key command runs in every context, and every other one in one.
  private static List<DataCommand> share(List<DataCommand> commands, Scenario scenario) {
    int contexts = Context.values().length;
    Data data = scenario.data();
    int stride = data == Data.SMALL ? 1 : data.isHeavy() ? 4 * contexts : contexts;
    return Stream.concat(
            every(IS_EXHAUSTIVE ? 1 : stride, commands, scenario, true),
            every(IS_EXHAUSTIVE ? contexts : stride * contexts, commands, scenario, false))
        .toList();
  }

  private static Stream<DataCommand> every(
      int stride, List<DataCommand> commands, Scenario scenario, boolean isMultiKey) {
    List<DataCommand> fitting =
        commands.stream().filter(c -> c.isMultiKey() == isMultiKey && c.fits(scenario)).toList();
    int offset = scenario.context().ordinal() + Context.values().length * scenario.data().ordinal();
    return IntStream.range(0, fitting.size())
        .filter(i -> i % stride == offset % stride)
        .mapToObj(fitting::get);
  }
}

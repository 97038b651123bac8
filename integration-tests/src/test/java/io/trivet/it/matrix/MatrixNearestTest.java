package io.trivet.it.matrix;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.it.matrix.Scenario.Client;
import io.trivet.it.matrix.Scenario.Data;
import io.trivet.it.matrix.Scenario.Event;
import io.trivet.it.matrix.Scenario.Placement;
import io.trivet.it.matrix.Scenario.Server;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Every command as a plain request with `read-from nearest`; standbys answer in no other context.
@Tag("matrix")
final class MatrixNearestTest {
  private static final long SEED = Long.getLong("trivet.matrix.seed", 1);

  @TempDir private Path directory;

  @Test
  void nearestReads() throws IOException {
    SplittableRandom random = new SplittableRandom(SEED);
    try (Deployment deployment = new Deployment(directory, Server.NEAREST_READS, true)) {
      List<DataCommand> commands = deployment.start();
      ScenarioRunner runner = new ScenarioRunner(deployment);
      for (Placement placement : List.of(Placement.ACROSS_SHARDS, Placement.FORWARDED)) {
        Scenario scenario =
            new Scenario(
                Context.PLAIN,
                placement,
                Data.SMALL,
                Server.NEAREST_READS,
                Client.DEFAULT,
                Event.NONE);
        runner.runInBatches(
            commands.stream()
                .filter(command -> command.fits(scenario))
                .map(command -> new Sample(scenario, command, random.nextLong()))
                .toList());
      }
      runner.finish();
      assertThat(deployment.readsAnsweredByStandbys()).isGreaterThan(commands.size());
    }
  }
}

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
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Every command on remote values, each in a random context and placement.
@Tag("matrix")
final class MatrixTieredTest {
  private static final long SEED = Long.getLong("trivet.matrix.seed", 1);

  @TempDir private Path directory;

  @Test
  void remoteValues() throws IOException {
    SplittableRandom random = new SplittableRandom(SEED);
    try (Deployment deployment = new Deployment(directory, Server.TIERED, true)) {
      List<DataCommand> commands = deployment.start();
      ScenarioRunner runner = new ScenarioRunner(deployment);
      List<Scenario> scenarios =
          Stream.of(Context.values())
              .flatMap(context ->
                  Stream.of(Placement.LOCAL, Placement.ACROSS_SHARDS)
                      .map(placement ->
                          new Scenario(
                              context,
                              placement,
                              Data.LARGE,
                              Server.TIERED,
                              Client.DEFAULT,
                              Event.NONE)))
              .toList();
      List<Sample> samples = new ArrayList<>();
      for (DataCommand command : commands) {
        List<Scenario> fitting = scenarios.stream().filter(command::fits).toList();
        if (!fitting.isEmpty()) {
          samples.add(
              new Sample(fitting.get(random.nextInt(fitting.size())), command, random.nextLong()));
        }
      }
      runner.runInBatches(samples);
      runner.finish();

      assertThat(deployment.tierRequests("get")).isGreaterThan(commands.size());
    }
  }
}

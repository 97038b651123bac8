package io.trivet.it.matrix;

import io.trivet.it.matrix.Scenario.Server;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Every pair of values of the dimensions, each with a seeded sample of the commands.
///
/// `-Dtrivet.matrix.only=REGEX` selects among the names of the scenarios.
@Tag("matrix")
final class MatrixPairsTest {
  private static final long SEED = Long.getLong("trivet.matrix.seed", 1);
  private static final Pattern ONLY = Pattern.compile(System.getProperty("trivet.matrix.only", ""));

  @TempDir private Path directory;

  @Test
  void durable() throws IOException {
    run(Server.DURABLE);
  }

  @Test
  void evicting() throws IOException {
    run(Server.EVICTING);
  }

  @Test
  void noPersistence() throws IOException {
    run(Server.NO_PERSISTENCE);
  }

  @Test
  void diskFull() throws IOException {
    run(Server.DISK_FULL);
  }

  @Test
  void oneCopy() throws IOException {
    run(Server.ONE_COPY);
  }

  @Test
  void threeCopies() throws IOException {
    run(Server.THREE_COPIES);
  }

  @Test
  void nearestReads() throws IOException {
    run(Server.NEAREST_READS);
  }

  @Test
  void tlsAndPassword() throws IOException {
    run(Server.TLS_AND_PASSWORD);
  }

  private void run(Server server) throws IOException {
    List<Scenario> scenarios = Scenarios.pairwise(SEED);
    SplittableRandom random = new SplittableRandom(SEED + server.ordinal());
    for (boolean isCluster : List.of(true, false)) {
      List<Scenario> own =
          scenarios.stream()
              .filter(s -> s.server() == server && s.isCluster() == isCluster)
              .filter(s -> ONLY.matcher(s.toString()).find())
              .toList();
      if (!own.isEmpty()) {
        try (Deployment deployment = new Deployment(directory, server, isCluster)) {
          List<DataCommand> commands = deployment.start();
          ScenarioRunner runner = new ScenarioRunner(deployment);
          for (Scenario scenario : own) {
            runner.runInBatches(
                Stream.generate(() -> Sample.draw(scenario, commands, random))
                    .limit(scenario.clients())
                    .toList());
          }
          runner.finish();
        }
      }
    }
  }
}

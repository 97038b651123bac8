package io.trivet.it.difference;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.it.cluster.ProcessCluster;
import io.trivet.it.process.Reference;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// [DifferentialTest] for a node port: three shards, and keys without hash tags, against one Redis.
///
/// It has the same properties `trivet.diff.*`.
@Tag("servers")
final class DifferentialClusterTest {
  private static final long COMMANDS = Long.getLong("trivet.diff.commands", 10_000);
  private static final long SEED = Long.getLong("trivet.diff.seed", 20_261_231);
  private static final int MOST_FAILURES = Integer.getInteger("trivet.diff.failures", 10);

  @Test
  void nodePortAnswersAsOneRedis(@TempDir Path folder) throws IOException {
    try (References references = new References(folder, References.LIMITS);
        ProcessCluster nodes =
            new ProcessCluster(folder).options(References.arguments(References.LIMITS))) {
      nodes.create();
      nodes.served(1, "SUNION", "{a}", "{b}", "{c}");
      Documentation compared = supported(references.catalog(nodes.port(1)));
      try (ServerPair servers =
          new ServerPair(Reference.REDIS, references.port(Reference.REDIS), nodes.port(1))) {
        assertThat(differences(servers, compared)).isEmpty();
      }
    }
  }

  /// A node port refuses SCRIPT FLUSH in a transaction.
  private static Documentation supported(Catalog catalog) {
    return new Documentation(
        catalog.compared(Reference.REDIS).commands().stream()
            .filter(syntax -> !syntax.name().equals("script|flush"))
            .toList());
  }

  private static String differences(ServerPair servers, Documentation compared) throws IOException {
    Map<String, String> failures = new TreeMap<>();
    Coverage coverage = new Coverage();
    for (long seed = SEED;
        coverage.requests() < COMMANDS && failures.size() < MOST_FAILURES;
        seed++) {
      List<Step> steps = DifferentialTest.steps(compared, Reference.REDIS, seed);
      String protocol = DifferentialTest.PROTOCOLS.get(DifferentialTest.protocol(seed));
      Difference difference = servers.run(steps, protocol, coverage);
      if (difference != null && !failures.containsKey(difference.kind())) {
        failures.put(
            difference.kind(),
            DifferentialTest.shrunk(
                DifferentialClusterTest.class, servers, seed, steps, difference));
      }
    }
    System.out.println("difference: node port requests=" + coverage.requests());
    return String.join("\n\n", failures.values());
  }
}

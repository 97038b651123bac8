package io.trivet.it.matrix;

import io.trivet.it.matrix.Scenario.Server;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Cases that once failed, or those in `trivet.matrix.case`, separated by spaces.
@Tag("matrix")
final class MatrixRegressionTest {
  private static final String CASES =
      """
      SCRIPT,ACROSS_SHARDS,BEYOND_NODE,DURABLE,DEFAULT,NONE/del/1
      WATCH,FORWARDED,BEYOND_NODE,DURABLE,DEFAULT,NONE/bitcount/1
      PLAIN,ACROSS_SHARDS,MANY_ELEMENTS,DURABLE,DEFAULT,NONE/sort_ro/8
      PLAIN,FORWARDED,BEYOND_MEMORY,DURABLE,RESTRICTED_ACL,NONE/georadiusbymember/-3252381925660743056
      SCRIPT,LOCAL,BEYOND_MEMORY,DURABLE,RESP3,NONE/dump/-721623507573706177
      PLAIN,FORWARDED,SMALL,NO_PERSISTENCE,NO_TOUCH,NONE/get/1
      MULTI,LOCAL,SMALL,NO_PERSISTENCE,NO_TOUCH,NONE/get/1
      SCRIPT,ACROSS_SHARDS,SMALL,NO_PERSISTENCE,NO_TOUCH,NONE/get/1
      FUNCTION,SINGLE_NODE,BEYOND_NODE,DURABLE,DEFAULT,NONE/getdel/3250864297553053374
      SCRIPT,FORWARDED,MANY_ELEMENTS,DURABLE,DEFAULT,NONE/sort/-5016561420556039209
      MULTI,LOCAL,BEYOND_MEMORY,DURABLE,DEFAULT,NONE/georadius/-1885834778302113283
      SCRIPT,LOCAL,MANY_ELEMENTS,DURABLE,OTHER_DATABASE,RESTART/sort_ro/8957695466020777186
      BLOCKED,LOCAL,BEYOND_NODE,DURABLE,OTHER_DATABASE,NONE/rename/8611983104284770025
      WATCH,FORWARDED,MANY_ELEMENTS,DURABLE,DEFAULT,NONE/sort_ro/3338366278148303842
      """;

  private record Setup(Server server, boolean isCluster) {}

  @Test
  void recordedCasesPass(@TempDir Path directory) throws IOException {
    Map<Setup, List<String[]>> bySetup = new LinkedHashMap<>();
    for (String name : System.getProperty("trivet.matrix.case", CASES).strip().split("\\s+", -1)) {
      String[] parts = name.split("/", -1);
      Scenario scenario = Scenario.parse(parts[0]);
      Setup setup = new Setup(scenario.server(), scenario.isCluster());
      bySetup.computeIfAbsent(setup, _ -> new ArrayList<>()).add(parts);
    }
    for (Setup setup : bySetup.keySet()) {
      try (Deployment deployment = new Deployment(directory, setup.server, setup.isCluster)) {
        List<DataCommand> commands = deployment.start();
        ScenarioRunner runner = new ScenarioRunner(deployment);
        for (String[] parts : bySetup.get(setup)) {
          DataCommand command =
              commands.stream().filter(c -> c.name().equals(parts[1])).findFirst().orElseThrow();
          runner.run(
              List.of(new Sample(Scenario.parse(parts[0]), command, Long.parseLong(parts[2]))));
        }
        runner.finish();
      }
    }
  }
}

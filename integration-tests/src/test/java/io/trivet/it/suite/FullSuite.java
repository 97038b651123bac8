package io.trivet.it.suite;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The entry point. `.ci/full` documents the options, and calls it in the project's root after the
/// build.
@Command(name = ".ci/full")
final class FullSuite implements Callable<Integer> {
  private static final Duration FULL_TIMEOUT = Duration.ofMinutes(30);
  private static final Duration SOAK_TIMEOUT = Duration.ofHours(3);
  private static final int ROTATIONS = 100_000_000;

  /// Named after the hash of the inputs.
  @Option(names = "--results", required = true)
  private Path directory;

  @Option(names = "--soak")
  private boolean isSoak;

  @Option(names = "--status")
  private boolean isStatus;

  @Option(names = "--seconds")
  private long budgetSeconds = Long.MAX_VALUE;

  @Option(names = "--timeout")
  private long timeoutSeconds;

  @Option(names = "--only")
  private Pattern only = Pattern.compile("");

  @Option(names = "-D")
  private List<String> properties = new ArrayList<>();

  @Parameters private List<String> stageNames = new ArrayList<>();

  static void main(String[] arguments) {
    System.exit(new CommandLine(new FullSuite()).execute(arguments));
  }

  @Override
  public Integer call() throws IOException, InterruptedException, ExecutionException {
    long startNs = System.nanoTime();
    WorkerLauncher launcher =
        new WorkerLauncher(
            Path.of("").toAbsolutePath(),
            properties.stream().map("-D"::concat).toList(),
            timeout());
    List<Unit> units;
    try {
      units = select(launcher);
    } catch (IllegalArgumentException e) {
      System.err.println("ci: " + e.getMessage());
      return CommandLine.ExitCode.USAGE;
    }
    ResultStore results = new ResultStore(directory);
    if (!isStatus) {
      BooleanSupplier hasTime =
          () -> TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNs) < budgetSeconds;
      new UnitScheduler(results, launcher, hasTime, System.out).run(units);
    }
    return StatusReport.print(units, results, isStatus, System.out) ? 0 : 1;
  }

  private Duration timeout() {
    if (timeoutSeconds > 0) {
      return Duration.ofSeconds(timeoutSeconds);
    }
    return isSoak ? SOAK_TIMEOUT : FULL_TIMEOUT;
  }

  private List<Unit> select(WorkerLauncher launcher) throws IOException, InterruptedException {
    List<Stage> stages = stageNames.stream().map(Stage::named).toList();
    List<SizeRow> sizes = SizeRow.parse(Files.readAllLines(Path.of(".ci", "sizes")));
    int rotation = Math.floorMod(directory.getFileName().toString().hashCode(), ROTATIONS);
    List<Unit> units =
        new UnitPlanner(isSoak, sizes, rotation, launcher::checksMemory)
            .plan(launcher.discover(directory)).stream()
                .filter(unit -> stages.isEmpty() || stages.contains(unit.stage()))
                .filter(unit -> only.matcher(unit.name()).find())
                .toList();
    if (units.isEmpty()) {
      throw new IllegalArgumentException("no unit matches the arguments");
    }
    return units;
  }
}

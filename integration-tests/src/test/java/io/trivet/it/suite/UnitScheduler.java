package io.trivet.it.suite;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Runs the units that have not passed: two at a time, longest first, and then those that must run
/// alone. Earlier failures come last, so that they cannot use up every limited run.
///
/// Threads: one calls [#run].
final class UnitScheduler {
  private static final int PARALLEL_UNITS = 2;

  private final ResultStore results;
  private final Launcher launcher;
  private final BooleanSupplier hasTime;
  private final PrintStream out;
  private final Map<Stage, Boolean> prepared = new HashMap<>();

  /// The runner itself has failed, or is shutting down.
  private volatile boolean isAborted;

  /// Executes units.
  interface Launcher {
    /// Installs what a stage needs, and returns whether it can run on this machine.
    boolean prepare(Stage stage) throws IOException, InterruptedException;

    /// Runs a unit to its end.
    ResultStore.Outcome run(Unit unit, Path log) throws IOException, InterruptedException;
  }

  /// @param hasTime whether another unit may start
  UnitScheduler(ResultStore results, Launcher launcher, BooleanSupplier hasTime, PrintStream out) {
    this.results = results;
    this.launcher = launcher;
    this.hasTime = hasTime;
    this.out = out;
  }

  void run(List<Unit> units) throws InterruptedException, ExecutionException {
    Map<ResultStore.Status, List<Unit>> byStatus =
        units.stream().collect(Collectors.groupingBy(results::status));
    Comparator<Unit> longestFirst = Comparator.comparingLong(results::expectedMs).reversed();
    for (ResultStore.Status status :
        List.of(ResultStore.Status.PENDING, ResultStore.Status.FAILED)) {
      List<Unit> open = byStatus.getOrDefault(status, List.of());
      runAll(open.stream().filter(unit -> !unit.runsAlone()).sorted(longestFirst), PARALLEL_UNITS);
      runAll(open.stream().filter(Unit::runsAlone), 1);
    }
  }

  private void runAll(Stream<Unit> units, int threads)
      throws InterruptedException, ExecutionException {
    List<Callable<Void>> tasks =
        units
            .<Callable<Void>>map(unit ->
                () -> {
                  try {
                    attempt(unit);
                    return null;
                  } catch (IOException | RuntimeException e) {
                    isAborted = true;
                    throw e;
                  }
                })
            .toList();
    try (ExecutorService pool = Executors.newFixedThreadPool(threads)) {
      for (Future<Void> task : pool.invokeAll(tasks)) {
        task.get();
      }
    }
  }

  private void attempt(Unit unit) throws IOException, InterruptedException {
    if (isAborted || !hasTime.getAsBoolean() || !prepare(unit.stage())) {
      return;
    }
    Path log = results.log(unit, results.attempts(unit) + 1);
    Files.createDirectories(log.getParent());
    out.println("STARTED " + unit.name());
    long startNs = System.nanoTime();
    ResultStore.Outcome outcome = launcher.run(unit, log);
    long durationMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
    results.record(unit, outcome, durationMs);
    out.printf(
        "%s %s (%d s)%s%n",
        outcome,
        unit.name(),
        durationMs / 1000,
        outcome == ResultStore.Outcome.PASSED ? "" : ": " + log);
  }

  private synchronized boolean prepare(Stage stage) throws IOException, InterruptedException {
    if (!prepared.containsKey(stage)) {
      prepared.put(stage, launcher.prepare(stage));
      if (!prepared.get(stage)) {
        out.println("The stage " + stage + " could not be prepared; its units do not run.");
      }
    }
    return prepared.get(stage);
  }
}

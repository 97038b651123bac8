package io.trivet.it.suite;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Phaser;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(30)
final class UnitSchedulerTest implements UnitScheduler.Launcher {
  private final List<Unit> servers = units(Stage.UPGRADE, "a", "b", "c");
  private final List<String> started = new CopyOnWriteArrayList<>();
  private final Set<String> failing = new HashSet<>();
  private final Phaser pair = new Phaser(2);
  private final AtomicInteger running = new AtomicInteger();
  private final ByteArrayOutputStream report = new ByteArrayOutputStream();
  @TempDir private Path directory;
  private int timeForUnits = Integer.MAX_VALUE;

  @Test
  void continuesAfterAFailureAndReportsItsLaterPassAsFlaky() throws Exception {
    failing.add("a");
    assertThat(passes("hash", servers)).isFalse();
    assertThat(started).containsExactly("a", "b", "c");

    failing.clear();
    assertThat(passes("hash", servers)).isTrue();
    assertThat(started).containsExactly("a");
    assertThat(report.toString()).contains("FLAKY a: " + directory.resolve("hash/a.1.log"));
  }

  @Test
  void resultsCountOnlyForTheirHash() throws Exception {
    passes("hash", servers);
    assertThat(passes("hash", servers)).isTrue();
    assertThat(started).isEmpty();

    passes("other", servers);
    assertThat(started).hasSize(3);
  }

  @Test
  void limitedRunsMakeProgressDespiteAFailure() throws Exception {
    timeForUnits = 1;
    failing.add("a");
    passes("hash", servers);

    assertThat(passes("hash", servers)).isFalse();
    assertThat(started).containsExactly("b");
    assertThat(report.toString()).contains("FAILED a", "PENDING c");
  }

  @Test
  void stageThatCannotBePreparedStaysPending() throws Exception {
    assertThat(passes("hash", List.of(units(Stage.DOCKER, "image").getFirst(), servers.getFirst())))
        .isFalse();
    assertThat(started).containsExactly("a");
    assertThat(report.toString()).contains("PENDING image");
  }

  @Test
  void deterministicUnitsRunInPairsLongestFirst() throws Exception {
    List<Unit> all = new ArrayList<>(servers);
    for (Unit unit : units(Stage.MODEL, "1", "4", "2", "3")) {
      new ResultStore(directory.resolve("old"))
          .record(unit, ResultStore.Outcome.PASSED, Long.parseLong(unit.name()));
      all.add(unit);
    }

    assertThat(passes("hash", all)).isTrue();
    assertThat(started.subList(0, 2)).containsExactlyInAnyOrder("4", "3");
    assertThat(started).endsWith("a", "b", "c");
  }

  @Test
  void serverTestsRunAloneOnlyInTheIntegrationModule() {
    for (String module : WorkerLauncher.MODULES) {
      TestMethod test = new TestMethod(module, Stage.SERVERS, "ATest", "a", "", false, "a");
      assertThat(new Unit(Stage.SERVERS, "a", List.of(test), List.of()).runsAlone())
          .isEqualTo(module.equals("integration-tests"));
    }
  }

  private boolean passes(String hash, List<Unit> units) throws Exception {
    started.clear();
    ResultStore results = new ResultStore(directory.resolve(hash));
    PrintStream out = new PrintStream(report, true);
    new UnitScheduler(results, this, () -> started.size() < timeForUnits, out).run(units);
    report.reset();
    return StatusReport.print(units, results, true, out);
  }

  private static List<Unit> units(Stage stage, String... names) {
    return Stream.of(names)
        .map(name ->
            new Unit(stage, name, List.of(UnitPlannerTest.test(stage, name, "a")), List.of()))
        .toList();
  }

  @Override
  public boolean prepare(Stage stage) {
    return stage != Stage.DOCKER;
  }

  @Override
  public ResultStore.Outcome run(Unit unit, Path log) throws InterruptedException {
    started.add(unit.name());
    assertThat(running.incrementAndGet()).isLessThanOrEqualTo(unit.stage() == Stage.MODEL ? 2 : 1);
    if (unit.stage() == Stage.MODEL) {
      pair.awaitAdvanceInterruptibly(pair.arrive());
    }
    running.decrementAndGet();
    return failing.contains(unit.name()) ? ResultStore.Outcome.FAILED : ResultStore.Outcome.PASSED;
  }
}

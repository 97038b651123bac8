package io.trivet.it.suite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class UnitPlannerTest {
  private static final List<TestMethod> TESTS =
      List.of(
          test(Stage.QUICK, "PlainTest", "a"), test(Stage.QUICK, "NativeTest", "a"),
          test(Stage.QUICK, "SeededTest", "a"), test(Stage.CONTROLS, "SeededTest", "planted"),
          test(Stage.SERVERS, "SharedOneTest", "a"), test(Stage.SERVERS, "SharedTwoTest", "a"),
          test(Stage.NEMESIS, "PowerIT", "a"), test(Stage.NEMESIS, "PowerIT", "b"));

  @Test
  void fullSuiteHasEveryTestOnceAndSeededOnesAgain() {
    List<Unit> units =
        plan(false, "full nemesis PowerIT 1 cuts=3", "soak nemesis PowerIT 2 cuts=9");

    assertThat(units)
        .map(Unit::name)
        .containsExactly(
            "quick/m-0",
            "quick/m-checked-0",
            "controls/SeededTest",
            "seeds/SeededTest",
            "servers/m.cluster",
            "nemesis/PowerIT.a",
            "nemesis/PowerIT.b");
    assertThat(units)
        .filteredOn(unit -> unit.stage() != Stage.SEEDS)
        .flatMap(Unit::tests)
        .containsExactlyInAnyOrderElementsOf(TESTS);
    assertThat(units.get(1).properties()).containsExactly("-Dtrivet.memory.checked=true");
    assertThat(units.get(3).tests()).map(TestMethod::name).containsExactly("a");
    assertThat(units.getLast().properties())
        .containsExactly("-Dtrivet.rotation=7", "-Dtrivet.cuts=3");
  }

  @Test
  void aSeededSimulationRunsOnlyOnce() {
    List<TestMethod> tests =
        List.of(
            test(Stage.SIMULATIONS, "PlainTest", "a"), test(Stage.SIMULATIONS, "SeededTest", "a"));

    assertThat(new UnitPlanner(false, List.of(), 7, _ -> false).plan(tests))
        .map(Unit::name)
        .containsExactly("simulations/PlainTest", "seeds/SeededTest");
  }

  @Test
  void soakDividesSeedsIntoParts() {
    List<Unit> units = plan(true, "soak seeds SeededTest 2 seeds=500");

    assertThat(units)
        .map(Unit::name)
        .containsExactly(
            "soak/seeds/SeededTest-0", "soak/seeds/SeededTest-1", "soak/servers/m.cluster");
    assertThat(units.get(1).properties()).contains("-Dtrivet.part=1", "-Dtrivet.seeds=500");
  }

  @Test
  void everyTestRunsWithTheOptimizingCompilerInOneOfTheSuites() {
    Predicate<Unit> isOptimized = unit -> !unit.properties().contains("-XX:TieredStopAtLevel=1");

    assertThat(plan(false))
        .filteredOn(isOptimized.negate())
        .map(Unit::name)
        .containsExactly("servers/m.cluster");
    assertThat(Stream.concat(plan(false).stream(), plan(true).stream()))
        .filteredOn(isOptimized)
        .flatMap(Unit::tests)
        .containsAll(TESTS);
  }

  @Test
  void staleOrMalformedRowsAreRefused() {
    assertThatThrownBy(() -> plan(false, "soak servers PowerIT 1"))
        .hasMessageContaining("PowerIT, which has no test");
    assertThatThrownBy(() -> plan(true, "soak seeds SeededTest 0"))
        .hasMessageContaining("malformed");
  }

  @Test
  void everyRowOfTheProjectNamesOneClass() throws IOException {
    List<String> sources = new ArrayList<>();
    for (String module : WorkerLauncher.MODULES) {
      try (Stream<Path> files = Files.walk(Path.of("..", module, "src/test/java"))) {
        files.forEach(file -> sources.add(file.toString().replace('/', '.')));
      }
    }
    for (SizeRow row : SizeRow.parse(Files.readAllLines(Path.of("../.ci/sizes")))) {
      assertThat(sources.stream().filter(file -> file.endsWith("." + row.className() + ".java")))
          .as(row.className())
          .hasSize(1);
    }
  }

  private static List<Unit> plan(boolean isSoak, String... rows) {
    return new UnitPlanner(
            isSoak, SizeRow.parse(List.of(rows)), 7, test -> test.className().contains("Native"))
        .plan(TESTS);
  }

  static TestMethod test(Stage stage, String type, String method) {
    return new TestMethod(
        "m",
        stage,
        "io.trivet." + type,
        method,
        type.startsWith("Shared") ? "cluster" : "",
        type.startsWith("Seeded"),
        type + method);
  }
}

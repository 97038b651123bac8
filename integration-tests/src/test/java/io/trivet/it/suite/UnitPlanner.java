package io.trivet.it.suite;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/// Divides tests into units.
///
/// The full suite has every test in its stage, and seeded classes again in the stage `seeds`, which
/// replaces their run in `simulations`.
///
/// The soak has the classes that `.ci/sizes` lists for it, all other seeded classes, and the stages
/// that the full suite runs without the optimizing compiler.
///
/// @param rotation selects new seeds and the offsets of sweeps
/// @param checksMemory the tests that run with checked access to native memory
record UnitPlanner(
    boolean isSoak, List<SizeRow> sizes, int rotation, Predicate<TestMethod> checksMemory) {
  /// Quick classes share a JVM, because its start would take longer than most of them.
  private static final int QUICK_CLASSES_PER_UNIT = 100;

  private static final int FULL_SEED_SECONDS = 3;
  private static final int SOAK_SEED_SECONDS = 30;

  List<Unit> plan(List<TestMethod> tests) {
    for (SizeRow row : sizes) {
      if (candidates(row.stage(), tests).noneMatch(row::matches)) {
        throw new IllegalArgumentException(
            ".ci/sizes lists "
                + row.className()
                + ", which has no test for the stage "
                + row.stage());
      }
    }
    List<Unit> units = new ArrayList<>();
    for (Stage stage : Stage.values()) {
      candidates(stage, tests)
          .collect(
              Collectors.groupingBy(test -> group(stage, test), TreeMap::new, Collectors.toList()))
          .forEach((group, members) ->
              units.addAll(
                  stage == Stage.QUICK
                      ? quickUnits(group, members)
                      : units(stage, group, members)));
    }
    return withoutRepeatedSimulations(units);
  }

  /// The stage `seeds` starts with the seeds that `simulations` would run.
  private static List<Unit> withoutRepeatedSimulations(List<Unit> units) {
    Set<TestMethod> seeded =
        units.stream()
            .filter(unit -> unit.stage() == Stage.SEEDS)
            .flatMap(unit -> unit.tests().stream())
            .collect(Collectors.toSet());
    return units.stream()
        .filter(unit -> unit.stage() != Stage.SIMULATIONS || !seeded.containsAll(unit.tests()))
        .toList();
  }

  /// More seeds add nothing to a planted bug, which ends at the first seed that finds it.
  private static Stream<TestMethod> candidates(Stage stage, List<TestMethod> tests) {
    return tests.stream()
        .filter(
            test -> stage == Stage.SEEDS ? test.stage() != Stage.CONTROLS : test.stage() == stage);
  }

  private String group(Stage stage, TestMethod test) {
    if (stage == Stage.QUICK) {
      return test.module() + (checksMemory.test(test) ? "-checked" : "");
    }
    if (stage != Stage.SEEDS && !test.resource().isEmpty()) {
      return test.module() + "." + test.resource();
    }
    return test.shortClassName() + (stage.splitsClasses() ? "." + test.name() : "");
  }

  private List<Unit> quickUnits(String group, List<TestMethod> tests) {
    if (isSoak) {
      return List.of();
    }
    List<Unit> units = new ArrayList<>();
    Stream<String> classes = tests.stream().map(TestMethod::className).distinct().sorted();
    for (List<String> batch :
        classes.gather(Gatherers.windowFixed(QUICK_CLASSES_PER_UNIT)).toList()) {
      List<TestMethod> members =
          tests.stream().filter(test -> batch.contains(test.className())).toList();
      units.add(unit(Stage.QUICK, group + "-" + units.size(), members, List.of()));
    }
    return units;
  }

  private List<Unit> units(Stage stage, String group, List<TestMethod> tests) {
    Optional<SizeRow> row =
        sizes.stream()
            .filter(each ->
                each.isSoak() == isSoak
                    && each.stage() == stage
                    && tests.stream().anyMatch(each::matches))
            .findFirst();
    boolean runsUnlisted =
        stage == Stage.SEEDS
            ? tests.stream().anyMatch(test -> test.isSeeded() && test.stage().isDeterministic())
            : !isSoak || stage.isOptimizedOnlyInSoak();
    if (row.isEmpty() && !runsUnlisted) {
      return List.of();
    }
    int parts = row.map(SizeRow::parts).orElse(1);
    List<Unit> units = new ArrayList<>();
    for (int part = 0; part < parts; part++) {
      List<String> properties = new ArrayList<>(List.of("-Dtrivet.rotation=" + rotation));
      if (parts > 1) {
        properties.add("-Dtrivet.part=" + part);
      }
      if (stage == Stage.SEEDS && part == 0) {
        properties.add(
            "-Dtrivet.newSeedSeconds=" + (isSoak ? SOAK_SEED_SECONDS : FULL_SEED_SECONDS));
      }
      row.ifPresent(listed -> properties.addAll(listed.properties()));
      units.add(unit(stage, group + (parts > 1 ? "-" + part : ""), tests, properties));
    }
    return units;
  }

  private Unit unit(Stage stage, String name, List<TestMethod> tests, List<String> properties) {
    List<String> all = new ArrayList<>(properties);
    if (checksMemory.test(tests.getFirst())) {
      all.add("-Dtrivet.memory.checked=true");
    }
    if (!isSoak && stage.isOptimizedOnlyInSoak()) {
      all.addAll(List.of("-XX:TieredStopAtLevel=1", "-Dtrivet.compilerLevel=1"));
    }
    return new Unit(stage, (isSoak ? "soak/" : "") + stage + "/" + name, tests, all);
  }
}

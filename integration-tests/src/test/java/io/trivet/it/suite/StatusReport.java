package io.trivet.it.suite;

import java.io.PrintStream;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Prints the units that need attention, and the totals of each stage.
final class StatusReport {
  private StatusReport() {}

  /// Returns whether every unit has passed.
  static boolean print(
      List<Unit> units, ResultStore results, boolean listsPending, PrintStream out) {
    for (Unit unit : units) {
      int attempts = results.attempts(unit);
      switch (results.status(unit)) {
        case FAILED -> out.println("FAILED " + unit.name() + ": " + results.log(unit, attempts));
        case FLAKY -> out.println("FLAKY " + unit.name() + ": " + results.log(unit, attempts - 1));
        case PENDING -> {
          if (listsPending) {
            out.println("PENDING " + unit.name());
          }
        }
        case PASSED -> {}
      }
    }
    out.printf(
        "%n%-15s%8s%8s%8s%8s%8s%n", "stage", "passed", "flaky", "failed", "pending", "seconds");
    units.stream()
        .collect(Collectors.groupingBy(Unit::stage, TreeMap::new, Collectors.toList()))
        .forEach((stage, members) -> printTotals(stage.toString(), members, results, out));
    printTotals("total", units, results, out);
    return units.stream().allMatch(unit -> results.status(unit).hasPassed());
  }

  private static void printTotals(
      String title, List<Unit> units, ResultStore results, PrintStream out) {
    out.printf("%-15s", title);
    for (ResultStore.Status status : ResultStore.Status.values()) {
      out.printf("%8d", units.stream().filter(unit -> results.status(unit) == status).count());
    }
    out.printf("%8d%n", units.stream().mapToLong(results::durationMs).sum() / 1000);
  }
}

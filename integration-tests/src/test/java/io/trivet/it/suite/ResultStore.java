package io.trivet.it.suite;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;

/// The results of all attempts on one hash of the inputs, and their logs.
///
/// `UNIT.results` has a line for each attempt: the outcome, the milliseconds and the properties
/// that select its seeds. Files are replaced atomically, so a killed runner leaves none half
/// written. The latest durations are also stored beside the hashes' directories, for scheduling.
///
/// Threads: any, but one at a time for each unit.
final class ResultStore {
  private final Path directory;

  /// How an attempt ended.
  enum Outcome {
    PASSED,
    FAILED,
    TIMED_OUT
  }

  /// What a unit's attempts amount to.
  enum Status {
    PASSED,
    FLAKY,
    FAILED,
    PENDING;

    boolean hasPassed() {
      return this == PASSED || this == FLAKY;
    }
  }

  ResultStore(Path directory) {
    this.directory = directory;
  }

  Status status(Unit unit) {
    List<String> attempts = read(resultFile(unit));
    if (attempts.isEmpty()) {
      return Status.PENDING;
    }
    if (!attempts.getLast().startsWith(Outcome.PASSED.name())) {
      return Status.FAILED;
    }
    return attempts.size() == 1 ? Status.PASSED : Status.FLAKY;
  }

  int attempts(Unit unit) {
    return read(resultFile(unit)).size();
  }

  /// The log of an attempt, counted from 1.
  Path log(Unit unit, int attempt) {
    return directory.resolve(unit.name() + "." + attempt + ".log");
  }

  /// The duration of the latest attempt on any hash, or the largest value if there was none.
  long expectedMs(Unit unit) {
    return read(durationFile(unit)).stream()
        .mapToLong(Long::parseLong)
        .findFirst()
        .orElse(Long.MAX_VALUE);
  }

  /// The duration of the latest attempt on this hash, or 0.
  long durationMs(Unit unit) {
    List<String> attempts = read(resultFile(unit));
    return attempts.isEmpty() ? 0 : Long.parseLong(attempts.getLast().split(" ")[1]);
  }

  void record(Unit unit, Outcome outcome, long durationMs) throws IOException {
    List<String> attempts = new ArrayList<>(read(resultFile(unit)));
    attempts.add(outcome + " " + durationMs + " " + String.join(" ", unit.properties()));
    replace(resultFile(unit), attempts);
    replace(durationFile(unit), List.of(Long.toString(durationMs)));
  }

  private Path resultFile(Unit unit) {
    return directory.resolve(unit.name() + ".results");
  }

  private Path durationFile(Unit unit) {
    return directory.resolveSibling("durations").resolve(unit.name());
  }

  private static List<String> read(Path file) {
    try {
      return Files.exists(file) ? Files.readAllLines(file) : List.of();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Replaces a file atomically.
  static void replace(Path file, List<String> lines) throws IOException {
    Files.createDirectories(file.getParent());
    Path temporary = Path.of(file + "." + ProcessHandle.current().pid() + ".tmp");
    Files.move(Files.write(temporary, lines), file, StandardCopyOption.ATOMIC_MOVE);
  }
}

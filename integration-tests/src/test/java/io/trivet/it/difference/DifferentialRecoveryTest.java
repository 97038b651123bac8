package io.trivet.it.difference;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.it.difference.Documentation.Syntax;
import io.trivet.it.group.LiveGroup;
import io.trivet.it.process.NodeProcess;
import io.trivet.it.process.Reference;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Compares the recent commands across restarts and a failover, while the references keep running.
///
/// Each stream has a database of its own, so that one restart tests them all. After it, the data is
/// compared, and new streams continue on that data, which also tests state that no command shows.
/// Between any two restarts, each recent command and option must succeed in RESP2 and in RESP3.
@Tag("servers")
final class DifferentialRecoveryTest {
  private static final long SEED = Long.getLong("trivet.diff.seed", 20_261_229);
  private static final int STEPS = 100;

  /// For each reference and protocol, before streams are aimed at what has not succeeded yet.
  private static final int MIXED_STREAMS = 12;

  /// Short, because a stream that ends in a reviewed difference covers nothing.
  private static final int AIMED_STEPS = 40;

  /// The databases of each reference and protocol.
  private static final int MOST_STREAMS = 250;

  private static final List<String> DIRECTIVES =
      Stream.concat(References.LIMITS.stream(), Stream.of("databases 1000")).toList();

  @TempDir private Path folder;
  private References references;
  private final Map<String, String> problems = new TreeMap<>();
  private final SortedSet<Integer> written = new TreeSet<>();
  private long roundSeed = SEED;

  @BeforeEach
  void startReferences() {
    references = new References(folder, DIRECTIVES);
  }

  @AfterEach
  void stopReferences() {
    if (references != null) {
      references.close();
    }
  }

  @Test
  void recentCommandsSurviveRestarts() throws IOException {
    try (NodeProcess node = NodeProcess.start(folder, References.arguments(DIRECTIVES))) {
      compare(node.port(), "at first");
      node.kill();
      node.restart(References.arguments(DIRECTIVES));
      compare(node.port(), "after a replay of the WAL");
      assertThat(node.terminate()).isZero();
      node.restart(References.arguments(DIRECTIVES));
      compare(node.port(), "after a start from the checkpoint");
    }
  }

  @Test
  void recentCommandsSurviveAFailover() throws IOException {
    // A busy machine must not cause a failover of its own.
    Stream<String> patient = Stream.concat(DIRECTIVES.stream(), Stream.of("group-promise-ms 3000"));
    try (LiveGroup group = new LiveGroup(folder, patient.toArray(String[]::new))) {
      compare(group.port(group.whole()), "at first");
      int primary = group.whole();
      group.member(primary).kill();
      compare(group.port(group.successorOf(primary)), "after the failover");
    }
  }

  private void compare(int port, String when) throws IOException {
    Catalog catalog = references.catalog(port);
    int first = 0;
    for (Reference reference : Reference.values()) {
      try (ServerPair servers = new ServerPair(reference, references.port(reference), port)) {
        for (String protocol : List.of("2", "3")) {
          for (int database : written.subSet(first, first + MOST_STREAMS)) {
            report(
                "recovered ", database, servers.resume(database, List.of(), "2", new Coverage()));
          }
          write(servers, catalog, reference, protocol, first);
          first += MOST_STREAMS;
        }
      }
    }
    roundSeed += first;
    assertThat(String.join("\n\n", problems.values())).as("%s, seed %d", when, SEED).isEmpty();
  }

  /// Runs streams, from a first database on, until all that is required has succeeded.
  private void write(
      ServerPair servers, Catalog catalog, Reference reference, String protocol, int first)
      throws IOException {
    Documentation recent = catalog.recent(reference);
    List<Syntax> required = catalog.required(reference);
    Coverage coverage = new Coverage();
    for (int i = 0; i < MOST_STREAMS; i++) {
      required = required.stream().filter(syntax -> !gaps(coverage, syntax).isEmpty()).toList();
      if (i >= MIXED_STREAMS && required.isEmpty()) {
        return;
      }
      List<Step> steps =
          i < MIXED_STREAMS
              ? new StreamWriter(recent, reference, roundSeed + first + i).steps(STEPS)
              : new StreamWriter(only(required, recent), reference, roundSeed + first + i)
                  .steps(AIMED_STEPS);
      written.add(first + i);
      report("", first + i, servers.resume(first + i, steps, protocol, coverage));
    }
    required.stream()
        .flatMap(syntax -> gaps(coverage, syntax).stream())
        .map(gap -> "%s with %s in RESP%s".formatted(gap, reference, protocol))
        .forEach(gap -> problems.put(gap, gap));
  }

  private static Documentation only(List<Syntax> wanted, Documentation all) {
    return new Documentation(
        wanted.stream().map(Syntax::name).distinct().flatMap(all::named).toList());
  }

  /// GEOSEARCHSTORE declares the WITH options only to refuse them.
  private static List<String> gaps(Coverage coverage, Syntax syntax) {
    return coverage.gaps(List.of(syntax)).stream()
        .filter(gap -> gap.endsWith("never succeeds") && !gap.startsWith("geosearchstore WITH"))
        .toList();
  }

  private void report(String prefix, int database, @Nullable Difference difference) {
    if (difference != null) {
      problems.putIfAbsent(
          prefix + difference.kind(), prefix + "database " + database + ": " + difference.text());
    }
  }
}

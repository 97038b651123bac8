package io.trivet.it.difference;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.it.difference.Documentation.Syntax;
import io.trivet.it.process.NodeProcess;
import io.trivet.it.process.Reference;
import io.trivet.it.wire.Wire;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Compares the commands on collections with Redis while the data is many times `maxmemory`.
///
/// Each database has large collections under the names that the streams use. Short streams visit
/// the databases in turn, so most find their collections on disk.
///
/// `-Dtrivet.diff.rounds=N` fills and visits them more often.
@Tag("servers")
final class DifferentialPagingTest {
  private static final long SEED = Long.getLong("trivet.diff.seed", 20_261_230);
  private static final int ROUNDS = Integer.getInteger("trivet.diff.rounds", 1);
  private static final int DATABASES = 80;
  private static final int FEW_DATABASES = 20;
  private static final int KEYS_OF_A_TYPE = 3;
  private static final int STEPS = 40;

  /// More than the leaves that are read together with an entry.
  private static final int ELEMENTS = 100;

  private static final String COLD_READS = "trivet_cold_reads";
  private static final String PAGE_READS = "trivet_cold_page_reads";
  private static final String PADDING = "p".repeat(400);

  private static final Set<String> GROUPS = Set.of("hash", "set", "sorted-set", "list");
  private static final Set<String> GENERIC =
      Set.of("del", "expire", "persist", "rename", "renamenx", "sort", "sort_ro", "type");
  private static final List<String> DIRECTIVES =
      Stream.concat(References.LIMITS.stream(), Stream.of("databases " + DATABASES)).toList();

  @TempDir private Path folder;
  private final Map<String, String> problems = new TreeMap<>();
  private long seed = SEED;

  /// What is done with the two servers, which are filled.
  @FunctionalInterface
  private interface Visit {
    void run(ServerPair servers, Documentation commands, Wire ours) throws IOException;
  }

  @Test
  void commandsOnColdCollectionsAnswerAsRedis() throws IOException {
    compare("16mb", DATABASES, this::visitWithStreams);
  }

  /// Each database gets one step at a time, so its collections have left memory before the next.
  @Test
  void commandsAnswerAsRedisWhenNearlyEveryAccessReadsPages() throws IOException {
    compare("1mb", FEW_DATABASES, this::visitStepByStep);
  }

  private void compare(String maxmemory, int databases, Visit visit) throws IOException {
    List<String> own =
        Stream.concat(DIRECTIVES.stream(), Stream.of("maxmemory " + maxmemory)).toList();
    try (References references = new References(folder, DIRECTIVES);
        NodeProcess node = NodeProcess.start(folder, References.arguments(own));
        Wire ours = Wire.connect(node.port());
        ServerPair servers =
            new ServerPair(Reference.REDIS, references.port(Reference.REDIS), node.port())) {
      Documentation all = references.catalog(node.port()).compared(Reference.REDIS);
      Documentation commands =
          new Documentation(
              all.commands().stream().filter(DifferentialPagingTest::isCompared).toList());
      for (int round = 0; round < ROUNDS; round++) {
        fill(references.port(Reference.REDIS), databases);
        fill(node.port(), databases);
        visit.run(servers, commands, ours);
      }
      assertThat(String.join("\n\n", problems.values())).as("seed %d", SEED).isEmpty();
      assertThat(counter(info(ours), PAGE_READS))
          .isGreaterThan((long) ROUNDS * databases * GROUPS.size() * KEYS_OF_A_TYPE);
    }
  }

  private static boolean isCompared(Syntax syntax) {
    return GROUPS.contains(syntax.group()) || GENERIC.contains(syntax.name());
  }

  private void visitWithStreams(ServerPair servers, Documentation commands, Wire ours)
      throws IOException {
    for (int i = 0; i < DATABASES; i++, seed++) {
      List<Step> steps = new StreamWriter(commands, Reference.REDIS, seed).steps(STEPS);
      note(servers.resume(i, steps, protocol(i), new Coverage()));
    }
  }

  private void visitStepByStep(ServerPair servers, Documentation commands, Wire ours)
      throws IOException {
    List<List<Step>> streams = new ArrayList<>();
    for (int i = 0; i < FEW_DATABASES; i++) {
      streams.add(new StreamWriter(commands, Reference.REDIS, seed++).steps(STEPS));
    }
    int accesses = 0;
    int coldAccesses = 0;
    String before = info(ours);
    for (int step = 0; step < STEPS; step++) {
      for (int i = 0; i < FEW_DATABASES; i++) {
        note(servers.compareReplies(i, streams.get(i).subList(step, step + 1), protocol(i)));
        String after = info(ours);
        if (counter(after, "keyspace_hits") > counter(before, "keyspace_hits")) {
          accesses++;
          coldAccesses += counter(after, COLD_READS) > counter(before, COLD_READS) ? 1 : 0;
        }
        before = after;
      }
    }
    assertThat(coldAccesses).as("of %d reads", accesses).isGreaterThan(accesses * 2 / 3);
    for (int i = 0; i < FEW_DATABASES; i++) {
      note(servers.resume(i, List.of(), protocol(i), new Coverage()));
    }
  }

  private static String protocol(int database) {
    return database % 2 == 0 ? "2" : "3";
  }

  private void note(@Nullable Difference difference) {
    if (difference != null) {
      String text = difference.text().replace(PADDING, "...");
      problems.putIfAbsent(difference.kind(), "stream " + seed + ": " + text);
    }
  }

  private static void fill(int port, int databases) throws IOException {
    try (Wire wire = Wire.connect(port)) {
      wire.call("FLUSHALL");
      for (int database = 0; database < databases; database++) {
        wire.call("SELECT", "" + database);
        for (int number = 1; number <= KEYS_OF_A_TYPE; number++) {
          fill(wire, "HSET", "h" + number);
          fill(wire, "SADD", "t" + number);
          fill(wire, "ZADD", "z" + number);
          fill(wire, "RPUSH", "l" + number);
        }
      }
    }
  }

  private static void fill(Wire wire, String command, String key) throws IOException {
    List<String> request = new ArrayList<>(List.of(command, key));
    for (int i = 0; i < ELEMENTS; i++) {
      if (command.equals("HSET") || command.equals("ZADD")) {
        request.add("" + (i - ELEMENTS / 2));
      }
      request.add(i + PADDING);
    }
    wire.send(request);
    assertThat(wire.read().text()).isEqualTo("" + ELEMENTS);
  }

  private static String info(Wire wire) throws IOException {
    return wire.call("INFO", "everything").text();
  }

  private static long counter(String info, String field) {
    return Long.parseLong(info.split(field + ":", 2)[1].split("\r", 2)[0]);
  }
}

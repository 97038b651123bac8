package io.trivet.it.difference;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.it.difference.Documentation.Syntax;
import io.trivet.it.process.NodeProcess;
import io.trivet.it.process.Reference;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Sends random streams of requests to a node and to each reference, and compares the replies and
/// the data after each stream. Each command and option must have succeeded and failed by the end,
/// and the recent ones must have done so in RESP2 and in RESP3.
///
/// `-Dtrivet.diff.commands=N` sends more. A stream that fails is shrunk, and told with the line
/// that runs it alone.
@Tag("servers")
final class DifferentialTest {
  private static final long IN_A_BUILD = 200_000;
  private static final long COMMANDS = Long.getLong("trivet.diff.commands", IN_A_BUILD);

  /// The build sends the same requests each time; who asks for a number gets others.
  private static final long SEED =
      Long.getLong(
          "trivet.diff.seed",
          System.getProperty("trivet.diff.commands") == null ? 20_261_122 : System.nanoTime());

  private static final int STEPS = 100;
  private static final int MOST_FAILURES = Integer.getInteger("trivet.diff.failures", 10);

  static final List<String> PROTOCOLS = List.of("2", "3");
  private static final int CLIENT_ROUNDS = 300;

  /// What cannot happen between these two servers, or is too rare to be demanded.
  private static final List<String> NEVER_SEEN =
      List.of(
          // Redis refuses it always, or under this policy of eviction.
          "geosearchstore WITHCOORD never succeeds",
          "geosearchstore WITHDIST never succeeds",
          "geosearchstore WITHHASH never succeeds",
          "object|freq never finds anything",
          // Trivet refuses it.
          "client|import-source ON never succeeds",
          // Nobody subscribes.
          "publish never finds anything",
          "spublish never finds anything",
          "pubsub|channels never finds anything",
          "pubsub|shardchannels never finds anything",
          "pubsub|numpat never finds anything",
          // Any words are right, or any but none.
          "pubsub|numsub never fails",
          "pubsub|shardnumsub never fails",
          "del never fails",
          "exists never fails",
          "touch never fails",
          "unlink never fails");

  @TempDir static Path folder;
  private static References references;
  private static NodeProcess node;
  private static Catalog catalog;

  @BeforeAll
  static void startServers() throws IOException {
    references = new References(folder, References.LIMITS);
    node = NodeProcess.start(folder, References.arguments(References.LIMITS));
    catalog = references.catalog(node.port());
  }

  @AfterAll
  static void stopServers() {
    if (references != null) {
      references.close();
    }
    if (node != null) {
      node.close();
    }
  }

  @Test
  void everyCommandThatIsLeftOutIsDeclared() {
    assertThat(LeftOut.reasons().keySet()).allMatch(catalog.ours()::has);
  }

  @Test
  void everyOtherCommandAndOptionHasAReference() {
    assertThat(catalog.forgotten()).isEmpty();
  }

  @Test
  void nodeHasTheCommandsOfTheReferences() {
    // DEBUG is declared by its subcommands.
    assertThat(catalog.missing()).allMatch(name -> name.matches("debug|psync|hotkeys\\|.*"));
  }

  @Test
  void nodeAnswersAsRedis() throws IOException {
    compareReplies(Reference.REDIS, COMMANDS);
  }

  @Test
  void nodeAnswersAsValkey() throws IOException {
    compareReplies(Reference.VALKEY, Math.ceilDiv(COMMANDS, 5));
  }

  @Test
  void nodeRaisesTheKeyspaceEventsOfRedis() throws IOException {
    compareEvents(Reference.REDIS);
  }

  @Test
  void nodeRaisesTheKeyspaceEventsOfValkey() throws IOException {
    compareEvents(Reference.VALKEY);
  }

  @Test
  void nodeTreatsClientsAsRedis() throws IOException {
    compareClients(Reference.REDIS);
  }

  @Test
  void nodeTreatsClientsAsValkey() throws IOException {
    compareClients(Reference.VALKEY);
  }

  private static void compareReplies(Reference reference, long requests) throws IOException {
    Map<String, String> failures = new TreeMap<>();
    List<Coverage> byProtocol = List.of(new Coverage(), new Coverage());
    Coverage all = new Coverage();
    Documentation compared = catalog.compared(reference);
    Documentation recent = catalog.recent(reference);
    try (ServerPair servers = new ServerPair(reference, references.port(reference), node.port())) {
      for (long seed = SEED; all.requests() < requests && failures.size() < MOST_FAILURES; seed++) {
        List<Step> steps = steps(seed % 5 == 0 ? recent : compared, reference, seed);
        Coverage coverage = new Coverage();
        Difference difference = servers.run(steps, PROTOCOLS.get(protocol(seed)), coverage);
        if (difference != null && !failures.containsKey(difference.kind())) {
          failures.put(
              difference.kind(), shrunk(DifferentialTest.class, servers, seed, steps, difference));
        }
        byProtocol.get(protocol(seed)).addAll(coverage);
        all.addAll(coverage);
      }
    }
    System.out.printf(
        "difference: %s requests=%d -Dtrivet.diff.seed=%d%n  reviewed: %s%n",
        reference, all.requests(), SEED, all.reviewed());
    List<String> problems = new ArrayList<>(failures.values());
    if (COMMANDS >= IN_A_BUILD && failures.size() < MOST_FAILURES) {
      problems.addAll(gaps(all, catalog.asBothDeclare(compared, reference), "any protocol"));
      problems.addAll(gaps(byProtocol, catalog.required(reference)));
    }
    assertThat(String.join("\n\n", problems)).isEmpty();
  }

  private static void compareEvents(Reference reference) throws IOException {
    Documentation compared = catalog.compared(reference);
    Documentation recent = catalog.recent(reference);
    long streams = Math.max(1, COMMANDS / STEPS / (reference == Reference.REDIS ? 20 : 80));
    try (EventPair servers = new EventPair(reference, references.port(reference), node.port())) {
      for (long seed = SEED; seed < SEED + streams; seed++) {
        servers.run(steps(seed % 2 == 0 ? recent : compared, reference, seed), seed);
      }
      System.out.println("difference: " + reference + " events=" + servers.heard());
      assertThat(String.join("\n", servers.differences())).isEmpty();
      assertThat(servers.heard()).isNotEmpty();
    }
  }

  private static void compareClients(Reference reference) throws IOException {
    List<Syntax> commands =
        ClientPair.COMMANDS.stream()
            .filter(catalog.of(reference)::has)
            .flatMap(catalog.ours()::named)
            .map(syntax -> catalog.restricted(syntax, reference))
            .toList();
    ClientPair servers = new ClientPair(reference, references.port(reference), node.port());
    List<Coverage> byProtocol = List.of(new Coverage(), new Coverage());
    for (long seed = SEED; seed < SEED + CLIENT_ROUNDS; seed++) {
      servers.run(commands, seed, PROTOCOLS.get(protocol(seed)), byProtocol.get(protocol(seed)));
    }
    List<String> problems = new ArrayList<>(servers.differences());
    List<Syntax> declared = catalog.asBothDeclare(new Documentation(commands), reference);
    Coverage all = new Coverage();
    byProtocol.forEach(all::addAll);
    Stream.concat(gaps(byProtocol, commands).stream(), gaps(all, declared, "any protocol").stream())
        .filter(gap -> gap.contains("never succeeds"))
        .forEach(problems::add);
    assertThat(String.join("\n\n", problems)).isEmpty();
  }

  static List<Step> steps(Documentation commands, Reference reference, long seed) {
    return new StreamWriter(commands, reference, seed).steps(STEPS);
  }

  /// The index in [#PROTOCOLS].
  static int protocol(long seed) {
    return Math.floorMod(seed, PROTOCOLS.size());
  }

  /// The shortest stream that shows a difference, and the line that repeats it.
  static String shrunk(
      Class<?> test, ServerPair servers, long seed, List<Step> steps, Difference seen)
      throws IOException {
    String protocol = PROTOCOLS.get(protocol(seed));
    List<Step> shortest =
        Shrinker.shrink(
            steps,
            shorter -> {
              Difference difference = servers.run(shorter, protocol, new Coverage());
              return difference != null && difference.kind().equals(seen.kind());
            });
    Difference difference = servers.run(shortest, protocol, new Coverage());
    return """
    -Dtest=%s -Dtrivet.diff.seed=%d -Dtrivet.diff.commands=1   (RESP%s)
    %s
    -> %s\
    """
        .formatted(
            test.getSimpleName(),
            seed,
            protocol,
            shortest.stream().map(Step::toString).collect(Collectors.joining("\n")),
            difference == null ? "not seen again: " + seen.text() : difference.text());
  }

  private static List<String> gaps(List<Coverage> byProtocol, List<Syntax> commands) {
    List<String> gaps = new ArrayList<>();
    for (int i = 0; i < PROTOCOLS.size(); i++) {
      gaps.addAll(gaps(byProtocol.get(i), commands, "RESP" + PROTOCOLS.get(i)));
    }
    return gaps;
  }

  private static List<String> gaps(Coverage coverage, List<Syntax> commands, String protocol) {
    return coverage.gaps(commands).stream()
        .filter(gap -> !NEVER_SEEN.contains(gap))
        .map(gap -> gap + " in " + protocol)
        .toList();
  }
}

package io.trivet.cli.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.cli.bench.workload.NamedCommands;
import io.trivet.cli.resp.ScriptedServer;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

@Timeout(120)
@Tag("servers")
final class BenchTest {
  private static final String LOAD = " --connections 4 --warmup 50ms --duration 200ms --keys 500";

  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();
  private @Nullable String environmentPassword;

  @Test
  void measuresAServerFor200Ms() throws Exception {
    AtomicInteger sets = new AtomicInteger();
    try (ScriptedServer server = new ScriptedServer(words -> answer(words, sets))) {
      int exitCode = bench(server.port() + LOAD + " --mix get=3,set=1 -P 4 --populate");
      assertThat(exitCode).isZero();
    }
    assertThat(sets).hasValueGreaterThan(500);
    assertThat(out.toString())
        .contains("127.0.0.1:", "redis 7.0.15", "populate", "get", "set", "all")
        .containsPattern("set +500 ")
        .doesNotContain("error:");
    assertThat(err.toString()).contains("populating", "warming up", "measuring");
  }

  @Test
  void aTimelineHasEachOperationInOneOfItsSeconds(@TempDir Path folder) throws Exception {
    Path file = folder.resolve("timeline.csv");
    try (ScriptedServer server = new ScriptedServer(words -> answer(words, new AtomicInteger()))) {
      String load = " --warmup 0 --duration 2500ms --rate 200 --format csv --timeline ";
      assertThat(bench(server.port() + load + file)).isZero();
    }
    List<String> lines = Files.readAllLines(file);
    assertThat(lines.getFirst()).isEqualTo("end_ms,stolen_ms,latency_us,operations");
    List<String[]> rows = lines.stream().skip(1).map(line -> line.split(",", -1)).toList();
    assertThat(rows.stream().map(row -> row[0]).distinct()).hasSizeBetween(2, 4);
    long reported = Long.parseLong(out.toString().lines().toList().getLast().split(",", -1)[4]);
    assertThat(rows.stream().mapToLong(row -> Long.parseLong(row[3])).sum())
        .isBetween(reported / 2, reported); // counting goes on while the last second is written
  }

  @Test
  void comparesTwoServers() throws Exception {
    AtomicInteger sets = new AtomicInteger();
    try (ScriptedServer a = new ScriptedServer(words -> answer(words, sets));
        ScriptedServer b = new ScriptedServer(words -> answer(words, sets))) {
      int exitCode =
          bench(a.port() + " --compare " + b.port() + LOAD + " --rounds 1 --format csv --populate");
      assertThat(exitCode).isZero();
    }
    assertThat(out.toString().lines())
        .anyMatch(line -> line.contains(",throughput,all,op/s,"))
        .anyMatch(line -> line.contains(",p99,get,us,"))
        .anyMatch(line -> line.contains(",populate,all,op/s,"));
  }

  @Test
  void failsWhenRepliesAreErrors() throws Exception {
    try (ScriptedServer server = new ScriptedServer(_ -> "-ERR unwilling\r\n")) {
      assertThat(bench(server.port() + " -n 100 --warmup 0 --format json -q")).isEqualTo(1);
    }
    assertThat(out.toString()).contains("\"ERR unwilling\": 100").contains("\"clean\": false");
    assertThat(err.toString()).isEmpty();
  }

  @Test
  void workloadFillsEachKeyThatItMissesAndChecksTheReplies(@TempDir Path folder) throws Exception {
    Path file = folder.resolve("cache");
    Files.writeString(file, "1 $5|_ GET {key}\nmiss + SET {key} {value:5}\n");
    Map<String, String> cache = new ConcurrentHashMap<>();
    try (ScriptedServer server = new ScriptedServer(words -> answerFrom(cache, words))) {
      String options = server.port() + " -c 2 -P 40 -r 50 -n 2000 --warmup 0 --workload " + file;
      assertThat(bench(options)).isZero();
      assertThat(cache).hasSize(50);

      cache.put("key:000000000007", "short!");
      assertThat(bench(options)).isEqualTo(1);
      assertThat(bench(options + " --command get")).isEqualTo(CommandLine.ExitCode.USAGE);
    }
    assertThat(out.toString()).contains("get#1", "set#2", "expected the reply $5|_, got $6");
  }

  @Test
  void passwordOfTheEnvironmentGoesToAServerThatAsksForOne() throws Exception {
    environmentPassword = "secret";
    AtomicBoolean isLoggedIn = new AtomicBoolean();
    try (ScriptedServer guarded =
        new ScriptedServer(words -> {
          isLoggedIn.compareAndSet(false, words.equals(List.of("AUTH", "secret")));
          boolean isLetIn = isLoggedIn.get() || words.equals(List.of("PING")); // as by a Sentinel
          return isLetIn ? "+OK\r\n" : "-NOAUTH Authentication required.\r\n";
        })) {
      assertThat(bench(guarded.port() + " -n 100 --warmup 0")).isZero();
    }
  }

  @Test
  void passwordOfTheEnvironmentIsKeptFromAServerThatAsksForNone() throws Exception {
    environmentPassword = "secret";
    try (ScriptedServer open = new ScriptedServer(words -> answer(words, new AtomicInteger()))) {
      assertThat(bench(open.port() + " -n 100 --warmup 0")).isZero();
    }
  }

  @Test
  void populatesAndNothingElse() throws Exception {
    AtomicInteger sets = new AtomicInteger();
    try (ScriptedServer server = new ScriptedServer(words -> answer(words, sets))) {
      assertThat(bench("--port " + server.port() + " --populate 123 --populate-only")).isZero();
    }
    assertThat(sets).hasValue(123);
    assertThat(out.toString()).contains("populate").doesNotContain("\nrun");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--connections 0",
        "--threads 0",
        "--pipeline 0",
        "--pipeline 1000000 --value-size 1000",
        "--keys 0",
        "--keys 100000000000 --key-size 10",
        "--value-size -1",
        "--rate -1",
        "--rounds 0",
        "--timeline t.csv --compare 1",
        "--populate=-1",
        "--command get --mix get=1",
        "--mix nonsense=1",
        "--workload no-such-file",
        "--distribution normal",
        "--duration never",
        "--format xml",
        "--user me",
        "--wait -1",
        "7000 --port 7001",
        "--port 0",
        "host:port"
      })
  void refusesOptionsThatMakeNoSense(String options) {
    assertThat(bench(options)).isEqualTo(CommandLine.ExitCode.USAGE);
    assertThat(err.toString()).isNotBlank();
  }

  @Test
  void namesAllCommandsInItsHelp() {
    assertThat(bench("--help")).isZero();
    assertThat(out.toString().replaceAll("\\s+", " ")).contains(NamedCommands.names());
  }

  private int bench(String options) {
    return new CommandLine(new Bench(environmentPassword))
        .setCaseInsensitiveEnumValuesAllowed(true)
        .setOut(new PrintWriter(out, true))
        .setErr(new PrintWriter(err, true))
        .execute(options.strip().split(" +", -1));
  }

  private static String answerFrom(Map<String, String> cache, List<String> words) {
    if (words.getFirst().equals("GET")) {
      String value = cache.get(words.get(1));
      return value == null ? "$-1\r\n" : "$" + value.length() + "\r\n" + value + "\r\n";
    }
    if (words.getFirst().equals("SET")) {
      cache.put(words.get(1), words.get(2));
    }
    return answer(words, new AtomicInteger());
  }

  private static String answer(List<String> words, AtomicInteger sets) {
    return switch (words.getFirst()) {
      case "INFO" -> "$20\r\nredis_version:7.0.15\r\n";
      case "GET" -> "$5\r\nvalue\r\n";
      case "SET" -> {
        sets.incrementAndGet();
        yield "+OK\r\n";
      }
      default -> "-ERR unknown command\r\n";
    };
  }
}

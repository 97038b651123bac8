package io.trivet.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.cli.node.ExitStatus;
import io.trivet.cli.resp.ScriptedServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/// Walks the whole command tree. A new subcommand fails here until it is classified, and is then
/// held to the grammar of its class (ADR-0053).
@Timeout(30)
final class GrammarTest {
  /// The subcommands that connect to a given server, with their arguments. `[]` encloses the
  /// subcommand's own form of the address.
  private static final Map<String, String> REMOTE =
      Map.ofEntries(
          Map.entry("backup", "DIR [--from ADDRESS]"),
          Map.entry("bench", "[ADDRESS]"),
          Map.entry("cluster add-node", "ADDRESS [ADDRESS]"),
          Map.entry("cluster call", "[ADDRESS] ping"),
          Map.entry("cluster cancel", "[ADDRESS]"),
          Map.entry("cluster create", "[ADDRESS] ADDRESS"),
          Map.entry("cluster failover", "[ADDRESS] --shard 1"),
          Map.entry("cluster colocate", "[ADDRESS] app:"),
          Map.entry("cluster rebalance", "[ADDRESS]"),
          Map.entry("cluster recover", "[ADDRESS]"),
          Map.entry("cluster remove-node", "[ADDRESS] n1"),
          Map.entry("cluster replace-node", "[ADDRESS] n1 ADDRESS"),
          Map.entry("cluster reshard", "[ADDRESS] --shards 4"),
          Map.entry("cluster restore", "DIR [ADDRESS] ADDRESS"),
          Map.entry("cluster set-copies", "[ADDRESS] 3"),
          Map.entry("cluster status", "[ADDRESS]"),
          Map.entry("cluster transactions", "[ADDRESS]"),
          Map.entry("cluster upgrade-check", "[ADDRESS]"),
          Map.entry("cluster wait", "[ADDRESS]"),
          Map.entry("doctor", "[ADDRESS]"),
          Map.entry("export", "DIR/out.rdb [--from ADDRESS]"),
          Map.entry("finalize-upgrade", "[ADDRESS]"),
          Map.entry("group failover", "[ADDRESS]"),
          Map.entry("group recover", "[ADDRESS]"),
          Map.entry("group status", "[ADDRESS]"),
          Map.entry("group upgrade-check", "[ADDRESS]"),
          Map.entry("import", "DIR/in.aof --work-dir DIR [--to ADDRESS]"),
          Map.entry("mirror status", "[ADDRESS]"),
          Map.entry("restore", "DIR [--into ADDRESS]"),
          Map.entry("tier discard", "[ADDRESS]"),
          Map.entry("tier forget", "[ADDRESS] --holder 1"),
          Map.entry("tier status", "[ADDRESS]"),
          Map.entry("tier verify", "[ADDRESS]"),
          Map.entry("verify", "[ADDRESS]"));

  /// These connect to two sites, each with its own login.
  private static final Set<String> LINKING =
      Set.of(
          "mirror create",
          "mirror failover",
          "mirror remove",
          "mirror reseed",
          "mirror run",
          "mirror verify");

  /// These act on the processes of a directory, so an address would mean nothing.
  private static final Set<String> LOCAL =
      Set.of("cluster start", "cluster stop", "drill", "group start", "group stop");

  private static final Set<String> OFFLINE =
      Set.of(
          "aot-training",
          "backup list",
          "backup prune",
          "backup verify",
          "completion",
          "help",
          "log show",
          "man-page",
          "server");

  /// These change something or print a stream, and report no state.
  private static final Set<String> WITHOUT_JSON =
      Set.of(
          "aot-training",
          "backup prune",
          "cluster start",
          "cluster stop",
          "completion",
          "drill",
          "export",
          "group start",
          "group stop",
          "help",
          "import",
          "log show",
          "man-page",
          "mirror run",
          "restore",
          "server");

  /// How many of the four forms each subcommand is run in. Successive subcommands take turns,
  /// because every run builds the whole command tree.
  private static final int FORMS = Integer.getInteger("trivet.forms", 1);

  private static final String URL = "redis://ops:ses%40me@127.0.0.1:";

  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  @TempDir private Path folder;

  @Test
  void everySubcommandHasTheFlagsOfItsClass() {
    Map<String, Set<String>> flags = new HashMap<>();
    collect(Main.commandLine(), flags);

    assertThat(flags.keySet())
        .containsExactlyInAnyOrderElementsOf(
            Stream.of(REMOTE.keySet(), LINKING, LOCAL, OFFLINE).flatMap(Set::stream).toList());
    flags.forEach((name, own) -> {
      if (OFFLINE.contains(name)) {
        assertThat(own).as(name).doesNotContain("--user", "--host");
      } else if (LINKING.contains(name)) {
        assertThat(own)
            .as(name)
            .contains(
                "--from",
                "--to",
                "--source-password-file",
                "--source-cacert",
                "-a",
                "--user",
                "--password-file",
                "--tls",
                "--cacert");
      } else {
        assertThat(own)
            .as(name)
            .contains("-a", "--user", "--password-file", "--tls", "--cacert", "--timeout");
      }
      if (REMOTE.containsKey(name)) {
        assertThat(own).as(name).contains("--host", "-p", "-u");
      }
      assertThat(own.contains("--json")).as(name).isNotEqualTo(WITHOUT_JSON.contains(name));
    });
  }

  @ParameterizedTest
  @MethodSource("remote")
  void everyFormLogsInAndNoneShowsThePassword(String name) throws IOException {
    Files.writeString(folder.resolve("in.aof"), "*1\r\n$4\r\nPING\r\n");
    List<List<String>> heard = new CopyOnWriteArrayList<>();
    try (ScriptedServer server =
        new ScriptedServer(words -> {
          heard.add(words);
          return "-WRONGPASS no\r\n";
        })) {
      String own = name + " " + REMOTE.get(name).replaceAll("[\\[\\]]", "");
      String bare = name + " " + REMOTE.get(name).replaceAll("\\[.*]", "");
      List<String> forms =
          List.of(
              own.replace("ADDRESS", URL + server.port()),
              own + " --user ops -a ses@me",
              bare + " -u " + URL + server.port(),
              bare + " -h 127.0.0.1 -p " + server.port() + " --user ops -a ses@me");
      int turn = remote().toList().indexOf(name);
      for (int i = 0; i < FORMS; i++) {
        String form = forms.get((turn + i) % forms.size());
        heard.clear();

        assertThat(run(form.replace("ADDRESS", "127.0.0.1:" + server.port())))
            .as("%s: %s", form, err)
            .isOne();

        if (name.equals("restore")) { // it reads the repository before it connects
          assertThat(err.toString()).contains("no backup");
        } else {
          assertThat(heard) // AUTH is a command of its own, or an option of HELLO
              .as(form)
              .anySatisfy(words -> assertThat(words).containsSequence("AUTH", "ops", "ses@me"));
        }
      }
    }
    assertThat(out + "\n" + err).doesNotContain("ses@me", "ses%40me");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "doctor redis://:sesame@127.0.0.1:1 -p 1",
        "cluster status redis://:sesame@127.0.0.1:1 redis://:sesame@127.0.0.1:1",
        "cluster status redis://:sesame@127.0.0.1:1/3",
        "cluster status ops:sesame@127.0.0.1:1",
        "cluster colocate redis://:sesame@127.0.0.1:1 app: -p 1",
        "cluster colocate 127.0.0.1:1 app: -p 1",
        "cluster colocate redis://:sesame@127.0.0.1:1 app: --remove -p 1",
        "cluster status -h redis://:sesame@127.0.0.1",
        "cluster status -p redis://:sesame@127.0.0.1",
        "cluster status -u redis://:sesame@127.0.0.1:1 -p 1",
        "cluster status 127.0.0.1:1 --pass sesame",
        "cluster status 127.0.0.1:1 --timeout soon -a sesame",
        "backup list DIR -a sesame",
        "backup list DIR -asesame",
        "backup list DIR --password=sesame",
        "bench http://:sesame@127.0.0.1:1",
        "redis://sesame@127.0.0.1:1"
      })
  void usageErrorShowsNoPassword(String line) {
    assertThat(run(line)).as(err.toString()).isEqualTo(2);
    assertThat(out + "\n" + err).doesNotContain("sesame");
  }

  @Test
  void urlInPlaceOfAFileShowsNoPassword() {
    assertThat(run("log show redis://:sesame@127.0.0.1:1")).isOne();
    assertThat(err.toString()).contains("***@127.0.0.1").doesNotContain("sesame");
  }

  @ParameterizedTest
  @ValueSource(strings = {"bogus --help", "--help bogus", "bogus -V", "cluster bogus --help"})
  void helpOfAnUnknownSubcommandIsAUsageError(String line) {
    assertThat(run(line)).isEqualTo(2);
    assertThat(err.toString()).contains("bogus");
    assertThat(out.toString()).isEmpty();
  }

  /// Without the flag, the wait would be as long as this test's timeout.
  @Test
  void timeoutEndsTheWaitForASilentServer() throws IOException {
    Files.writeString(folder.resolve("in.aof"), "*1\r\n$4\r\nPING\r\n");
    try (ServerSocket silent = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
      String line = "import DIR/in.aof --work-dir DIR --timeout 1 -p " + silent.getLocalPort();

      assertThat(run(line)).isOne();
    }
    assertThat(err.toString()).contains("timed out");
  }

  @Test
  void helpAndReferenceShowTheSameExitCodes() throws IOException {
    String page =
        Files.readString(Path.of("").toAbsolutePath().resolveSibling("docs/reference/errors.md"));
    assertThat(run("--help")).isZero();

    for (ExitStatus status : ExitStatus.values()) {
      assertThat(page).contains("| %d | %s |".formatted(status.code(), status.meaning()));
      assertThat(out.toString().replaceAll("\\s+", " "))
          .contains(status.code() + " " + status.meaning());
    }
  }

  private static Stream<String> remote() {
    return REMOTE.keySet().stream().sorted();
  }

  private static void collect(CommandLine parent, Map<String, Set<String>> flags) {
    for (CommandLine command : parent.getSubcommands().values()) {
      CommandSpec spec = command.getCommandSpec();
      if (spec.userObject() instanceof Callable<?> || spec.userObject() instanceof Runnable) {
        flags.put(spec.qualifiedName().substring("kv ".length()), spec.optionsMap().keySet());
      }
      collect(command, flags);
    }
  }

  private int run(String line) {
    return Main.commandLine()
        .setOut(new PrintWriter(out, true))
        .setErr(new PrintWriter(err, true))
        .execute(line.replace("DIR", folder.toString()).split(" +"));
  }
}

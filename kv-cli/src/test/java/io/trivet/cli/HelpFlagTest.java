package io.trivet.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.cli.resp.ScriptedServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/// `-h HOST -p PORT` names the server, and help never passes for a job that was done.
@Timeout(30)
final class HelpFlagTest {
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();
  @TempDir private Path folder;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "backup DIR",
        "export DIR/out.rdb",
        "import DIR/in.aof --work-dir DIR --patience 0",
        "doctor",
        "verify",
        "bench",
        "group status",
        "group failover",
        "group upgrade-check",
        "cluster status",
        "cluster upgrade-check",
        "cluster create PEER"
      })
  void hostAndPortNameTheServer(String command) throws IOException {
    Files.writeString(folder.resolve("in.aof"), "*1\r\n$4\r\nPING\r\n");
    AtomicInteger requests = new AtomicInteger();
    try (ScriptedServer peer = new ScriptedServer(_ -> "-NOAUTH no\r\n");
        ScriptedServer server =
            new ScriptedServer(_ -> "-NOAUTH request " + requests.incrementAndGet() + "\r\n")) {
      String line = command.replace("PEER", "127.0.0.1:" + peer.port());
      assertThat(run(line + " -h 127.0.0.1 -p " + server.port())).as(err.toString()).isOne();
    }
    assertThat(requests.get()).as(err.toString()).isPositive();
    assertThat(out.toString()).doesNotContain("Usage:");
  }

  @Test
  void benchWithoutTheRequiredPasswordMeasuresNothing() throws IOException {
    try (ScriptedServer server = new ScriptedServer(_ -> "-NOAUTH Authentication required.\r\n")) {
      assertThat(run("bench -h 127.0.0.1 -p " + server.port())).isOne();
    }
    assertThat(err.toString()).contains("NOAUTH").doesNotContain("warming up");
    assertThat(out.toString()).isEmpty();
  }

  @Test
  void restoreTakesThemInPlaceOfInto() {
    assertThat(run("restore DIR -h 127.0.0.1 -p 1")).isOne();
    assertThat(err.toString()).contains("no backup");
  }

  @Test
  void flagAloneIsHelpInEveryCommand() {
    CommandLine root = Main.commandLine();
    List<CommandLine> commands = new ArrayList<>(List.of(root));
    for (int i = 0; i < commands.size(); i++) {
      CommandSpec command = commands.get(i).getCommandSpec();
      commands.addAll(command.subcommands().values());
      if (command.findOption("-h") != null) {
        out.getBuffer().setLength(0);
        assertThat(run(root, (command.qualifiedName() + " -h").substring("kv ".length()))).isZero();
        assertThat(out.toString()).contains("Usage: " + command.qualifiedName());
      }
    }
    assertThat(commands).hasSizeGreaterThan(10);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "backup DIR -h",
        "backup DIR -h -p 1",
        "backup DIR -h127.0.0.1 -p 1",
        "backup DIR -p 1 -V",
        "-h 127.0.0.1 -p 1 backup DIR",
        "cluster -h 127.0.0.1 status",
        "cluster stop --dir DIR -h 127.0.0.1",
        "drill --dir DIR -h 127.0.0.1",
        "backup prune DIR --keep 1 -h 127.0.0.1",
        "backup DIR --from 127.0.0.1:1 -p 2",
        "backup DIR -h 127.0.0.1:1",
        "backup DIR -p 70000",
        "restore DIR --dir DIR -p 1",
        "export DIR/out.rdb --dir DIR -p 1",
        "import DIR/dump.rdb --dir DIR -p 1",
        "doctor DIR -p 1",
        "bench 1 -p 2",
        "group status --dir DIR -p 1",
        "cluster status --dir DIR -p 1"
      })
  void anythingAmbiguousIsAUsageError(String line) {
    assertThat(run(line)).as(err.toString()).isEqualTo(2);
    assertThat(out.toString()).isEmpty();
    assertThat(folder).isEmptyDirectory();
  }

  @Test
  void longFlagIsHelpAnywhere() {
    assertThat(run("backup DIR -h 127.0.0.1 -p 1 --help")).isZero();
    assertThat(out.toString()).contains("Usage: kv backup", "-h HOST");
  }

  private int run(String line) {
    return run(Main.commandLine(), line);
  }

  private int run(CommandLine root, String line) {
    return root.setOut(new PrintWriter(out, true))
        .setErr(new PrintWriter(err, true))
        .execute(line.replace("DIR", folder.toString()).split(" "));
  }
}

package io.trivet.cli.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.cli.node.LocalNode;
import io.trivet.cli.node.LoginOptions;
import io.trivet.cli.resp.ScriptedServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

@Tag("servers")
final class GroupStartTest {
  private static final String SERVES = "member_role:primary\r\nprimary_serves:1\r\nepoch:1\r\n";

  /// A script that was written for a released version may name any.
  @Test
  void otherBasePortThanThatOfTheFilesIsPassedOverWithAWarning(@TempDir Path folder)
      throws IOException {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    try (ScriptedServer primary =
        new ScriptedServer(_ -> "$" + SERVES.length() + "\r\n" + SERVES + "\r\n")) {
      Files.writeString(
          LocalNode.configFile(folder, "n1"),
          "no-such-directive yes\ngroup-member n1 data 127.0.0.1:%d 127.0.0.1:17001\n"
              .formatted(primary.port()));
      new CommandLine(new GroupStart())
          .setOut(new PrintWriter(out, true))
          .setErr(new PrintWriter(err, true))
          .execute("--dir", folder.toString(), "--base-port", "1");
      awaitEnd(folder);
      assertThat(out.toString()).contains("n1  started", "n1 is primary");
      assertThat(err.toString())
          .startsWith("kv: warning: --base-port 1 is ignored")
          .contains("has " + primary.port(), "another --dir");
    }
  }

  @Test
  void memberThatCannotStartIsToldOfThoughAPrimaryServes(@TempDir Path folder) throws IOException {
    StringWriter printed = new StringWriter();
    PrintWriter out = new PrintWriter(printed, true);
    try (ScriptedServer primary =
            new ScriptedServer(_ -> "$" + SERVES.length() + "\r\n" + SERVES + "\r\n");
        ScriptedServer others = new ScriptedServer(_ -> "-ERR no\r\n")) {
      List<String> lines =
          List.of(
              "no-such-directive yes",
              "group-member n1 data 127.0.0.1:" + primary.port() + " 127.0.0.1:17001",
              "group-member n2 data 127.0.0.1:" + others.port() + " 127.0.0.1:17002",
              "group-member n3 voter 127.0.0.1:" + others.port() + " 127.0.0.1:17003");
      for (String id : List.of("n1", "n2", "n3")) {
        Files.write(LocalNode.configFile(folder, id), lines);
      }
      CommandLine start = new CommandLine(new GroupStart()).setOut(out).setErr(out);
      int exitCode = start.execute("--dir", folder.toString(), "--wait", "120");
      awaitEnd(folder);
      assertThat(exitCode).isEqualTo(1);
      assertThat(printed.toString()).contains("has exited", "no-such-directive");
    }
  }

  private static void awaitEnd(Path folder) throws IOException {
    for (LocalNode node : LocalGroup.open(folder, new LoginOptions()).nodes().all()) {
      ProcessHandle process = node.process();
      if (process != null) {
        process.onExit().join();
      }
    }
  }
}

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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

final class GroupStartTest {
  private static final String SERVES = "member_role:primary\r\nprimary_serves:1\r\nepoch:1\r\n";

  @Test
  void otherBasePortThanThatOfTheFilesIsRefused(@TempDir Path folder) throws IOException {
    Files.writeString(
        LocalNode.configFile(folder, "n1"),
        "no-such-directive yes\ngroup-member n1 data 127.0.0.1:24701 127.0.0.1:34701\n");
    StringWriter printed = new StringWriter();
    CommandLine start = new CommandLine(new GroupStart()).setErr(new PrintWriter(printed, true));
    assertThat(start.execute("--dir", folder.toString(), "--base-port", "24801", "--wait", "0"))
        .isEqualTo(1);
    assertThat(printed.toString()).contains("has --base-port 24701", "another --dir");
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
      for (LocalNode node : LocalGroup.open(folder, new LoginOptions()).nodes().all()) {
        ProcessHandle process = node.process();
        if (process != null) {
          process.onExit().join();
        }
      }
      assertThat(exitCode).isEqualTo(1);
      assertThat(printed.toString()).contains("has ended", "no-such-directive");
    }
  }
}

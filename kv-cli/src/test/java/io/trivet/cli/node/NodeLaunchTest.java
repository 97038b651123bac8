package io.trivet.cli.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// How the processes of local nodes start.
final class NodeLaunchTest {
  private final NodeLaunch launch = new NodeLaunch();
  @TempDir private Path directory;

  @Test
  void nodesShareANewSessionAndGetTheirOwnCommands() throws IOException {
    String script = "echo \"$*\"; echo $$; cut -d' ' -f6 /proc/$$/stat";
    launch.add(List.of("sh", "-c", script, "sh", "it's $1.conf"), file("1 log"), file("1 pid"));
    launch.add(
        List.of("sh", "-c", script, "sh", "-Xmx32m", "2.conf"), file("2 log"), file("2 pid"));

    launch.start();

    List<String> first = log("1 log");
    String session = first.getLast();
    assertThat(first).containsExactly("it's $1.conf", text("1 pid"), session);
    assertThat(log("2 log")).containsExactly("-Xmx32m 2.conf", text("2 pid"), session);
    assertThat(session).isNotEqualTo(text("/proc/self/stat").split(" ", -1)[5]);
  }

  @Test
  void aPidFileThatCannotBeWrittenIsReported() throws IOException {
    launch.add(List.of("true"), file("log"), file("missing/pid"));

    assertThatIOException().isThrownBy(launch::start).withMessageContaining("missing/pid");
  }

  @Test
  void aNodeInheritsTheUsersOptionsButNotThoseOfTheCommand() {
    assertThat(NodeLaunch.inherited(List.of("-A", "-B", "-C", "-Dtrivet.toolOptions=-B,-C", "-C")))
        .containsExactly("-A", "-C");
  }

  private Path file(String name) {
    return directory.resolve(name);
  }

  private String text(String name) throws IOException {
    return Files.readString(file(name)).strip();
  }

  private List<String> log(String name) throws IOException {
    return Polling.await(() -> Files.readAllLines(file(name)), lines -> lines.size() == 3, 30_000);
  }
}

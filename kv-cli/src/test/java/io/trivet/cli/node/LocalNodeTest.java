package io.trivet.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.ConfiguredDir;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A node is found by its configuration file, whoever started it.
final class LocalNodeTest {
  @TempDir Path folder;

  private LocalNode node;
  private Process process;

  @BeforeEach
  void makeFiles() throws IOException {
    Files.createDirectories(folder.resolve("n1"));
    Files.createFile(folder.resolve("n1.conf"));
    Files.createFile(folder.resolve("n2.conf"));
    node = new LocalNode(folder, "n1", List.of());
  }

  @Test
  void withoutProcOnlyAServerWithItsFileIsTheNode() {
    Path file = folder.resolve("n1.conf");
    assertThat(node.isOurs("java -cp x io.trivet.cli.Main server " + file)).isTrue();
    assertThat(node.isOurs("java -cp x io.trivet.cli.Main server " + file + ".old")).isFalse();
    assertThat(node.isOurs("java -cp x io.trivet.cli.Main doctor " + file)).isFalse();
    assertThat(node.isOurs("vi " + file)).isFalse();
  }

  @AfterEach
  void end() {
    if (process != null) {
      process.destroyForcibly();
    }
  }

  @Test
  void aDataDirectoryMayContainQuotesAndBackslashes() throws IOException {
    Path data = folder.resolve("a \"b\\n");
    Path file = Files.writeString(folder.resolve("n1.conf"), LocalNodes.dirLine(data) + "\n");

    assertThat(ConfiguredDir.of(file)).isEqualTo(data);
  }

  @Test
  void nobodyRuns() throws IOException {
    assertThat(node.process()).isNull();
  }

  @Test
  void thatWhichAnOperatorStartedIsFound() throws IOException {
    run("io.trivet.cli.Main", "server", "n1.conf");
    assertThat(node.process()).isEqualTo(process.toHandle());
    assertThat(node.start()).isFalse();
    assertThat(Objects.requireNonNull(node.stop()).pid()).isEqualTo(process.pid());
  }

  @Test
  void neitherAnotherNodeNorAnotherProgramIsTaken() throws IOException {
    run("io.trivet.cli.Main", "server", "n2.conf");
    Files.writeString(folder.resolve("n1/kv.pid"), process.pid() + "\n");
    assertThat(node.process()).isNull();
    end();
    run("editor", "n1.conf");
    assertThat(node.process()).isNull();
  }

  /// A process with these words at the end of its command line, which starts in the nodes' folder.
  private void run(String... words) throws IOException {
    List<String> command = new ArrayList<>(List.of("/bin/sh", "-c", "sleep 60; :"));
    command.addAll(List.of(words));
    process = new ProcessBuilder(command).directory(folder.toFile()).start();
  }
}

package io.trivet.server.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.config.Config;
import io.trivet.server.config.ConfigException;
import io.trivet.server.config.ConfigLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What a service manager hears, and the file with the process's id.
final class SupervisionTest {
  @TempDir Path folder;

  @Test
  void systemdHearsWhenClientsAreServedAndWhenTheProcessEnds() throws Throwable {
    String path = folder.resolve("notify").toString();
    String name = "trivet-" + ProcessHandle.current().pid();
    hears(path + "\0", path, "systemd");
    hears("\0" + name, "@" + name, "auto");
  }

  private static void hears(String bound, String told, String supervisor) throws Throwable {
    try (NotifySocket socket = NotifySocket.at(bound)) {
      Supervision supervision = Supervision.of(config("--supervised", supervisor), told);
      supervision.starting();
      Supervision.of(config("--supervised", supervisor), told).stopping(); // a start that failed
      assertThat(socket.next()).isEqualTo("STATUS=Recovering the data");
      assertThat(socket.next()).isEmpty();
      supervision.serving();
      supervision.ready("Ready to accept connections");
      assertThat(socket.next()).isEqualTo("READY=1\nSTATUS=Ready to accept connections");
      supervision.stopping();
      assertThat(socket.next()).startsWith("STOPPING=1\n");
      supervision.alive("late");
      Supervision.of(config("--supervised", "no"), told).starting();
      assertThat(socket.next()).isEmpty();
    }
  }

  @Test
  void nobodyWhoListensStopsNothing() throws ConfigException {
    for (String gone : List.of(folder.resolve("gone").toString(), "@gone", "", "x".repeat(200))) {
      Supervision.of(config("--supervised", "systemd"), gone).starting();
    }
    Supervision.of(config("--supervised", "systemd"), null).starting();
  }

  @Test
  void theFileHoldsTheProcessWhileItServes() throws Exception {
    Path file = Files.writeString(folder.resolve("kv ä.pid"), "1\n");
    Files.setLastModifiedTime(file, FileTime.fromMillis(0)); // of an earlier boot
    Supervision supervision = Supervision.of(config("--pidfile", file.toString()), null);
    supervision.starting();
    supervision.stopped();
    assertThat(file).hasContent("1"); // that of another server, beside which the start failed
    supervision.serving();
    assertThat(file).hasContent("" + ProcessHandle.current().pid());
    supervision.stopped();
    assertThat(file).doesNotExist();
  }

  @Test
  void theFileOfAProcessThatRunsIsLeftToIt() throws Exception {
    Process other = new ProcessBuilder("cat").start();
    Path file = Files.writeString(folder.resolve("redis.pid"), other.pid() + "\n");
    Supervision supervision = Supervision.of(config("--pidfile", file.toString()), null);
    try {
      supervision.serving();
      supervision.stopped();
      assertThat(file).hasContent("" + other.pid());
    } finally {
      other.destroyForcibly().waitFor();
    }
    supervision.serving();
    assertThat(file).hasContent("" + ProcessHandle.current().pid());
  }

  private static Config config(String... words) throws ConfigException {
    return ConfigLoader.load(null, List.of(words));
  }
}

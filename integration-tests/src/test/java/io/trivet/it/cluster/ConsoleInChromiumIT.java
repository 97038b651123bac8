package io.trivet.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.it.process.KvCommand;
import io.trivet.raft.peer.PortLease;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The console of a cluster, as an operator uses it. What is clicked and expected is in
/// `clients/console.js`.
@Tag("browser")
@Timeout(300)
final class ConsoleInChromiumIT {
  @AutoClose private static final PortLease LEASE = PortLease.block();
  @TempDir Path folder;

  @Test
  void showsTheClusterAndDoesWhatIsClicked() throws IOException {
    int port = LEASE.first();
    Path backups = folder.resolve("backups");
    KvCluster cluster = new KvCluster(folder.resolve("cluster"));
    try {
      KvCommand start =
          cluster.kv(
              "start",
              "--base-port=" + port,
              "--set=group-promise-ms=3000",
              "--set=backup-to=" + backups,
              "--wait=120");
      assertThat(start.exitCode()).as(start.output()).isZero();
      Process browser =
          new ProcessBuilder(
                  Path.of("clients", "run").toAbsolutePath().toString(),
                  "node",
                  "console.js",
                  "" + port)
              .redirectErrorStream(true)
              .start();
      String output = new String(browser.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      assertThat(browser.onExit().join().exitValue()).as(output).isZero();
      assertThat(backups).isNotEmptyDirectory();
    } finally {
      cluster.stop();
    }
  }
}

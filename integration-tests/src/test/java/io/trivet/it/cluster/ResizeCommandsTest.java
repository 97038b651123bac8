package io.trivet.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.cli.cluster.Cluster;
import io.trivet.cli.cluster.Verify;
import io.trivet.it.group.Patience;
import io.trivet.it.process.FreePort;
import io.trivet.it.process.KvCall;
import io.trivet.it.process.KvCommand;
import io.trivet.it.process.NodeProcess;
import io.trivet.it.process.ServerProcess;
import io.trivet.it.wire.Wire;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Takes a cluster with a password through each command that changes it. In a command line, `@N` is
/// the address of node N.
@Tag("servers")
final class ResizeCommandsTest {
  private static final int NODES = 5;
  private static final int KEYS = 200;
  private static final int HEAP_MB = 256;
  private static final String PASSWORD = "sesame";
  private static final Pattern NODE = Pattern.compile("@(\\d)");

  private final int basePort = FreePort.any() - 10_000;
  private final List<ServerProcess> processes = new ArrayList<>();

  @TempDir Path folder;

  @AfterEach
  void stop() {
    processes.forEach(ServerProcess::close);
  }

  @Test
  void eachCommandDoesItsJobAndNoKeyIsLost() throws IOException {
    startNodes();
    done("create @1 @2 @3 --shards 2 --copies 1 --yes");
    try (Wire wire = connect(3)) {
      for (int i = 0; i < KEYS; i++) {
        assertThat(wire.call("SET", "key" + i, "value" + i).text()).isEqualTo("OK");
      }
    }

    KvCommand verify = KvCall.run(new Verify(), "127.0.0.1:" + port(1), "-a", PASSWORD);
    assertThat(verify.output()).contains("shard 1: nothing to compare", "2 with one copy");
    assertThat(verify.exitCode()).isZero();

    assertThat(kv("remove-node @1 n3 --yes").output()).contains("Add a node first");
    done("set-copies @1 2 --yes");
    assertThat(status(1)).contains("2 of 2 standbys in sync");
    assertThat(done("reshard @1 --shards 4 --dry-run")).contains("split at slot");
    done("reshard @1 --shards 3 --yes");
    done("reshard @1 --shard 3 --yes");
    assertThat(status(1)).contains("4 of 4 standbys in sync");

    done("add-node @4 @1 --yes");
    assertThat(done("rebalance @1 --dry-run")).contains("to n4");
    cancelARebalance();
    done("rebalance @1 --yes");
    assertThat(done("wait @4")).contains("Done: rebalance");
    assertThat(status(4)).contains("n4 127.0.0.1:");

    done("remove-node @1 n1 --yes");
    processes.get(1).kill();
    done("replace-node @3 n2 @5 --yes");
    assertThat(status(5)).contains("4 of 4 standbys in sync").doesNotContain("n1 ", "n2 ");
    try (Wire wire = connect(5)) {
      for (int i = 0; i < KEYS; i++) {
        assertThat(wire.call("GET", "key" + i).text()).isEqualTo("value" + i);
      }
    }
  }

  /// The rebalance needs n4, so it cannot end while that is down.
  private void cancelARebalance() {
    KvCommand started = kv("rebalance @1 --yes --timeout 0");
    processes.get(3).kill();
    assertThat(started.output()).contains("The cluster continues");
    assertThat(started.exitCode()).isOne();
    assertThat(kv("status @1").output()).contains("running rebalance");

    KvCommand cancel = kv("cancel @1 --yes --timeout 5");
    assertThat(cancel.output()).contains("The operation is cancelled");
    start(4);
    assertThat(kv("wait @1").output()).contains("Cancelled: rebalance");
    Patience.until(
        () -> kv("rebalance @1 --dry-run").output() + logs(),
        () -> kv("rebalance @1 --dry-run").output().contains("to n4"));
  }

  private void startNodes() {
    for (int node = 1; node <= NODES; node++) {
      List<String> command = NodeProcess.command(HEAP_MB);
      command.addAll(
          List.of("--cluster-enabled=yes", "--node-id=n" + node, "--port=" + port(node)));
      command.addAll(List.of("--dir=" + folder.resolve("n" + node), "--metrics-port=0"));
      command.addAll(List.of("--group-promise-ms=1500", "--wal-segment-size=1mb"));
      command.add("--requirepass=" + PASSWORD);
      processes.add(
          new ServerProcess("n" + node, command, port(node), folder.resolve(node + ".log")));
      start(node);
    }
  }

  private void start(int node) {
    processes.get(node - 1).launch();
    Patience.until(
        this::logs,
        () -> {
          try (Wire wire = connect(node)) {
            return wire.call("PING").text().equals("PONG");
          }
        });
  }

  /// The status, once it reports no problem.
  private String status(int node) {
    String line = "status @" + node;
    Patience.until(() -> kv(line).output() + logs(), () -> kv(line).exitCode() == 0);
    return kv(line).output();
  }

  private String done(String line) {
    KvCommand command = kv(line + " --timeout 180");
    assertThat(command.exitCode()).as("%s: %s%s", line, command.output(), logs()).isZero();
    return command.output();
  }

  private KvCommand kv(String line) {
    String addressed =
        NODE.matcher(line).replaceAll(node -> "127.0.0.1:" + port(Integer.parseInt(node.group(1))));
    return KvCall.run(new Cluster(), (addressed + " -a " + PASSWORD).split(" "));
  }

  private Wire connect(int node) throws IOException {
    Wire wire = Wire.connect(port(node));
    wire.call("AUTH", PASSWORD);
    return wire;
  }

  private int port(int node) {
    return basePort + 20 * node;
  }

  private String logs() {
    return processes.stream().map(ServerProcess::log).collect(Collectors.joining("\n", "\n", ""));
  }
}

package io.trivet.it.manual;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static java.nio.file.StandardOpenOption.APPEND;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.cli.cluster.Cluster;
import io.trivet.it.group.Patience;
import io.trivet.it.process.Folder;
import io.trivet.it.process.KvCall;
import io.trivet.it.process.KvCommand;
import io.trivet.it.wire.Wire;
import io.trivet.it.wire.WireReply;
import io.trivet.raft.peer.PortLease;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Follows the quickstart, and between its steps puts its cluster into the state of each runbook.
///
/// The keys b, c and a are in the shards 1, 2 and 3, whose copies are on the nodes 1 and 2, 2 and
/// 3, and 3 and 1. A full disk needs root, so `DiskFullRunbookIT` runs that runbook.
/// `NodeMirrorTest` runs the one for a lost site.
@Tag("servers")
final class RunbooksTest {
  @AutoClose private static final PortLease LEASE = PortLease.block();
  private static final List<Integer> NODES = List.of(1, 2, 3);
  private static final int WARNINGS_ONLY = 3;

  /// The quickstart's MGET, as redis-cli prints it to a file.
  private static final String VALUES = "1\n2\n3\n";

  @TempDir Path directory;
  private final Set<CodeBlock> remaining =
      EnumSet.complementOf(EnumSet.range(CodeBlock.SITE_REPORT, CodeBlock.DISK_FULL));
  private final SoftAssertions softly = new SoftAssertions();
  private Terminal terminal;

  @BeforeEach
  void openTerminal() throws IOException {
    terminal = new Terminal(directory, LEASE.first());
  }

  @AfterEach
  void killNodes() throws IOException {
    for (int node : NODES) {
      if (Files.exists(home(node).resolve("kv.pid"))) {
        kill(node);
      }
    }
  }

  @Test
  void commandsWorkAsWritten() throws IOException {
    startTheQuickstart();
    replaceTheDeadNode();
    troubleshoot();
    repairCorruption();
    forceAFailover();
    resumeAfterAPowerLoss();
    recoverLostQuorums();
    finishTheQuickstart();
    followTheReadme();

    softly.assertThat(remaining).as("blocks that were not run").isEmpty();
    softly.assertAll();
  }

  private void startTheQuickstart() throws IOException {
    expect(run(1, CodeBlock.QUICKSTART_WRITE), "serve all slots", "\nOK\n");
    expect(run(1, CodeBlock.QUICKSTART_KILL), VALUES);

    String command = CodeBlock.QUICKSTART_KILL.inlineCommand("./kv cluster status");
    String status = run(1, command, 1).replaceAll(" +", " ");
    for (String row :
        terminal.localize(1, take(CodeBlock.QUICKSTART_STATUS_OUTPUT)).lines().toList()) {
      // Without the last two columns of a shard, which depend on timing.
      expect(status, row.replaceAll(" +", " ").replaceFirst(" (yes|no) .*", ""));
    }
  }

  private void replaceTheDeadNode() throws IOException {
    addSeeds();
    expect(run(1, CodeBlock.REPLACE_STATUS, 1), "16384 of 16384 slots served");
    run(2, CodeBlock.REPLACE_MOVE);
    assertThat(data(2)).doesNotExist();
    run(2, CodeBlock.REPLACE_START);
    run(1, CodeBlock.REPLACE_WAIT);
    assertThat(values()).containsExactly("1", "2", "3");
  }

  /// The runbooks assume the configuration of the systemd cluster, which has seeds.
  private void addSeeds() throws IOException {
    StringBuilder seeds = new StringBuilder("cluster-seeds");
    for (int node : NODES) {
      Files.readAllLines(configuration(node)).stream()
          .filter(line -> line.startsWith("cluster-port "))
          .forEach(line -> seeds.append(line.replace("cluster-port ", " 127.0.0.1:")));
    }
    for (int node : NODES) {
      Files.writeString(configuration(node), seeds + "\n", APPEND);
    }
  }

  private void troubleshoot() throws IOException {
    Terminal.Result doctor = terminal.run(1, take(CodeBlock.DOCTOR));
    softly.assertThat(doctor.failures()).as("%s", doctor.output()).isSubsetOf(WARNINGS_ONLY);
    expect(run(1, CodeBlock.DOCTOR.inlineCommand("kv cluster call")), "OK");
  }

  private void repairCorruption() throws IOException {
    kill(2);
    for (Path manifest : files(data(2).resolve("shard-1"), "MANIFEST-")) {
      byte[] garbage = new byte[(int) Files.size(manifest)];
      Arrays.fill(garbage, (byte) 'x');
      Files.write(manifest, garbage);
    }
    start(2);
    awaitLog(2, "corrupt data cannot be opened");

    run(1, CodeBlock.CORRUPTION_WAIT);
    softly.assertThat(data(2).resolve("shard-1/corrupt")).isDirectory();
    run(1, CodeBlock.CORRUPTION_VERIFY);
  }

  private void forceAFailover() throws IOException {
    kill(2);
    served(1, "SET", "b", "only on n1");
    kill(1);
    start(2);
    awaitStatus(2, "shard 1: no copy serves: the in-sync copy on n1");

    expect(
        run(2, CodeBlock.FORCE_REPORT, 1),
        "last_frame_epoch",
        "kept_sequence",
        "floor_sequence",
        "primary_committed_sequence",
        "primary_silent_ms",
        "Nothing has changed");
    run(2, CodeBlock.FORCE_PROMOTE);
    awaitLog(2, "epoch forced by an operator");
    start(1);
    Patience.until(() -> status(2).output(), () -> status(2).exitCode() == 0);
    assertThat(values()).containsExactly("1", "2", "3");

    String file =
        files(data(1).resolve("shard-1/wal"), "diverged-").getFirst().getFileName().toString();
    expect(
        run(1, take(CodeBlock.LOST_WRITES).replaceFirst("diverged-\\d+\\.wal", file)),
        "only on n1");
  }

  /// The third machine does not come back, so shard 1 resumes and the others wait.
  private void resumeAfterAPowerLoss() throws IOException {
    run(1, "for NODE in n1 n2 n3; do systemctl kill -s KILL trivet & done; wait");
    // A new boot id needs root. A copy that finds this file replaced distrusts its WAL as well.
    for (Path mark : files(directory.resolve("kv-cluster"), "log-end")) {
      Files.move(Files.copy(mark, mark.resolveSibling("copy")), mark, REPLACE_EXISTING);
    }
    start(1);
    start(2);
    awaitLog(1, "resumed automatically");
    awaitStatus(1, "is not back");

    expect(run(1, CodeBlock.POWER_STATUS, 1), "is not back");
    expect(run(1, CodeBlock.POWER_JOURNAL), "may be lost");
    expect(run(1, CodeBlock.POWER_RECOVER), "loss:", "Recovered");
    assertThat(values()).containsExactly("1", "2", "3");
  }

  /// Only the second machine keeps its disk, on which shard 3 has no copy.
  private void recoverLostQuorums() throws IOException {
    kill(1);
    for (int node : List.of(1, 3)) {
      Folder.remove(data(node));
      start(node);
    }
    awaitLog(1, "received the cluster map");
    awaitLog(3, "received the cluster map");

    expect(run(2, CodeBlock.QUORUM_RECOVER), "loss:", "quorum rebuilt");
    run(2, CodeBlock.QUORUM_WAIT);
    assertThat(values()).containsExactly(WireReply.NONE, "2", "3");
  }

  private void finishTheQuickstart() throws IOException {
    kill(2);
    String output = run(1, CodeBlock.QUICKSTART_DRILL).replaceAll(" +", " ");
    expect(output, "round 2", "acknowledged writes lost 0");

    Process shell = terminal.start(1, take(CodeBlock.QUICKSTART_SINGLE_NODE));
    try {
      served(1, "SET", "a", "1");
      softly.assertThat(directory.resolve("data")).isDirectory();
    } finally {
      List<ProcessHandle> processes = new ArrayList<>(shell.descendants().toList());
      processes.add(shell.toHandle());
      processes.forEach(ProcessHandle::destroyForcibly);
      processes.forEach(process -> process.onExit().join());
    }
  }

  private void followTheReadme() throws IOException {
    Folder.remove(directory.resolve("kv-cluster"));
    expect(run(1, CodeBlock.README), "\nOK\n" + VALUES);
  }

  private String take(CodeBlock block) {
    remaining.remove(block);
    return block.text();
  }

  private String run(int node, CodeBlock block, Integer... failures) throws IOException {
    return run(node, take(block), failures);
  }

  /// Returns the output of commands, of which exactly those fail that have an exit code here.
  private String run(int node, String commands, Integer... failures) throws IOException {
    Terminal.Result result = terminal.run(node, commands);
    assertThat(result.failures()).as("%s", terminal.transcript()).isEqualTo(List.of(failures));
    return result.output();
  }

  private void expect(String output, String... parts) {
    softly.assertThat(output).contains(parts);
  }

  private void start(int node) throws IOException {
    run(node, "systemctl start trivet");
  }

  private void kill(int node) throws IOException {
    run(node, "systemctl kill -s KILL trivet");
  }

  private void awaitLog(int node, String text) {
    Patience.until(
        () -> "n" + node + " logs " + text + terminal.transcript(),
        () -> Files.readString(home(node).resolve("kv.log")).contains(text));
  }

  private void awaitStatus(int node, String text) {
    Patience.until(() -> status(node).output(), () -> status(node).output().contains(text));
  }

  private KvCommand status(int node) {
    return KvCall.run(new Cluster(), "status", "127.0.0.1:" + terminal.port(node));
  }

  private List<String> values() {
    return served(2, "MGET", "a", "b", "c").children().stream().map(WireReply::text).toList();
  }

  /// Repeats a request until its reply is no error.
  private WireReply served(int node, String... request) {
    List<WireReply> last = new ArrayList<>();
    Patience.until(
        () -> request[0] + " is served: " + last + terminal.transcript(),
        () -> {
          try (Wire wire = Wire.connect(terminal.port(node))) {
            last.clear();
            last.add(wire.call(request));
            return !last.getFirst().isError();
          }
        });
    return last.getFirst();
  }

  private static List<Path> files(Path below, String prefix) throws IOException {
    try (Stream<Path> all = Files.walk(below)) {
      List<Path> found =
          all.filter(file -> file.getFileName().toString().startsWith(prefix)).toList();
      assertThat(found).as("%s* in %s", prefix, below).isNotEmpty();
      return found;
    }
  }

  private Path home(int node) {
    return directory.resolve("kv-cluster/n" + node);
  }

  private Path data(int node) {
    return home(node).resolve("data");
  }

  private Path configuration(int node) {
    return directory.resolve("kv-cluster/n" + node + ".conf");
  }
}

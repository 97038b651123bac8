package io.trivet.it.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.cli.cluster.Cluster;
import io.trivet.it.group.Patience;
import io.trivet.it.process.Folder;
import io.trivet.it.process.KvCall;
import io.trivet.it.process.KvCommand;
import io.trivet.it.process.NodeProcess;
import io.trivet.it.process.ServerProcess;
import io.trivet.it.wire.Wire;
import io.trivet.raft.peer.FreePort;
import io.trivet.storage.repository.BackupManifest;
import io.trivet.storage.repository.FolderStore;
import io.trivet.storage.repository.History;
import io.trivet.storage.repository.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Backups, point-in-time recovery and exports across two splits and the replacement of a node
/// (E11). The primary is killed in the second split. Every result is compared with what a client
/// read from the cluster at that time, and with the writes of a [Ledger].
@Tag("servers")
final class ResizeBackupTest {
  private static final int NODES = 4;
  private static final int SHARDS = 3;
  private static final int HEAP_MB = 256;

  private final int basePort = FreePort.any() - 10_000;
  private final List<ServerProcess> nodes = new ArrayList<>();
  private final SoftAssertions results = new SoftAssertions();

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  private Repository repository;
  private Ledger ledger;
  private NodeProcess target;

  /// A time during which only the ledger wrote, and the other data.
  private record Phase(long firstMs, long lastMs, SortedMap<String, String> data) {
    Phase at(long timeMs) {
      return new Phase(timeMs, timeMs, data);
    }
  }

  @FunctionalInterface
  private interface Work {
    void run() throws IOException;
  }

  @AfterEach
  void stopAndReport() {
    nodes.forEach(ServerProcess::close);
    if (target != null) {
      target.close();
    }
    if (ledger != null) {
      ledger.close();
    }
    results.assertAll();
  }

  @Test
  void everyPointIsRestoredAcrossSplitsAndMoves() throws IOException {
    startCluster();
    phase(1, () -> Tool.backup(place(), "--from", address(1)).success());
    String first = repository.someBackups().getFirst().id();
    Phase split = phase(2, this::splitDuringBackups);
    Phase killed = phase(3, this::splitAndKillThePrimary);
    Phase move = phase(4, () -> done("replace-node", address(3), "n1", address(4), "--yes"));
    Phase last = phase(5, ledger::close);
    target = NodeProcess.start(Files.createDirectory(folder.resolve("target")));
    export("the running cluster", last, "--from", address(4));
    awaitArchive();
    nodes.forEach(ServerProcess::kill);
    assertThat(repository.archive().histories()).hasSize(SHARDS);

    for (BackupManifest backup : backupsAroundTheFirstSplit()) {
      Phase taken = new Phase(split.firstMs, backup.timeMs(), split.data);
      restore("backup " + backup.id(), taken, "--backup", backup.id());
    }
    restoreAround(2, split, first);
    restoreAround(3, killed, first);
    Phase inMove = move.at((move.firstMs + move.lastMs) / 2);
    restoreToTime("in the move", inMove, first);
    restoreToTime("after the move", move.at(move.lastMs), first);
    restore("the latest point", last, "--to-latest");

    Phase inSplit = killed.at(frameTimes(3).getMin());
    export("the archive", inSplit, "--repository", place(), "--to-time", time(inSplit));
    export("the stopped nodes", last, "--dir", dir(2), "--dir", dir(3), "--dir", dir(4));

    restoreCluster("the cluster in the move", inMove, NODES);
    restoreCluster("the cluster in the split", inSplit, NODES - 1);
  }

  private void startCluster() throws IOException {
    repository = new Repository(new FolderStore(Files.createDirectory(place())));
    for (int node = 1; node <= NODES; node++) {
      List<String> command = NodeProcess.command(HEAP_MB);
      command.addAll(
          List.of("--cluster-enabled=yes", "--node-id=n" + node, "--port=" + port(node)));
      command.addAll(List.of("--dir=" + dir(node), "--metrics-port=0", "--backup-to=" + place()));
      command.addAll(List.of("--archive-log=yes", "--archive-interval-ms=200"));
      command.addAll(List.of("--group-promise-ms=3000", "--wal-segment-size=1mb"));
      nodes.add(new ServerProcess("n" + node, command, port(node), folder.resolve(node + ".log")));
    }
    start(NODES);
    done("create", address(1), address(2), address(3), "--shards", "1", "--yes");
    ledger = new Ledger(port(3));
  }

  private void start(int count) {
    nodes.subList(0, count).forEach(ServerProcess::launch);
    for (int node = 1; node <= count; node++) {
      int port = port(node);
      Patience.until(
          () -> "a node; see " + folder,
          () -> {
            try (Wire wire = Wire.connect(port)) {
              return wire.call("PING").text().equals("PONG");
            }
          });
    }
  }

  private Phase phase(int round, Work work) throws IOException {
    awaitHealth();
    SortedMap<String, String> data;
    try (Wire wire = Wire.connect(port(3))) {
      Dataset.change(wire, round);
      data = Dataset.read(wire);
    }
    long firstMs = System.currentTimeMillis();
    work.run();
    long lastMs = System.currentTimeMillis();
    try (Wire wire = Wire.connect(port(3))) {
      assertThat(Dataset.read(wire)).as("the cluster after round %d", round).isEqualTo(data);
    }
    return new Phase(firstMs, lastMs, data);
  }

  private void splitDuringBackups() throws IOException {
    Tool.backup(place(), "--from", address(1), "--no-digests").success();
    kv("reshard", address(1), "--shard", "1", "--yes", "--timeout", "0");
    Patience.until(
        () -> "a backup of two shards; see " + folder,
        () -> {
          Tool.backup(place(), "--from", address(1), "--max-rate", "0").success();
          return repository.someBackups().getLast().shards().size() == 2;
        });
    done("wait", address(1));
  }

  /// The split is committed by then, and neither half has a primary yet or has had one for long.
  private void splitAndKillThePrimary() {
    kv("reshard", address(1), "--shard", "2", "--yes", "--timeout", "0");
    List<ServerProcess> primary = new ArrayList<>();
    Patience.until(
        () -> "the split; see " + folder,
        () -> primary.addAll(nodes.stream().filter(ResizeBackupTest::hasDecided).toList()));
    primary.getFirst().kill();
    Patience.until(() -> "all slots served by two nodes; see " + folder, this::servesAllSlots);
    primary.getFirst().launch();
    done("wait", address(3));
    awaitHealth();
    assertThat(primary.getFirst().log()).doesNotContain("discarding the clone");
  }

  private static boolean hasDecided(ServerProcess node) {
    String log = node.log();
    return log.contains("holding commands for a split child=3")
        && log.contains("adopting the clone of a split shard=3");
  }

  private boolean servesAllSlots() throws IOException {
    try (Wire wire = Wire.connect(port(nodes.getFirst().isRunning() ? 1 : 2))) {
      return !wire.call("MGET", "a", "b", "c", "d").isError();
    }
  }

  private List<BackupManifest> backupsAroundTheFirstSplit() throws IOException {
    List<BackupManifest> all = repository.someBackups();
    return all.subList(all.size() - 2, all.size());
  }

  /// Just before the first of the two halves has trimmed its data, between both, and afterwards.
  private void restoreAround(int child, Phase phase, String backup) throws IOException {
    LongSummaryStatistics frames = frameTimes(child);
    assertThat(frames.getCount()).as("the halves that have archived the split").isEqualTo(2);
    restoreToTime("before split " + child, phase.at(frames.getMin() - 1), backup);
    restoreToTime("in split " + child, phase.at(frames.getMin()), backup);
    restoreToTime("after split " + child, phase.at(phase.lastMs), backup);
  }

  private LongSummaryStatistics frameTimes(int child) throws IOException {
    return repository.archive().histories().stream()
        .flatMap(history -> history.splits().stream())
        .filter(each -> each.split().child() == child)
        .mapToLong(each -> each.frame().timeMs())
        .summaryStatistics();
  }

  private void restoreToTime(String what, Phase point, String backup) throws IOException {
    restore(what, point, "--to-time", time(point), "--backup", backup);
  }

  private void restore(String what, Phase expected, Object... point) throws IOException {
    try (Wire wire = Wire.connect(target.port())) {
      wire.call("FLUSHALL");
      wire.call("FUNCTION", "FLUSH");
    }
    Tool tool = Tool.restore(join(point, place(), "--into", "127.0.0.1:" + target.port()));
    check(what, tool, expected);
  }

  private void export(String what, Phase expected, Object... source) throws IOException {
    Path file = folder.resolve(what + ".rdb");
    Tool tool = Tool.export(join(source, file, "--field-expiry", "KEEP"));
    if (tool.exitCode() == 0) {
      String to = "127.0.0.1:" + target.port();
      tool = Tool.importing(file, "--to", to, "--flush", "--work-dir", folder.resolve(what));
    }
    check("the export of " + what, tool, expected);
  }

  private void check(String what, Tool tool, Phase expected) throws IOException {
    results.assertThat(tool.exitCode()).as("%s: %s", what, tool.output()).isZero();
    if (tool.exitCode() == 0) {
      compare(what, target.port(), expected);
    }
  }

  /// Restores every node from the newest backup before the point, and starts the cluster.
  private void restoreCluster(String what, Phase point, int count) throws IOException {
    nodes.forEach(ServerProcess::kill);
    for (int node = 1; node <= count; node++) {
      Folder.remove(dir(node));
      Tool tool =
          Tool.restore(place(), "--to-time", time(point), "--dir", dir(node), "--node", "n" + node);
      assertThat(tool.success()).contains("n%d 127.0.0.1:".formatted(count));
    }
    start(count);
    assertThat(awaitHealth()).contains("3 of 3 standbys in sync");
    compare(what, port(3), point);
    try (Wire wire = Wire.connect(port(3))) {
      assertThat(wire.call("MSET", "a", "1", "b", "1", "c", "1", "d", "1").text()).isEqualTo("OK");
    }
  }

  private void compare(String what, int port, Phase expected) throws IOException {
    try (Wire wire = Wire.connect(port)) {
      SortedMap<String, String> found = Dataset.read(wire);
      TreeSet<String> differing = new TreeSet<>(found.keySet());
      differing.addAll(expected.data.keySet());
      differing.removeIf(key -> Objects.equals(found.get(key), expected.data.get(key)));
      results.assertThat(List.copyOf(differing)).as("%s: keys that differ", what).isEmpty();
      List<String> problems = ledger.problems(wire, expected.firstMs, expected.lastMs);
      results.assertThat(problems).as(what).isEmpty();
    }
  }

  private void awaitArchive() {
    long nowMs = System.currentTimeMillis();
    Patience.until(
        () -> "the archive of all shards; see " + folder,
        () ->
            repository.archive().histories().stream()
                    .map(History::reachMs)
                    .filter(reachMs -> reachMs > nowMs)
                    .count()
                == SHARDS);
  }

  /// Returns the status, once it reports no problem.
  private String awaitHealth() {
    Patience.until(
        () -> kv("status", address(3)).output() + folder,
        () -> kv("status", address(3)).exitCode() == 0);
    return kv("status", address(3)).output();
  }

  private void done(String... words) {
    KvCommand command =
        kv(Stream.concat(Stream.of(words), Stream.of("--timeout", "180")).toArray(String[]::new));
    assertThat(command.exitCode()).as("%s; see %s", command.output(), folder).isZero();
  }

  private static KvCommand kv(String... words) {
    return KvCall.run(new Cluster(), words);
  }

  private static Object[] join(Object[] options, Object... first) {
    return Stream.concat(Stream.of(first), Stream.of(options)).toArray();
  }

  private static Instant time(Phase point) {
    return Instant.ofEpochMilli(point.lastMs);
  }

  private Path place() {
    return folder.resolve("backups");
  }

  private Path dir(int node) {
    return folder.resolve("n" + node);
  }

  private String address(int node) {
    return "127.0.0.1:" + port(node);
  }

  private int port(int node) {
    return basePort + 20 * node;
  }
}

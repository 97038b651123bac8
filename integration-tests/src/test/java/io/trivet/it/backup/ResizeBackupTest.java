package io.trivet.it.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.it.cluster.ProcessCluster;
import io.trivet.it.group.Patience;
import io.trivet.it.process.Folder;
import io.trivet.it.process.NodeProcess;
import io.trivet.it.process.ServerProcess;
import io.trivet.it.wire.Wire;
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
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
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

  private final SoftAssertions results = new SoftAssertions();

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  private ProcessCluster cluster;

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

  @BeforeEach
  void configure() {
    cluster = new ProcessCluster(folder);
  }

  @AfterEach
  void stopAndReport() {
    cluster.close();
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
    phase(1, () -> Tool.backup(place(), "--from", cluster.address(1)).success());
    String first = repository.someBackups().getFirst().id();
    Phase split = phase(2, this::splitDuringBackups);
    Phase killed = phase(3, this::splitAndKillThePrimary);
    Phase move = phase(4, () -> cluster.done("replace-node @3 n1 @4 --yes"));
    Phase last = phase(5, ledger::close);
    target = NodeProcess.start(Files.createDirectory(folder.resolve("target")));
    export("the running cluster", last, "--from", cluster.address(4));
    awaitArchive();
    cluster.kill(1, 2, 3, 4);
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
    export(
        "the stopped nodes",
        last,
        "--dir",
        cluster.directory(2),
        "--dir",
        cluster.directory(3),
        "--dir",
        cluster.directory(4));

    restoreCluster("the cluster in the move", inMove, NODES);
    restoreCluster("the cluster in the split", inSplit, NODES - 1);
  }

  private void startCluster() throws IOException {
    repository = new Repository(new FolderStore(Files.createDirectory(place())));
    cluster.options(
        "--backup-to=" + place(),
        "--archive-log=yes",
        "--archive-interval-ms=200",
        "--group-promise-ms=3000");
    start(NODES);
    cluster.done("create @1 @2 @3 --shards 1 --yes");
    ledger = new Ledger(cluster.port(3));
  }

  private void start(int count) {
    cluster.start(IntStream.rangeClosed(1, count).toArray());
  }

  private Phase phase(int round, Work work) throws IOException {
    cluster.status(3);
    SortedMap<String, String> data;
    try (Wire wire = Wire.connect(cluster.port(3))) {
      Dataset.change(wire, round);
      data = Dataset.read(wire);
    }
    long firstMs = System.currentTimeMillis();
    work.run();
    long lastMs = System.currentTimeMillis();
    try (Wire wire = Wire.connect(cluster.port(3))) {
      assertThat(Dataset.read(wire)).as("the cluster after round %d", round).isEqualTo(data);
    }
    return new Phase(firstMs, lastMs, data);
  }

  private void splitDuringBackups() throws IOException {
    Tool.backup(place(), "--from", cluster.address(1), "--no-digests").success();
    cluster.kv("reshard @1 --shard 1 --yes --timeout 0");
    Patience.until(
        () -> "a backup of two shards; see " + folder,
        () -> {
          Tool.backup(place(), "--from", cluster.address(1), "--max-rate", "0").success();
          return repository.someBackups().getLast().shards().size() == 2;
        });
    cluster.done("wait @1");
  }

  /// The split is committed by then, and neither half has a primary yet or has had one for long.
  private void splitAndKillThePrimary() {
    cluster.kv("reshard @1 --shard 2 --yes --timeout 0");
    List<ServerProcess> primary = new ArrayList<>();
    Patience.until(
        () -> "the split; see " + folder,
        () ->
            primary.addAll(
                ProcessCluster.FIRST_NODES.stream()
                    .map(cluster::process)
                    .filter(ResizeBackupTest::hasDecided)
                    .toList()));
    primary.getFirst().kill();
    Patience.until(() -> "all slots served by two nodes; see " + folder, this::servesAllSlots);
    primary.getFirst().launch();
    cluster.done("wait @3");
    cluster.status(3);
    assertThat(primary.getFirst().log()).doesNotContain("discarding the clone");
  }

  private static boolean hasDecided(ServerProcess node) {
    String log = node.log();
    return log.contains("holding commands for a split child=3")
        && log.contains("adopting the clone of a split shard=3");
  }

  private boolean servesAllSlots() throws IOException {
    try (Wire wire = Wire.connect(cluster.port(cluster.process(1).isRunning() ? 1 : 2))) {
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
    cluster.kill(1, 2, 3, 4);
    for (int node = 1; node <= count; node++) {
      Folder.remove(cluster.directory(node));
      Tool tool =
          Tool.restore(
              place(),
              "--to-time",
              time(point),
              "--dir",
              cluster.directory(node),
              "--node",
              "n" + node);
      assertThat(tool.success()).contains("n%d 127.0.0.1:".formatted(count));
    }
    start(count);
    assertThat(cluster.status(3)).contains("3 of 3 standbys in sync");
    compare(what, cluster.port(3), point);
    try (Wire wire = Wire.connect(cluster.port(3))) {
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

  private static Object[] join(Object[] options, Object... first) {
    return Stream.concat(Stream.of(first), Stream.of(options)).toArray();
  }

  private static Instant time(Phase point) {
    return Instant.ofEpochMilli(point.lastMs);
  }

  private Path place() {
    return folder.resolve("backups");
  }
}

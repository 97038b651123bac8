package io.trivet.it.backup;

import static io.trivet.it.backup.AuthenticatedCalls.PASSWORD;
import static io.trivet.it.backup.AuthenticatedCalls.awaitReply;
import static io.trivet.it.backup.AuthenticatedCalls.call;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.it.group.Patience;
import io.trivet.it.process.Folder;
import io.trivet.server.BackupPlace;
import io.trivet.server.node.TestCluster;
import io.trivet.storage.object.ObjectStore;
import io.trivet.storage.repository.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `kv cluster restore` of a scheduled, encrypted backup, after all disks were destroyed.
@Tag("servers")
final class ClusterRestoreTest {
  private static final String KEY = "--backup-key-file=";

  @TempDir private static Path original;
  private static Path key;
  private static String large;
  private static String backupId;
  private static Instant beforeLastWrite;

  @TempDir private Path folder;
  private Path place;
  private TestCluster<?> nodes;

  /// The keys b, c and a are in the shards 1, 2 and 3, and only in the archive.
  @BeforeAll
  static void backUpAndDestroyACluster() throws IOException {
    Path backups = Files.createDirectory(original.resolve("backups"));
    key = Files.writeString(original.resolve("key"), "k".repeat(32));
    byte[] noise = new byte[700_000];
    new Random(1).nextBytes(noise);
    large = HexFormat.of().formatHex(noise);
    try (TestCluster<?> lost = TestCluster.inProcess(original.resolve("lost"))) {
      for (int node = 1; node <= 3; node++) {
        lost.start(node, directives(backups));
      }
      run(lost, "create", "--yes").success();
      Patience.until(() -> "a scheduled backup", () -> repository(backups).newest() != null);
      backupId = repository(backups).newest().id();
      awaitReply(lost.port(1), "OK", "ACL", "SETUSER", "app", "on", ">word");
      awaitReply(lost.port(1), "OK", "MSET", "b", "one", "c", large, "a", "early");
      awaitArchive(backups);
      beforeLastWrite = Instant.now();
      awaitArchive(backups);
      awaitReply(lost.port(1), "OK", "SET", "a", "latest");
      awaitReply(lost.port(1), "OK", "CONFIG", "SET", "appendfsync", "always", "min-in-sync", "2");
      awaitArchive(backups);
    }
    Folder.empty(original.resolve("lost"));
  }

  @BeforeEach
  void copyRepository() throws IOException {
    place = folder.resolve("backups");
    try (Stream<Path> files = Files.walk(original.resolve("backups"))) {
      for (Path file : files.toList()) {
        Files.copy(file, folder.resolve(original.relativize(file)));
      }
    }
    nodes = TestCluster.inProcess(folder);
  }

  @AfterEach
  void stop() {
    nodes.close();
  }

  @Test
  void oneCommandRestoresTheLatestWriteAtOtherAddresses() throws IOException {
    for (int node = 4; node <= 6; node++) {
      start(
          node,
          "node-id n" + (node - 3),
          "cluster-seeds " + TestCluster.HOST + ":" + nodes.peerPort(4));
    }
    Path wrong = Files.writeString(folder.resolve("wrong"), "w".repeat(32));
    assertThat(run(nodes, "restore", place, KEY + wrong, "--yes").failure())
        .contains("wrong key", "Nothing has been changed");
    assertThat(run(nodes, "restore", place, "--yes").failure()).contains("is encrypted");
    assertThat(restore("--dry-run", "--json").success())
        .contains("\"planned\"", "\"recovery_point\"");
    assertThat(uploads(4)).doesNotExist();

    assertThat(restore().success())
        .contains("[3/3] shard 3 to n3: uploaded 1 key")
        .doesNotContain("warning");

    assertData("latest");
    assertThat(call(nodes.port(5), "AUTH", "app", "word")).isEqualTo("OK");
    assertThat(folder.resolve("scratch")).isEmptyDirectory();
    awaitReply(nodes.port(4), "OK", "SET", "a", "newer");
    awaitArchive(place);
    assertThat(restore().failure()).contains("not empty", "has completed this restore");
    assertThat(restore("--backup", backupId).failure()).contains("not empty");
    assertThat(call(nodes.port(4), "CLUSTER", "RESTORE-BEGIN", "1")).contains("is in a cluster");
    awaitReply(nodes.port(4), "OK", "CONFIG", "SET", "min-in-sync", "1");
    nodes.stop(6);
    awaitReply(nodes.port(4), "newer", "GET", "a");
  }

  @Test
  void restoredShardsStartTimelinesThatAreNeverMixedWithEarlierOnes() throws IOException {
    String earlier = repository(place).archive().histories(2).getFirst().id();
    for (int node = 4; node <= 6; node++) {
      start(node, "backup-every 0");
    }
    String output = restore("--to-time", beforeLastWrite.toString()).success();
    awaitReply(nodes.port(4), "OK", "MSET", "a", "1", "b", "2");
    awaitArchive(place);

    assertThat(repository(place).archive().histories()).hasSize(6);
    assertThat(output).contains("Until the next backup");
    assertThat(
            Tool.backup("verify", place, KEY + key, "--to-latest", "--history", earlier).failure())
        .contains("before and after a restore");
  }

  @Test
  void restoreIsUndoneByNamingTheEarlierTimelines() throws IOException {
    List<Object> earlier = new ArrayList<>();
    repository(place).archive().histories().forEach(each -> earlier.add("--history=" + each.id()));
    restoreAndAwaitBackup("mistake", "--to-time", beforeLastWrite.toString());
    assertData("early");
    assertThat(
            Tool.restore(
                    place,
                    KEY + key,
                    "--node=n4",
                    "--dir",
                    folder.resolve("offline"),
                    earlier.getFirst())
                .success())
        .contains("--history has no effect");

    earlier.add("--to-latest");
    assertThat(restoreAndAwaitBackup("undone", earlier.toArray()))
        .contains("leaves out the newer backup");
    assertData("latest");
    awaitReply(nodes.port(4), "OK", "SET", "a", "after");
    awaitArchive(place);

    restoreAndAwaitBackup("replaced");
    assertData("after");
  }

  /// Replaces the nodes, and returns the restore's output once they archive and have a backup.
  private String restoreAndAwaitBackup(String directory, Object... options) throws IOException {
    nodes.close();
    nodes = TestCluster.inProcess(folder.resolve(directory));
    for (int node = 4; node <= 6; node++) {
      start(node);
    }
    long startMs = System.currentTimeMillis();
    String output = restore(options).success();
    awaitArchive(place);
    Patience.until(
        () -> "a scheduled backup", () -> repository(place).newest().timeMs() >= startMs);
    return output;
  }

  @Test
  void writePolicyComesBackFromTheArchiveAndIsInBackups() throws IOException {
    for (int node = 4; node <= 6; node++) {
      start(node, "backup-every 0");
    }
    restore().success();
    assertData("latest");
    for (int node : nodes.started()) {
      assertThat(call(nodes.port(node), "CONFIG", "GET", "appendfsync")).contains("always");
      assertThat(call(nodes.port(node), "INFO", "replication")).contains("min_in_sync:2");
    }

    awaitArchive(place);
    assertThat(repository(place).archive().histories()).as("the timelines continue").hasSize(3);

    awaitReply(nodes.port(4), "OK", "CONFIG", "SET", "write-policy", "primary");
    Tool.backup(place, KEY + key, "-a", PASSWORD, "--from", TestCluster.HOST + ":" + nodes.port(6))
        .success();
    assertThat(repository(place).newest().map()).contains("setting write-policy primary");
  }

  @Test
  void gapFailsVerifyAndEachOptionThatItsErrorOffersWorks() throws IOException {
    ObjectStore store = repository(place).store();
    String wal = "log/" + repository(place).archive().histories(3).getFirst().id();
    store.delete(wal + "/" + store.list(wal).getLast());

    assertThat(Tool.backup("verify", place, KEY + key).failure()).contains("has a gap");
    String error = Tool.backup("verify", place, KEY + key, "--to-latest").failure();
    assertThat(error).contains("--to-time", "--backup").doesNotContain("--history");
    for (String line : error.lines().filter(each -> each.startsWith("  --")).toList()) {
      String[] option = line.strip().split(" ", -1);
      Tool.restore(
              place,
              KEY + key,
              "--dir",
              folder.resolve(option[0]),
              "--node",
              "n3",
              option[0],
              option[1])
          .success();
    }
  }

  @Test
  void interruptedRestoreContinuesOnMoreNodesWithOtherNames() throws IOException {
    start(4);
    start(5, denying("restore-commit"));
    start(6, denying("adopt"));
    start(7);
    assertThat(restore().failure()).contains("shard 1 to n4: uploaded", "same command again");

    start(4);
    start(5);
    assertThat(restore().failure())
        .contains("n4: already uploaded", "n5: uploaded", "cluster|adopt");

    start(6);
    assertThat(restore("--backup", backupId).failure()).contains("another PLACE or recovery point");
    assertThat(restore().success()).contains("An earlier run has uploaded all shards");
    assertData("latest");
  }

  @Test
  void uploadsOfAnotherRecoveryPointAreReplaced() throws IOException {
    start(4, denying("adopt"));
    start(5);
    start(6);
    assertThat(restore().failure()).contains("shard 3 to n6: uploaded");

    start(4);
    restore("--to-time", beforeLastWrite).success();
    assertData("early");
  }

  @Test
  void newClusterDiscardsAnAbandonedRestoreAndIsNotOverwritten() throws IOException {
    start(4, denying("adopt"));
    start(5);
    start(6);
    assertThat(restore("--backup", backupId, "--dry-run").success()).contains("newer writes");
    restore().failure();

    start(4);
    run(nodes, "create", "--yes").success();
    awaitReply(nodes.port(4), "0", "DBSIZE");
    assertThat(uploads(5)).doesNotExist();
    assertThat(restore().failure()).contains("is not empty");
  }

  @Test
  void backupWithoutAnArchiveIsRestoredAsItIs() throws IOException {
    Folder.empty(place.resolve("histories"));
    for (int node = 4; node <= 6; node++) {
      start(node, "archive-log no");
    }
    assertThat(restore().success()).doesNotContain("and the log", "warning");
  }

  @Test
  void loginThatTheRestoredUsersRefuseIsExplained() throws IOException {
    for (int node = 4; node <= 6; node++) {
      start(node, "user temporary on +@all >" + PASSWORD);
    }
    assertThat(restore("--user", "temporary").failure()).contains("the data is restored");
    assertData("latest");
  }

  @Test
  void unsuitableNodesAreRefused() throws IOException {
    start(4);
    start(5);
    assertThat(restore().failure()).contains("three nodes");
    nodes.start(6, "metrics-port 0", "requirepass " + PASSWORD, "persistence none");
    Files.createDirectories(nodes.directory(5).resolve("shard-2"));
    assertThat(restore().failure()).contains("shard-2 is left from a cluster", "persistence none");
    assertThat(uploads(4)).doesNotExist();
  }

  @Test
  void nodeRefusesInvalidUploads() throws IOException {
    start(4);
    assertThat(upload("BEGIN", "..")).contains("hexadecimal");
    String stale = upload("BEGIN", "1");
    String token = upload("BEGIN", "1");
    for (String name : List.of("", "..", "../a", "wal/..", folder.resolve("a").toString())) {
      assertThat(upload("WRITE", token, "1", name, "0", "0", "")).contains("invalid file name");
    }
    assertThat(upload("WRITE", stale, "1", "a", "0", "0", "")).contains("another restore");
    assertThat(upload("WRITE", token, "0", "a", "0", "0", "")).contains("shard numbers");
    assertThat(upload("WRITE", token, "1", "a", "5", "0", "")).contains("offset 0");
    assertThat(upload("WRITE", token, "1", "a", "0", "0", "x")).contains("checksum");
    assertThat(upload("COMMIT", token, "1")).contains("no checkpoint");
  }

  private String upload(String action, String... arguments) throws IOException {
    return call(
        nodes.port(4),
        Stream.concat(Stream.of("CLUSTER", "RESTORE-" + action), Stream.of(arguments))
            .toArray(String[]::new));
  }

  @Test
  void nodesWithClusterNodesWaitForTheRestore() throws IOException {
    String list =
        "cluster-nodes %1$s:%2$d %1$s:%3$d %1$s:%4$d"
            .formatted(TestCluster.HOST, nodes.port(4), nodes.port(5), nodes.port(6));
    start(4, list);
    start(5, list, "backup-key-file " + Files.writeString(folder.resolve("wrong"), "w".repeat(32)));
    start(6, list);
    long endMs = System.currentTimeMillis() + 2_500;
    Patience.until(
        () -> "two attempts to form a cluster", () -> System.currentTimeMillis() > endMs);
    for (int node : nodes.started()) {
      assertThat(call(nodes.port(node), "CLUSTER", "SELF")).doesNotContain("may-bootstrap");
    }
    start(5, list);
    restore().success();
    assertData("latest");
  }

  @Test
  void theArchiveOfAnEmptyClusterIsSkipped() throws IOException {
    try (TestCluster<?> empty = TestCluster.inProcess(folder.resolve("empty"))) {
      for (int node = 1; node <= 3; node++) {
        empty.start(node, directives(place));
      }
      run(empty, "create", "--yes").success();
      awaitArchive(place);
    }
    for (int node = 4; node <= 6; node++) {
      start(node);
    }

    restore("--backup", backupId, "--to-latest", "--dry-run").success();
    restore().success();
    assertData("latest");
  }

  private void assertData(String last) throws IOException {
    Patience.until(() -> status().output(), () -> status().exitCode() == 0);
    assertThat(call(nodes.port(4), "GET", "b")).isEqualTo("one");
    assertThat(call(nodes.port(4), "GET", "c")).isEqualTo(large);
    assertThat(call(nodes.port(4), "GET", "a")).isEqualTo(last);
    nodes.started().forEach(node -> assertThat(uploads(node)).doesNotExist());
  }

  private Tool status() {
    return Tool.cluster("status", "-a", PASSWORD, TestCluster.HOST + ":" + nodes.port(4));
  }

  private Path uploads(int node) {
    return nodes.directory(node).resolve("restore-upload");
  }

  /// Makes a restore fail at that subcommand of CLUSTER.
  private static String denying(String subcommand) {
    return "user default on >" + PASSWORD + " ~* &* +@all -cluster|" + subcommand;
  }

  private void start(int node, String... more) throws IOException {
    nodes.start(node, directives(place, more));
  }

  private static String[] directives(Path backups, String... more) {
    Stream<String> common =
        Stream.of(
            "metrics-port 0",
            "shutdown-timeout 0",
            "group-promise-ms 3000",
            "requirepass " + PASSWORD,
            "backup-to " + backups,
            "backup-key-file " + key,
            "backup-every 3600",
            "archive-log yes",
            "archive-interval-ms 200");
    return Stream.concat(common, Stream.of(more)).toArray(String[]::new);
  }

  private Tool restore(Object... options) {
    Stream<Object> common =
        Stream.of(
            "restore",
            place,
            KEY + key,
            "--yes",
            "--timeout=40",
            "--scratch",
            folder.resolve("scratch"));
    return run(nodes, Stream.concat(common, Stream.of(options)).toArray());
  }

  private static Tool run(TestCluster<?> cluster, Object... arguments) {
    List<Object> all = new ArrayList<>(List.of(arguments));
    all.addAll(List.of("-a", PASSWORD));
    cluster.started().forEach(node -> all.add(TestCluster.HOST + ":" + cluster.port(node)));
    return Tool.cluster(all.toArray());
  }

  private static Repository repository(Path backups) throws IOException {
    return new Repository(BackupPlace.open(backups.toString(), key));
  }

  private static void awaitArchive(Path backups) {
    long nowMs = System.currentTimeMillis();
    Patience.until(
        () -> "the archive",
        () ->
            repository(backups).archive().histories().stream()
                    .filter(each -> each.reachMs() > nowMs)
                    .count()
                == 3);
  }
}

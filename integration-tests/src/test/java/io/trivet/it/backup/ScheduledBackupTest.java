package io.trivet.it.backup;

import static io.trivet.it.backup.AuthenticatedCalls.PASSWORD;
import static io.trivet.it.backup.AuthenticatedCalls.awaitReply;
import static io.trivet.it.backup.AuthenticatedCalls.call;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.cli.cluster.Cluster;
import io.trivet.cli.node.SideBySide;
import io.trivet.it.group.Patience;
import io.trivet.it.process.Folder;
import io.trivet.it.process.KvCall;
import io.trivet.it.process.KvCommand;
import io.trivet.raft.jraft.TestAuthority;
import io.trivet.server.BackupPlace;
import io.trivet.server.node.TestCluster;
import io.trivet.storage.repository.BackupManifest;
import io.trivet.storage.repository.Repository;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Scheduled, encrypted backups of servers with a password, and their restore.
@Tag("servers")
final class ScheduledBackupTest {
  private static final String KEY = "--backup-key-file";

  @TempDir private Path folder;
  private Path place;
  private Path key;
  private Path otherKey;
  private TestCluster<?> nodes;

  @BeforeEach
  void prepare() throws IOException {
    place = Files.createDirectory(folder.resolve("backups"));
    key = Files.writeString(folder.resolve("key"), "k".repeat(32) + "\n");
    otherKey = Files.writeString(folder.resolve("other"), "o".repeat(32));
    nodes = TestCluster.inProcess(folder);
  }

  @AfterEach
  void stop() {
    nodes.close();
  }

  @Test
  void nodeBacksUpAsItsOwnUserAndPrunes() throws IOException {
    nodes.startStandalone(
        1,
        directives(
            "backup-every 1",
            "backup-keep 2",
            "user saver on +backup >" + Files.readString(otherKey),
            "backup-user saver",
            "backup-password-file " + otherKey));
    awaitReply(nodes.port(1), "OK", "SET", "a", "confidential");
    BackupManifest first = awaitBackup();
    Patience.until(() -> "a prune", () -> Files.notExists(place.resolve("backups/" + first.id())));
    nodes.stop(1);

    assertThat(Tool.backup("verify", place, KEY, key).success()).contains("1 key");
    assertThat(Tool.backup("list", place).failure()).contains("is encrypted");
    assertThat(Tool.backup("prune", place, "--keep=1", KEY, otherKey).failure())
        .contains("wrong key");
    Tool.backup("prune", place, "--keep=1", KEY, key).success();
    Tool.restore(place, KEY, key, "--to-latest", "--dir", folder.resolve("restored")).success();
    assertThat(Restored.in(folder.resolve("restored"))).containsEntry("a", "confidential");
    try (Stream<Path> files = Files.walk(place)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        assertThat(file).content(StandardCharsets.ISO_8859_1).doesNotContain("confidential");
      }
    }
  }

  @Test
  void clusterServesEachShardOnlyOnceItIsRestored() throws IOException {
    startAll();
    create();
    awaitBackup();
    Patience.until(
        () -> "the backup's time on a standby",
        () -> call(nodes.port(2) + 1, "INFO").matches("(?s).*trivet_backup_last_time:[1-9].*"));
    awaitReply(nodes.port(1), "OK", "MSET", "b", "one", "c", "two", "a", "three");
    long writtenMs = System.currentTimeMillis();
    Patience.until(
        () -> "the archive",
        () ->
            repository().archive().histories().stream()
                    .filter(each -> each.reachMs() > writtenMs)
                    .count()
                == 3);
    List.of(1, 2, 3).forEach(this::destroy);
    Files.move(place, folder.resolve("old"));
    Files.createDirectory(place);

    assertThat(restore(1)).contains("newer writes", "--to-latest");
    assertThat(restore(1, "--to-latest")).doesNotContain("newer writes");
    startAll();
    awaitReply(nodes.port(1), "one", "GET", "b");
    assertThat(call(nodes.port(1), "GET", "c")).startsWith("SHARDDOWN");
    assertThat(call(nodes.port(1), "GET", "c")).contains("node n2", "kv cluster status");
    assertThat(status().output()).contains("shard 2: waits for its restored data from n2");

    restore(2, "--to-latest");
    start(2);
    awaitReply(nodes.port(1), "two", "GET", "c");
    Patience.until(() -> status().output(), () -> status().output().contains("2 of 3 standbys"));
    restore(3, "--to-latest");
    start(3);
    awaitReply(nodes.port(1), "three", "GET", "a");
    Patience.until(() -> status().output(), () -> status().exitCode() == 0);
  }

  @Test
  void emptiedGroupWaitsForAManualBackup() throws IOException {
    startGroup();
    awaitReply(nodes.port(1), "OK", "SET", "a", "real");
    awaitBackup();
    List.of(1, 2, 3).forEach(this::destroy);
    List<BackupManifest> real = repository().backups();

    startGroup();
    awaitReply(nodes.port(1), "OK", "SET", "a", "longer than the old WAL".repeat(100_000));
    assertSuspendedUntilAManualBackup(real);
  }

  @Test
  void restoredNodeWithoutAnArchiveWaitsForAManualBackup() throws IOException {
    String[] lines = directives("archive-log no", "backup-every 1");
    nodes.startStandalone(1, lines);
    awaitBackup();
    destroy(1);
    List<BackupManifest> real = repository().backups();

    Tool.restore(place, KEY, key, "--dir", nodes.directory(1)).success();
    nodes.startStandalone(1, lines);
    backUp(folder.resolve("elsewhere"));
    assertSuspendedUntilAManualBackup(real);
  }

  @Test
  void restoreCanBeRepeatedAfterTheScheduleHasPruned() throws IOException {
    nodes.startStandalone(1, directives("backup-every 3600"));
    awaitBackup();
    awaitReply(nodes.port(1), "OK", "SET", "a", "early");
    Instant early = Instant.now().plusMillis(1);
    Patience.until(() -> "a later time", () -> Instant.now().isAfter(early.plusMillis(50)));
    awaitReply(nodes.port(1), "OK", "SET", "a", "late");
    Instant late = Instant.now().plusMillis(1);
    Patience.until(
        () -> "the archive",
        () -> repository().archive().histories().getLast().reachMs() > late.toEpochMilli());
    destroy(1);
    String old = repository().timesMs().lastKey();
    Tool.restore(place, KEY, key, "--to-time", early, "--dir", nodes.directory(1)).success();

    nodes.startStandalone(1, directives("backup-every 1", "backup-keep 1"));
    Patience.until(() -> "a new backup", () -> !repository().timesMs().lastKey().equals(old));
    String next = repository().timesMs().lastKey();
    Patience.until(() -> "a prune", () -> !repository().timesMs().containsKey(next));
    destroy(1);
    Tool.restore(place, KEY, key, "--to-time", late, "--dir", nodes.directory(1)).success();
    assertThat(Restored.in(nodes.directory(1))).containsEntry("a", "late");
  }

  @Test
  void scheduleFollowsAPasswordRotationWithoutARestart() throws IOException {
    Path file = Files.writeString(folder.resolve("password"), "old");
    nodes.startStandalone(
        1,
        directives(
            "backup-every 1",
            "requirepass ''",
            "requirepass-file " + file,
            "user default on +@all >old >" + PASSWORD));
    Files.writeString(file, "rotated");
    awaitNewBackup(); // the file's password is not valid yet

    awaitReply(nodes.port(1), "OK", "ACL", "SETUSER", "default", ">rotated", "<old");
    awaitNewBackup(); // may have logged in earlier
    awaitNewBackup();
  }

  @Test
  void restartWaitsForAnUnmountedRepositoryButNotForAnotherOne() throws IOException {
    nodes.startStandalone(1, directives("backup-every 1"));
    awaitReply(nodes.port(1), "OK", "SET", "a", "early");
    awaitNewBackup();
    nodes.stop(1);
    Path volume = Files.move(place, folder.resolve("volume"));
    Files.createDirectory(place);

    nodes.startStandalone(1, directives("backup-every 1"));
    awaitReply(nodes.port(1), "OK", "SET", "a", "late");
    Patience.until(
        () -> "the errors of the archiver and the schedule",
        () -> {
          assertThat(place).isEmptyDirectory();
          return call(nodes.port(1), "INFO").matches("(?s)(.*volume is mounted){2}.*");
        });
    Files.move(volume, place, StandardCopyOption.ATOMIC_MOVE);
    awaitNewBackup();
    nodes.stop(1);
    assertThat(repository().archive().histories()).hasSize(1);
    Tool.backup("verify", place, KEY, key, "--to-latest").success();

    place = Files.createDirectory(folder.resolve("new"));
    nodes.startStandalone(1, directives("backup-every 1"));
    awaitBackup();
  }

  @Test
  void outdatedRequirepassIsNamedAsTheCause() throws IOException {
    nodes.startStandalone(
        1, directives("backup-every 1", "requirepass old", "user default on +@all >" + PASSWORD));
    Patience.until(
        () -> "the schedule's error",
        () -> call(nodes.port(1), "INFO").contains("logs in with this node's requirepass"));
  }

  @Test
  void clusterWithPeerTlsBacksUpOverItsTlsPorts() throws IOException {
    TestAuthority authority = TestAuthority.named("ca");
    authority.write(folder.resolve("ca.crt"));
    authority.issue(TestCluster.HOST).write(folder, "node");
    for (int node = 1; node <= 3; node++) {
      nodes.start(
          node,
          directives(
              "backup-every 1",
              "group-promise-ms 3000",
              "tls-cluster yes",
              "tls-port " + (nodes.port(node) + TestCluster.TLS_OFFSET),
              "tls-cert-file " + folder.resolve("node.crt"),
              "tls-key-file " + folder.resolve("node.key"),
              "tls-ca-cert-file " + folder.resolve("ca.crt")));
    }
    create();
    int shardPort = nodes.port(2) + 2;
    String overTls =
        ".* laddr=\\S+:%d .*name=kv-backup .*".formatted(shardPort + TestCluster.TLS_OFFSET);
    Patience.until(
        () -> "a backup client on the TLS port of shard 2",
        () -> call(shardPort, "CLIENT", "LIST").lines().anyMatch(line -> line.matches(overTls)));
    assertThat(awaitBackup().shards()).hasSize(3);
  }

  private void assertSuspendedUntilAManualBackup(List<BackupManifest> real) throws IOException {
    Patience.until(() -> "a hold", () -> !repository().store().list("holds").isEmpty());
    assertThat(repository().backups()).isEqualTo(real);
    backUp(place);
    Patience.until(
        () -> "a scheduled backup", () -> repository().backups().size() > real.size() + 1);
  }

  private void backUp(Path to) {
    Tool.backup(to, KEY, key, "--from", address(1), "-a", PASSWORD).success();
  }

  private void startGroup() throws IOException {
    StringBuilder members = new StringBuilder();
    for (int node = 1; node <= 3; node++) {
      members.append(
          "group-member n%d %s %s %s:%d\n"
              .formatted(
                  node,
                  node == 3 ? "voter" : "data",
                  address(node),
                  TestCluster.HOST,
                  nodes.peerPort(node)));
    }
    SideBySide.require(
        List.of(1, 2, 3),
        node ->
            nodes.startStandalone(
                node,
                directives(
                    "node-id n" + node,
                    "backup-every 1",
                    "group-promise-ms 3000",
                    members.toString())));
  }

  private void create() {
    KvCommand created =
        KvCall.run(
            new Cluster(), "create", "--yes", "-a", PASSWORD, address(1), address(2), address(3));
    assertThat(created.exitCode()).as(created.output()).isZero();
  }

  private void startAll() throws IOException {
    for (int node = 1; node <= 3; node++) {
      start(node);
    }
  }

  private void start(int node) throws IOException {
    nodes.start(
        node,
        directives(
            "backup-every 3600",
            "group-promise-ms 3000",
            "peer-secret-file " + otherKey,
            "cluster-seeds " + TestCluster.HOST + ":" + nodes.peerPort(1)));
  }

  private String[] directives(String... more) {
    return Stream.concat(
            Stream.of(
                "metrics-port 0",
                "shutdown-timeout 0",
                "requirepass " + PASSWORD,
                "backup-to " + place,
                "backup-key-file " + key,
                "archive-log yes",
                "archive-interval-ms 200"),
            Stream.of(more))
        .toArray(String[]::new);
  }

  private void destroy(int node) {
    nodes.stop(node);
    Folder.empty(nodes.directory(node));
  }

  private String restore(int node, String... options) {
    destroy(node);
    return Tool.restore(
            Stream.concat(
                    Stream.of(
                        folder.resolve("old"),
                        KEY,
                        key,
                        "--dir",
                        nodes.directory(node),
                        "--node",
                        "n" + node),
                    Stream.of(options))
                .toArray())
        .success();
  }

  private Repository repository() throws IOException {
    return new Repository(BackupPlace.open(place.toString(), key));
  }

  private BackupManifest awaitBackup() throws IOException {
    Patience.until(() -> "a scheduled backup", () -> repository().newest() != null);
    return repository().newest();
  }

  private void awaitNewBackup() {
    long nowMs = System.currentTimeMillis();
    Patience.until(
        () -> "a new backup",
        () -> repository().backups().stream().anyMatch(each -> each.timeMs() > nowMs));
  }

  private KvCommand status() {
    return KvCall.run(new Cluster(), "status", "-a", PASSWORD, address(1));
  }

  private String address(int node) {
    return TestCluster.HOST + ":" + nodes.port(node);
  }
}

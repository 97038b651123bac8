package io.trivet.it.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.cli.backup.BackupRun;
import io.trivet.cli.backup.Unpacking;
import io.trivet.cli.node.ClientPort;
import io.trivet.cli.node.Login;
import io.trivet.cli.resp.ServerAddress;
import io.trivet.it.group.Patience;
import io.trivet.it.process.NodeProcess;
import io.trivet.raft.peer.FreePort;
import io.trivet.server.backup.Places;
import io.trivet.storage.object.ObjectStore;
import io.trivet.storage.repository.Moment;
import io.trivet.storage.repository.Repository;
import io.trivet.storage.repository.RestorePlan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Backups and the archive in a MinIO on the loopback, which checks every signature.
@Tag("s3")
final class S3IT {
  private static final String RUN = Path.of("clients", "run").toAbsolutePath().toString();
  private static final String KEY = "trivet";
  private static final String SECRET = "only/for+this-test";
  private static final String PLACE = "s3://bucket/with space/a+b";
  private static final int PORT = FreePort.any();

  @TempDir private static Path folder;
  private static Process minio;

  @BeforeAll
  static void start() throws IOException {
    Files.createDirectories(folder.resolve("minio/bucket"));
    ProcessBuilder command =
        new ProcessBuilder(
            RUN,
            "minio",
            "server",
            "--quiet",
            "--address",
            "127.0.0.1:" + PORT,
            "--certs-dir",
            folder.resolve("certs").toString(),
            folder.resolve("minio").toString());
    command.environment().putAll(Map.of("MINIO_ROOT_USER", KEY, "MINIO_ROOT_PASSWORD", SECRET));
    command.environment().putAll(Map.of("MINIO_UPDATE", "off", "MINIO_BROWSER", "off"));
    minio =
        command.redirectErrorStream(true).redirectOutput(folder.resolve("log").toFile()).start();
    Patience.until(() -> "minio", () -> Places.open(PLACE, account(SECRET)).list("none").isEmpty());
  }

  @AfterAll
  static void stop() {
    minio.destroyForcibly().onExit().join();
  }

  @Test
  void nodeIsRestoredToAMomentFromWhatItAndABackupHavePutThere() throws IOException {
    ObjectStore store = Places.open(PLACE, account(SECRET));
    int port = FreePort.any();
    List<String> words = NodeProcess.command(256);
    words.addAll(List.of("--port", "" + port, "--bind", "127.0.0.1", "--metrics-port", "0"));
    words.addAll(List.of("--dir", folder.resolve("data").toString(), "--backup-to", PLACE));
    words.addAll(List.of("--archive-log", "yes", "--archive-interval-ms", "100"));
    ProcessBuilder command = new ProcessBuilder(words).redirectErrorStream(true);
    MockAws.confine(command, account(SECRET));
    Process node = command.redirectOutput(folder.resolve("node.log").toFile()).start();
    String large = "x".repeat(9 << 20); // one frame in three parts
    try {
      new ServerInfo(port).await("trivet_archive_status", "ok");
      ClientPort client = new ClientPort(new ServerAddress("127.0.0.1", port), Login.NONE);
      client.call(30_000, "SET", "first", "1");
      BackupRun.take(client, store, new BackupRun.Options(0, false, false), _ -> {});
      client.call(30_000, "SET", "second", large);
      long timeMs = System.currentTimeMillis();
      Patience.until(() -> "the next millisecond", () -> System.currentTimeMillis() > timeMs);
      client.call(30_000, "FLUSHALL");
      Repository repository = new Repository(store);
      Patience.until(
          () -> "the archive",
          () ->
              repository.archive().histories().stream().anyMatch(each -> each.reachMs() > timeMs));

      RestorePlan plan = RestorePlan.choose(repository, new Moment.AtTime(timeMs), null, Set.of());
      Unpacking.unpack(plan.shards().getFirst(), folder.resolve("restored"));
      assertThat(
              Restored.in(folder.resolve("restored")).equals(Map.of("first", "1", "second", large)))
          .isTrue();
    } finally {
      node.destroyForcibly().onExit().join();
    }
  }

  @Test
  void listGoesOnBehindItsFirstPage() throws IOException {
    ObjectStore store = Places.open("s3://bucket", account(SECRET));
    List<String> names = IntStream.range(0, 1_002).mapToObj("%04d"::formatted).toList();
    for (String name : names) {
      store.put("many/" + name, new byte[1]);
    }
    store.delete("many/0000");
    store.delete("many/0000");
    assertThat(store.get("many/0000")).isNull();
    assertThat(store.list("many")).isEqualTo(names.subList(1, names.size()));
    assertThat(store.sizes("many").values()).containsOnly(1L);
  }

  @Test
  void wrongSecretAndMissingBucketAreToldAndNotTakenForEmpty() {
    assertThatThrownBy(() -> Places.open(PLACE, account("wrong")).put("key", new byte[1]))
        .hasMessageContaining("403 SignatureDoesNotMatch");
    assertThatThrownBy(() -> Places.open("s3://other", account(SECRET)).get("key"))
        .hasMessageContaining("404 NoSuchBucket");
  }

  /// The keys are in a file, because the SDK would not see this map's variables in this process.
  private static Map<String, String> account(String secret) throws IOException {
    Path keys = Files.createTempFile(folder, "credentials", null);
    Files.writeString(
        keys, "[default]\naws_access_key_id=%s\naws_secret_access_key=%s\n".formatted(KEY, secret));
    Map<String, String> variables = MockAws.isolation("http://127.0.0.1:" + PORT, folder);
    variables.put("AWS_SHARED_CREDENTIALS_FILE", keys.toString());
    return variables;
  }
}

package io.trivet.cli.importing;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.cli.node.ClientPort;
import io.trivet.cli.node.Login;
import io.trivet.cli.node.Polling;
import io.trivet.cli.resp.RespClient;
import io.trivet.cli.resp.RespValue;
import io.trivet.cli.resp.ServerAddress;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A redis-server that runs, into a single node.
@Timeout(120)
@Tag("servers")
final class LiveImportTest {
  @TempDir private static Path shared;
  private static Server node;

  @TempDir private Path folder;
  private Server redis;

  @BeforeAll
  static void start() throws IOException {
    node = Server.node(shared);
  }

  @AfterAll
  static void stop() throws IOException {
    node.close();
  }

  @BeforeEach
  void startRedis() throws IOException {
    node.say("FLUSHALL");
    redis = Server.redis(folder.resolve("redis"), "--repl-backlog-size", "16kb");
  }

  @AfterEach
  void stopRedis() throws IOException {
    redis.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"yes", "no"})
  void targetHasEveryWriteThatTheSourceAcknowledged(String isDiskless) throws IOException {
    redis.say("CONFIG SET repl-diskless-sync " + isDiskless, "DEBUG POPULATE 1000");
    try (RespClient client = redis.connect()) {
      client.call(
          "FUNCTION",
          "LOAD",
          "#!lua name=l\nredis.register_function('f', function() return 4 end)");
    }
    CompletableFuture<Long> acknowledged = CompletableFuture.supplyAsync(this::writeUntilRefused);

    assertThat(Run.of(redis.url(), node.port(), folder, "--flush", "--cut-over").success())
        .contains("no difference", "CONFIG SET min-slaves-to-write 0");

    assertThat(node.say("GET count")).isEqualTo(acknowledged.join().toString());
    assertThat(node.contents(0)).isEqualTo(redis.contents(0));
    assertThat(node.say("FCALL f 0")).isEqualTo("4");
    assertThat(folder.resolve("source-0")).doesNotExist();
  }

  @Test
  void largeCollectionIsComparedAndRepairedWithoutDump() throws IOException {
    fillLargeList();
    Following run = new Following(redis, node, folder);
    node.say("LSET large 50 wrong");
    redis.say("SWAPDB 5 6"); // has all keys compared again

    assertThat(run.cutOver().success()).contains("1 differed").doesNotContain("length only");
    assertThat(node.say("DEBUG DIGEST")).isEqualTo(redis.say("DEBUG DIGEST"));
    assertThat(redis.say("INFO commandstats")).doesNotContain("cmdstat_dump");
  }

  @Test
  void largeCollectionThatKeepsChangingIsCutOver() throws IOException {
    fillLargeList();
    CompletableFuture<Void> writes =
        CompletableFuture.runAsync(() -> {
          try (RespClient client = redis.connect()) {
            while (client.call("RPOPLPUSH", "large", "large") instanceof RespValue.Bulk) {
              CutOver.rest(20);
            }
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });

    assertThat(Run.of(redis.url(), node.port(), folder, "--cut-over").success())
        .contains("no difference", "length only");
    writes.join();
    assertThat(node.say("DEBUG DIGEST")).isEqualTo(redis.say("DEBUG DIGEST"));
  }

  private void fillLargeList() throws IOException {
    for (int i = 0; i < 700; i++) {
      redis.say("RPUSH large " + i + "w".repeat(100_000));
    }
  }

  private long writeUntilRefused() {
    Traffic traffic = new Traffic(3);
    try {
      for (long count = 0; ; count++) {
        redis.say(traffic.next(3));
        if (redis.say("INCR count").startsWith("NOREPLICAS")) {
          return count;
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void goesOnAfterItsLinkBrokeAndAfterItWasCutOff() throws IOException {
    redis.say("INCR n");
    Following first = new Following(redis, node, folder);
    redis.say("INCR n", "CLIENT KILL TYPE replica", "SELECT 2", "INCR n");
    Server.await(() -> node.say("SELECT 2", "GET n").equals("1"));
    first.interrupt();
    redis.say("SELECT 2", "INCR n");

    assertThat(Run.of(redis.url(), node.port(), folder, "--cut-over").success())
        .contains("Resuming", "2 keys: no difference");
    assertThat(redis.say("INFO stats")).contains("sync_full:1");
    assertThat(node.contents(0)).isEqualTo(Map.of("n", "-1 2"));
    assertThat(node.contents(2)).isEqualTo(Map.of("n", "-1 2"));
  }

  @Test
  void waitsForASourceThatIsBusyLoadingOrOutOfReach() throws IOException {
    redis.say("DEBUG POPULATE 600 key 2000", "CONFIG SET rdbcompression no");
    Following run = new Following(redis, node, folder);

    try (RespClient script = busy()) {
      Server.await(() -> redis.say("PING").startsWith("BUSY"));
      pass(600);
      redis.say("SCRIPT KILL");
      script.read();
    }
    redis.say(
        "INCR n", "CONFIG SET key-load-delay 1000 loading-process-events-interval-bytes 1024");
    Server.await(() -> redis.say("DEBUG RELOAD", "INFO errorstats").contains("errorstat_LOADING"));
    redis.say("INCR n");
    try (RespClient operator = redis.connect()) {
      operator.call("CONFIG", "SET", "port", "0");
      operator.call("CLIENT", "KILL", "TYPE", "normal");
      operator.call("INCR", "n");
      pass(600);
      assertThat(operator.call("CONFIG", "SET", "port", "" + redis.port()).text()).isEqualTo("OK");
    }

    run.cutOver().success();
    assertThat(node.say("GET n")).isEqualTo("3");
    assertThat(redis.say("INFO stats")).contains("sync_full:1");
  }

  @Test
  void givesUpOnASourceWhenItsPatienceEndsAndAtOnceIfThatNeverAnswered() throws IOException {
    try (RespClient _ = busy()) {
      Server.await(() -> redis.say("PING").startsWith("BUSY"));
      assertThat(Run.of(redis.url(), node.port(), folder, "--cut-over", "--patience=1").failure())
          .contains("BUSY", "for 1 s");
    }
    redis.close();
    assertThat(Run.of(redis.url(), node.port(), folder, "--cut-over").failure())
        .contains("the source")
        .doesNotContain("for 120 s");
  }

  @Test
  void endsIfTheSourceHasRestartedAndGoesOnWhenItIsGivenAgain() throws IOException {
    redis.say("SET a 1");
    Following run = new Following(redis, node, folder);
    redis.save();
    redis.close();
    try (Server again = Server.redis(folder.resolve("redis"))) {
      assertThat(again.say("GET a")).isEqualTo("1");
      assertThat(again.say("CONFIG SET port " + redis.port())).isEqualTo("OK");
      assertThat(run.cutOver().failure()).contains("it has restarted");

      Run.of(redis.url(), node.port(), folder, "--cut-over", "--flush").success();
      assertThat(node.say("GET a")).isEqualTo("1");
    }
  }

  /// A primary lists a replica that is cut off for a minute longer.
  @Test
  void doesNotCutOverFromAPrimaryWhoseReplicaIsSilent() throws IOException {
    try (Server replica =
            Server.redis(folder.resolve("replica"), "--replicaof", "127.0.0.1", "" + redis.port());
        RespClient operator = replica.connect()) {
      Server.await(() -> redis.say("INFO replication").contains("state=online"));
      Following run = new Following(redis, node, folder, "--patience=1");
      operator.send("DEBUG", "SLEEP", "60");
      operator.flush();
      Server.await(() -> redis.say("INFO replication").matches("(?s).*lag=[3-9].*"));

      assertThat(run.cutOver().failure()).contains(replica.port() + ", a replica of the source");
    }
  }

  @Test
  void givesUpOnALinkThatDoesNotComeBack() throws IOException {
    Following run = new Following(redis, node, folder, "--patience=1");
    redis.say("ACL SETUSER default -psync", "CLIENT KILL TYPE replica", "SET a 1");

    assertThat(run.cutOver().failure()).contains("for 1 s", "refuses PSYNC");
  }

  @Test
  void tellsWhyTheSourceTurnsItAway() throws IOException {
    try (RespClient only = redis.connect()) {
      only.call("CONFIG", "SET", "maxclients", "1");
      assertThat(Run.of(redis.url(), node.port(), folder, "--cut-over").failure())
          .contains("max number of clients reached");
    }
  }

  @Test
  void isNotTheReplicaToWhichTheSourceFailsOver() throws IOException {
    Following run = new Following(redis, node, folder);
    assertThat(redis.say("SET a 1", "FAILOVER TIMEOUT 500")).isEqualTo("OK");
    Server.await(() -> !redis.say("INFO replication").contains("waiting-for-sync"));

    assertThat(redis.say("SET a 2")).isEqualTo("OK");
    run.cutOver().success();
    assertThat(node.say("GET a")).isEqualTo("2");
  }

  @Test
  void pauseIsGivenUpIfTheSourceIsBusyAndLiftedWhenItIsBack() throws IOException {
    Progress progress = new Progress(new PrintWriter(new StringWriter()), false, () -> 0);
    try (WriteFence fence = fence();
        Pause pause = new Pause(List.of(fence), 60_000, progress)) {
      pause.refuse();
      try (RespClient script = busy()) {
        Server.await(() -> redis.say("PING").startsWith("BUSY"));
        pause.hold();
        assertThat(pause.keep()).isFalse();
        pass(200);
        redis.say("SCRIPT KILL");
        script.read();
      }
    }
    assertThat(redis.say("SET a 1")).isEqualTo("OK");
  }

  /// The connection of a script that runs until it is killed.
  private RespClient busy() throws IOException {
    redis.say("CONFIG SET busy-reply-threshold 1");
    RespClient script = redis.connect();
    script.send("EVAL", "while true do end", "0");
    script.flush();
    return script;
  }

  /// Lets a trouble last for some of the import's questions.
  private static void pass(long ms) throws IOException {
    var _ = Polling.await(() -> false, isOver -> isOver, ms);
  }

  @Test
  void beginsAgainOnlyWithFlushIfTheSourceHasForgottenWhatWasMissed() throws IOException {
    redis.say("SET old 1");
    new Following(redis, node, folder).interrupt();
    Server.await(() -> redis.say("INFO replication").contains("connected_slaves:0"));
    redis.say("DEL old");
    redis.say(new Traffic(4).next(5000));

    assertThat(Run.of(redis.url(), node.port(), folder, "--cut-over").failure())
        .contains("repl-backlog-size");
    Run.of(redis.url(), node.port(), folder, "--cut-over", "--flush").success();
    assertThat(node.contents(0)).isEqualTo(redis.contents(0));
  }

  @Test
  void findsAndMendsEveryKindOfDifference() throws IOException {
    String[] fill = {
      "SET string a",
      "SET timed a EX 9000",
      "SET missing a",
      "RPUSH list a b",
      "SADD set a",
      "ZADD sorted 1 a inf b",
      "HSET hash a 1",
      "XADD stream 1-1 a 1",
      "XGROUP CREATE stream g 0",
      "RPUSH equal 1 2 3"
    };
    redis.say(fill);
    new Following(redis, node, folder).interrupt();
    node.say(
        "SET string b", "PERSIST timed", "DEL missing", "LMOVE list list LEFT RIGHT", "SADD set b");
    node.say(
        "ZADD sorted 2 a", "HSET hash a 2", "XREADGROUP GROUP g c STREAMS stream >", "SET stray 1");

    assertThat(Run.of(redis.url(), node.port(), folder, "--cut-over").success())
        .contains("9 differed and were copied again");
    assertThat(node.contents(0)).isEqualTo(redis.contents(0));
  }

  @Test
  void keyThatExpiredOnTheTargetBeforeItsExtensionCameIsThereInTheEnd() throws IOException {
    redis.say("HSET session user 1", "EXPIRE session 9000");
    Following run = new Following(redis, node, folder);
    node.say("PEXPIREAT session 1");
    redis.say("HSET session page 2", "EXPIRE session 99000");

    run.cutOver().success();
    assertThat(node.contents(0)).isEqualTo(redis.contents(0));
  }

  @Test
  void sourceThatRefusesConfigStaysPaused() throws IOException {
    redis.say("SET a 1", "ACL SETUSER default -config");
    assertThat(Run.of(redis.url(), node.port(), folder, "--cut-over").success())
        .contains("CLIENT UNPAUSE");
    try (RespClient writer = redis.connect()) {
      writer.send("INCR", "a");
      writer.flush();
      Server.await(() -> redis.say("INFO clients").contains("blocked_clients:1"));
      assertThat(redis.say("GET a")).isEqualTo("1");
      redis.say("CLIENT UNPAUSE");
      assertThat(writer.read().text()).isEqualTo("2");
    }
  }

  @ParameterizedTest
  @CsvSource({"--flush, +config, min-slaves-to-write 0", "--merge, -config, CLIENT UNPAUSE"})
  void sameCommandAfterTheCutOverLeavesTheTargetsWritesAlone(
      String mode, String right, String wayBack) throws IOException {
    redis.say("SET a old", "ACL SETUSER default " + right);
    Run.of(redis.url(), node.port(), folder, "--cut-over", mode).success();
    node.say("SET a new");

    assertThat(Run.of(redis.url(), node.port(), folder, "--cut-over", mode).failure())
        .containsSubsequence("cut-over was made", wayBack);
    assertThat(node.contents(0)).isEqualTo(Map.of("a", "-1 new"));
  }

  @Test
  void summaryCountsRejectedKeysAsDifferences() throws IOException {
    try (Server wide = Server.redis(folder.resolve("wide"), "--databases", "100")) {
      wide.say("SET a 1", "SELECT 99", "MSET a 1 b 1");
      assertThat(Run.of(wide.url(), node.port(), folder, "--cut-over").failure())
          .contains("2: the target has no database 99", "not changed");
      assertThat(node.contents(0)).isEmpty();

      assertThat(
              Run.of(wide.url(), node.port(), folder, "--cut-over", "--accept-rejects").success())
          .contains("3 keys: 2 were rejected")
          .doesNotContain("no difference");
    }
  }

  @Test
  void keysThatComeFromAnExcludedDatabaseAreCopied() throws IOException {
    redis.say("SET a 1", "SELECT 1", "MSET b 1 c 1", "SELECT 2", "SET d 1");
    node.say("SET own 1");
    Following run = new Following(redis, node, folder, "--db=0:7,2:8");
    redis.say("INCR a", "SELECT 1", "MOVE b 0", "INCR c", "SWAPDB 1 2");

    run.cutOver().success();
    assertThat(node.contents(7)).containsOnlyKeys("a", "b").isEqualTo(redis.contents(0));
    assertThat(node.contents(8)).isEqualTo(Map.of("c", "-1 2"));
    assertThat(node.contents(0)).containsOnlyKeys("own");
  }

  @Test
  void signalThatIsLeftOverIsRefused() throws IOException {
    Path signal = Files.createFile(folder.resolve("now"));
    assertThat(Run.of(redis.url(), node.port(), folder, "--cut-over-when", "" + signal).failure())
        .contains(signal + " already exists");
    assertThat(redis.say("SET a 1")).isEqualTo("OK");
  }

  @Test
  void targetThatHasEvictedIsCutOverOnlyWhenTheKeysAreCopiedAgain() throws IOException {
    redis.say("SET a 1 EX 9000");
    try {
      node.say("CONFIG SET maxmemory-policy volatile-lru");
      Following run = new Following(redis, node, folder);
      node.say("CONFIG SET maxmemory 1");
      Server.await(() -> node.say("EXISTS a").equals("0"));
      node.say("CONFIG SET maxmemory 0");
      assertThat(run.cutOver().failure()).contains("has evicted 1 keys", "No cut-over was made");
      assertThat(redis.say("SET b 1")).isEqualTo("OK");
      Run.of(redis.url(), node.port(), folder, "--cut-over").success();
    } finally {
      node.say("CONFIG SET maxmemory 0 maxmemory-policy noeviction");
    }
    assertThat(node.contents(0)).isEqualTo(redis.contents(0));
  }

  @Test
  void commandThatTheTargetDoesNotKnowHasAllKeysCompared() throws IOException {
    try (Server odd = Server.redis(folder.resolve("odd"), "--rename-command", "FLUSHDB", "WIPE")) {
      odd.say("SET gone 1");
      Following run = new Following(odd, node, folder, "--accept-rejects");
      odd.say("WIPE", "SET kept 1");
      run.cutOver().success();
      assertThat(node.contents(0)).containsOnlyKeys("kept");
    }
  }

  @Test
  void mergeKeepsWhatTheTargetHad() throws IOException {
    node.say("SET own 1", "SET both 1");
    redis.say("SET both 2");
    Run.of(redis.url(), node.port(), folder, "--cut-over", "--merge").success();
    assertThat(node.contents(0)).isEqualTo(Map.of("own", "-1 1", "both", "-1 2"));
  }

  @Test
  void mergeKeepsAKeyThatTheSourceHasOnlyRead() throws IOException {
    node.say("SADD own x");
    redis.say("SADD a 1");
    Following run = new Following(redis, node, folder, "--merge");
    redis.say("SUNIONSTORE sum a own");
    run.cutOver().success();
    assertThat(node.contents(0)).isEqualTo(Map.of("own", "-1 [x]", "a", "-1 [1]", "sum", "-1 [1]"));
  }

  @Test
  void mergeBeginsAgainIfTheSourceHasForgottenWhatWasMissed() throws IOException {
    node.say("SET own 1");
    new Following(redis, node, folder, "--merge").interrupt();
    Server.await(() -> redis.say("INFO replication").contains("connected_slaves:0"));
    redis.say(Collections.nCopies(5000, "INCR n").toArray(String[]::new));

    assertThat(Run.of(redis.url(), node.port(), folder, "--cut-over", "--merge").success())
        .contains("deleted meanwhile")
        .doesNotContain("--flush");
    assertThat(node.contents(0)).isEqualTo(Map.of("own", "-1 1", "n", "-1 5000"));
  }

  @Test
  void wayBackIsToldBeforehandAndIsTheSameInALaterRun() throws IOException {
    redis.say("CONFIG SET min-replicas-to-write 2 min-replicas-max-lag 0");
    String wayBack = "CONFIG SET min-slaves-to-write 2, then CONFIG SET min-slaves-max-lag 0";
    assertThat(Run.of(redis.url(), node.port(), folder, "--cut-over").success())
        .containsSubsequence(wayBack, "Cut over in", wayBack);
    assertThat(redis.say("SET a 1")).startsWith("NOREPLICAS");
    assertThat(Run.of(redis.url(), node.port(), folder, "--cut-over").success())
        .containsSubsequence("since an earlier import", wayBack, "Cut over in", wayBack);
  }

  @Test
  void sourceTakesWritesAgainAtTheDeadlineThoughTheImportHangs() throws IOException {
    Progress progress = new Progress(new PrintWriter(new StringWriter()), false, () -> 0);
    try (WriteFence fence = fence()) {
      fence.refuse();
      assertThat(redis.say("SET a 1")).startsWith("NOREPLICAS");
      try (Pause pause = new Pause(List.of(fence), 50, progress)) {
        Server.await(() -> redis.say("SET a 1").equals("OK"));
        pause.refuse();
        assertThat(pause.keep()).isFalse();
        assertThat(redis.say("SET a 2")).isEqualTo("OK");
      }
    }
  }

  @Test
  void warnsOfSentinelsIfASourceWithReplicasIsToStayPaused() throws IOException {
    redis.say("ACL SETUSER default -config");
    StringWriter printed = new StringWriter();
    Progress progress = new Progress(new PrintWriter(printed), false, () -> 0);
    try (WriteFence fence = fence();
        RespClient replica = redis.connect()) {
      fence.warn(progress);
      assertThat(printed.toString()).isEmpty();
      replica.send("PSYNC", "?", "-1");
      replica.flush();
      Server.await(() -> redis.say("INFO replication").contains("connected_slaves:1"));
      fence.warn(progress);
      assertThat(printed.toString()).contains("Stop its Sentinels");
    }
  }

  private WriteFence fence() throws IOException {
    ClientPort port = new ClientPort(ServerAddress.parse("" + redis.port()), Login.NONE);
    Progress progress = new Progress(new PrintWriter(new StringWriter()), false, () -> 0);
    return new WriteFence(new SourceNode(port, 60_000, progress).primaries().getFirst());
  }

  @Test
  void logsInAsAUserWithTheRightsThatTheManualNames() throws IOException {
    redis.say(
        "SET a 1",
        "ACL SETUSER mover on >secret ~* +@read +select +info +psync +replconf +config +client"
            + " +function|list +cluster|slots +cluster|myid",
        "CONFIG SET requirepass other");
    String url = redis.url().replace("//", "//mover@");
    Path password = Files.writeString(folder.resolve("password"), "secret\n");

    assertThat(Run.of(redis.url(), node.port(), folder, "--cut-over").failure())
        .contains("--source-password-file");
    assertThat(Run.of(url.replace("@", ":secret@"), node.port(), folder, "--check").success())
        .doesNotContain("secret");
    Run.of(url, node.port(), folder, "--cut-over", "--source-password-file", "" + password)
        .success();
    assertThat(node.contents(0)).isEqualTo(Map.of("a", "-1 1"));
  }
}

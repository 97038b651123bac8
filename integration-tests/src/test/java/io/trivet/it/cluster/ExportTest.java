package io.trivet.it.cluster;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.cli.backup.Backup;
import io.trivet.cli.backup.Restore;
import io.trivet.cli.export.Export;
import io.trivet.it.process.NodeProcess;
import io.trivet.it.process.RedisProcess;
import io.trivet.it.wire.Wire;
import io.trivet.it.wire.WireReply;
import io.trivet.raft.peer.PortLease;
import io.trivet.storage.disk.RealDisk;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/// Data of all types leaves a node and a cluster by every way there is, and a real Redis that loads
/// the file has what the node had.
@Tag("servers")
final class ExportTest {
  @AutoClose private static final PortLease LEASE = PortLease.block();
  private static final int CLUSTER_PORT = LEASE.first();
  private static final String LIBRARY =
      "#!lua name=greetings\nredis.register_function('hello', function() return 'hello' end)";
  private static final String FAR = "4102444800000";

  /// Packed and expanded collections; those of 9,000 elements are read in several parts.
  private static final String FILL =
      """
      local call = function(command, key, ...) return redis.call(command, '{a}' .. key, ...) end
      for _, size in ipairs{3, 9000} do
        for i = 1, size do
          local word = string.rep('x', 30) .. i
          call('RPUSH', 'list' .. size, i % 2 == 0 and i or word)
          call('SADD', 'set' .. size, word)
          call('SADD', 'numbers' .. size, i * 1000003)
          call('HSET', 'hash' .. size, word, -i)
          call('ZADD', 'zset' .. size, i == 1 and '-inf' or i / 4, word)
          call('XADD', 'stream' .. size, i .. '-1', i % 5 == 0 and 'other' or 'field', word .. word)
        end
      end
      """;

  @TempDir private static Path folder;

  private static NodeProcess node;
  private static RedisProcess redis;
  private static List<String> original;

  @BeforeAll
  static void start() throws IOException {
    node = NodeProcess.start(folder, "--enable-debug-command", "yes");
    redis = RedisProcess.start(Files.createDirectory(folder.resolve("redis")));
    try (Wire wire = Wire.connect(node.port())) {
      ok(wire.call("EVAL", FILL, "0"));
      ok(wire.call("FUNCTION", "LOAD", LIBRARY));
      for (String line :
          List.of(
              "XGROUP CREATE {a}stream9000 workers 0",
              "XGROUP CREATE {a}stream9000 idle $",
              "XGROUP CREATECONSUMER {a}stream9000 idle nobody",
              "XREADGROUP GROUP workers ann COUNT 3 STREAMS {a}stream9000 >",
              "XREADGROUP GROUP workers bob COUNT 2 STREAMS {a}stream9000 >",
              "XCLAIM {a}stream9000 workers bob 0 1-1",
              "XDEL {a}stream9000 2-1 500-1",
              "XGROUP CREATE empty group $ MKSTREAM",
              "PEXPIREAT {a}hash9000 " + FAR,
              "SET expiring 12345 PXAT " + FAR,
              "SET gone soon PX 1",
              "SETRANGE pieces 1500000 end",
              "SET \0\u00ff\r\n -9223372036854775808",
              "PFADD sketch a b c",
              "GEOADD places 13.4 52.5 berlin",
              "DEBUG POPULATE 500")) {
        ok(wire.call(line.split(" ")));
      }
    }
    original = content(node.port());
  }

  @AfterAll
  static void stop() {
    node.close();
    redis.close();
  }

  @Test
  void redisCliGetsAllDatabasesOrTheFunctionsAlone() throws IOException {
    try (Wire wire = Wire.connect(node.port())) {
      ok(wire.call("SELECT", "9"));
      ok(wire.call("SET", "ninth", "database"));
      assertThat(rdb(node.port(), "--rdb")).contains("finished with success");
      assertThat(loaded()).isEqualTo(content(node.port())).isNotEqualTo(original);
      ok(wire.call("FLUSHDB"));
    }
    rdb(node.port(), "--functions-rdb");
    assertThat(loaded()).startsWith("0".repeat(40), original.get(1));
  }

  @Test
  void aNodeIsExportedLiveAndStopped() throws IOException {
    assertThat(export("--from", "" + node.port())).contains("1 function libraries", "Redis 7.0");
    assertThat(loaded()).isEqualTo(original);

    String data = folder.resolve("data").toString();
    assertThatThrownBy(() -> export("--dir", data)).hasMessageContaining("a node runs in");
    node.kill();
    try {
      export("--dir", data);
    } finally {
      node.restart("--enable-debug-command", "yes");
    }
    assertThat(loaded()).isEqualTo(original);
  }

  @Test
  void theExpiryOfFieldsIsKeptOrDroppedOnlyOnRequest() throws IOException {
    String from = "--from=" + node.port();
    try (Wire wire = Wire.connect(node.port())) {
      ok(wire.call("HSET", "timed", "stays", "1", "expires", "2"));
      ok(wire.call("HPEXPIREAT", "timed", FAR, "FIELDS", "1", "expires"));
      Files.writeString(dump(), "as it was");
      assertThatThrownBy(() -> run(new Export(), dump().toString(), from))
          .hasMessageContaining("--field-expiry");
      assertThat(dump()).hasContent("as it was");

      assertThat(export(from, "--field-expiry=keep")).contains("Redis 7.4");
      assertThat(new String(Files.readAllBytes(dump()), ISO_8859_1)).startsWith("REDIS0012");

      assertThat(export(from, "--field-expiry=drop")).contains("lost their expiry");
      ok(wire.call("HPERSIST", "timed", "FIELDS", "1", "expires"));
      assertThat(loaded()).isEqualTo(content(node.port()));
      ok(wire.call("DEL", "timed"));
    }
    try (Stream<Path> left = Files.list(dump().getParent())) {
      assertThat(left).noneMatch(Files::isDirectory);
    }
  }

  @Test
  void aBackupOfANodeIsPouredIntoAClusterWhichIsExportedWhole() throws IOException {
    String backups = folder.resolve("backups").toString();
    run(new Backup(), backups, "--from=" + node.port());
    export("--repository", backups);
    assertThat(loaded()).isEqualTo(original);

    KvCluster cluster = new KvCluster(folder.resolve("cluster"));
    cluster.start(CLUSTER_PORT, 3_000);
    try {
      // Values above half of this go in parts, as the long stream would with its deleted entry.
      assertThat(ask(CLUSTER_PORT, "CONFIG", "SET", "proto-max-bulk-len", "1mb")).isEqualTo("OK");
      assertThat(ask(CLUSTER_PORT, "CONFIG", "SET", "cluster-discovery", "no")).isEqualTo("OK");
      String into = "--into=" + CLUSTER_PORT;
      assertThat(run(new Restore(), backups, into)).contains("keys of the backup, digest");
      assertThatThrownBy(() -> run(new Restore(), backups, into)).hasMessageContaining("has keys");
      export("--from=" + CLUSTER_PORT);
      assertThat(loaded()).isEqualTo(original);
      checkPorts();
    } finally {
      cluster.stop();
    }
    export("--dir", cluster.folder().toString());
    assertThat(loaded()).isEqualTo(original);
    assertThatThrownBy(() -> export("--dir", cluster.folder().resolve("n1").toString()))
        .hasMessageContaining("no copy of the shards");
    checkFoldersMovedAside(cluster.folder(), backups);
    checkMissingCopies(cluster.folder());
  }

  /// What is left of the time before a restore is never compared with what came after.
  private static void checkFoldersMovedAside(Path cluster, String backupsOfNode)
      throws IOException {
    String all = "--dir=" + cluster;
    Path shard = cluster.resolve("n1/data/shard-1");
    Path aside = Files.createDirectory(cluster.resolve("n1/data.old")).resolve("shard-1");
    Files.copy(shard.resolveSibling("map"), aside.resolveSibling("map"));
    Files.move(shard, aside);
    run(new Restore(), backupsOfNode, "--dir=" + shard);
    assertThatThrownBy(() -> export(all))
        .hasMessageContainingAll(shard + " ", aside + " ", "the same node");
    String second = "--dir=" + cluster.resolve("n2/data/shard-1");
    assertThatThrownBy(() -> export("--dir=" + shard, second)).hasMessageContaining("of one group");

    Path raft = Files.createDirectory(shard.resolve("raft"));
    Files.copy(aside.resolve("raft/member"), raft.resolve("member"));
    assertThatThrownBy(() -> export(all, "--accept-stale"))
        .hasMessageContainingAll(shard + " ", aside + " ", "the same node");
    Files.copy(cluster.resolve("n2/data/shard-2/raft/founders"), raft.resolve("founders"));
    assertThatThrownBy(() -> export("--dir=" + shard, second)).hasMessageContaining("of one group");

    Path group = Files.createDirectory(folder.resolve("group-aside"));
    Files.createSymbolicLink(group.resolve("n1"), shard);
    Files.createSymbolicLink(group.resolve("n1.old"), aside);
    Files.delete(raft.resolve("founders"));
    assertThatThrownBy(() -> export("--dir=" + group, "--accept-stale"))
        .hasMessageContainingAll("n1 ", "n1.old ", "the same node");
    RealDisk.deleteAt(raft);
    assertThatThrownBy(
            () -> export("--dir=" + group.resolve("n1"), "--dir=" + folder.resolve("data")))
        .hasMessageContaining("of one group");

    Path awaiting =
        Files.createDirectories(folder.resolve("restored/data/shard-1/group")).getParent();
    Files.createFile(awaiting.resolve("group/awaits-data"));
    Files.copy(shard.resolveSibling("map"), awaiting.resolveSibling("map"));
    assertThatThrownBy(() -> export("--dir=" + aside, "--dir=" + awaiting))
        .hasMessageContainingAll("shard 1 on n2", "--accept-stale");

    RealDisk.deleteAt(shard);
    Files.move(aside, shard);
    RealDisk.deleteAt(awaiting);
    String voter = "--dir=" + folder.resolve("restored");
    assertThatThrownBy(() -> export(voter)).hasMessageContaining("no copy of a shard");
    assertThat(export(all, voter)).contains(shard.toString());
  }

  /// The first two nodes have both copies of shard 1, and one of each other shard.
  private static void checkMissingCopies(Path cluster) throws IOException {
    String first = "--dir=" + cluster.resolve("n1");
    String second = "--dir=" + cluster.resolve("n2");
    assertThatThrownBy(() -> export(first, second, second))
        .hasMessageContainingAll("shard 2 on n3", "shard 3 on n3", "--accept-stale")
        .hasMessageNotContaining("shard 1");
    assertThat(export(first, second, "--accept-stale")).contains("may lack", "shard 2 on n3");

    assertThatThrownBy(() -> export(first + "/data/shard-1")).hasMessageContaining("shard 1 on n2");
    Path group = Files.createDirectory(folder.resolve("group"));
    for (String member : List.of("n1", "n2")) {
      Files.move(cluster.resolve(member + "/data/shard-1"), group.resolve(member));
    }
    assertThatThrownBy(() -> export("--dir=" + group.resolve("n1")))
        .hasMessageContaining("the other data member");
    Path founders = group.resolve("n2/raft/founders");
    Files.write(founders, Files.readAllBytes(cluster.resolve("n2/data/shard-2/raft/founders")));
    assertThatThrownBy(() -> export("--dir=" + group)).hasMessageContaining("of one group");
    Files.delete(founders); // which keeps nobody from the data
    Files.createFile(group.resolve("n1/group/awaits-data"));
    assertThat(export("--dir=" + group)).contains("n2 as of sequence");
    assertThatThrownBy(() -> export("--dir=" + group.resolve("n1"), "--accept-stale"))
        .hasMessageContaining("no data");
  }

  /// The first node has the primary of one shard, the standby of another and the voter of a third.
  private static void checkPorts() throws IOException {
    assertThat(rdb(CLUSTER_PORT, "--rdb")).contains("finished with success");
    assertThat(loaded()).isEqualTo(original);
    assertThat(rdb(CLUSTER_PORT, "--functions-rdb")).contains("finished with success");
    int copies = 0;
    for (int port = CLUSTER_PORT + 1; port <= CLUSTER_PORT + 3; port++) {
      String said = rdb(port, "--rdb");
      if (!said.contains("NOMASTERLINK")) {
        assertThat(said).contains("finished with success");
        loaded();
        assertThat(ask(redis.port(), "DBSIZE")).isEqualTo(ask(port, "DBSIZE")).isNotEqualTo("0");
        copies++;
      }
    }
    assertThat(copies).isEqualTo(2);
    long before = saves(CLUSTER_PORT);
    assertThat(ask(CLUSTER_PORT, "SAVE")).isEqualTo("OK");
    assertThat(saves(CLUSTER_PORT)).isGreaterThanOrEqualTo(before + copies);
  }

  private static long saves(int port) throws IOException {
    return Long.parseLong(ask(port, "INFO").replaceAll("(?s).*rdb_saves:(\\d+).*", "$1"));
  }

  /// Has redis-check-rdb look at the file and Redis load it; returns what that has then.
  private static List<String> loaded() throws IOException {
    Process check = new ProcessBuilder("redis-check-rdb", dump().toString()).start();
    assertThat(new String(check.getInputStream().readAllBytes(), ISO_8859_1))
        .contains("Checksum OK", "RDB looks OK");
    ask(redis.port(), "FUNCTION", "FLUSH");
    assertThat(ask(redis.port(), "DEBUG", "RELOAD", "NOSAVE")).isEqualTo("OK");
    return content(redis.port());
  }

  /// Redis's digest, and what that leaves out: libraries, times, and the groups of streams.
  private static List<String> content(int port) throws IOException {
    List<String> content = new ArrayList<>();
    for (String line :
        List.of(
            "DEBUG DIGEST",
            "FUNCTION LIST WITHCODE",
            "PEXPIRETIME expiring",
            "PEXPIRETIME {a}hash9000",
            "XINFO GROUPS {a}stream9000",
            "XINFO GROUPS empty",
            "XPENDING {a}stream9000 workers")) {
      content.add(ask(port, line.split(" ")));
    }
    try (Wire wire = Wire.connect(port)) {
      for (WireReply each :
          wire.call("XPENDING", "{a}stream9000", "workers", "-", "+", "9").children()) {
        content.add(each.children().get(1) + " " + each.children().get(3)); // owner, deliveries
      }
    }
    return content;
  }

  private static String ask(int port, String... words) throws IOException {
    try (Wire wire = Wire.connect(port)) {
      return wire.call(words).text();
    }
  }

  private static void ok(WireReply reply) {
    assertThat(reply.isError()).as(reply.text()).isFalse();
  }

  private static String rdb(int port, String option) throws IOException {
    Files.deleteIfExists(dump());
    return RedisProcess.cli("-p", "" + port, option, dump().toString());
  }

  private static String export(String... options) throws IOException {
    Files.deleteIfExists(dump());
    return run(
        new Export(),
        Stream.concat(Stream.of(dump().toString()), Stream.of(options)).toArray(String[]::new));
  }

  /// Runs a subcommand in this process; returns all that it printed.
  private static String run(Callable<Integer> command, String... words) throws IOException {
    StringWriter printed = new StringWriter();
    PrintWriter both = new PrintWriter(printed);
    CommandLine line = new CommandLine(command).setCaseInsensitiveEnumValuesAllowed(true);
    line.setOut(both).setErr(both).parseArgs(words);
    try {
      assertThat(command.call()).isZero();
    } catch (Exception e) {
      throw new IOException(e.getMessage(), e);
    }
    return printed.toString();
  }

  private static Path dump() {
    return folder.resolve("redis").resolve("dump.rdb");
  }
}

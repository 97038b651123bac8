package io.trivet.cli.importing;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.cli.cluster.Cluster;
import io.trivet.cli.ingest.Words;
import io.trivet.cli.node.Polling;
import io.trivet.cli.resp.RespClient;
import io.trivet.cli.resp.RespValue;
import io.trivet.raft.peer.FreePort;
import io.trivet.server.node.TestCluster;
import io.trivet.storage.value.Bytes;
import java.io.Closeable;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Assumptions;
import picocli.CommandLine;

/// A server for a test, on the loopback: a redis-server, or nodes of Trivet in this process.
final class Server implements AutoCloseable {
  private static final int TIMEOUT_MS = 60_000;

  private final int port;
  private final List<Closeable> parts;

  private Server(int port, List<Closeable> parts) {
    this.port = port;
    this.parts = parts;
  }

  /// Skips the test where there is none, or fails it with `-Dtrivet.requireRedis=true`.
  static Server redis(Path folder, String... directives) throws IOException {
    return redisAt(FreePort.row(2), folder, directives);
  }

  static Server redisAt(int port, Path folder, String... directives) throws IOException {
    List<String> command = new ArrayList<>(List.of("redis-server", "--bind", "127.0.0.1"));
    command.addAll(List.of("--port", "" + port, "--cluster-port", "" + (port + 1), "--save", ""));
    command.addAll(List.of("--dir", Files.createDirectories(folder).toString()));
    command.addAll(List.of("--enable-debug-command", "yes", "--repl-diskless-sync-delay", "0"));
    command.addAll(List.of(directives));
    Process process;
    try {
      process = new ProcessBuilder(command).redirectOutput(folder.resolve("log").toFile()).start();
    } catch (IOException e) {
      Assumptions.assumeTrue(Boolean.getBoolean("trivet.requireRedis"), "redis-server is needed");
      throw e;
    }
    Server server = new Server(port, List.of(() -> process.destroyForcibly().onExit().join()));
    await(() -> !server.say("PING").startsWith("LOADING"));
    return server;
  }

  static Server node(Path folder, String... directives) throws IOException {
    int port = FreePort.any();
    return new Server(port, List.of(start(folder, port, directives)));
  }

  /// Three nodes with three shards.
  static Server cluster(Path folder) throws IOException {
    TestCluster<?> nodes = TestCluster.inProcess(folder);
    List<String> create = new ArrayList<>(List.of("create", "--yes"));
    for (int node = 1; node <= 3; node++) {
      nodes.start(
          node,
          "group-promise-ms 5000",
          "metrics-port 0",
          "enable-debug-command yes",
          "loglevel warning");
      create.add("127.0.0.1:" + nodes.port(node));
    }
    CommandLine line = new CommandLine(new Cluster());
    assertThat(
            line.setOut(new PrintWriter(new StringWriter())).execute(create.toArray(String[]::new)))
        .isZero();
    return new Server(nodes.port(1), List.of(nodes::close));
  }

  private static Closeable start(Path folder, int port, String... directives) throws IOException {
    List<String> words = new ArrayList<>(List.of("--dir", folder.toString(), "--port", "" + port));
    words.addAll(
        List.of(
            "--bind 127.0.0.1 --metrics-port 0 --io-threads 1 --enable-debug-command yes --loglevel warning"
                .split(" ")));
    words.addAll(List.of(directives));
    return io.trivet.server.Main.start(words);
  }

  /// Asks until it is so; a server that does not answer counts as no.
  static void await(Polling.Question<Boolean> condition) throws IOException {
    Polling.Question<Boolean> patient =
        () -> {
          try {
            return condition.ask();
          } catch (IOException _) {
            return false;
          }
        };
    assertThat(Polling.await(patient, isSo -> isSo, TIMEOUT_MS)).isTrue();
  }

  int port() {
    return port;
  }

  String url() {
    return "redis://127.0.0.1:" + port;
  }

  /// Of a cluster: the port of a node's member of a shard, both from 0; its own port for -1.
  Server member(int node, int shard) {
    return new Server(port + node * TestCluster.PORTS_PER_NODE + 1 + shard, List.of());
  }

  /// This server behind a [DumpLimitProxy].
  Server withDumpLimit() throws IOException {
    DumpLimitProxy proxy = new DumpLimitProxy(port);
    return new Server(proxy.port(), List.of(proxy));
  }

  RespClient connect() throws IOException {
    return RespClient.connect("127.0.0.1", port, TIMEOUT_MS);
  }

  /// The reply to the last of some commands, whose words have blanks between them, as text.
  String say(String... commands) throws IOException {
    try (RespClient client = connect()) {
      for (String command : commands) {
        client.send(command.split(" "));
      }
      client.flush();
      String last = "";
      for (int i = 0; i < commands.length; i++) {
        last = text(client.read());
      }
      return last;
    }
  }

  /// redis-server refuses SAVE until it has noticed the end of a child that fed a replica.
  void save() throws IOException {
    await(() -> say("SAVE").equals("OK"));
  }

  static String text(RespValue reply) throws IOException {
    return switch (reply) {
      case RespValue.Failure(String message) -> message;
      case RespValue.Null _ -> "nil";
      case RespValue.Array(List<RespValue> items) -> {
        List<String> texts = new ArrayList<>();
        for (RespValue item : items) {
          texts.add(text(item));
        }
        yield texts.toString();
      }
      default -> reply.text();
    };
  }

  /// Each key of a database with its time and value, by the commands that a client would use.
  Map<String, String> contents(int database) throws IOException {
    Map<String, String> contents = new TreeMap<>();
    try (RespClient client = connect()) {
      client.call("SELECT", "" + database);
      for (Bytes key : Words.strings(client.call("KEYS", "*"))) {
        String time = text(client.call(Words.of("PEXPIRETIME", key)));
        contents.put(key.toString(), time + " " + value(client, key));
      }
    }
    return contents;
  }

  private static String value(RespClient client, Bytes key) throws IOException {
    return switch (client.call(Words.of("TYPE", key)).text()) {
      case "list" -> text(client.call(Words.of("LRANGE", key, 0, -1)));
      case "set" -> new TreeSet<>(Words.strings(client.call(Words.of("SMEMBERS", key)))).toString();
      case "zset" -> text(client.call(Words.of("ZRANGE", key, 0, -1, "WITHSCORES")));
      case "hash" -> {
        List<Bytes> fields =
            Words.strings(client.call(Words.of("HKEYS", key))).stream().sorted().toList();
        yield fields + text(client.call(Words.of("HMGET", key, fields)));
      }
      case "stream" ->
          text(client.call(Words.of("XRANGE", key, "-", "+")))
              + text(client.call(Words.of("XPENDING", key, "g"))).replaceFirst("NOGROUP.*", "");
      default ->
          client.call(Words.of("GET", key)) instanceof RespValue.Bulk(Bytes bytes)
              ? bytes.toString()
              : "";
    };
  }

  @Override
  public void close() throws IOException {
    for (Closeable part : parts) {
      part.close();
    }
  }
}

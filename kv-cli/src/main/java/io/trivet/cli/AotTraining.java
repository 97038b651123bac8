package io.trivet.cli;

import io.trivet.cli.node.LocalNodes;
import io.trivet.cli.node.LocalPorts;
import java.io.Closeable;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;

/// `kv aot-training`: a node under a short load and its restart, and a small cluster, for the JVM
/// to note which classes and which code matter (JEP 483, JEP 515). The launcher runs it once for a
/// build; a node then starts in about half the time, and compiles less (ADR 0143).
@Command(
    name = "aot-training",
    hidden = true,
    description = "A short life of a node, to learn from.")
final class AotTraining implements Callable<Integer> {

  private static final int NODES = 3;

  /// For everybody, three shards and the other nodes.
  private static final int PORTS_OF_A_NODE = 5;

  private static final int FIRST_PORT = 20_000;
  private static final List<String> LOAD = List.of("--quiet", "--warmup=0s", "--duration=1s");

  @Override
  public Integer call() throws IOException {
    Path directory = Files.createTempDirectory("kv-training");
    try {
      train(directory.resolve("single"));
      trainCluster(directory);
    } finally {
      delete(directory);
    }
    return ExitCode.OK;
  }

  /// Three lives, so that the third has a log to replay: over keys that the checkpoint has, and
  /// over new ones.
  private static void train(Path directory) throws IOException {
    int port = freePort();
    try (Closeable _ = start(port, directory)) {
      bench(port, "--populate=20000", "--mix=get=80,set=20");
      bench(port, "--populate=20000", "--mix=get=50,set=50", "--pipeline=16");
      bench(port, "--key-prefix=h:", "--mix=hset=50,hget=50");
      bench(port, "--key-prefix=z:", "--mix=zadd=50,zrange=50", "--pipeline=4");
      bench(port, "--key-prefix=n:", "--command=EVAL return(redis.call('incr',KEYS[1])) 1 {key}");
      TrainingRequests.send(port, "app:");
    }
    try (Closeable _ = start(port, directory)) {
      bench(port, "--populate=200000", "--populate-only", "--keys=200000", "--pipeline=16");
      exportAndImport(port, directory.resolveSibling(""));
      stopWithoutCheckpoint(port);
    }
    start(port, directory).close();
  }

  /// That has transactions, and commands with many keys.
  private static void exportAndImport(int port, Path directory) throws IOException {
    String file = directory.resolve("dump.rdb").toString();
    kv("export", file, "--from=127.0.0.1:" + port, "--scratch=" + directory);
    String work = "--work-dir=" + directory.resolve("import");
    kv("import", file, work, "--flush", "--to=" + port);
    kv("import", file, work, "--dir=" + directory.resolve("imported"));
  }

  /// Three nodes in this process become a cluster, which forwards and coordinates commands, splits
  /// a shard and moves members to a fourth node. Clients would otherwise wait while the first split
  /// or move loads its classes.
  private static void trainCluster(Path directory) throws IOException {
    int port = LocalPorts.freeRow(FIRST_PORT, (NODES + 1) * PORTS_OF_A_NODE);
    List<String> create = new ArrayList<>(List.of("cluster", "create", "--yes", "--wait=600"));
    create.add("--shards=2");
    List<Closeable> nodes = new ArrayList<>();
    try {
      for (int i = 0; i <= NODES; i++) {
        nodes.add(startClusterNode(i, port + i * PORTS_OF_A_NODE, directory));
      }
      for (int i = 0; i < NODES; i++) {
        create.add("127.0.0.1:" + (port + i * PORTS_OF_A_NODE));
      }
      kv(create.toArray(new String[0]));
      trainChanges(port, "127.0.0.1:" + (port + NODES * PORTS_OF_A_NODE));
    } finally {
      for (Closeable node : nodes) {
        node.close();
      }
    }
  }

  private static Closeable startClusterNode(int index, int port, Path directory)
      throws IOException {
    String id = LocalNodes.id(index);
    return start(
        port,
        directory.resolve(id),
        "--cluster-enabled",
        "yes",
        "--node-id",
        id,
        "--shard-ports",
        "" + (PORTS_OF_A_NODE - 2),
        "--cluster-port",
        "" + (port + PORTS_OF_A_NODE - 1));
  }

  /// On a busy machine a command may time out, which must not cost the rest of the training.
  private static void trainChanges(int port, String newNode) {
    String node = "127.0.0.1:" + port;
    try {
      bench(port, "--populate=2000", "--keys=2000", "--mix=get=50,set=50");
      bench(port, "--keys=2000", "--mix=get=50,set=50", "--pipeline=16");
      trainAcrossShards(port);
      TrainingRequests.send(port, "app:");
      kv("cluster", "reshard", node, "--shard=1", "--yes", "--timeout=30");
      kv("cluster", "add-node", newNode, node, "--yes", "--timeout=30");
      kv("cluster", "rebalance", node, "--yes", "--timeout=30");
      kv("cluster", "failover", node, "--shard=1");
      bench(port, "--keys=2000", "--mix=get=50,set=50");
    } catch (IOException e) {
      LoggerFactory.getLogger(AotTraining.class).warn("the training is incomplete", e);
    }
  }

  private static void trainAcrossShards(int port) throws IOException {
    bench(port, "--keys=2000", "--command=MSET {key} {value} a{key} {value} b{key} {value}");
    bench(port, "--keys=2000", "--command=MGET {key} a{key} b{key}");
    bench(port, "--keys=2000", "--command=EVAL return(redis.call('incr',KEYS[2])) 2 {key} n{key}");
  }

  private static Closeable start(int port, Path directory, String... more) throws IOException {
    List<String> options = new ArrayList<>(List.of("--dir", directory.toString()));
    options.addAll(List.of("--metrics-port", "0", "--port", "" + port, "--bind", "127.0.0.1"));
    options.addAll(List.of(more));
    return io.trivet.server.Main.start(options);
  }

  private static void stopWithoutCheckpoint(int port) throws IOException {
    try (Socket client = new Socket(InetAddress.getLoopbackAddress(), port)) {
      client.getOutputStream().write("SHUTDOWN NOSAVE\r\n".getBytes(StandardCharsets.US_ASCII));
      client.getInputStream().read(); // until the server closes
    }
  }

  private static void bench(int port, String... options) throws IOException {
    kv(
        Stream.of(Stream.of("bench", "" + port), LOAD.stream(), Stream.of(options))
            .flatMap(each -> each)
            .toArray(String[]::new));
  }

  /// Runs another `kv` command.
  ///
  /// @throws IOException if it fails: what was not done is not learned
  private static void kv(String... words) throws IOException {
    PrintWriter nowhere = new PrintWriter(Writer.nullWriter());
    int exitCode = Main.commandLine().setOut(nowhere).execute(words);
    if (exitCode != ExitCode.OK) {
      throw new IOException("kv " + String.join(" ", words) + " ends with " + exitCode);
    }
  }

  private static int freePort() throws IOException {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    }
  }

  private static void delete(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }
}

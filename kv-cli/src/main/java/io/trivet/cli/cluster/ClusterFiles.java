package io.trivet.cli.cluster;

import io.trivet.cli.node.LocalNode;
import io.trivet.cli.node.LocalNodes;
import io.trivet.cli.node.LocalPorts;
import io.trivet.cli.resp.ServerAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.jraft.MapFile;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapNode;
import io.trivet.server.ConfiguredDir;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The configuration files of a cluster of this machine, one for each node, `n1.conf` and so on in
/// one folder: made once, and from then on the operator's.
final class ClusterFiles {
  /// How far the ports of two nodes are apart.
  private static final int NODE_DISTANCE = 100;

  /// So many hold a shard.
  private static final int FEWEST_NODES = 3;

  private static final String HOST = "127.0.0.1";
  private static final String ENABLED = "cluster-enabled yes";

  /// The file that a node has in its `dir` once it is in a cluster.
  private static final String MAP = "map";

  /// How far the ports between nodes are above the base port where those are free.
  private static final int PEER_DISTANCE = 10_000;

  private ClusterFiles() {}

  /// Whether the folder has a cluster.
  static boolean exist(Path folder) throws IOException {
    Path first = LocalNode.configFile(folder, LocalNodes.id(0));
    return Files.exists(first) && Files.readAllLines(first).contains(ENABLED);
  }

  /// Where the nodes serve everybody, from their files.
  ///
  /// @throws IOException if a file cannot be read or names no port
  static List<ServerAddress> read(Path folder) throws IOException {
    List<ServerAddress> nodes = new ArrayList<>();
    Path file = LocalNode.configFile(folder, LocalNodes.id(0));
    while (Files.exists(file)) {
      nodes.add(new ServerAddress(HOST, port(file)));
      file = LocalNode.configFile(folder, LocalNodes.id(nodes.size()));
    }
    return nodes;
  }

  /// Writes the files of a new cluster, in the place of those of a cluster if there are any.
  ///
  /// @param basePort the first node's port
  /// @param directives further lines for all of them
  /// @throws IOException if a port is in use or a file is no cluster's or cannot be written
  static void write(Path folder, int basePort, int nodes, int shards, List<String> directives)
      throws IOException {
    requireSizes(nodes, shards);
    int replaced = exist(folder) ? read(folder).size() : 0;
    if (replaced == 0) {
      LocalNodes.requireNoFiles(folder, nodes);
    }
    requirePorts(basePort, nodes, shards);
    for (int i = nodes; i < replaced; i++) {
      Files.delete(LocalNode.configFile(folder, LocalNodes.id(i)));
    }
    int peerPort = LocalPorts.freeRow(basePort + PEER_DISTANCE, nodes);
    Files.createDirectories(folder);
    for (int i = nodes - 1; i >= 0; i--) {
      String id = LocalNodes.id(i);
      List<String> lines = new ArrayList<>();
      lines.add("# A node of a cluster of this machine, made by kv cluster start.");
      lines.add("port " + (basePort + i * NODE_DISTANCE));
      lines.add("cluster-port " + (peerPort + i));
      lines.add("bind " + HOST);
      lines.add(LocalNodes.dirLine(data(folder, id)));
      lines.add("node-id " + id);
      lines.add(ENABLED);
      lines.addAll(directives);
      Path file = LocalNode.configFile(folder, id);
      Files.deleteIfExists(file);
      Files.write(Files.createFile(file, LocalNodes.OWNER_ONLY), lines);
    }
  }

  /// What a cluster that was made before has that is not as it is asked for now, as a sentence;
  /// null if nothing.
  ///
  /// @param basePort null if nobody asked for one, and so the number of nodes
  static @Nullable String difference(
      Path folder, @Nullable Integer basePort, @Nullable Integer nodes, List<String> directives)
      throws IOException {
    List<ServerAddress> made = read(folder);
    int port = made.getFirst().port();
    if ((basePort != null && basePort != port) || (nodes != null && nodes != made.size())) {
      return "%s has a cluster already, of %d nodes from port %d on: omit --base-port and --nodes, or choose another --dir"
          .formatted(folder, made.size(), port);
    }
    Path first = LocalNode.configFile(folder, LocalNodes.id(0));
    return Files.readAllLines(first).containsAll(directives)
        ? null
        : "%s has a cluster already: its directives are in %s and the other nodes' files"
            .formatted(folder, first);
  }

  /// Whether a node has data, where it was given its place or where its file has it now.
  static boolean areUsed(Path folder) throws IOException {
    for (int i = 0; i < read(folder).size(); i++) {
      String id = LocalNodes.id(i);
      Path named = ConfiguredDir.of(LocalNode.configFile(folder, id));
      if (Files.exists(data(folder, id)) || (named != null && Files.exists(named.resolve(MAP)))) {
        return true;
      }
    }
    return false;
  }

  /// The newest map that one of the nodes has stored; null if none has one.
  static @Nullable ClusterMap newestMap(Path folder) throws IOException {
    return IntStream.range(0, read(folder).size())
        .mapToObj(index -> storedMap(folder, LocalNodes.id(index)))
        .filter(Objects::nonNull)
        .max(Comparator.comparingLong(ClusterMap::version))
        .orElse(null);
  }

  /// Whether the cluster has removed a node, which would exit again if it were started. An empty
  /// node of the same name does not count.
  static boolean isRemoved(Path folder, String id, @Nullable ClusterMap newest) {
    ClusterMap own = storedMap(folder, id);
    MapNode node = own == null ? null : own.node(new NodeId(id));
    return node != null && newest != null && newest.hasRemoved(node);
  }

  private static @Nullable ClusterMap storedMap(Path folder, String id) {
    try {
      Path named = ConfiguredDir.of(LocalNode.configFile(folder, id));
      return named == null ? null : new MapFile(named.resolve(MAP)).read();
    } catch (IOException theNodeRepairsOrReportsIt) {
      return null;
    }
  }

  private static Path data(Path folder, String id) {
    return folder.resolve(id).resolve("data");
  }

  private static void requireSizes(int nodes, int shards) throws IOException {
    if (nodes < FEWEST_NODES) {
      throw new IOException("a cluster needs at least three nodes, not " + nodes);
    }
    if (shards < 1 || shards >= NODE_DISTANCE) {
      throw new IOException(
          "a cluster of one machine has from 1 to %d shards, not %d"
              .formatted(NODE_DISTANCE - 1, shards));
    }
  }

  private static void requirePorts(int basePort, int nodes, int shards) throws IOException {
    int highest = LocalPorts.LAST - (nodes - 1) * NODE_DISTANCE - shards;
    if (basePort < 1 || basePort > highest) {
      throw new IOException("--base-port is from 1 to %d, not %d".formatted(highest, basePort));
    }
    for (int i = 0; i < nodes; i++) {
      for (int k = 0; k <= shards; k++) {
        LocalPorts.requireFree(basePort + i * NODE_DISTANCE + k);
      }
    }
  }

  /// The last one counts, as for the node itself. Its `port`, or its `tls-port` if that is 0.
  private static int port(Path file) throws IOException {
    int plain = number(file, "port");
    int port = plain == 0 ? number(file, "tls-port") : plain;
    if (port == 0) {
      throw new IOException("no port in " + file);
    }
    return port;
  }

  /// The last value of a directive; 0 if there is none.
  private static int number(Path file, String directive) throws IOException {
    int number = 0;
    for (String line : Files.readAllLines(file)) {
      String[] words = line.strip().split("\\s+", -1);
      if (words.length == 2 && words[0].equals(directive) && words[1].matches("\\d{1,5}")) {
        number = Integer.parseInt(words[1]);
      }
    }
    return number;
  }
}

package io.trivet.server.node;

import io.trivet.raft.NodeId;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.ConvertedFrom;
import io.trivet.server.config.Config;
import io.trivet.server.config.DurabilityOptions;
import io.trivet.server.config.GroupOptions;
import io.trivet.server.failover.GroupNode;
import io.trivet.server.member.DataFiles;
import io.trivet.server.member.Settings;
import io.trivet.storage.disk.RealDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Empties the `dir` of a node that was added to a conversion which was then cancelled (ADR 0073).
///
/// The running node only writes the empty file `DIR/conversion-cancelled`. Its next start deletes
/// the map, then the other files of the cluster, and last that marker.
final class CancelledConversion {
  private static final Logger LOG = LoggerFactory.getLogger(CancelledConversion.class);

  /// Persistent: never change, never reuse.
  private static final String MARKER = "conversion-cancelled";

  private static final Pattern OF_MAP = Pattern.compile("map(\\.copy)?");
  private static final Pattern OF_NODE =
      Pattern.compile("keeper(\\.new)?|shard-1|peers(-guarded|-origin)?");

  private CancelledConversion() {}

  /// Has the next start of a cluster node empty its directory; durable on return.
  ///
  /// @throws IOException if the node has data, or is part of no unfinished conversion
  static void mark(Config config) throws IOException {
    Path directory = config.get(DurabilityOptions.DIR);
    ClusterMap map = NodeMap.fileIn(directory).read();
    if (map == null
        || ConvertedFrom.sources(map).contains(new NodeId(config.get(GroupOptions.NODE_ID)))
        || !isUnused(map, directory)) {
      throw new IOException(
          "this node runs with cluster-enabled yes, and does not wait for the data of a conversion");
    }
    Files.write(directory.resolve(MARKER), new byte[0]);
    RealDisk.at(directory).syncDirectory();
    LOG.info("conversion cancelled; this node's next start forgets cluster={}", map.clusterId());
  }

  /// For every start. A node that has received data since it was marked keeps it.
  static void finish(Config config) throws IOException {
    Path directory = config.get(DurabilityOptions.DIR);
    if (!Files.exists(directory.resolve(MARKER))) {
      return;
    }
    Settings.requireFreePort(config); // the marked process may still run
    ClusterMap map = NodeMap.fileIn(directory).repair();
    if (map == null || isUnused(map, directory)) {
      delete(directory, OF_MAP);
      delete(directory, OF_NODE);
      LOG.info("deleted the files of a cancelled conversion dir={}", directory);
    }
    delete(directory, Pattern.compile(MARKER));
  }

  private static boolean isUnused(ClusterMap map, Path directory) throws IOException {
    Path shard = new ConversionLayout(directory).shard();
    return ConvertedFrom.isUnfinished(map)
        && (GroupNode.awaitsData(shard) || !new DataFiles(shard).areThere());
  }

  private static void delete(Path directory, Pattern names) throws IOException {
    for (String name : new ConversionLayout(directory).names()) {
      if (names.matcher(name).matches()) {
        Path entry = directory.resolve(name);
        if (Files.isDirectory(entry)) {
          RealDisk.deleteAt(entry);
        } else {
          Files.delete(entry);
        }
      }
    }
    RealDisk.at(directory).syncDirectory();
  }
}

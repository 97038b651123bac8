package io.trivet.server.node;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import io.trivet.storage.disk.RealDisk;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The files that tie a `dir` to a cluster. A removed node with `cluster-nodes` sets them aside at
/// its next start, so that it can join as a new node.
///
/// The marker is the directory that receives the files. It is renamed last, so a start that is
/// interrupted continues the move.
final class MembershipFiles {
  private static final Logger LOG = LoggerFactory.getLogger(MembershipFiles.class);

  /// Persistent: never change, never reuse.
  private static final String MARKER = "removed-node";

  private static final String SET_ASIDE = "set-aside-node-";
  private static final String NAMES =
      "map,map.copy,keeper,keeper.*,shard-*,deleted-shard-*,peers,peers-origin,peers-guarded,"
          + "peers-tls,retired,configured-options";

  private MembershipFiles() {}

  /// Whether a directory has files of a present or former cluster node.
  static boolean areIn(Path directory) throws IOException {
    return !list(directory, "map,map.copy,keeper,shard-*,peers,set-aside-*").isEmpty();
  }

  /// Throws an `IOException` if a directory has shards or Raft state of a former cluster.
  ///
  /// @param node how the message names the directory's node
  static void requireNoLeftovers(Path directory, String node) throws IOException {
    List<Path> files = list(directory, "shard-*,keeper," + Peering.KNOWN_PEERS);
    if (!files.isEmpty()) {
      throw new IOException(
          "%s is left from a cluster. Start %s with an empty dir"
              .formatted(files.getFirst().toAbsolutePath(), node));
    }
  }

  /// Durably records that the cluster has removed this node.
  static void markRemoved(Path directory) throws IOException {
    Files.createDirectories(directory.resolve(MARKER));
    RealDisk.at(directory).syncDirectory();
  }

  /// Sets the files aside if the node was marked as removed. Deletes nothing.
  static void setAsideIfRemoved(Path directory) throws IOException {
    Path marker = directory.resolve(MARKER);
    if (!Files.isDirectory(marker)) {
      return;
    }
    for (Path file : list(directory, NAMES)) {
      Files.move(file, marker.resolve(directory.relativize(file)), ATOMIC_MOVE);
    }
    RealDisk.at(marker).syncDirectory();
    RealDisk.at(directory).syncDirectory();
    int number = 1;
    while (Files.exists(directory.resolve(SET_ASIDE + number))) {
      number++;
    }
    Path kept = Files.move(marker, directory.resolve(SET_ASIDE + number), ATOMIC_MOVE);
    RealDisk.at(directory).syncDirectory();
    LOG.warn(
        "this node was removed from its cluster, so it starts empty. Delete its former files when"
            + " you no longer need them dir={}",
        kept);
  }

  private static List<Path> list(Path directory, String globs) throws IOException {
    List<Path> files = new ArrayList<>();
    if (Files.isDirectory(directory)) {
      try (DirectoryStream<Path> found = Files.newDirectoryStream(directory, "{" + globs + "}")) {
        found.forEach(files::add);
      }
    }
    return files;
  }
}

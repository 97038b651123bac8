package io.trivet.cli.backup;

import io.trivet.raft.NodeId;
import io.trivet.raft.jraft.MapFile;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MalformedMapException;
import io.trivet.raft.map.MapShard;
import io.trivet.raft.map.MapText;
import io.trivet.server.SecondCopy;
import io.trivet.storage.disk.RealDisk;
import io.trivet.storage.member.DataDirectory;
import io.trivet.storage.member.UnfinishedRestore;
import io.trivet.storage.repository.RestorePlan;
import io.trivet.storage.repository.ShardCopy;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Restores into the `dir` of a node that is stopped. All is made in a folder within and moved up
/// at the end. That folder goes last, so that no node starts on a part ([UnfinishedRestore]).
final class FolderRestore {
  private final RestorePlan plan;
  private final Path dir;
  private final PrintWriter out;

  FolderRestore(RestorePlan plan, Path dir, PrintWriter out) {
    this.plan = plan;
    this.dir = dir;
    this.out = out;
  }

  /// @param node of the cluster whose `dir` it is; null for a backup without a cluster
  void run(@Nullable String node) throws IOException {
    ClusterMap map = map();
    if (map == null && node != null) {
      throw new IOException("the backup is of no cluster: leave out --node");
    }
    if (map != null && map.nodes().stream().noneMatch(each -> each.id().text().equals(node))) {
      throw new IOException(
          "the backup is of a cluster: restore each of its nodes, with --node and one of "
              + names(map));
    }
    requireEmpty();
    out.println(Words.plan(plan));
    RealDisk disk = RealDisk.at(dir);
    Path made = Files.createTempDirectory(dir, UnfinishedRestore.PREFIX);
    disk.syncDirectory();
    try {
      requireOwn(made);
      DataDirectory.prepare(dir);
      if (map == null || node == null) {
        unpack(plan.shards().getFirst(), made);
      } else {
        unpackNode(map, new NodeId(node), made);
      }
    } catch (IOException e) {
      RealDisk.deleteAt(made);
      throw e;
    }
    moveUp(made);
    disk.syncDirectory();
    Files.delete(made);
    disk.syncDirectory();
    out.println("restored into " + dir);
    if (map != null) {
      out.println(
          "Restore each of %s before any starts, and see that the first line above is the same for all: nodes of different moments start without complaint"
              .formatted(names(map)));
    }
  }

  private @Nullable ClusterMap map() throws IOException {
    try {
      return plan.backup().map().isEmpty() ? null : MapText.decode(plan.backup().map());
    } catch (MalformedMapException e) {
      throw new IOException("the map in the backup cannot be read: " + e.getMessage(), e);
    }
  }

  private static List<String> names(ClusterMap map) {
    return map.nodes().stream().map(each -> each.id().text()).toList();
  }

  private void requireEmpty() throws IOException {
    UnfinishedRestore.requireNoneIn(dir);
    if (Files.notExists(dir)) {
      return;
    }
    try (Stream<Path> found = Files.list(dir)) {
      Optional<Path> other = found.filter(each -> !each.endsWith("lost+found")).findFirst();
      if (other.isPresent()) {
        throw new IOException(
            "%s is not empty, it has %s: a restore overwrites nothing. Move that away"
                .formatted(dir, other.get().getFileName()));
      }
    }
  }

  /// A server that runs as the owner of `dir` could not use the files of another user, as of root.
  private void requireOwn(Path made) throws IOException {
    UserPrincipal owner = Files.getOwner(dir);
    if (!owner.equals(Files.getOwner(made))) {
      throw new IOException(
          "%1$s belongs to %2$s, who could not use what this user writes: restore with sudo -u %2$s, or give the folder to the user of the server"
              .formatted(dir, owner.getName()));
    }
  }

  /// A shard goes to its first member, which founds the group and gives the other a copy. The other
  /// is told to wait for that, unless the shard was never written.
  private void unpackNode(ClusterMap map, NodeId node, Path folder) throws IOException {
    for (ShardCopy shard : plan.shards()) {
      Path own = folder.resolve("shard-" + shard.number());
      List<MapShard> listed =
          map.shards().stream().filter(each -> each.number() == shard.number()).toList();
      if (listed.stream().anyMatch(each -> each.first().equals(node))) {
        DataDirectory.prepare(own);
        unpack(shard, own);
      } else if (listed.stream().anyMatch(each -> each.isCopy(node)) && isWritten(shard)) {
        DataDirectory.prepare(own);
        SecondCopy.make(own);
      }
    }
    new MapFile(folder.resolve("map")).write(map);
  }

  private boolean isWritten(ShardCopy shard) {
    return plan.backup().shards().stream()
        .anyMatch(each -> each.number() == shard.number() && each.sequence() > 0);
  }

  private void unpack(ShardCopy shard, Path folder) throws IOException {
    out.println(Words.heading(shard) + Unpacking.unpack(shard, folder).describe());
  }

  private void moveUp(Path made) throws IOException {
    try (Stream<Path> found = Files.list(made)) {
      for (Path each : found.toList()) {
        Files.move(each, dir.resolve(each.getFileName()));
      }
    }
  }
}

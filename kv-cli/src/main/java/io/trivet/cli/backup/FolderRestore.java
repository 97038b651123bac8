package io.trivet.cli.backup;

import io.trivet.cli.node.EmptyDir;
import io.trivet.raft.NodeId;
import io.trivet.raft.jraft.MapFile;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapShard;
import io.trivet.raft.map.RestorePoint;
import io.trivet.raft.map.RestoredShards;
import io.trivet.server.RestoredCopy;
import io.trivet.server.SecondCopy;
import io.trivet.storage.member.DataDirectory;
import io.trivet.storage.repository.RestorePlan;
import io.trivet.storage.repository.ShardCopy;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Restores into the `dir` of a node that is stopped.
final class FolderRestore {
  private final RestorePlan plan;
  private final String description;
  private final Path dir;
  private final TierRestore tier;
  private final PrintWriter out;

  FolderRestore(RestorePlan plan, String description, Path dir, TierRestore tier, PrintWriter out) {
    this.tier = tier;
    this.plan = plan;
    this.description = description;
    this.dir = dir;
    this.out = out;
  }

  /// @param node of the cluster whose `dir` it is; null for a backup without a cluster
  /// @param addresses see [RestoredMap#at]; only with a node
  void run(@Nullable String node, List<String> addresses) throws IOException {
    ClusterMap archived = RestoredMap.of(plan);
    ClusterMap map = archived == null ? null : RestoredMap.at(archived, addresses);
    if (map == null && node != null) {
      throw new IOException("this is not a cluster backup: omit --node");
    }
    if (map != null && map.nodes().stream().noneMatch(each -> each.id().text().equals(node))) {
      throw new IOException(
          "the backup is of a cluster: use kv cluster restore, or restore each of its nodes, with --node and one of "
              + names(map));
    }
    tier.check(plan);
    EmptyDir target = EmptyDir.at(dir, "restore");
    out.println(description);
    target.fill(made -> {
      if (map == null || node == null) {
        unpack(plan.shards().getFirst(), made);
      } else {
        unpackNode(map, new NodeId(node), made);
      }
    });
    out.println("restored into " + dir);
    if (map != null && !plan.histories().isEmpty()) {
      out.println(
          "Users and shared settings are those of the cluster map as of %s: a user that was deleted since is back. After the start repeat each later ACL SETUSER and ACL DELUSER, and any CONFIG SET"
              .formatted(Instant.ofEpochMilli(plan.map().timeMs())));
    }
    if (map != null) {
      out.println(
          "Restore each of %s before any starts, and see that the first line above is the same for all: nodes restored to different points in time %s"
              .formatted(
                  names(map),
                  RestorePoint.of(map).isEmpty()
                      ? "start without an error"
                      : "refuse to connect to each other"));
      out.println(
          "The nodes find each other only at these peer addresses, which --address changes: "
              + map.nodes().stream()
                  .map(each -> each.id() + " " + each.peerAddress())
                  .collect(Collectors.joining(", ")));
    }
    if (map != null || !plan.exhaustsTimelines()) {
      out.println(Restore.BACK_UP_AGAIN);
    }
  }

  private static List<String> names(ClusterMap map) {
    return map.nodes().stream().map(each -> each.id().text()).toList();
  }

  /// A shard goes to its preferred primary, which bootstraps the group and resyncs the other
  /// copies. They are told to wait for that, unless the shard was never written.
  private void unpackNode(ClusterMap map, NodeId node, Path folder) throws IOException {
    List<Integer> written = RestoredMap.writtenShards(plan);
    for (ShardCopy shard : plan.shards()) {
      Path own = folder.resolve("shard-" + shard.number());
      List<MapShard> listed =
          map.shards().stream().filter(each -> each.number() == shard.number()).toList();
      if (listed.stream().anyMatch(each -> each.preferred().equals(node))) {
        DataDirectory.prepare(own);
        unpack(shard, own);
      } else if (listed.stream().anyMatch(each -> each.isCopy(node))
          && written.contains(shard.number())) {
        DataDirectory.prepare(own);
        SecondCopy.make(own);
        RestoredCopy.mark(own);
      }
    }
    new MapFile(folder.resolve("map")).write(RestoredShards.add(map, written));
  }

  private void unpack(ShardCopy shard, Path folder) throws IOException {
    out.println(Words.heading(shard) + Unpacking.unpack(shard, folder).describe());
    tier.copy(shard, folder, line -> out.println(Words.heading(shard) + line));
    RestoredCopy.mark(folder);
  }
}

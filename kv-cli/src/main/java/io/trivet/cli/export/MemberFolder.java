package io.trivet.cli.export;

import io.trivet.raft.NodeId;
import io.trivet.raft.jraft.MapFile;
import io.trivet.raft.jraft.RaftDirectory;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapShard;
import io.trivet.server.SecondCopy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The folder of a single node, or of a data member of a group or a shard.
///
/// @param shard the number that it is named for; 0 if it is for none
/// @param owner null unless a member of a group has run in it
/// @param awaitsData whether a restore has left it to get its data from the other: it is no copy
record MemberFolder(Path path, int shard, RaftDirectory.@Nullable Owner owner, boolean awaitsData) {
  private static final Pattern SHARD = Pattern.compile("shard-(\\d{1,9})");

  static MemberFolder read(Path path) throws IOException {
    Matcher name = SHARD.matcher(String.valueOf(path.getFileName()));
    Path raft = path.resolve("raft");
    return new MemberFolder(
        path,
        name.matches() ? Integer.parseInt(name.group(1)) : 0,
        Files.exists(raft.resolve("member")) ? RaftDirectory.owner(raft) : null,
        SecondCopy.awaitsData(path));
  }

  /// Whether it is that node's folder of a shard. One in which nobody has run is a restore's, which
  /// gives the data to the first member.
  boolean isOf(NodeId node, MapShard listed, ClusterMap map) {
    if (owner == null) {
      return listed.isCopy(node) && node.equals(listed.preferred()) != awaitsData;
    }
    return map.nodes().stream()
        .anyMatch(each -> each.id().equals(node) && each.peer().equals(owner.peer()));
  }

  /// Whether one node is known to have had both folders of a shard or group, as if one was moved
  /// aside.
  boolean isOfSameNode(MemberFolder other) throws IOException {
    if (owner != null && other.owner != null) {
      return owner.equals(other.owner);
    }
    ClusterMap map = shard == 0 ? null : new MapFile(path.resolveSibling("map")).read();
    if (map == null) {
      return false;
    }
    for (MapShard listed : map.shards()) {
      for (NodeId node : listed.copies()) {
        if (listed.number() == shard && isOf(node, listed, map) && other.isOf(node, listed, map)) {
          return true;
        }
      }
    }
    return false;
  }

  /// Most groups have the default name, and a restore keeps it, so the founders must agree too.
  /// Data in which no member has run is a single node's or a restore's, and nobody has a copy of
  /// it.
  boolean mayBeOfSameGroup(MemberFolder other) throws IOException {
    if (owner == null || other.owner == null) {
      return awaitsData || other.awaitsData;
    }
    Set<UUID> own = RaftDirectory.founding(path.resolve("raft"));
    Set<UUID> others = RaftDirectory.founding(other.path.resolve("raft"));
    return owner.groupId().equals(other.owner.groupId())
        && (own.isEmpty() || others.isEmpty() || !Collections.disjoint(own, others));
  }
}

package io.trivet.raft.map;

import io.trivet.raft.NodeId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The map's record that shard 1 was a single node or a standalone group (ADR 0073).
///
/// ```
/// setting converted-from node NODE
/// setting converted-from group IDENTITY
/// ```
///
/// Persistent: never change, never reuse.
public final class ConvertedFrom {
  /// The name of the setting.
  public static final String SETTING = "converted-from";

  /// The shard that has the converted data.
  public static final int SHARD = 1;

  private static final String NODE = "node ";
  private static final String GROUP = "group ";

  private ConvertedFrom() {}

  /// The setting's value for a single node.
  public static String node(NodeId id) {
    return NODE + id;
  }

  /// The setting's value for a group.
  ///
  /// @param identity by which its members know each other in the peer handshake
  public static String group(String identity) {
    return GROUP + identity;
  }

  /// The handshake identity of the group that a cluster was; null if it was none.
  public static @Nullable String groupIdentity(ClusterMap map) {
    String value = map.settings().getOrDefault(SETTING, "");
    return value.startsWith(GROUP) ? value.substring(GROUP.length()) : null;
  }

  /// The nodes of the map whose directories are converted; none if the cluster began empty.
  public static List<NodeId> sources(ClusterMap map) {
    MapShard shard = map.shard(SHARD);
    if (shard != null && groupIdentity(map) != null) {
      return shard.members();
    }
    String value = map.settings().get(SETTING);
    return map.nodes().stream().map(MapNode::id).filter(id -> node(id).equals(value)).toList();
  }

  /// Whether the converted shard has yet to report its first roster. For a group that cannot happen
  /// before its last member is converted, because the map's quorum needs all three to bootstrap.
  public static boolean isUnfinished(ClusterMap map) {
    MapShard shard = map.shard(SHARD);
    return map.settings().containsKey(SETTING)
        && shard != null
        && shard.state() == MapShard.State.FOUNDING
        && shard.versions().equals(MapShard.Versions.FIRST);
  }

  /// Whether some members of a shard may still run as a standalone group, without shard ports.
  public static boolean mayHaveStandaloneMembers(ClusterMap map, MapShard shard) {
    return shard.number() == SHARD && groupIdentity(map) != null && isUnfinished(map);
  }
}

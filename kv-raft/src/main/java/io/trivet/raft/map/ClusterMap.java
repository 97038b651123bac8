package io.trivet.raft.map;

import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.PeerVersions;
import io.trivet.raft.ShardIntent;
import io.trivet.raft.ShardMember;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What all nodes of a cluster agree on: the layout that it should have. Each shard's own
/// configuration says what it does have. Immutable; [#edit] makes the next one.
///
/// @param clusterId names the cluster for all time: 40 hexadecimal digits
/// @param version grows by one with each change, and jumps at a recovery ([#recovered])
/// @param isElastic whether it has format 2. In format 1 nodes, members and slots never change
/// @param keepers the nodes that vote on changes, as last recorded, and those that were wanted
///   until this version
/// @param wantedKeepers those that should: an odd number
/// @param nodes in the order in which they came
/// @param removed former nodes
/// @param copies that every shard has, unless a `set-copies` is open or was cancelled
/// @param lastShard the highest number that a shard has ever had
/// @param shards those that own slots, by number; they cover each slot once
/// @param pending the children of open splits, by number
/// @param freedPorts that are in quarantine
/// @param repairs that are in progress, at most one per shard
/// @param operation the newest one, open or ended; null if there has been none
/// @param settings directives with which all members begin whatever their files say, by name
public record ClusterMap(
    String clusterId,
    long version,
    boolean isElastic,
    List<NodeId> keepers,
    List<NodeId> wantedKeepers,
    List<MapNode> nodes,
    List<RemovedNode> removed,
    int copies,
    int lastShard,
    List<MapShard> shards,
    List<MapShard> pending,
    List<FreedPort> freedPorts,
    List<Move> repairs,
    @Nullable Operation operation,
    SortedMap<String, String> settings) {

  /// The setting with the peer version that all nodes know; a map of the first one lacks it.
  public static final String PEER_VERSION = "peer-version";

  /// Begins the setting of a cluster-wide directive. Persistent: never change, never reuse.
  public static final String DIRECTIVE_PREFIX = "config-";

  /// The cluster-wide directive that names the zone of the primaries.
  public static final String PRIMARY_ZONE = "primary-zone";

  /// The setting with the placement rules. Persistent: never change, never reuse.
  public static final String PLACEMENT_RULES = "placement-rules";

  /// Of a new cluster, and of every map in format 1.
  public static final int DEFAULT_COPIES = 2;

  /// So many digits of the cluster's id tell its groups from those of others.
  private static final int GROUP_DIGITS = 12;

  /// The recovery number is the version divided by this. Persistent: never change, never reuse.
  private static final long VERSIONS_PER_RECOVERY = 1_000_000_000;

  /// In format 1, more changes than the survivor of a lost quorum is expected to have missed. Not
  /// many more: voters that all start empty propose such a map once for each version.
  private static final long SKIPPED_VERSIONS = 1_000;

  public ClusterMap {
    keepers = List.copyOf(keepers);
    wantedKeepers = List.copyOf(wantedKeepers);
    nodes = List.copyOf(nodes);
    removed = List.copyOf(removed);
    shards = List.copyOf(shards);
    pending = List.copyOf(pending);
    freedPorts = List.copyOf(freedPorts);
    repairs = List.copyOf(repairs);
    settings = Collections.unmodifiableSortedMap(new TreeMap<>(settings));
  }

  /// A map in format 1.
  public ClusterMap(
      String clusterId,
      long version,
      List<NodeId> keepers,
      List<MapNode> nodes,
      List<MapShard> shards,
      SortedMap<String, String> settings) {
    this(
        clusterId,
        version,
        false,
        keepers,
        keepers,
        nodes,
        List.of(),
        DEFAULT_COPIES,
        shards.stream().mapToInt(MapShard::number).max().orElse(0),
        shards,
        List.of(),
        List.of(),
        List.of(),
        null,
        settings);
  }

  /// A draft of the next map.
  public MapEdit edit() {
    return new MapEdit(this, version + 1);
  }

  /// The next map, which has this value of a setting.
  public ClusterMap nextWith(String setting, String value) {
    return edit().setting(setting, value).build();
  }

  /// The same content under another version.
  public ClusterMap withVersion(long other) {
    return new MapEdit(this, other).build();
  }

  /// The map with which a rebuilt quorum continues. Nodes and shards go by the highest version, so
  /// it jumps: otherwise a node that returns with a map of the lost quorum would undo later
  /// changes.
  public ClusterMap recovered() {
    return withVersion(version + (isElastic ? VERSIONS_PER_RECOVERY : SKIPPED_VERSIONS));
  }

  /// How often the quorum was rebuilt in format 2. It is the high part of the version, so every
  /// comparison of versions compares it first (ADR 0058).
  public long recovery() {
    return version / VERSIONS_PER_RECOVERY;
  }

  /// The peer version that all nodes know: nothing newer goes into a map. It never falls.
  public int peerVersion() {
    String text = settings.get(PEER_VERSION);
    return text == null ? PeerVersions.FIRST : Integer.parseInt(text);
  }

  /// Whether both are of the same cluster, and of the same restore of it, if any.
  public boolean isOfSameCluster(ClusterMap other) {
    return clusterId.equals(other.clusterId)
        && RestorePoint.of(this).equals(RestorePoint.of(other));
  }

  /// The node of that name; null if there is none.
  public @Nullable MapNode node(NodeId id) {
    for (MapNode node : nodes) {
      if (node.id().equals(id)) {
        return node;
      }
    }
    return null;
  }

  /// Whether a node of an earlier map has been removed, even if another one has its name now.
  public boolean hasRemoved(MapNode earlier) {
    return removed.contains(new RemovedNode(earlier.id(), earlier.peer()));
  }

  /// Whether a node votes on the map, or is about to.
  public boolean runsKeeper(NodeId node) {
    return keepers.contains(node) || wantedKeepers.contains(node);
  }

  /// The name of the group that holds a shard. No other cluster has one of that name, unless the
  /// shard was a standalone group.
  public String groupId(MapShard shard) {
    return shard.groupId().isEmpty()
        ? "shard-" + shard.number() + "-" + clusterId.substring(0, GROUP_DIGITS)
        : shard.groupId();
  }

  /// The shards that own slots, and then the children of open splits.
  public List<MapShard> allShards() {
    return pending.isEmpty() ? shards : Stream.concat(shards.stream(), pending.stream()).toList();
  }

  /// The shard or child of that number; null if there is none.
  public @Nullable MapShard shard(int number) {
    for (MapShard shard : allShards()) {
      if (shard.number() == number) {
        return shard;
      }
    }
    return null;
  }

  /// The child of a shard's open split; null if there is none.
  public @Nullable MapShard childOf(int parent) {
    return pending.stream().filter(child -> child.parent() == parent).findFirst().orElse(null);
  }

  /// The shards and children in which a node has a place, even one that it is leaving.
  public List<MapShard> shardsOf(NodeId node) {
    return allShards().stream().filter(shard -> shard.member(node) != null).toList();
  }

  /// The operation that has not ended; null if there is none.
  public @Nullable Operation openOperation() {
    return operation != null && operation.isOpen() ? operation : null;
  }

  /// Whether nothing is in progress: no operation, repair, split or change of keepers.
  public boolean isSettled() {
    return !isElastic
        || (openOperation() == null
            && pending.isEmpty()
            && keepers.equals(wantedKeepers)
            && shards.stream().allMatch(MapShard::isSettled));
  }

  /// What a shard's primary is to bring about. Null if the shard can have no roster: below peer
  /// version 3, or with several ranges of slots.
  public @Nullable ShardIntent intent(MapShard shard) {
    if (peerVersion() < PeerVersions.WITH_ROSTER || shard.slots().size() != 1) {
      return null;
    }
    List<ShardMember> members = new ArrayList<>();
    for (NodeId id : shard.wanted()) {
      NodeAddress address = Objects.requireNonNull(node(id)).peer();
      members.add(new ShardMember(id, address, shard.wantedRole(id) == MemberRole.COPY));
    }
    MapShard child = childOf(shard.number());
    return new ShardIntent(
        shard.versions().intent(),
        members,
        shard.range(),
        shard.wantedPrimary(),
        child == null
            ? null
            : new ShardIntent.PendingSplit(
                child.number(), child.range(), child.state() == MapShard.State.CANCELLED));
  }

  /// The value of a cluster-wide directive among a map's settings; empty if it is not set.
  public static String directive(Map<String, String> settings, String name) {
    String entry = settings.getOrDefault(DIRECTIVE_PREFIX + name, "");
    return entry.substring(entry.indexOf(':') + 1);
  }
}

package io.trivet.server.view;

import io.trivet.raft.NodeId;
import io.trivet.raft.PeerVersions;
import io.trivet.raft.SlotRange;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapNode;
import io.trivet.raft.map.MapShard;
import io.trivet.storage.key.PlacementRules;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// What a node knows of its cluster at one moment: the map, and who serves which slot.
///
/// Threads: any; immutable.
public final class ClusterFacts {
  /// Those of a node that has no map yet: no slot is anybody's.
  public static final ClusterFacts NONE = new ClusterFacts(null, List.of(), Set.of());

  private static final long CUT_OFF_NS = TimeUnit.SECONDS.toNanos(2);

  private final @Nullable ClusterMap map;
  private final List<ShardFacts> shards;
  private final Set<NodeId> heard;
  private final PlacementRules rules;
  private final int division;
  private final int layout;
  private final boolean coversAllSlots;
  private final @Nullable ShardFacts[] ofSlot = new ShardFacts[SlotRange.SLOTS];

  /// @param shards one for each shard of the map, in its order
  /// @param heard the nodes that said something lately, this one among them
  public ClusterFacts(@Nullable ClusterMap map, List<ShardFacts> shards, Set<NodeId> heard) {
    this(map, shards, heard, null);
  }

  /// @param previous the facts that these replace on their node
  public ClusterFacts(
      @Nullable ClusterMap map,
      List<ShardFacts> shards,
      Set<NodeId> heard,
      @Nullable ClusterFacts previous) {
    this.map = map;
    this.shards = List.copyOf(shards);
    this.heard = Set.copyOf(heard);
    for (ShardFacts facts : shards) {
      MapShard shard = facts.shard();
      for (SlotRange range : shard.slots()) {
        Arrays.fill(ofSlot, range.first(), range.last() + 1, facts);
      }
    }
    this.rules = shards.isEmpty() ? PlacementRules.NONE : shards.getFirst().rules();
    this.division = Objects.hash(shards.stream().map(each -> each.shard().slots()).toList(), rules);
    this.layout =
        previous == null ? division : previous.layout + (previous.division == division ? 0 : 1);
    this.coversAllSlots =
        shards.stream()
                .flatMap(each -> each.shard().slots().stream())
                .mapToInt(SlotRange::count)
                .sum()
            == SlotRange.SLOTS;
  }

  /// The newest placement rules that a primary announces; those of the map if none is heard.
  public PlacementRules rules() {
    return rules;
  }

  /// The later of those and the map's, which a restored cluster may not have reached.
  public PlacementRules newestRules() {
    return map == null ? rules : rules.orNewer(RulesSetting.of(map));
  }

  /// Changes with each split and each change of the [#rules]. The known rules can go back and
  /// forth, but this never does: requests may have been rerouted in between (I29).
  public int layout() {
    return layout;
  }

  /// Whether each slot has one shard, as commands for all shards need (E11).
  public boolean coversAllSlots() {
    return coversAllSlots;
  }

  /// The newest map; null if the node has none yet.
  public @Nullable ClusterMap map() {
    return map;
  }

  /// Whether all nodes take part in the commands that cover the cluster (ADR 0090).
  public boolean hasClusterWideCommands() {
    return map != null && map.peerVersion() >= PeerVersions.WITH_RECOVERY;
  }

  /// Whether a request on the node port may use several shards (ADR 0096). The map gets format 2
  /// only when it and every shard have committed peer version 3, and never loses it.
  public boolean hasCrossShardTransactions() {
    return map != null && map.isElastic();
  }

  /// Whether all nodes know placement rules (ADR 0131).
  public boolean allowsPlacementRules() {
    return map != null && map.isElastic() && map.peerVersion() >= PeerVersions.WITH_LARGE_REQUESTS;
  }

  /// All shards, by number.
  public List<ShardFacts> shards() {
    return shards;
  }

  /// The shard that has a slot; null only if there is no map. Costs the read of an array.
  public @Nullable ShardFacts ofSlot(int slot) {
    return ofSlot[slot];
  }

  /// The shard of that number; null if there is none.
  public @Nullable ShardFacts shard(int number) {
    for (ShardFacts shard : shards) {
      if (shard.number() == number) {
        return shard;
      }
    }
    return null;
  }

  /// Whether this node hears most nodes of the map, itself among them, or most members of a shard,
  /// as after the loss of a zone with half of the nodes. A node that does not may be cut off, or
  /// have begun just now: what it knows can be old.
  public boolean isMajorityHeard() {
    return map != null
        && (isMajority(map, heard)
            || shards.stream().map(ShardFacts::shard).anyMatch(this::isMajorityHeard));
  }

  private boolean isMajorityHeard(MapShard shard) {
    return 2 * shard.members().stream().filter(heard::contains).count() > shard.members().size();
  }

  /// Whether this node has been without a majority and without any primary for longer than a
  /// failover takes. If the cluster goes on elsewhere, all that it could tell a client is wrong.
  ///
  /// @param nowNs the node's monotonic clock
  public boolean isCutOff(long nowNs) {
    for (ShardFacts shard : shards) {
      if (shard.takesClients() || nowNs - shard.unservedSinceNs() < CUT_OFF_NS) {
        return false;
      }
    }
    return map != null && !isMajorityHeard();
  }

  /// Whether these are most nodes of a map.
  public static boolean isMajority(ClusterMap map, Set<NodeId> nodes) {
    return 2 * map.nodes().stream().filter(node -> nodes.contains(node.id())).count()
        > map.nodes().size();
  }

  /// All nodes of the map but one.
  public List<NodeId> otherNodes(NodeId self) {
    return map == null
        ? List.of()
        : map.nodes().stream().map(MapNode::id).filter(id -> !id.equals(self)).toList();
  }

  /// Whether this node has heard that one lately.
  public boolean isHeard(NodeId node) {
    return heard.contains(node);
  }
}

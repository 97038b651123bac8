package io.trivet.raft.map;

import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.PeerVersions;
import io.trivet.raft.SlotRange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// The map with which a cluster begins: empty, from existing data, or from a backup.
///
/// A node whose `shardPorts` is 0 serves shard K at its port plus K, as in format 1.
public final class FirstMap {
  private static final String MIN_IN_SYNC = "min-in-sync";
  private static final List<SlotRange> ALL_SLOTS = List.of(new SlotRange(0, SlotRange.SLOTS - 1));
  private static final Observations NOTHING = new Observations(Map.of(), Map.of(), null, false);

  private final String clusterId;
  private final List<MapNode> nodes;
  private final SortedMap<String, String> settings;
  private final Set<NodeId> refusing;

  /// What all first maps have.
  ///
  /// @param settings with the peer version that all the nodes know
  public FirstMap(String clusterId, List<MapNode> nodes, SortedMap<String, String> settings) {
    this(clusterId, nodes, settings, Set.of());
  }

  /// The same if some of the nodes refuse promotion.
  public FirstMap(
      String clusterId,
      List<MapNode> nodes,
      SortedMap<String, String> settings,
      Set<NodeId> refusing) {
    this.clusterId = clusterId;
    this.nodes = List.copyOf(nodes);
    this.settings = new TreeMap<>(settings);
    this.refusing = Set.copyOf(refusing);
  }

  /// Of an empty cluster; in format 1 below peer version 3.
  public ClusterMap empty(int shards, int copies) throws PlacementException {
    List<MapShard> placed = Placement.of(nodes, shards, copies, refusing, settings);
    ClusterMap map = base(placed);
    if (map.peerVersion() < PeerVersions.WITH_ROSTER && copies == ClusterMap.DEFAULT_COPIES) {
      List<MapNode> plain = nodes.stream().map(node -> node.withShardPorts(0)).toList();
      return checked(new ClusterMap(clusterId, 1, map.keepers(), plain, placed, settings));
    }
    return elastic(placed, "--copies");
  }

  /// Of a cluster whose only shard is the data of a single node, which is its preferred primary.
  public ClusterMap fromNode(NodeId source, int copies) throws PlacementException {
    List<MapNode> sourceFirst = new ArrayList<>(nodes);
    MapNode node = node(source);
    sourceFirst.remove(node);
    sourceFirst.addFirst(node);
    return elastic(List.of(Placement.around(node, sourceFirst, copies, refusing)), "--from");
  }

  /// Of a cluster whose only shard is a standalone group, with its id and its members.
  ///
  /// @param copies the primary first
  public ClusterMap fromGroup(String groupId, List<NodeId> copies, List<NodeId> voters)
      throws PlacementException {
    Placement.checkNodes(nodes);
    Placement.checkCopies(copies.size());
    MapShard shard = MapShard.of(1, ALL_SLOTS, copies, voters);
    for (NodeId member : shard.members()) {
      node(member);
    }
    return elastic(List.of(founding(shard, 1, groupId, ALL_SLOTS)), "--from");
  }

  private MapNode node(NodeId id) throws PlacementException {
    return nodes.stream()
        .filter(node -> node.id().equals(id))
        .findFirst()
        .orElseThrow(() -> new PlacementException(id + " must be one of the cluster's nodes"));
  }

  private ClusterMap base(List<MapShard> shards) {
    return new ClusterMap(clusterId, 1, Placement.keepers(nodes), nodes, shards, settings);
  }

  private ClusterMap elastic(List<MapShard> shards, String feature) throws PlacementException {
    ClusterMap base = base(List.of());
    if (base.peerVersion() < PeerVersions.WITH_ROSTER) {
      throw new PlacementException(
          feature + " needs peer version 3. Upgrade all nodes, or raise their max-peer-version");
    }
    int copies = shards.getFirst().copies().size();
    String minInSync = settings.getOrDefault(MIN_IN_SYNC, "1");
    if (minInSync.matches("[0-9]") && Integer.parseInt(minInSync) > copies) {
      throw new PlacementException(
          "with min-in-sync %s and fewer copies all writes would be refused. Lower min-in-sync"
              .formatted(minInSync));
    }
    return populated(new MapEdit(base, 1), shards, copies);
  }

  /// Completes a draft that has no shards yet, in format 2.
  private static ClusterMap populated(MapEdit edit, List<MapShard> shards, int copies)
      throws PlacementException {
    int unconfigured = Math.max(MapNode.DEFAULT_SHARD_PORTS, shards.size());
    edit.nodes().forEach(n -> edit.put(n.shardPorts() == 0 ? n.withShardPorts(unconfigured) : n));
    edit.elastic().copies(copies);
    PortBlocks.fit(edit, NOTHING);
    add(edit, shards);
    return checked(edit.build());
  }

  /// The map of a cluster that is restored from a backup: every shard can bootstrap again on its
  /// wanted members, and nothing is in progress.
  ///
  /// @param ranges of the restored shards, by number
  /// @param parents of the restored shards that the map does not list; they go to the same nodes
  public static ClusterMap restored(
      ClusterMap map, SortedMap<Integer, SlotRange> ranges, Map<Integer, Integer> parents)
      throws PlacementException {
    if (!map.isElastic() && ranges.size() == map.shards().size()) {
      return map;
    }
    MapEdit edit = new MapEdit(map, map.version()).elastic().keepers(map.wantedKeepers());
    edit.nodes().forEach(node -> edit.put(node.draining(false)));
    edit.releasePorts(_ -> true);
    edit.operation(null);
    for (MapShard shard : map.allShards()) {
      edit.endRepair(shard.number());
      edit.dropShard(shard.number());
    }
    List<MapShard> unlisted = new ArrayList<>();
    for (Map.Entry<Integer, SlotRange> entry : ranges.entrySet()) {
      int number = entry.getKey();
      MapShard model = listedAncestor(map, number, parents);
      List<SlotRange> slots = List.of(entry.getValue());
      if (model.number() == number) {
        edit.put(founding(model, number, model.groupId(), slots));
      } else {
        unlisted.add(founding(model, number, "", slots));
      }
    }
    NodeLoads loads = new NodeLoads(edit, NOTHING);
    for (MapNode node : edit.nodes()) {
      int added = (int) unlisted.stream().filter(each -> each.member(node.id()) != null).count();
      edit.put(node.withShardPorts(Math.max(node.shardPorts(), loads.members(node.id()) + added)));
    }
    add(edit, unlisted);
    return checked(edit.build());
  }

  /// The map of a restored cluster with some nodes at other addresses. No quorum exists yet, so
  /// their peer ids change too, unless a removed node has that id.
  ///
  /// @param moved nodes of the map, from [MapNode#at]
  public static ClusterMap readdressed(ClusterMap map, List<MapNode> moved)
      throws PlacementException {
    MapEdit edit = new MapEdit(map, map.version());
    for (MapNode node : moved) {
      NodeAddress address = node.peerAddress();
      boolean isTaken = map.removed().stream().anyMatch(each -> each.peer().equals(address));
      NodeAddress peerId = isTaken ? node.peer() : address;
      edit.put(
          new MapNode(
              node.id(), node.zone(), node.client(), peerId, address, node.shardPorts(), false));
    }
    ClusterMap next = checked(edit.build());
    String conflict = PortBlocks.conflict(edit, edit.nodes());
    if (conflict != null) {
      throw new PlacementException(conflict);
    }
    return next;
  }

  /// The map of a restored cluster on any nodes. The shards keep their members if the nodes have
  /// the same names and zones and those members can fail over, and are placed anew otherwise.
  ///
  /// @param map from [#restored]
  /// @param refusing the nodes that refuse promotion
  public static ClusterMap relocated(ClusterMap map, List<MapNode> nodes, Set<NodeId> refusing)
      throws PlacementException {
    Placement.checkNodes(nodes);
    boolean keepsMembers =
        zones(nodes).equals(zones(map.nodes())) && !Placement.blocksFailover(map, refusing);
    List<MapShard> shards = keepsMembers ? map.shards() : placedOn(nodes, map, refusing);
    List<NodeId> keepers = Placement.keepers(nodes);
    if (!map.isElastic()) {
      List<MapNode> plain = nodes.stream().map(node -> node.withShardPorts(0)).toList();
      return checked(
          new ClusterMap(map.clusterId(), map.version(), keepers, plain, shards, map.settings()));
    }
    MapEdit edit =
        new MapEdit(
            new ClusterMap(
                map.clusterId(), map.version(), keepers, nodes, List.of(), map.settings()),
            map.version());
    edit.reserveShards(map.lastShard());
    return populated(edit, shards, map.copies());
  }

  private static Map<NodeId, String> zones(List<MapNode> nodes) {
    return nodes.stream().collect(Collectors.toMap(MapNode::id, MapNode::zone));
  }

  private static List<MapShard> placedOn(List<MapNode> nodes, ClusterMap map, Set<NodeId> refusing)
      throws PlacementException {
    List<MapShard> placed = new ArrayList<>();
    for (MapShard model :
        Placement.of(nodes, map.shards().size(), map.copies(), refusing, map.settings())) {
      MapShard shard = map.shards().get(placed.size());
      placed.add(founding(model, shard.number(), shard.groupId(), shard.slots()));
    }
    return placed;
  }

  private static MapShard listedAncestor(ClusterMap map, int number, Map<Integer, Integer> parents)
      throws PlacementException {
    MapShard listed = map.shard(number);
    if (listed != null) {
      return listed;
    }
    int parent = parents.getOrDefault(number, number);
    if (parent >= number) {
      throw new PlacementException("the map has neither shard " + number + " nor its parent");
    }
    return listedAncestor(map, parent, parents);
  }

  /// The preferred primary has the data, and must be listed first: it would not bootstrap the shard
  /// ahead of a copy that awaits data.
  private static MapShard founding(
      MapShard model, int number, String groupId, List<SlotRange> slots) {
    NodeId primary = model.wantedPrimary();
    List<MapMember> placement =
        model.placementAsWanted().stream()
            .sorted(Comparator.comparing(member -> !member.node().equals(primary)))
            .toList();
    return new MapShard(
        number,
        groupId,
        slots,
        MapShard.State.FOUNDING,
        0,
        placement,
        primary,
        MapShard.Versions.FIRST);
  }

  /// Adds shards, each member on a free port.
  private static void add(MapEdit edit, List<MapShard> shards) throws PlacementException {
    NodeLoads loads = new NodeLoads(edit, NOTHING);
    for (MapShard shard : shards) {
      List<MapMember> placement = new ArrayList<>();
      for (MapMember member : shard.placement()) {
        int offset = loads.freeOffset(member.node(), shard.number());
        if (offset == 0) {
          throw new PlacementException(
              "the %d shard ports of %s are too few. Raise its shard-ports, and keep the ports above its port free"
                  .formatted(edit.node(member.node()).shardPorts(), member.node()));
        }
        placement.add(new MapMember(member.node(), offset, member.wanted(), member.wanted()));
      }
      MapShard placed = shard.withPlacement(placement);
      edit.put(placed);
      loads.changed(List.of(), placed);
    }
  }

  private static ClusterMap checked(ClusterMap map) throws PlacementException {
    String problem = MapRules.problem(map);
    if (problem != null) {
      throw new PlacementException(problem);
    }
    return map;
  }
}

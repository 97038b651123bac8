package io.trivet.raft.map;

import io.trivet.raft.NodeId;
import io.trivet.raft.SlotRange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Who holds which shard: a function of nodes and shards alone, so that anybody may compute it and
/// sees the same.
///
/// The members of a shard are on three nodes, and where zones are named in three zones. Primaries
/// are dealt out evenly. Standbys are, too, and those of one node's shards go to different nodes,
/// so that the load of a node that died is shared by the others.
///
/// As in the [Balancer], two promotable copies count before evenness (ADR 0178).
public final class Placement {
  private static final int MEMBERS = MapShard.MEMBERS;
  private static final int FEW_KEEPERS = 3;
  private static final int MANY_KEEPERS = 5;

  private final List<MapNode> nodes;
  private final Set<NodeId> refusing;
  private final Map<NodeId, Integer> primaries = new HashMap<>();
  private final Map<NodeId, Integer> standbys = new HashMap<>();
  private final Map<NodeId, Integer> voters = new HashMap<>();
  private final Map<List<NodeId>, Integer> pairs = new HashMap<>();

  private Placement(List<MapNode> nodes, int copies, Set<NodeId> refusing) {
    this.nodes = nodes;
    this.refusing = avoided(nodes, copies, refusing);
  }

  /// Spreads all slots over so many shards, and these over the nodes.
  ///
  /// @param copies one to three of each shard; only two fit a map in format 1
  /// @throws PlacementException if the nodes or their zones are too few
  public static List<MapShard> of(List<MapNode> nodes, int shards, int copies)
      throws PlacementException {
    return of(nodes, shards, copies, Set.of(), Map.of());
  }

  /// The same if some of the nodes refuse promotion, or the settings name a zone for the primaries.
  static List<MapShard> of(
      List<MapNode> nodes,
      int shards,
      int copies,
      Set<NodeId> refusing,
      Map<String, String> settings)
      throws PlacementException {
    checkNodes(nodes);
    checkCopies(copies);
    if (shards < 1 || shards > SlotRange.SLOTS) {
      throw new PlacementException("from 1 to " + SlotRange.SLOTS + " shards, not " + shards);
    }
    Placement placement = new Placement(nodes, copies, refusing);
    List<MapNode> candidates =
        preferring(
            ClusterMap.directive(settings, ClusterMap.PRIMARY_ZONE), placement.primaryCandidates());
    List<MapShard> placed = new ArrayList<>(shards);
    for (int i = 0; i < shards; i++) {
      MapNode primary = Collections.min(candidates, by(placement.primaries));
      placed.add(placement.place(i + 1, slots(i, shards), primary, copies));
    }
    return placed;
  }

  /// The candidates in a zone; all of them if it has none.
  private static List<MapNode> preferring(String zone, List<MapNode> candidates) {
    List<MapNode> inZone = candidates.stream().filter(node -> node.zone().equals(zone)).toList();
    return inZone.isEmpty() || zone.isEmpty() ? candidates : inZone;
  }

  /// One shard with all slots, whose primary is given.
  static MapShard around(MapNode primary, List<MapNode> nodes, int copies, Set<NodeId> refusing)
      throws PlacementException {
    checkNodes(nodes);
    checkCopies(copies);
    return new Placement(nodes, copies, refusing).place(1, slots(0, 1), primary, copies);
  }

  /// Whether nodes that refuse promotion leave a shard with fewer than two promotable copies.
  static boolean blocksFailover(ClusterMap map, Set<NodeId> refusing) {
    Set<NodeId> avoided = avoided(map.nodes(), map.copies(), refusing);
    return !avoided.isEmpty()
        && map.shards().stream()
            .anyMatch(
                shard -> shard.copies().stream().filter(n -> !avoided.contains(n)).count() < 2);
  }

  /// No placement helps if shards have no standby, or if all nodes refuse promotion.
  private static Set<NodeId> avoided(List<MapNode> nodes, int copies, Set<NodeId> refusing) {
    return copies < 2 || refusing.size() == nodes.size() ? Set.of() : refusing;
  }

  /// The voters of a new map, in the order of the nodes: five if no zone gets more than two of
  /// them, else three in three zones. So the map keeps its majority when any one zone fails.
  ///
  /// @param nodes that [#of] accepts
  public static List<NodeId> keepers(List<MapNode> nodes) {
    List<MapNode> candidates = new ArrayList<>();
    for (int round = 0; round < MANY_KEEPERS / 2; round++) {
      Set<String> zones = new HashSet<>();
      for (MapNode node : nodes) {
        if (!candidates.contains(node) && (node.zone().isEmpty() || zones.add(node.zone()))) {
          candidates.add(node);
        }
      }
    }
    List<MapNode> chosen =
        candidates.subList(0, candidates.size() < MANY_KEEPERS ? FEW_KEEPERS : MANY_KEEPERS);
    return nodes.stream().filter(chosen::contains).map(MapNode::id).toList();
  }

  /// The zone without which a map has no majority of its voters; empty if there is none. Earlier
  /// versions chose the voters regardless of zones.
  public static String zoneWithKeeperMajority(ClusterMap map) {
    List<String> zones =
        map.nodes().stream()
            .filter(node -> map.keepers().contains(node.id()))
            .map(MapNode::zone)
            .toList();
    return zones.stream()
        .filter(zone -> 2 * Collections.frequency(zones, zone) > zones.size())
        .findFirst()
        .orElse("");
  }

  static void checkCopies(int copies) throws PlacementException {
    if (copies < 1 || copies > MEMBERS) {
      throw new PlacementException("a shard has from 1 to 3 copies, not " + copies);
    }
  }

  /// Refuses nodes that cannot keep the members of a shard apart.
  static void checkNodes(List<MapNode> nodes) throws PlacementException {
    if (nodes.size() < MEMBERS) {
      throw new PlacementException(
          "a shard has its members on three nodes, and there are " + nodes.size());
    }
    List<String> zones = nodes.stream().map(MapNode::zone).distinct().toList();
    if (zones.equals(List.of(""))) {
      return;
    }
    String without =
        nodes.stream()
            .filter(node -> node.zone().isEmpty())
            .map(node -> node.id().text())
            .collect(Collectors.joining(", "));
    if (!without.isEmpty()) {
      throw new PlacementException("some nodes name their zone, and not " + without);
    }
    if (zones.size() < MEMBERS) {
      throw new PlacementException(
          "a shard has its members in three zones, and there are only " + String.join(", ", zones));
    }
  }

  /// As even as it goes, as `redis-cli --cluster create` has them.
  private static SlotRange slots(int index, int shards) {
    return new SlotRange(boundary(index, shards), boundary(index + 1, shards) - 1);
  }

  private static int boundary(int index, int shards) {
    return (int) Math.round((double) SlotRange.SLOTS * index / shards);
  }

  /// If only one node or zone is promotable, it is needed for the standbys.
  private List<MapNode> primaryCandidates() {
    List<MapNode> promotable = nodes.stream().filter(node -> !refuses(node)).toList();
    MapNode one = promotable.getFirst();
    return promotable.stream().anyMatch(one::isApartFrom)
        ? promotable
        : nodes.stream().filter(one::isApartFrom).toList();
  }

  private boolean refuses(MapNode node) {
    return refusing.contains(node.id());
  }

  private MapShard place(int number, SlotRange slots, MapNode first, int copies) {
    MapNode second =
        least(
            first::isApartFrom,
            Comparator.comparing(this::refuses)
                .thenComparing(by(standbys))
                .thenComparing(node -> pairs.getOrDefault(List.of(first.id(), node.id()), 0))
                .thenComparing(by(primaries))
                .thenComparingInt(node -> distance(first, node)));
    Comparator<MapNode> load =
        refusing.isEmpty() ? by(voters) : Comparator.comparingInt(this::members);
    MapNode voter = least(node -> node.isApartFrom(first) && node.isApartFrom(second), load);
    primaries.merge(first.id(), 1, Integer::sum);
    standbys.merge(second.id(), 1, Integer::sum);
    voters.merge(voter.id(), 1, Integer::sum);
    pairs.merge(List.of(first.id(), second.id()), 1, Integer::sum);
    List<NodeId> all = List.of(first.id(), second.id(), voter.id());
    return MapShard.of(
        number, List.of(slots), all.subList(0, copies), all.subList(copies, MEMBERS));
  }

  private int members(MapNode node) {
    NodeId id = node.id();
    return primaries.getOrDefault(id, 0)
        + standbys.getOrDefault(id, 0)
        + voters.getOrDefault(id, 0);
  }

  private static Comparator<MapNode> by(Map<NodeId, Integer> counts) {
    return Comparator.comparing(node -> counts.getOrDefault(node.id(), 0));
  }

  /// How many places a node comes after another one, in a ring.
  private int distance(MapNode from, MapNode to) {
    return Math.floorMod(nodes.indexOf(to) - nodes.indexOf(from), nodes.size());
  }

  /// The least of those allowed; of equals the first. There always is one: nodes and zones suffice.
  private MapNode least(Predicate<MapNode> isAllowed, Comparator<MapNode> order) {
    return nodes.stream().filter(isAllowed).min(order).orElseThrow();
  }
}

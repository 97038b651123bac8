package io.trivet.raft.map;

import static io.trivet.raft.map.MemberRole.COPY;
import static io.trivet.raft.map.MemberRole.NONE;
import static io.trivet.raft.map.MemberRole.VOTER;

import io.trivet.raft.NodeId;
import io.trivet.raft.map.Assignment.Option;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Plans where copies, voters and primaries go, in that order, each as one [Assignment] (ADR 0059).
///
/// Copies are spread as evenly as zones and room allow. Of all such placements it takes one with
/// the fewest transfers, then the fewest displaced voters, then the smallest shards. A plan uses
/// only ports that have no member now, so no two moves wait for each other.
///
/// Automatic failover counts before evenness: see [#blockingFailover] and ADR 0178.
///
/// Threads: confined to its caller; one plan per instance.
final class Balancer {
  /// Each cost outweighs any sum of those below it.
  private static final long UNEVEN = 100_000_000_000_000L;

  private static final long MOVE = 10_000_000_000L;
  private static final long EXTRA_MOVE = 1_000_000;
  private static final long LARGEST_SHARD = 100;

  /// A voter costs a port and a few threads. Voters are evened out only among nodes with more
  /// members than this, so a small cluster moves none without need.
  private static final int CROWDED = MapNode.DEFAULT_SHARD_PORTS / 2;

  /// What one shard needs of one role: the nodes that stay, and so many more from the options.
  private record Need(List<NodeId> kept, int more, List<Option> options) {}

  private final MapEdit map;
  private final Observations seen;
  private final NodeLoads loads;
  private final List<MapShard> shards;
  private final List<MapNode> eligible;
  private final long largestBytes;
  private final Map<Integer, List<NodeId>> copies = new HashMap<>();
  private final Map<NodeId, Integer> placed = new HashMap<>();
  private final Map<NodeId, Integer> portsTaken = new HashMap<>();

  Balancer(MapEdit map, Observations seen) {
    this.map = map;
    this.seen = seen;
    this.loads = new NodeLoads(map, seen);
    this.shards = map.shards().stream().filter(shard -> !shard.isChild()).toList();
    this.eligible =
        map.nodes().stream().filter(node -> !node.isDraining() && seen.isUp(node.id())).toList();
    this.largestBytes = shards.stream().mapToLong(s -> seen.bytes(s.number())).max().orElse(0);
  }

  /// Evens out everything. All wanted members are up.
  List<Move> rebalance() throws PlacementException {
    placeCopies(shard -> {
      List<NodeId> present = shard.wantedCopies();
      List<NodeId> blocking = blockingFailover(shard, present.size());
      Predicate<MapNode> fits =
          node -> present.contains(node.id()) || !blocking.contains(node.id());
      return new Need(List.of(), present.size(), copyOptions(shard, fits));
    });
    List<Move> moves = placeVoters(false);
    moves.addAll(placePrimaries(moves));
    return moves;
  }

  /// Moves the members of draining nodes, and no others, to the emptiest nodes.
  List<Move> drain() throws PlacementException {
    placeCopies(shard -> {
      List<NodeId> kept = shard.wantedCopies().stream().filter(this::stays).toList();
      int more = shard.wantedCopies().size() - kept.size();
      List<NodeId> staying = shard.wanted().stream().filter(this::stays).toList();
      Predicate<MapNode> fits =
          node -> shard.wantedRole(node.id()) == VOTER || isApart(node, staying);
      return new Need(kept, more, more == 0 ? List.of() : copyOptions(shard, fits));
    });
    return placeVoters(true);
  }

  /// Turns voters into copies, or copies into voters. Only copies that are in sync are kept.
  List<Move> setCopies(int count) throws PlacementException {
    placeCopies(shard -> {
      List<NodeId> present = shard.wantedCopies();
      if (count >= present.size()) {
        List<Option> voters = copyOptions(shard, node -> shard.wantedRole(node.id()) == VOTER);
        return new Need(present, count - present.size(), voters);
      }
      ShardStatus status = Objects.requireNonNull(seen.shard(shard.number()));
      List<Option> inSync =
          eligible.stream()
              .filter(node -> present.contains(node.id()) && status.inSync().contains(node.id()))
              .map(node -> new Option(node, node.id().equals(shard.wantedPrimary()) ? 0 : 1, false))
              .toList();
      return new Need(List.of(), count, inSync);
    });
    return placeVoters(true);
  }

  private boolean stays(NodeId node) {
    return !map.node(node).isDraining();
  }

  private boolean isApart(MapNode node, List<NodeId> others) {
    for (NodeId other : others) {
      if (!node.isApartFrom(map.node(other))) {
        return false;
      }
    }
    return true;
  }

  private List<Option> copyOptions(MapShard shard, Predicate<MapNode> isAllowed) {
    long bytes = seen.bytes(shard.number());
    long size = largestBytes == 0 ? 0 : Math.round((double) LARGEST_SHARD * bytes / largestBytes);
    List<NodeId> voters =
        shard.wanted().stream().filter(n -> shard.wantedRole(n) == VOTER).toList();
    boolean losesCopy = !shard.wantedCopies().stream().allMatch(this::stays);
    List<Option> options = new ArrayList<>();
    for (MapNode node : eligible) {
      if (!isAllowed.test(node)) {
        continue;
      }
      MemberRole role = shard.wantedRole(node.id());
      if (role == COPY) {
        options.add(new Option(node, 0, false));
      } else if (NodeLoads.diskFor(bytes) <= up(node).freeDiskBytes()) {
        boolean needsNewVoter = role == NONE ? !isApart(node, voters) : losesCopy;
        long extra = needsNewVoter ? EXTRA_MOVE : 0;
        options.add(new Option(node, MOVE + extra + size, shard.member(node.id()) == null));
      }
    }
    return options;
  }

  private NodeStatus.Up up(MapNode node) {
    return Objects.requireNonNull(seen.up(node.id()));
  }

  private void placeCopies(Function<MapShard, Need> needOf) throws PlacementException {
    List<Need> needs = keep(shard -> preferPromotable(shard, needOf.apply(shard)));
    Assignment assignment = new Assignment();
    for (MapNode node : eligible) {
      int kept = placed.getOrDefault(node.id(), 0);
      int most = Math.max(up(node).maxCopies(), loads.copies(node.id()));
      int capacity = Math.min(Math.min(most, node.shardPorts()), shards.size()) - kept;
      assignment.addNode(node.id(), capacity, loads.freePorts(node), n -> UNEVEN * (kept + n));
    }
    copies.putAll(solve(assignment, needs, "a shard port, memory and disk space for a copy"));
  }

  private Need preferPromotable(MapShard shard, Need need) {
    List<NodeId> blocking = blockingFailover(shard, need.kept().size() + need.more());
    long penalty = UNEVEN * (shards.size() + 1);
    boolean hasPrimaryZone = eligible.stream().anyMatch(this::isPreferred);
    List<Option> options = new ArrayList<>();
    for (Option option : need.options()) {
      long extra = blocking.contains(option.node().id()) ? penalty : 0;
      extra += hasPrimaryZone && !isPreferred(option.node()) ? penalty : 0;
      options.add(new Option(option.node(), option.cost() + extra, option.needsPort()));
    }
    return new Need(need.kept(), need.more(), options);
  }

  /// Whether the node can be a primary in `primary-zone`, where each shard needs a copy.
  private boolean isPreferred(MapNode node) {
    return !node.zone().isEmpty()
        && node.zone().equals(map.primaryZone())
        && seen.isPromotable(node.id());
  }

  /// The nodes that refuse promotion, except one that may hold the third of `count` copies. Empty
  /// if all nodes refuse or the shard has no standby, because no placement helps then.
  private List<NodeId> blockingFailover(MapShard shard, int count) {
    List<NodeId> refusing =
        eligible.stream().map(MapNode::id).filter(node -> !seen.isPromotable(node)).toList();
    if (count < 2 || refusing.isEmpty() || refusing.size() == eligible.size()) {
      return List.of();
    }
    if (count < MapShard.MEMBERS) {
      return refusing;
    }
    NodeId third =
        refusing.stream()
            .filter(node -> shard.wantedRole(node) == COPY)
            .findFirst()
            .orElse(refusing.get(shard.number() % refusing.size()));
    return refusing.stream().filter(node -> !node.equals(third)).toList();
  }

  /// Places the voters around the copies, and returns the moves of both.
  private List<Move> placeVoters(boolean keepsMembers) throws PlacementException {
    List<Need> needs = keep(shard -> voterNeed(shard, keepsMembers));
    Assignment assignment = new Assignment();
    for (MapNode node : eligible) {
      int kept = placed.getOrDefault(node.id(), 0);
      assignment.addNode(
          node.id(),
          Math.min(node.shardPorts(), shards.size()) - kept,
          loads.freePorts(node) - portsTaken.getOrDefault(node.id(), 0),
          n -> kept + n > CROWDED ? UNEVEN * (kept + n - CROWDED) : kept + n);
    }
    Map<Integer, List<NodeId>> voters = solve(assignment, needs, "a shard port for a voter");
    List<Move> moves = new ArrayList<>();
    for (MapShard shard : shards) {
      int number = shard.number();
      List<NodeId> chosen = voters.getOrDefault(number, List.of());
      moves.addAll(Moves.towards(map, shard, copiesOf(shard), chosen, seen.bytes(number)));
    }
    return moves;
  }

  private List<NodeId> copiesOf(MapShard shard) {
    return copies.getOrDefault(shard.number(), List.of());
  }

  private Need voterNeed(MapShard shard, boolean keepsMembers) {
    List<NodeId> taken = new ArrayList<>(copiesOf(shard));
    List<NodeId> kept =
        shard.wanted().stream()
            .filter(node -> keepsMembers && stays(node) && !taken.contains(node))
            .toList();
    taken.addAll(kept);
    int more = MapShard.MEMBERS - taken.size();
    List<Option> options = new ArrayList<>();
    for (MapNode node : eligible) {
      if (more > 0 && isApart(node, taken)) {
        long cost =
            switch (shard.wantedRole(node.id())) {
              case VOTER -> 0;
              case COPY -> MOVE / 2;
              case NONE -> MOVE;
            };
        options.add(new Option(node, cost, shard.member(node.id()) == null));
      }
    }
    return new Need(kept, more, options);
  }

  /// Each shard's need, with the members that stay counted on their nodes.
  private List<Need> keep(Function<MapShard, Need> needOf) {
    List<Need> needs = shards.stream().map(needOf).toList();
    needs.forEach(need -> need.kept().forEach(node -> placed.merge(node, 1, Integer::sum)));
    return needs;
  }

  private Map<Integer, List<NodeId>> solve(Assignment assignment, List<Need> needs, String what)
      throws PlacementException {
    for (int i = 0; i < shards.size(); i++) {
      assignment.addShard(shards.get(i).number(), needs.get(i).more(), needs.get(i).options());
    }
    assignment.solve(what);
    Map<Integer, List<NodeId>> result = new HashMap<>();
    for (int i = 0; i < shards.size(); i++) {
      MapShard shard = shards.get(i);
      List<NodeId> all = new ArrayList<>(needs.get(i).kept());
      for (NodeId node : assignment.chosen(shard.number())) {
        all.add(node);
        placed.merge(node, 1, Integer::sum);
        portsTaken.merge(node, shard.member(node) == null ? 1 : 0, Integer::sum);
      }
      result.put(shard.number(), all);
    }
    return result;
  }

  /// Evens out the primaries with the fewest planned failovers.
  private List<Move> placePrimaries(List<Move> memberMoves) throws PlacementException {
    Map<Integer, NodeId> inherited = new HashMap<>();
    shards.forEach(shard -> inherited.put(shard.number(), shard.wantedPrimary()));
    for (Move move : memberMoves) {
      if (move instanceof Move.Copy(int shard, NodeId from, NodeId to, _)) {
        inherited.replace(shard, from, to);
      }
    }
    Assignment assignment = new Assignment();
    for (MapNode node : eligible) {
      assignment.addNode(node.id(), placed.getOrDefault(node.id(), 0), 0, n -> UNEVEN * n);
    }
    for (MapShard shard : shards) {
      List<Option> options = new ArrayList<>();
      for (NodeId node : primaryCandidates(shard)) {
        long cost = primaryCost(shard, node, inherited.get(shard.number()));
        options.add(new Option(map.node(node), cost, false));
      }
      assignment.addShard(shard.number(), 1, options);
    }
    assignment.solve("a copy");
    List<Move> moves = new ArrayList<>();
    for (MapShard shard : shards) {
      NodeId node = assignment.chosen(shard.number()).getFirst();
      if (seen.isPromotable(node) && primaryCost(shard, node, inherited.get(shard.number())) > 0) {
        moves.add(new Move.Primary(shard.number(), node));
      }
    }
    return moves;
  }

  /// A primary stays if its successor would have no promotable standby.
  private List<NodeId> primaryCandidates(MapShard shard) {
    List<NodeId> all = copiesOf(shard);
    List<NodeId> promotable = all.stream().filter(seen::isPromotable).toList();
    ShardStatus status = seen.shard(shard.number());
    if (promotable.size() == 1 && status != null && all.contains(status.primary())) {
      return List.of(status.primary());
    }
    List<NodeId> preferred = all.stream().filter(node -> isPreferred(map.node(node))).toList();
    if (!preferred.isEmpty()) {
      return preferred;
    }
    return promotable.isEmpty() ? all : promotable;
  }

  private long primaryCost(MapShard shard, NodeId node, @Nullable NodeId preferred) {
    ShardStatus status = seen.shard(shard.number());
    boolean isPrimary = status != null && status.primary().equals(node);
    return (isPrimary ? 0 : MOVE) + (node.equals(preferred) ? 0 : 1);
  }
}

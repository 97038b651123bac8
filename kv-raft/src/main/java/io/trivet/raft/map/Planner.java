package io.trivet.raft.map;

import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.PeerVersions;
import io.trivet.raft.map.PlanResult.Accepted;
import io.trivet.raft.map.PlanResult.InProgress;
import io.trivet.raft.map.PlanResult.Refused;
import io.trivet.raft.map.PlanResult.Unchanged;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Answers an operator's request with the next map, or with the reason why not. The map only queues
/// the moves; [MapLeader] runs them. One operation is open at a time, but a node can always join.
///
/// Threads: any; immutable.
public final class Planner {
  /// A quarter of a map's room is left for members in transit, freed ports and users.
  private static final int MOST_PLANNED_BYTES = MapText.MOST_BYTES / 4 * 3;

  private static final int MOST_REQUESTER_CHARS = 200;

  @FunctionalInterface
  private interface Request {
    PlanResult answer(MapEdit edit) throws PlacementException;
  }

  private final ClusterMap map;
  private final Observations seen;
  private final String requestedBy;
  private final long nowEpochMs;

  /// A planner for one request.
  ///
  /// @param requestedBy names the user, for the cluster's status
  public Planner(ClusterMap map, Observations seen, String requestedBy, long nowEpochMs) {
    this.map = map;
    this.seen = seen;
    String line = requestedBy.replaceAll("[^ -~]", "?");
    this.requestedBy = line.substring(0, Math.min(line.length(), MOST_REQUESTER_CHARS));
    this.nowEpochMs = nowEpochMs;
  }

  /// Adds a node without members. The caller has checked that it is empty, trusted and reachable.
  public PlanResult addNode(NodeId id, String zone, NodeStatus.Up status) {
    return answer(edit -> {
      if (isMember(id, status)) {
        return new Unchanged(id + " is already a node of the cluster");
      }
      join(edit, id, zone, status);
      return accept(edit, List.of(), List.of(id + " gets shards with kv cluster rebalance."));
    });
  }

  /// Evens out copies and primaries.
  public PlanResult rebalance() {
    Goal goal = new Goal.Rebalance();
    return open(
        goal,
        edit -> {
          List<Move> moves = GoalPlan.moves(edit, seen, goal);
          String down =
              map.nodes().stream()
                  .map(MapNode::id)
                  .filter(node -> !seen.isUp(node))
                  .map(NodeId::text)
                  .collect(Collectors.joining(", "));
          String omission = "Nodes that are down get no shards: " + down;
          boolean arePromotable =
              map.nodes().stream().map(MapNode::id).allMatch(seen::isPromotable);
          String even =
              "copies and primaries are as even as zones%s and free room allow"
                  .formatted(arePromotable ? "" : ", nodes that refuse promotion");
          return moves.isEmpty()
              ? new Unchanged(down.isEmpty() ? even : even + ". " + omission)
              : begin(edit, goal, moves, down.isEmpty() ? List.of() : List.of(omission + "."));
        });
  }

  /// Drains and removes a node, which need not be running.
  public PlanResult removeNode(NodeId id) {
    Goal goal = new Goal.RemoveNode(id);
    return open(
        goal,
        edit -> {
          if (wasRemoved(id)) {
            return new Unchanged(id + " has already been removed");
          }
          drain(edit, id);
          return begin(edit, goal, GoalPlan.moves(edit, seen, goal), List.of());
        });
  }

  /// Adds a node as [#addNode] does, gives it all members of another one, and removes that.
  public PlanResult replaceNode(NodeId id, NodeId successor, String zone, NodeStatus.Up status) {
    Goal goal = new Goal.ReplaceNode(id, successor);
    return open(
        goal,
        edit -> {
          if (id.equals(successor)) {
            return new Refused(
                "the new node has the name " + id + " too. Start it with another node-id");
          }
          if (!isMember(successor, status)) {
            join(edit, successor, zone, status);
          } else if (wasRemoved(id)) {
            return new Unchanged(id + " has already been replaced");
          }
          drain(edit, id);
          Observations joined = seen.with(successor, status);
          String lack = GoalPlan.successorLack(edit, joined, id, successor);
          if (lack != null) {
            return new Refused("%s cannot replace %s: %s".formatted(successor, id, lack));
          }
          List<Move> moves = GoalPlan.moves(edit, joined, goal);
          String hint = id + " holds no copy, so run kv cluster rebalance afterwards.";
          boolean hasCopy = moves.stream().anyMatch(Move.Copy.class::isInstance);
          return begin(edit, goal, moves, hasCopy ? List.of() : List.of(hint));
        });
  }

  /// Splits shards until there are so many.
  public PlanResult reshard(int count) {
    Goal goal = new Goal.Reshard(count);
    return open(
        goal,
        edit -> {
          int present = map.shards().size();
          if (count < present) {
            return new Refused("the cluster has " + present + " shards, and shards cannot merge");
          }
          return count == present && map.pending().isEmpty()
              ? new Unchanged("the cluster already has " + count + " shards")
              : split(edit, goal);
        });
  }

  /// Splits one shard in halves.
  public PlanResult splitShard(int number) {
    Goal goal = new Goal.SplitShard(number);
    return open(
        goal,
        edit -> map.shard(number) == null ? new Refused("no shard " + number) : split(edit, goal));
  }

  /// Gives every shard one, two or three copies.
  public PlanResult setCopies(int count) {
    Goal goal = new Goal.SetCopies(count);
    return open(
        goal,
        edit -> {
          Placement.checkCopies(count);
          List<Move> moves = GoalPlan.moves(edit, seen, goal);
          if (moves.isEmpty() && map.copies() == count) {
            return new Unchanged("every shard already has this number of copies");
          }
          String risk =
              "With one copy a shard is down while its node is, and a lost disk loses its data.";
          return begin(edit, goal, moves, count == 1 ? List.of(risk) : List.of());
        });
  }

  /// Ends the open operation at once. Completed moves stay. Running ones are undone, unless their
  /// source is down or has already retired; [ClusterMap#isSettled] tells when that is over.
  public PlanResult cancel() {
    Operation open = map.openOperation();
    if (open == null) {
      return new Unchanged("no operation is running");
    }
    MapEdit edit = map.edit();
    for (Move move : open.running()) {
      NodeId source = Moves.source(move);
      if (source == null || seen.isUp(source)) {
        Moves.undo(edit, seen, move);
      }
    }
    edit.nodes().forEach(node -> edit.put(node.draining(false)));
    edit.operation(open.ended(Operation.Status.CANCELLED));
    String mixed = "Shards may now differ in their copies. Run kv cluster set-copies again.";
    return new Accepted(
        edit.build(),
        List.of(),
        open.goal() instanceof Goal.SetCopies ? List.of(mixed) : List.of());
  }

  private PlanResult open(Goal goal, Request request) {
    Operation open = map.openOperation();
    if (open == null) {
      return answer(request);
    }
    return open.goal().equals(goal)
        ? new InProgress(open)
        : new Refused(
            "%s, requested by %s, is running. Wait for it, or cancel it"
                .formatted(open.goal().command(), open.requestedBy()));
  }

  private PlanResult answer(Request request) {
    try {
      return map.isElastic() ? request.answer(map.edit()) : new Refused(upgradeObstacle());
    } catch (PlacementException e) {
      return new Refused(String.valueOf(e.getMessage()));
    }
  }

  private String upgradeObstacle() {
    if (map.peerVersion() < PeerVersions.WITH_ROSTER) {
      for (MapNode node : map.nodes()) {
        NodeStatus.Up up = seen.up(node.id());
        if (up == null || !up.versions().has(PeerVersions.WITH_ROSTER)) {
          return "this needs peer version 3 on all nodes, and %s %s"
              .formatted(
                  node.id(),
                  up == null
                      ? "is down. Start it, or a node with its name, at its address"
                      : "knows " + up.versions() + ". Upgrade it, or raise its max-peer-version");
        }
      }
    }
    for (MapShard shard : map.shards()) {
      if (seen.shard(shard.number()) == null) {
        return "shard %d has not finished its upgrade to peer version 3. Check that all of %s run"
            .formatted(shard.number(), shard.members());
      }
    }
    return "the cluster is finishing its upgrade to peer version 3. Try again in a few seconds";
  }

  private boolean isMember(NodeId id, NodeStatus.Up status) {
    MapNode node = map.node(id);
    return node != null && !node.isDraining() && node.client().equals(status.client());
  }

  private boolean wasRemoved(NodeId id) {
    return map.node(id) == null && map.removed().stream().anyMatch(node -> node.id().equals(id));
  }

  private void join(MapEdit edit, NodeId id, String zone, NodeStatus.Up status)
      throws PlacementException {
    if (edit.hasNode(id)) {
      throw new PlacementException(
          "the cluster has a node named " + id + ". Start the new one with another node-id");
    }
    if (!status.versions().has(map.peerVersion())) {
      throw new PlacementException(
          "%s knows peer versions %s, and the cluster has %d. Upgrade it, or raise its max-peer-version"
              .formatted(id, status.versions(), map.peerVersion()));
    }
    for (MapNode other : map.nodes()) {
      vacate(edit, other, status);
    }
    NodeAddress peer = status.peerAddress();
    boolean isTaken =
        map.nodes().stream().anyMatch(node -> node.peer().equals(peer))
            || map.removed().stream().anyMatch(node -> node.peer().equals(peer));
    NodeAddress peerId = isTaken ? unreachable(id, edit, peer) : peer;
    edit.put(
        new MapNode(id, zone, status.client(), peerId, peer, MapNode.DEFAULT_SHARD_PORTS, false));
    Placement.checkNodes(edit.nodes());
    String conflict = PortBlocks.conflict(edit, edit.nodes());
    if (conflict != null) {
      throw new PlacementException(conflict + ". Give " + id + " other ports");
    }
    PortBlocks.fit(edit, seen.with(id, status));
  }

  /// A new container often gets the address of the dead one that it replaces.
  private void vacate(MapEdit edit, MapNode other, NodeStatus.Up status) throws PlacementException {
    boolean hasClient = other.client().equals(status.client());
    if ((hasClient || other.peerAddress().equals(status.peerAddress())) && seen.isUp(other.id())) {
      throw new PlacementException(
          "%s runs at %s. Give the new node another address"
              .formatted(other.id(), hasClient ? other.client() : other.peerAddress()));
    }
    if (hasClient) {
      edit.put(other.at(unreachable(other.id(), edit, other.client()), other.peerAddress()));
    }
  }

  /// A unique address in a domain that never resolves (RFC 6761).
  private static NodeAddress unreachable(NodeId node, MapEdit edit, NodeAddress like) {
    return new NodeAddress(node + "." + edit.version() + ".invalid", like.port());
  }

  private static void drain(MapEdit edit, NodeId id) throws PlacementException {
    if (!edit.hasNode(id)) {
      throw new PlacementException("no node " + id + ". See kv cluster status");
    }
    edit.put(edit.node(id).draining(true));
    try {
      Placement.checkNodes(edit.nodes().stream().filter(node -> !node.isDraining()).toList());
    } catch (PlacementException e) {
      throw new PlacementException(
          "without %s, %s. Add a node first".formatted(id, e.getMessage()));
    }
  }

  private PlanResult split(MapEdit edit, Goal goal) throws PlacementException {
    if (!map.pending().isEmpty()) {
      return new Refused("a cancelled split has not ended yet. Try again when it has");
    }
    List<Move> moves = GoalPlan.moves(edit, seen, goal);
    List<String> warnings = new ArrayList<>();
    for (int number : moves.stream().map(Move::shard).distinct().toList()) {
      ShardStatus status = seen.shard(number);
      if (status != null && status.multiSlotCommands() > 0) {
        warnings.add(
            "Shard %d has run %d commands on keys of several slots; after the split they may span shards, which is slower."
                .formatted(number, status.multiSlotCommands()));
      }
    }
    warnings.add(
        "Shards cannot merge again. New shards stay on the same nodes until kv cluster rebalance.");
    return begin(edit, goal, moves, warnings);
  }

  private PlanResult begin(MapEdit edit, Goal goal, List<Move> moves, List<String> warnings) {
    edit.operation(
        new Operation(
            edit.version(),
            goal,
            requestedBy,
            nowEpochMs,
            Operation.Status.RUNNING,
            List.of(),
            moves,
            0,
            0));
    List<String> all = new ArrayList<>(warnings);
    for (MapShard shard : map.shards()) {
      if (lacksFailoverAfter(shard, moves)) {
        all.add(
            "Shard %d will have no automatic failover: every standby has replica-priority 0 or cluster-replica-no-failover yes."
                .formatted(shard.number()));
      }
    }
    return accept(edit, moves, all);
  }

  private boolean lacksFailoverAfter(MapShard shard, List<Move> moves) {
    ShardStatus status = seen.shard(shard.number());
    MapShard planned = status == null ? shard : shard.withPreferred(status.primary());
    for (Move move : moves) {
      if (move.shard() == shard.number()) {
        planned = Moves.after(planned, move);
      }
    }
    List<NodeId> standbys = new ArrayList<>(planned.wantedCopies());
    standbys.remove(planned.wantedPrimary());
    return !standbys.isEmpty() && standbys.stream().noneMatch(seen::isPromotable);
  }

  private PlanResult accept(MapEdit edit, List<Move> moves, List<String> warnings) {
    ClusterMap next = edit.build();
    String refusal = MapMachine.refusal(map, next);
    if (refusal == null) {
      refusal = sizeRefusal(next, moves);
    }
    return refusal == null ? new Accepted(next, moves, warnings) : new Refused(refusal);
  }

  /// A child's line is about as long as its parent's.
  private static @Nullable String sizeRefusal(ClusterMap next, List<Move> moves) {
    String text = MapText.encode(next);
    long children = moves.stream().filter(Move.Split.class::isInstance).count();
    int shardBytes =
        text.lines().filter(line -> line.startsWith("shard ")).mapToInt(String::length).sum();
    long bytes =
        text.getBytes(StandardCharsets.UTF_8).length + children * shardBytes / next.shards().size();
    return bytes > MOST_PLANNED_BYTES
        ? "the cluster map would take %d bytes, and the limit is %d. Use fewer shards"
            .formatted(bytes, MOST_PLANNED_BYTES)
        : null;
  }
}

package io.trivet.server.cluster.leader;

import io.trivet.raft.NodeId;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.Goal;
import io.trivet.raft.map.Operation;
import io.trivet.raft.map.PlanResult;
import io.trivet.raft.map.Planner;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The arguments of CLUSTER PLAN or CLUSTER APPLY.
///
/// `AFTER` makes a request a compare-and-set on the map's newest operation, so one that is repeated
/// after an unknown outcome is not applied twice. Adding a node needs none: it is idempotent.
///
/// @param goal null to add a node, or without an offer to cancel
/// @param offer of the node that is added, or that replaces another
/// @param after the id of the newest operation when the request was planned; null if not given
record ChangeRequest(
    boolean isDryRun, @Nullable Goal goal, @Nullable NodeOffer offer, @Nullable Long after) {

  /// Reads a subcommand and its arguments.
  ///
  /// @throws IllegalArgumentException with what is wrong
  static ChangeRequest parse(List<String> arguments) {
    if (arguments.stream().anyMatch(word -> word.chars().anyMatch(Character::isISOControl))) {
      throw new IllegalArgumentException("an argument has a control character");
    }
    Fields fields = new Fields(arguments);
    boolean isDryRun = !fields.word().equals("APPLY");
    String verb = fields.word();
    Goal goal = null;
    NodeOffer offer = null;
    switch (verb.toUpperCase(Locale.ROOT)) {
      case "ADD-NODE" -> offer = NodeOffer.decode(fields.word());
      case "REBALANCE" -> goal = new Goal.Rebalance();
      case "REMOVE-NODE" -> goal = new Goal.RemoveNode(fields.node());
      case "REPLACE-NODE" -> {
        NodeId replaced = fields.node();
        offer = NodeOffer.decode(fields.word());
        goal = new Goal.ReplaceNode(replaced, offer.id());
      }
      case "RESHARD" -> goal = new Goal.Reshard(fields.integer());
      case "SPLIT" -> goal = new Goal.SplitShard(fields.integer());
      case "SET-COPIES" -> goal = new Goal.SetCopies(fields.integer());
      case "CANCEL" -> {}
      default -> throw new IllegalArgumentException("unknown request '" + verb + "'");
    }
    return new ChangeRequest(isDryRun, goal, offer, after(fields));
  }

  private static @Nullable Long after(Fields fields) {
    if (!fields.hasMore()) {
      return null;
    }
    String word = fields.word();
    if (!word.equalsIgnoreCase("AFTER")) {
      throw new IllegalArgumentException("unexpected argument '" + word + "'");
    }
    long id = fields.number();
    fields.end();
    return id;
  }

  /// What the request would do to a map.
  ///
  /// @param planner of that map
  PlanResult plan(ClusterMap map, Planner planner) {
    if (offer != null && !offer.clusterId().equals(map.clusterId())) {
      return new PlanResult.Refused(
          offer.id() + " was given the map of another cluster. Run the command again");
    }
    if (goal == null && offer != null) {
      return planner.addNode(offer.id(), offer.zone(), offer.status());
    }
    Operation newest = map.operation();
    if (after != null && after != (newest == null ? 0 : newest.id())) {
      return overtaken(newest);
    }
    return switch (goal) {
      case null -> planner.cancel();
      case Goal.Rebalance _ -> planner.rebalance();
      case Goal.RemoveNode(NodeId node) -> planner.removeNode(node);
      case Goal.ReplaceNode(NodeId node, NodeId successor) -> {
        NodeOffer offered = Objects.requireNonNull(offer);
        yield planner.replaceNode(node, successor, offered.zone(), offered.status());
      }
      case Goal.Reshard(int shards) -> planner.reshard(shards);
      case Goal.SplitShard(int shard) -> planner.splitShard(shard);
      case Goal.SetCopies(int copies) -> planner.setCopies(copies);
    };
  }

  private PlanResult overtaken(@Nullable Operation newest) {
    if (newest == null || newest.id() < Objects.requireNonNull(after)) {
      return new PlanResult.Refused(
          "the cluster map has no operation " + after + ". Plan the request again");
    }
    return newest.goal().equals(goal)
        ? new PlanResult.InProgress(newest)
        : new PlanResult.Refused(
            "%s was started by %s after this request was planned. Check kv cluster status, and plan the request again"
                .formatted(newest.goal().command(), newest.requestedBy()));
  }
}

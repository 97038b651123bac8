package io.trivet.server.session;

import io.trivet.raft.SlotRange;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.resp.Request;
import io.trivet.server.view.ClusterFacts;
import io.trivet.server.view.ShardFacts;
import java.util.List;
import java.util.Objects;

/// Routes a request again that was forwarded to a shard whose slots have changed, and that was not
/// executed. The client's session has moved on since, so only the request itself counts.
///
/// The result is a [Route.Forward], a [Route.Scatter], a [Route.Coordinate] or a
/// [Route.Refuse.Unroutable].
///
/// Threads: one.
public final class Repartition {
  private final KeySlot keySlot = new KeySlot();
  private final Transaction none = new Transaction();
  private final SlotRange assumed;

  /// @param assumed the slots that the shard had when the requests were routed
  public Repartition(SlotRange assumed) {
    this.assumed = assumed;
  }

  /// The route of a command. One for all shards goes to those that now own the assumed slots (E11).
  ///
  /// @param facts in which each slot has a shard
  public Route command(CommandSpec spec, Request request, ClusterFacts facts) {
    Reach reach = Reach.of(spec);
    if (reach == Reach.EVERYTHING || reach == Reach.WRITTEN || spec.isForAllShards(request)) {
      List<ShardFacts> owners =
          facts.shards().stream().filter(shard -> assumed.contains(shard.range().first())).toList();
      return new Route.Scatter(Route.Scatter.Kind.ALL, facts, owners);
    }
    int slot = keySlot.of(spec, request, none, facts);
    if (slot == KeySlot.SEVERAL
        && facts.hasCrossShardTransactions()
        && CrossShardRules.isSupported(spec)) {
      return coordinate(facts);
    }
    return slot == KeySlot.SEVERAL && reach == Reach.PARTS && spec.isDivisible(request)
        ? NodePortRules.ifWellFormed(
            spec, request, new Route.Scatter(Route.Scatter.Kind.KEYS, facts, facts.shards()))
        : forward(Route.Forward.Kind.COMMAND, slot, facts);
  }

  /// The route of a transaction.
  ///
  /// @param facts in which each slot has a shard
  public Route transaction(Transaction transaction, ClusterFacts facts) {
    int slot = keySlot.ofQueue(transaction, facts, null);
    if (slot != KeySlot.SEVERAL && !NodePortRules.needsAllShards(transaction, Reach::of)) {
      return forward(Route.Forward.Kind.TRANSACTION, slot, facts);
    }
    return facts.hasCrossShardTransactions() && CrossShardRules.isSupported(transaction)
        ? coordinate(facts)
        : NodePortRules.notAcrossShards(transaction, facts);
  }

  private Route coordinate(ClusterFacts facts) {
    return new Route.Coordinate(Objects.requireNonNull(facts.ofSlot(assumed.first())), null);
  }

  private Route forward(Route.Forward.Kind kind, int slot, ClusterFacts facts) {
    if (slot == KeySlot.SEVERAL) {
      return NodePortRules.crossShard();
    }
    ShardFacts shard = facts.ofSlot(slot == KeySlot.NONE ? assumed.first() : slot);
    return new Route.Forward(kind, facts, Objects.requireNonNull(shard));
  }
}

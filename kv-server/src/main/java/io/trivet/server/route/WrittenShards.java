package io.trivet.server.route;

import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.FlowHandler;
import io.trivet.server.resp.Request;
import io.trivet.server.session.Transaction;
import io.trivet.server.view.ClusterFacts;
import io.trivet.server.view.ShardFacts;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;

/// The shards that a client of the node port may have written to, which its WAIT asks.
///
/// Threads: the session's event loop.
final class WrittenShards {
  private final BitSet shards = new BitSet();

  void add(int shard) {
    shards.set(shard);
  }

  /// A request is about to follow a route.
  @SuppressWarnings("IfChainToSwitch") // a pattern switch is slower, and every write comes here
  void add(
      Route route, CommandSpec spec, Request request, Transaction transaction, ClusterFacts facts) {
    if (!RoleRules.mayWrite(spec, transaction)) {
      return;
    }
    if (route instanceof Route.Local local) {
      add(local.shard());
    } else if (route instanceof Route.Forward forward) {
      add(forward.shard().number());
    } else if (route instanceof Route.Scatter || route instanceof Route.Coordinate) {
      addSeveral(spec, request, transaction, facts);
    } else {
      return;
    }
    if (CrossShardRules.runsScript(spec, transaction) && facts.hasCrossShardTransactions()) {
      addAll(facts);
    }
  }

  private void addSeveral(
      CommandSpec spec, Request request, Transaction transaction, ClusterFacts facts) {
    if (spec.handler() == FlowHandler.EXEC
        ? CrossShardRules.reservesAllShards(transaction)
        : !spec.hasKeys()) {
      addAll(facts);
    } else {
      for (int slot : CrossShardRules.slots(spec, request, transaction, true, facts.rules())) {
        add(Objects.requireNonNull(facts.ofSlot(slot)).number());
      }
    }
  }

  private void addAll(ClusterFacts facts) {
    facts.shards().forEach(shard -> add(shard.number()));
  }

  /// Those shards. Any one can answer for a client that has written nothing.
  List<ShardFacts> among(ClusterFacts facts) {
    List<ShardFacts> written =
        facts.shards().stream().filter(shard -> shards.get(shard.number())).toList();
    return written.isEmpty() ? facts.shards().subList(0, 1) : written;
  }
}

package io.trivet.server.route;

import io.trivet.raft.SlotRange;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.resp.Request;
import io.trivet.server.session.LocalMember;
import io.trivet.server.session.Transaction;
import io.trivet.server.view.ClusterAccess;
import io.trivet.server.view.ClusterFacts;
import io.trivet.server.view.ServerAccess;
import io.trivet.server.view.ServingState;
import io.trivet.server.view.ShardFacts;
import io.trivet.storage.value.Bytes;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Picks the shard that coordinates a request across shards, its home (ADR 0096).
record HomeSelection(ClusterFacts facts, Origin origin) {

  /// The route to home; null while some slot has no shard.
  @Nullable Route route(CommandSpec spec, Request request, Transaction transaction) {
    if (!facts.coversAllSlots()) {
      return null;
    }
    Bytes source = origin.expectedSource(spec, request);
    ShardFacts writer = source == null ? null : facts.ofSlot(facts.rules().slotOf(source));
    if (writer != null && writer.isServed()) {
      return to(writer);
    }
    List<Integer> writes = CrossShardRules.slots(spec, request, transaction, true, facts.rules());
    List<Integer> slots =
        writes.isEmpty()
            ? CrossShardRules.slots(spec, request, transaction, false, facts.rules())
            : writes;
    ShardFacts home = byKeys(slots, CrossShardRules.runsScript(spec, transaction));
    if (localCoordinator(home) == null && !writes.stream().allMatch(home.range()::contains)) {
      home = Objects.requireNonNullElse(anyWritableLocalShard(), home);
    }
    return to(home);
  }

  private Route to(ShardFacts home) {
    LocalMember local = localCoordinator(home);
    return new Route.Coordinate(home, local == null ? null : Route.Local.of(local));
  }

  /// Home's writes need no prepare record, and its steps no message. So it is a shard with many of
  /// the keys. A local one saves a round trip, which counts for more unless a script makes many.
  private ShardFacts byKeys(List<Integer> slots, boolean runsScript) {
    ShardFacts best = null;
    long bestScore = 0;
    for (ShardFacts shard : facts.shards()) {
      long keys = 0;
      SlotRange range = shard.range();
      for (int i = 0; i < slots.size(); i++) {
        keys += range.contains(slots.get(i)) ? 1 : 0;
      }
      long bonus = localCoordinator(shard) == null ? 0 : runsScript ? 1 : Integer.MAX_VALUE;
      long score = keys == 0 && !slots.isEmpty() ? 0 : 2 * keys + bonus;
      if (score > bestScore) {
        best = shard;
        bestScore = score;
      }
    }
    return best == null ? origin.defaultShard(facts) : best;
  }

  /// A local shard that can store the decision for keys of other shards; null if there is none. The
  /// client then learns the outcome even if another node dies.
  private @Nullable ShardFacts anyWritableLocalShard() {
    for (ShardFacts shard : facts.shards()) {
      LocalMember primary = localCoordinator(shard);
      if (primary != null && takesWrites(primary.server())) {
        return shard;
      }
    }
    return null;
  }

  private static boolean takesWrites(ServerAccess server) {
    return server.group().serving() instanceof ServingState.Serving
        && !server.storage().isMemoryFull()
        && server.storage().isLogWorking()
        && !server.scripts().longRun().isTaken();
  }

  private @Nullable LocalMember localCoordinator(ShardFacts shard) {
    LocalMember primary = origin.primary(shard);
    ClusterAccess cluster = primary == null ? null : primary.server().cluster();
    return cluster == null || cluster.runningShards().find(shard.number()) == null ? null : primary;
  }
}

package io.trivet.server.crossshard.protocol;

import static io.trivet.raft.agent.SimWorld.MS;

import io.trivet.server.crossshard.protocol.SimFrame.Effect;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/// What must hold when the faults of a simulation have ended.
final class SimChecks {

  /// Covers the longest fault that may still be in progress, and the timeouts after it.
  private static final long RECOVERY_NS = 12_000 * MS;

  private final SimCluster cluster;

  SimChecks(SimCluster cluster) {
    this.cluster = cluster;
  }

  static void check(boolean holds, String format, Object... values) {
    if (!holds) {
      throw new AssertionError(format.formatted(values));
    }
  }

  /// Like [#healAndCheckData], and no request may have failed without a fault that explains it.
  void healAndCheck(BooleanSupplier areClientsIdle) {
    healAndCheckData(areClientsIdle);
    for (SimRequest request : cluster.requests) {
      check(isPlausible(request.outcome), "progress: no fault explains %s", request);
    }
    countEvents();
  }

  /// Ends the faults, lets the cluster settle, and checks the data and the history.
  ///
  /// @param areClientsIdle whether no further request will be sent
  void healAndCheckData(BooleanSupplier areClientsIdle) {
    cluster.heal();
    boolean isSettled =
        cluster.await(RECOVERY_NS, () -> areClientsIdle.getAsBoolean() && isSettled());
    check(
        isSettled,
        "progress: a request, reservation, record or timer is left: %s",
        cluster.running());
    readEverything();
    List<Effect> effects = new ArrayList<>();
    cluster.shards.forEach(shard -> effects.addAll(shard.primary().data.effects()));
    checkOutcomes(effects);
    checkTotal(effects, "bank");
    cluster.requests.forEach(SimChecks::checkAudit);
    if (!cluster.hasLostCommitted) {
      SimHistory.check(cluster.requests);
      cluster.count(SimEvent.HISTORY_CHECKED);
    }
    if (cluster.shards.size() == cluster.settings.shards()) {
      new SimRestores(cluster).check();
    }
  }

  private boolean isSettled() {
    List<SimPrimary> running = cluster.running();
    return cluster.shards.stream().allMatch(shard -> shard.primary() != null)
        && running.size() == cluster.shards.size()
        && running.stream().allMatch(SimChecks::isIdle)
        && cluster.requests.stream().allMatch(request -> request.outcome != null);
  }

  private static boolean isIdle(SimPrimary primary) {
    return primary.timers == 0
        && primary.reservations.isEmpty()
        && primary.data.records.isEmpty()
        && primary.data.unfinished.isEmpty()
        && primary.transactions.isDrained();
  }

  /// Every key is served again, and the history gets each list's final order.
  private void readEverything() {
    cluster.pass(RECOVERY_NS); // for pauses, partitions and delayed messages
    check(cluster.await(RECOVERY_NS, this::isSettled), "progress: %s", cluster.running());
    List<SimOperation> reads =
        IntStream.range(0, SimKeys.COUNT).mapToObj(SimOperation::read).toList();
    SimRequest last =
        SimRequest.submit(cluster.shard(1).primary(), SimProgram.batch(reads), _ -> {});
    check(cluster.await(200 * MS, last::isCompleted), "progress: %s", last);
  }

  private void checkOutcomes(List<Effect> effects) {
    int[] applied = appliedByRequest(cluster, effects);
    for (SimRequest request : cluster.requests) {
      checkWholeOrAbsent(request, applied[request.number], "atomicity");
      boolean isAbsent = applied[request.number] == 0;
      if (request.isCompleted()) {
        boolean mayBeLost = cluster.hasLostCommitted && !request.hasRemoteWriter;
        check(!isAbsent || writes(request) == 0 || mayBeLost, "durability: lost %s", request);
      } else {
        check(isAbsent || request.outcome instanceof Outcome.InDoubt, "I27: applied %s", request);
      }
    }
  }

  private boolean isPlausible(Outcome outcome) {
    return switch (outcome) {
      case Outcome.Completed _, Outcome.WatchFailed _, Outcome.Cancelled _ -> true;
      case Outcome.TimedOut _, Outcome.TooLarge _, Outcome.HeapShort _ -> false;
      case Outcome.InDoubt _, Outcome.NotPrimary _, Outcome.ShardDown _, Outcome.Rejected _ ->
          !cluster.settings.isCalm();
    };
  }

  /// How many of the effects each request has made.
  static int[] appliedByRequest(SimCluster cluster, List<Effect> effects) {
    int[] applied = new int[cluster.requests.size()];
    effects.forEach(effect -> applied[effect.request()]++);
    return applied;
  }

  static void checkWholeOrAbsent(SimRequest request, int applied, String property) {
    if (applied != 0) {
      check(applied == writes(request), "%s: %d writes applied of %s", property, applied, request);
    }
  }

  private static long writes(SimRequest request) {
    return request.commits ? request.operations.stream().filter(SimOperation::isAppend).count() : 0;
  }

  static void checkTotal(List<Effect> effects, String property) {
    long total = 0;
    for (int key = 1; key < SimKeys.COUNT; key += 2) {
      total += SimOperation.read(key).withResult(SimData.list(effects, key)).balance();
    }
    check(total == SimKeys.TOTAL, "%s: the accounts add up to %d", property, total);
  }

  private static void checkAudit(SimRequest request) {
    List<SimOperation> sums = request.operations;
    if (request.isCompleted()
        && !sums.isEmpty()
        && sums.getFirst().kind() == SimOperation.Kind.SUM) {
      long total = sums.stream().mapToLong(SimOperation::balance).sum();
      check(total == SimKeys.TOTAL, "bank: a total of %d in %s", total, request);
    }
  }

  private void countEvents() {
    for (SimRequest request : cluster.requests) {
      switch (request.outcome) {
        case Outcome.Completed _ ->
            cluster.count(request.commits ? SimEvent.COMMITTED : SimEvent.ROLLED_BACK);
        case Outcome.WatchFailed _ -> cluster.count(SimEvent.WATCH_FAILED);
        case Outcome.ShardDown _ -> cluster.count(SimEvent.SHARD_DOWN);
        case Outcome.InDoubt _ -> cluster.count(SimEvent.IN_DOUBT);
        default -> {}
      }
    }
    for (SimShard shard : cluster.shards) {
      for (SimPrimary primary : shard.primaries) {
        cluster.count(SimEvent.CONFLICT, primary.monitor.conflicts());
        cluster.count(SimEvent.FALLBACK, primary.monitor.fallbacks());
      }
    }
  }
}

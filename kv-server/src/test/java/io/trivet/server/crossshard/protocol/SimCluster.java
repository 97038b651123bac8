package io.trivet.server.crossshard.protocol;

import static io.trivet.raft.agent.SimWorld.MS;

import io.trivet.raft.SlotRange;
import io.trivet.raft.agent.SimWorld;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/// Simulated shards that run the real commit protocol, in one thread from a seed.
final class SimCluster {
  final SimWorld world;
  final SimSettings settings;
  final TransactionPlant plant;
  final SimFaults faults;
  final List<SimShard> shards = new ArrayList<>();
  final List<SimRequest> requests = new ArrayList<>();
  final Map<SimEvent, Long> events = new EnumMap<>(SimEvent.class);

  TransactionLimits limits = new TransactionLimits(2_000, 30_000, 1 << 20);
  boolean hasPeerVersion4 = true;

  /// Sees every message between shards, and says whether to lose it.
  Predicate<TransactionMessage> filter = _ -> false;

  /// Whether a fault has lost a committed write, as the shards' policy allows.
  boolean hasLostCommitted;

  /// Whether each effect of a draft takes a frame of its own.
  boolean appliesInBatches;

  private final TreeMap<Long, ShardRanges> rangesSinceNs = new TreeMap<>();
  private boolean isHealed;
  private long instants;

  SimCluster(SimWorld world, SimSettings settings, TransactionPlant plant) {
    this.world = world;
    this.settings = settings;
    this.plant = plant;
    this.faults = new SimFaults(this);
    for (int i = 0; i < settings.shards(); i++) {
      int first = Math.ceilDiv(i * SlotRange.SLOTS, settings.shards());
      int end = Math.ceilDiv((i + 1) * SlotRange.SLOTS, settings.shards());
      SimLog empty = new SimLog(this, List.of(), 0);
      shards.add(new SimShard(this, i + 1, new SlotRange(first, end - 1), 0, empty));
    }
    publishRanges(Long.MIN_VALUE);
    shards.forEach(SimShard::promote);
  }

  /// Adds the child of a split, which has no primary yet.
  SimShard addShard(SlotRange slots, int epoch, SimLog log) {
    shards.add(new SimShard(this, shards.size() + 1, slots, epoch, log));
    publishRanges(world.nowNs());
    return shards.getLast();
  }

  private void publishRanges(long sinceNs) {
    Map<Integer, SlotRange> ranges = new TreeMap<>();
    shards.forEach(shard -> ranges.put(shard.number, shard.slots));
    rangesSinceNs.put(sinceNs, new ShardRanges(ranges));
  }

  ShardRanges rangesAt(long timeNs) {
    return rangesSinceNs.floorEntry(timeNs).getValue();
  }

  SimShard shard(int number) {
    return shards.get(number - 1);
  }

  /// Including deposed ones.
  List<SimPrimary> running() {
    return shards.stream()
        .flatMap(shard -> shard.primaries.stream())
        .filter(SimPrimary::isRunning)
        .toList();
  }

  /// Whether an attempt holds a reservation on this shard or a higher one.
  boolean holdsFrom(int shard, AttemptId attempt) {
    return running().stream()
        .filter(primary -> primary.shard.number >= shard)
        .flatMap(primary -> primary.reservations.holders.stream())
        .anyMatch(holder -> holder.attempt.equals(attempt));
  }

  boolean has(TransactionPlant bug) {
    return plant == bug;
  }

  void count(SimEvent event) {
    count(event, 1);
  }

  void count(SimEvent event, long times) {
    if (times > 0) {
      events.merge(event, times, Long::sum);
    }
  }

  /// A number that grows with every call, to order what happens at the same time.
  long nextInstant() {
    return ++instants;
  }

  boolean loses(TransactionMessage message) {
    return filter.test(message) || isRare(settings.lossPerMille());
  }

  long delayNs(long usualNs) {
    return isRare(settings.delayPerMille())
        ? world.between(0, 1_500 * MS)
        : world.delayNs(usualNs, 10 * usualNs);
  }

  private boolean isRare(int perMille) {
    return !isHealed && perMille > 0 && world.random.nextInt(1000) < perMille;
  }

  int stalePercent() {
    return isHealed ? 0 : settings.stalePercent();
  }

  /// Injects no further fault. Those in progress end by themselves.
  void heal() {
    isHealed = true;
    faults.schedule(0, null);
  }

  void pass(long durationNs) {
    world.runUntil(world.nowNs() + durationNs, () -> {});
  }

  /// Runs until a condition holds, and says whether it did in time.
  boolean await(long limitNs, BooleanSupplier condition) {
    long endNs = world.nowNs() + limitNs;
    while (!condition.getAsBoolean() && world.nowNs() < endNs) {
      pass(20 * MS);
    }
    return condition.getAsBoolean();
  }
}

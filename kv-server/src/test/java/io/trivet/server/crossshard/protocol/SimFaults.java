package io.trivet.server.crossshard.protocol;

import static io.trivet.raft.agent.SimWorld.MS;

import io.trivet.raft.agent.SimWorld;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Injects faults at *points*: whenever a primary sends or receives a message, appends a frame, or
/// learns that one is committed. A fault may therefore hit in the middle of an event.
final class SimFaults {

  enum Kind {
    /// The process is killed, and the standby is promoted.
    CRASH,
    /// The process is killed, and starts again as primary with its whole WAL.
    RESTART,
    /// The standby is promoted, and the old primary keeps running for a while.
    DEPOSE,
    PAUSE,
    DISCONNECT,
    PARTITION,
    POWER_CUT,
    SPLIT,
    WRITE_HOLD,
    SLOW_FSYNC,
    NO_ROOM
  }

  /// How many points have been passed.
  int points;

  private final SimCluster cluster;
  private final SimWorld world;
  private int duePoint;
  private @Nullable Consumer<SimPrimary> due;

  SimFaults(SimCluster cluster) {
    this.cluster = cluster;
    this.world = cluster.world;
  }

  /// Replaces the pending fault.
  ///
  /// @param skipped how many points pass before it
  /// @param fault gets the primary that is at the point; null for none
  void schedule(int skipped, @Nullable Consumer<SimPrimary> fault) {
    duePoint = points + skipped;
    due = fault;
  }

  void pass(SimPrimary primary) {
    Consumer<SimPrimary> fault = due;
    if (points++ >= duePoint && fault != null && primary == primary.shard.primary()) {
      due = null;
      fault.accept(primary);
    }
  }

  /// @param primary of the current epoch
  void inject(Kind kind, SimPrimary primary) {
    long untilNs = world.nowNs() + durationNs();
    switch (kind) {
      case CRASH -> crash(primary, durationNs());
      case RESTART -> {
        primary.kill(true);
        primary.shard.endEpoch(SimLog::afterRestart, durationNs());
      }
      case DEPOSE -> depose(primary);
      case PAUSE -> primary.pausedUntilNs = untilNs;
      case DISCONNECT -> primary.transport.closeAll(true);
      case PARTITION -> primary.transport.isolatedUntilNs = untilNs;
      case POWER_CUT -> cutPower();
      case SPLIT -> primary.shard.split();
      case WRITE_HOLD -> primary.log.heldUntilNs = untilNs;
      case SLOW_FSYNC -> primary.log.syncStalledUntilNs = untilNs;
      case NO_ROOM -> primary.fullUntilNs = untilNs;
    }
  }

  /// Mostly short, sometimes beyond the heartbeat timeout, and rarely beyond all timeouts.
  private long durationNs() {
    return world.between(0, (world.chance(75) ? 200 : world.chance(70) ? 1_500 : 4_000) * MS);
  }

  void crash(SimPrimary primary, long outageNs) {
    primary.kill(world.chance(80));
    primary.shard.endEpoch(SimLog::afterFailover, outageNs);
  }

  private void depose(SimPrimary primary) {
    primary.shard.endEpoch(SimLog::afterFailover, world.between(0, 50 * MS));
    if (world.chance(30)) {
      primary.pausedUntilNs = world.nowNs() + durationNs();
    }
    primary.later(world.between(0, 3_000 * MS), primary::stepDown);
  }

  private void cutPower() {
    cluster.count(SimEvent.POWER_CUT);
    cluster.running().forEach(each -> each.kill(false));
    cluster.shards.forEach(
        shard -> shard.endEpoch(SimLog::afterPowerCut, world.between(0, 300 * MS)));
  }
}

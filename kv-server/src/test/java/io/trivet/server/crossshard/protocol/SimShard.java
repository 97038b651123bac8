package io.trivet.server.crossshard.protocol;

import static io.trivet.raft.agent.SimWorld.MS;

import io.trivet.raft.SlotRange;
import io.trivet.raft.agent.SimWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A shard through its epochs. It keeps to what the failover protocol guarantees (I2, I5, I22,
/// I24), and models nothing of how.
final class SimShard {
  static final long LEASE_NS = 100 * MS;

  final int number;

  /// All that it has had, the newest last.
  final List<SimPrimary> primaries = new ArrayList<>();

  SlotRange slots;

  /// What its primaries are told; no frame is lost for it.
  int forcedEpoch;

  /// Of the current epoch, or of the next while it has no primary.
  SimLog log;

  private final SimCluster cluster;
  private final SimWorld world;
  private int epoch;

  SimShard(SimCluster cluster, int number, SlotRange slots, int epoch, SimLog log) {
    this.cluster = cluster;
    this.world = cluster.world;
    this.number = number;
    this.slots = slots;
    this.epoch = epoch;
    this.log = log;
  }

  /// The primary of the current epoch; null while there is none.
  @Nullable SimPrimary primary() {
    return primaries.isEmpty() || primaries.getLast().log != log ? null : primaries.getLast();
  }

  /// Whom a node or client takes for the primary; null if that one does not run.
  @Nullable SimPrimary presumedPrimary() {
    SimPrimary current = primary();
    if (current == null || world.chance(cluster.stalePercent())) {
      for (SimPrimary each : primaries.reversed()) {
        if (each != current && each.isRunning()) {
          return each;
        }
      }
    }
    return current;
  }

  void promote() {
    var _ = new SimPrimary(cluster, this, ++epoch);
  }

  /// Ends the epoch. The next primary serves after the old lease and an outage.
  void endEpoch(Function<SimLog, SimLog> survivor, long outageNs) {
    primaries.forEach(
        each -> each.leaseEndsNs = Math.min(each.leaseEndsNs, world.nowNs() + LEASE_NS));
    SimLog next = survivor.apply(log);
    log = next;
    world.after(
        LEASE_NS + outageNs,
        () -> {
          if (log == next) {
            promote();
          }
        });
  }

  /// Drains and then splits, or gives up after a second.
  void split() {
    SimPrimary parent = primary();
    if (parent != null) {
      long givesUpNs = world.nowNs() + 1_000 * MS;
      parent.later(
          0,
          () -> {
            parent.transactions.drain(true);
            splitWhenDrained(parent, givesUpNs);
          });
    }
  }

  private void splitWhenDrained(SimPrimary parent, long givesUpNs) {
    if (parent != primary() || world.nowNs() > givesUpNs) {
      parent.transactions.drain(false);
    } else if (parent.transactions.isDrained()
        || cluster.has(TransactionPlant.SPLIT_DOES_NOT_DRAIN)) {
      parent.stepDown();
      if (parent != primary()) {
        return; // a fault has hit its last messages
      }
      int middle = (slots.first() + slots.last()) / 2;
      SlotRange upper = new SlotRange(middle + 1, slots.last());
      slots = new SlotRange(slots.first(), middle);
      cluster.addShard(upper, epoch, log).endEpoch(SimLog::afterSplit, world.between(0, 200 * MS));
      endEpoch(SimLog::afterSplit, 0);
      cluster.count(SimEvent.SPLIT);
    } else {
      parent.later(2 * MS, () -> splitWhenDrained(parent, givesUpNs));
    }
  }
}

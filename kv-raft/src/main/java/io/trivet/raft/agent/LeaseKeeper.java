package io.trivet.raft.agent;

import io.trivet.raft.ConfigQuorum.Reading;
import io.trivet.raft.GroupConfig;
import java.util.function.Consumer;
import java.util.function.IntSupplier;

/// Renews a primary's lease as long as the quorum confirms its epoch and its data path works (I22,
/// I26).
///
/// A primary that has answered nobody for REST_AFTER_NS rests: it renews a lease only when that has
/// been over for up to REST_MS, so as to notice still when it is cut off, and at once when somebody
/// wants an answer.
///
/// Threads: the agent's.
final class LeaseKeeper {
  /// Reads that may be on their way; each ends in time. More than one, so that one which meets a
  /// change of the Raft leader does not cost the lease.
  private static final int MAX_OPEN = 32;

  private static final long REST_AFTER_NS = 10_000_000_000L;
  private static final int REST_MS = 500;

  /// Of a lease in use, while it lasts, at least.
  private static final int RENEWALS = 4;

  private final Surroundings world;
  private final Lease lease;
  private final int epoch;
  private final IntSupplier leaseMs;
  private final Consumer<GroupConfig> observed;
  private long startedNs;
  private long usedNs;
  private int open;
  private boolean wasConfirmed = true;
  private boolean isStopped;

  /// @param leaseMs how long it may be now
  /// @param observed told of each configuration that a read confirms, before it is acted on
  LeaseKeeper(
      Surroundings world,
      Lease lease,
      int epoch,
      IntSupplier leaseMs,
      Consumer<GroupConfig> observed) {
    this.world = world;
    this.lease = lease;
    this.epoch = epoch;
    this.leaseMs = leaseMs;
    this.observed = observed;
    this.usedNs = world.scheduler().nowNs();
    this.startedNs = usedNs - AgentTimes.ns(world.times().renewMs());
  }

  void tick(long nowNs) {
    if (lease.takeUse()) {
      usedNs = nowNs;
    }
    if (nowNs - startedNs >= intervalNs(nowNs)) {
      renew(nowNs);
    }
  }

  /// Somebody wants to answer, and there is no lease.
  void missed() {
    long nowNs = world.scheduler().nowNs();
    usedNs = nowNs;
    renew(nowNs);
  }

  /// Drops the lease; no read renews it, also none that is on its way.
  void stop() {
    isStopped = true;
    lease.drop();
  }

  /// Takes a stop back from which nothing has followed.
  void resume() {
    isStopped = false;
  }

  /// Whether nobody has been answered for long.
  boolean isAtRest(long nowNs) {
    return nowNs - usedNs >= REST_AFTER_NS;
  }

  private long intervalNs(long nowNs) {
    int forMs = leaseMs.getAsInt();
    int usualMs = Math.min(world.times().renewMs(), forMs / RENEWALS);
    // A renewal may take a good part of a longer lease, and must end before the lapse is noticed.
    int restMs = Math.min(forMs, GroupConfig.USUAL_LEASE_MS) + REST_MS;
    return AgentTimes.ns(isAtRest(nowNs) && wasConfirmed ? Math.max(forMs, restMs) : usualMs);
  }

  private void renew(long nowNs) {
    if (isStopped || open == MAX_OPEN || !world.replica().isHealthyAt(nowNs)) {
      return;
    }
    open++;
    startedNs = nowNs;
    lease.renewing();
    world.quorum().readForLease(reading -> world.scheduler().execute(() -> read(nowNs, reading)));
  }

  private void read(long readNs, Reading reading) {
    open--;
    wasConfirmed = reading instanceof Reading.Confirmed;
    if (reading instanceof Reading.Confirmed(GroupConfig config)) {
      observed.accept(config);
      if (!isStopped && config.epoch() == epoch && !config.isReleased()) {
        lease.renew(readNs + AgentTimes.ns(leaseMs.getAsInt()));
        world.listener().mayAnswer(epoch);
      }
    }
  }
}

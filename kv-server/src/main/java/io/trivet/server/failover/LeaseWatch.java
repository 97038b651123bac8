package io.trivet.server.failover;

import io.trivet.raft.Cadence;
import io.trivet.raft.agent.AgentScheduler;
import io.trivet.raft.agent.Lease;
import io.trivet.server.view.ServingState;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Looks after a primary's lease and its event loops: commands are refused instead of held when the
/// lease has been gone for long, and loops that do not come round count as illness (I26).
///
/// A primary that is cut off does not learn of its successor, and many libraries look for one only
/// when their connection ends. So it closes its clients when the others have had time to replace
/// it.
///
/// Threads: the group's.
final class LeaseWatch {
  private static final Logger LOG = LoggerFactory.getLogger(LeaseWatch.class);

  static final long LOOK_NS = TimeUnit.MILLISECONDS.toNanos(250);

  /// For which commands are held without a lease.
  private static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(1);

  /// What a failover is given beyond the group's promise.
  private static final long FAILOVER_MS = 2_000;

  private final AgentScheduler group;
  private final Lease lease;
  private final BooleanSupplier isServing;
  private final RoleState roles;
  private final GroupClients clients;
  private final DataPathHealth health;
  private final boolean isInCluster;
  private volatile boolean isRoundOpen;
  private long unansweredNs;
  private boolean wasLapsed;

  /// @param isInCluster whether it is left to the node to send clients away
  LeaseWatch(
      AgentScheduler group,
      Lease lease,
      BooleanSupplier isServing,
      RoleState roles,
      GroupClients clients,
      DataPathHealth health,
      boolean isInCluster) {
    this.group = group;
    this.lease = lease;
    this.isServing = isServing;
    this.roles = roles;
    this.clients = clients;
    this.health = health;
    this.isInCluster = isInCluster;
  }

  /// Whether the lease holds, or did of late: one at rest is renewed when somebody wants an answer.
  static boolean isLeased(Lease lease, long nowNs) {
    return lease.lapsedNs(nowNs) < PATIENCE_NS;
  }

  void start() {
    look();
  }

  private void look() {
    long nowNs = group.nowNs();
    roles.primary(isServing.getAsBoolean(), isLeased(lease, nowNs));
    logLapse(nowNs);
    if (!isInCluster) {
      watchMajority(nowNs);
    }
    passLoops();
    group.after(Cadence.untilNextNs(nowNs, LOOK_NS), this::look);
  }

  /// A lease that the primary has given up, as for a planned failover, has not lapsed.
  private void logLapse(long nowNs) {
    long lapsedNs = lease.lapsedNs(nowNs);
    boolean isHeld = isServing.getAsBoolean() && lapsedNs != Long.MAX_VALUE;
    boolean isLapsed = isHeld && !isLeased(lease, nowNs);
    if (isLapsed && !wasLapsed) {
      LOG.warn(
          "this primary's lease has lapsed; it refuses commands until a majority confirms it."
              + " Check the other members, the network and the disk lapsedMs={}",
          TimeUnit.NANOSECONDS.toMillis(lapsedNs));
    } else if (wasLapsed && isHeld && !isLapsed) {
      LOG.info("this primary's lease is renewed");
    }
    wasLapsed = isLapsed;
  }

  /// Counts looks, since a process that stood still has asked nobody. Nor does one that is ill.
  private void watchMajority(long nowNs) {
    boolean isUnanswered =
        isServing.getAsBoolean() && !isLeased(lease, nowNs) && health.isWellAt(nowNs);
    unansweredNs = isUnanswered ? unansweredNs + LOOK_NS : 0;
    long mostNs = TimeUnit.MILLISECONDS.toNanos(roles.settings().promiseMs() + FAILOVER_MS);
    if (unansweredNs > mostNs && !roles.serving().equals(ServingState.CUT_OFF)) {
      LOG.warn(
          "this primary cannot reach a majority; disconnecting its clients. Check the other"
              + " members and the network");
      roles.cutOff();
      var _ = clients.cut();
    }
  }

  private void passLoops() {
    if (!isRoundOpen) {
      isRoundOpen = true;
      var _ =
          clients
              .passLoops()
              .thenRun(() -> {
                health.beat(group.nowNs());
                isRoundOpen = false;
              });
    }
  }
}

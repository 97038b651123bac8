package io.trivet.server.failover;

import io.trivet.raft.agent.AgentScheduler;
import io.trivet.raft.agent.GroupAgent;
import io.trivet.raft.agent.HandOver;
import io.trivet.server.view.FailoverControl;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// Ends a primary's epoch with the same node as its successor, after a change of the placement
/// rules (ADR 0131). The shard serves nothing meanwhile, so it tries until the epoch has ended.
///
/// Threads: the group's.
///
/// @param isServing whether that epoch still lasts
record EpochRenewal(
    GroupAgent agent, PlannedFailover failover, AgentScheduler group, BooleanSupplier isServing)
    implements FinalStep {
  private static final long TIMEOUT_MS = 5_000;
  private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(10);

  /// Begins, as soon as no other planned failover or split is running.
  void start() {
    if (isServing.getAsBoolean()
        && failover.begin(this, TIMEOUT_MS) != FailoverControl.Answer.BEGUN) {
      group.after(RETRY_NS, this::start);
    }
  }

  /// They wait for the next epoch themselves.
  @Override
  public boolean waitsForTransactions() {
    return false;
  }

  @Override
  public boolean isReady(long endSequence) {
    return true;
  }

  @Override
  public void take(long endSequence, Consumer<HandOver> done) {
    agent.renewEpoch(done);
  }

  @Override
  public void abandoned(String reason) {
    group.after(RETRY_NS, this::start);
  }
}

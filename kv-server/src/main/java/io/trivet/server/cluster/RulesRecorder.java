package io.trivet.server.cluster;

import io.trivet.raft.map.ClusterMap;
import io.trivet.server.thread.RootTask;
import io.trivet.server.view.ClusterFacts;
import io.trivet.server.view.RulesSetting;
import io.trivet.server.view.ShardFacts;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/// Keeps the [RulesSetting] of the cluster map equal to the placement rules that the primaries
/// announce. The node that serves the first slot proposes it, once a second until it is committed.
///
/// Threads: any.
public final class RulesRecorder {
  private final ClusterTable table;
  private final Consumer<ClusterMap> voters;
  private final ScheduledExecutorService timer;
  private final AtomicBoolean isProposing = new AtomicBoolean();

  /// @param voters sends them a proposal, or fails to; must not block
  public RulesRecorder(
      ClusterTable table, Consumer<ClusterMap> voters, ScheduledExecutorService timer) {
    this.table = table;
    this.voters = voters;
    this.timer = timer;
  }

  /// To be called after each change of the table.
  public void check() {
    ClusterFacts facts = table.facts();
    ClusterMap map = facts.map();
    ShardFacts first = facts.ofSlot(0);
    if (map != null
        && first != null
        && first.primary().isOn(table.self())
        && facts.shards().stream().allMatch(ShardFacts::isServed)
        && !facts.rules().equals(RulesSetting.of(map))
        && isProposing.compareAndSet(false, true)) {
      voters.accept(
          map.edit().setting(ClusterMap.PLACEMENT_RULES, facts.rules().toString()).build());
      try {
        var _ = timer.schedule(RootTask.of(this::checkAgain), 1, TimeUnit.SECONDS);
      } catch (RejectedExecutionException _) {
        // The node is stopping, and the next primary proposes it.
      }
    }
  }

  private void checkAgain() {
    isProposing.set(false);
    check();
  }
}

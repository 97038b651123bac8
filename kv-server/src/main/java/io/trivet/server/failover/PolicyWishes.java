package io.trivet.server.failover;

import io.trivet.raft.CommitPolicy;
import io.trivet.raft.agent.PolicyOutcome;
import io.trivet.server.view.PolicyControl;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// An operator's wishes for another policy, from when they are made until they are answered.
///
/// Threads: any.
final class PolicyWishes implements PolicyControl {
  private final BiConsumer<CommitPolicy, Consumer<PolicyOutcome>> changer;
  private final AtomicInteger open = new AtomicInteger();

  /// @param changer takes a wish, and tells once what came of it
  PolicyWishes(BiConsumer<CommitPolicy, Consumer<PolicyOutcome>> changer) {
    this.changer = changer;
  }

  @Override
  public void change(CommitPolicy policy, Consumer<PolicyOutcome> told) {
    open.incrementAndGet();
    changer.accept(
        policy,
        outcome -> {
          told.accept(outcome); // first: it makes the options say what is in force
          open.decrementAndGet();
        });
  }

  @Override
  public boolean isUndecided() {
    return open.get() > 0;
  }
}

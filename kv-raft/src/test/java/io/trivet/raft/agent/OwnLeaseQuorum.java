package io.trivet.raft.agent;

import io.trivet.raft.ConfigQuorum;
import io.trivet.raft.GroupConfig;
import io.trivet.raft.Outcome;
import io.trivet.raft.Proposal;
import java.util.function.Consumer;

/// A quorum that tells a node nothing of the lease in force: the node takes its own for it.
record OwnLeaseQuorum(ConfigQuorum shared, int leaseMs) implements ConfigQuorum {

  @Override
  public void propose(Proposal proposal, Consumer<Outcome> decided) {
    shared.propose(
        proposal,
        outcome ->
            decided.accept(
                switch (outcome) {
                  case Outcome.Committed(GroupConfig config) -> new Outcome.Committed(seen(config));
                  case Outcome.Rejected(GroupConfig current, var reason) ->
                      new Outcome.Rejected(seen(current), reason);
                  case Outcome.Unknown unknown -> unknown;
                }));
  }

  @Override
  public void watch(Consumer<GroupConfig> watcher) {
    shared.watch(config -> watcher.accept(seen(config)));
  }

  @Override
  public void read(Consumer<Reading> answered) {
    shared.read(reading ->
        answered.accept(
            reading instanceof Reading.Confirmed(GroupConfig config)
                ? new Reading.Confirmed(seen(config))
                : reading));
  }

  @Override
  public int sharedPeerVersion(int agreed) {
    return shared.sharedPeerVersion(agreed);
  }

  @Override
  public void close() {
    shared.close();
  }

  private GroupConfig seen(GroupConfig config) {
    return config.withLease(leaseMs);
  }
}

package io.trivet.raft.agent;

import io.trivet.raft.ConfigQuorum;
import io.trivet.raft.GroupConfig;
import io.trivet.raft.Outcome;
import io.trivet.raft.Proposal;
import io.trivet.raft.RaftMembership;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;

/// A quorum that answers reads when a test says so, in order, and keeps what is proposed.
final class HeldReads implements ConfigQuorum {
  final Queue<Consumer<Reading>> open = new ArrayDeque<>();
  final Queue<Proposal> proposals = new ArrayDeque<>();

  RaftMembership membership = RaftMembership.UNKNOWN;

  void confirm(GroupConfig config) {
    open.remove().accept(new Reading.Confirmed(config));
  }

  @Override
  public void read(Consumer<Reading> answered) {
    open.add(answered);
  }

  @Override
  public void propose(Proposal proposal, Consumer<Outcome> decided) {
    proposals.add(proposal);
  }

  @Override
  public RaftMembership membership() {
    return membership;
  }

  @Override
  public void watch(Consumer<GroupConfig> watcher) {
    throw new AssertionError("it watches nothing");
  }

  @Override
  public void close() {}
}

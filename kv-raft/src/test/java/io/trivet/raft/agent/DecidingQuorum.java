package io.trivet.raft.agent;

import static io.trivet.raft.Configs.A;

import io.trivet.raft.AckLevel;
import io.trivet.raft.ConfigQuorum;
import io.trivet.raft.Configs;
import io.trivet.raft.GroupConfig;
import io.trivet.raft.Outcome;
import io.trivet.raft.PeerVersions;
import io.trivet.raft.Proposal;
import io.trivet.raft.group.GroupConfigMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Decides at once, except on nominations, which it only keeps.
final class DecidingQuorum implements ConfigQuorum {
  final List<Proposal> nominations = new ArrayList<>();
  GroupConfig config = pairThatCanReport();
  Predicate<Proposal> keeps = Proposal::beginsEpoch;
  private Consumer<GroupConfig> watcher = _ -> {};

  private static GroupConfig pairThatCanReport() {
    GroupConfig pair = Configs.pair(AckLevel.WRITTEN);
    return new GroupConfig(pair.at(), A, false, pair.inSync(), pair.policy(), pair.floor(), 0)
        .withPeerVersion(PeerVersions.WITH_RECOVERY);
  }

  void commit(GroupConfig next) {
    config = next;
    watcher.accept(next);
  }

  @Override
  public void propose(Proposal proposal, Consumer<Outcome> decided) {
    if (keeps.test(proposal)) {
      nominations.add(proposal);
      return;
    }
    Outcome outcome = GroupConfigMachine.apply(config, proposal);
    if (outcome instanceof Outcome.Committed(GroupConfig next)) {
      commit(next);
    }
    decided.accept(outcome);
  }

  @Override
  public void watch(Consumer<GroupConfig> added) {
    watcher = added;
  }

  @Override
  public void read(Consumer<Reading> answered) {
    answered.accept(new Reading.Confirmed(config));
  }

  @Override
  public void close() {}
}

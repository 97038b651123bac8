package io.trivet.raft.map;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.CommitPolicy;
import io.trivet.raft.ConfigVersion;
import io.trivet.raft.Configs;
import io.trivet.raft.GroupConfig;
import io.trivet.raft.InSyncSet;
import io.trivet.raft.LogPosition;
import io.trivet.raft.NodeId;
import io.trivet.raft.Outcome;
import io.trivet.raft.PeerVersions;
import io.trivet.raft.Proposal;
import io.trivet.raft.RaftMembership;
import io.trivet.raft.Roster;
import io.trivet.raft.RosterChange;
import io.trivet.raft.RosterEntry;
import io.trivet.raft.ShardIntent;
import io.trivet.raft.ShardState;
import io.trivet.raft.SlotRange;
import io.trivet.raft.SplitRecord;
import io.trivet.raft.group.GroupConfigMachine;
import io.trivet.raft.group.RosterRule;
import io.trivet.raft.group.RosterStep;
import io.trivet.raft.group.ShardProgress;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;

/// A shard without data, network or Raft. Its roster changes by the real rule and machine; copies
/// catch up, and primaries fail over, in one step.
final class SimShard {
  private GroupConfig config;

  /// A shard that has no roster yet.
  SimShard(NodeId primary, List<NodeId> copies) {
    config =
        new GroupConfig(
                new ConfigVersion(1, 1),
                primary,
                false,
                inSync(copies),
                CommitPolicy.DEFAULT,
                LogPosition.START,
                0)
            .withPeerVersion(PeerVersions.WITH_ROSTER);
  }

  /// The child of a committed split.
  static SimShard child(ShardIntent intent) {
    SimShard child = new SimShard(intent.copies().getFirst(), intent.copies());
    child.config =
        child.config.withShard(ShardState.of(Roster.founding(intent.members(), 0), intent.range()));
    return child;
  }

  private static InSyncSet inSync(List<NodeId> nodes) {
    return new InSyncSet(nodes.stream().sorted().map(Configs::member).toList());
  }

  GroupConfig config() {
    return config;
  }

  /// Its quorum is rebuilt, and a pending child was not bootstrapped.
  void rebuild(ClusterMap map) {
    config = new ShardRebuild(map, map.shard(1), config.primary()).rebuilt(config, false);
  }

  List<NodeId> members() {
    return config.roster().entries().stream().map(RosterEntry::node).toList();
  }

  boolean hasPrimary(Set<NodeId> up) {
    return hasMajority(up) && up.contains(config.primary());
  }

  private boolean hasMajority(Set<NodeId> up) {
    List<NodeId> voters = config.roster() == null ? List.of() : config.roster().voters();
    return voters.isEmpty() || 2 * voters.stream().filter(up::contains).count() > voters.size();
  }

  /// Whether a tick would do nothing.
  boolean isIdle(MapShard listed, Set<NodeId> up) {
    return listed.isSettled()
        && config.isPrimary(listed.preferred())
        && config.inSync().size() == listed.copies().size()
        && up.containsAll(listed.copies());
  }

  void tick(ShardIntent intent, Set<NodeId> up, Random random) {
    List<NodeId> alive = config.inSync().nodes().stream().filter(up::contains).toList();
    if (!hasMajority(up) || alive.isEmpty()) {
      return;
    }
    if (alive.size() < config.inSync().size()) {
      appoint(up.contains(config.primary()) ? config.primary() : alive.getFirst(), alive);
    }
    RaftMembership membership = RaftMembership.UNKNOWN;
    if (config.roster() != null) {
      catchUp(up, random);
      Set<NodeId> caughtUp = new HashSet<>(members());
      caughtUp.removeIf(node -> !up.contains(node));
      membership = new RaftMembership(config.roster().version(), true, caughtUp);
    }
    switch (RosterRule.next(
        config, intent, new ShardProgress(membership, Set.of(), Set.of(), false, false))) {
      case RosterStep.Change(RosterChange change) -> commit(intent, change);
      case RosterStep.MovePrimary(NodeId to) -> appoint(to, config.inSync().nodes());
      case RosterStep.PrepareSplit(int child, SlotRange range) -> {
        if (random.nextBoolean()) {
          SplitRecord record =
              new SplitRecord(
                  child,
                  range,
                  config.epoch(),
                  LogPosition.START,
                  config.policy(),
                  config.inSync());
          config = config.next().withShard(config.shard().withSplit(record));
        }
      }
      case RosterStep.Done _ -> {
        if (!config.isPrimary(intent.preferredPrimary())) {
          appoint(intent.preferredPrimary(), config.inSync().nodes());
        }
      }
      case RosterStep.Wait _ -> {}
    }
  }

  private void catchUp(Set<NodeId> up, Random random) {
    for (NodeId copy : config.roster().copies()) {
      if (up.contains(copy) && !config.inSync().contains(copy) && random.nextInt(3) == 0) {
        config = config.next().withInSync(config.inSync().with(Configs.member(copy)));
      }
    }
  }

  private void appoint(NodeId node, List<NodeId> kept) {
    ConfigVersion begun = new ConfigVersion(config.epoch() + 1, config.at().version() + 1);
    config = config.withEpoch(begun, node, inSync(kept));
  }

  private void commit(ShardIntent intent, RosterChange change) {
    Outcome outcome =
        GroupConfigMachine.apply(
            config,
            new Proposal.ChangeRoster(
                config.at(), config.primary(), intent.mapVersion(), change, config.floor()));
    assertThat(outcome).isInstanceOf(Outcome.Committed.class);
    config = ((Outcome.Committed) outcome).config();
  }
}

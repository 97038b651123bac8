package io.trivet.raft;

import static io.trivet.raft.Configs.A;
import static io.trivet.raft.Configs.B;
import static io.trivet.raft.Configs.V;
import static io.trivet.raft.Configs.member;

import io.trivet.raft.group.GroupConfigMachine;
import java.util.List;
import java.util.UUID;

/// Configurations with a roster, and the proposals that change them, for tests.
public final class Shards {
  public static final NodeId Y = new NodeId("y");
  public static final NodeId Z = new NodeId("z");
  public static final SlotRange ALL = new SlotRange(0, 16_383);
  public static final SlotRange LOWER = new SlotRange(0, 8191);
  public static final SlotRange UPPER = new SlotRange(8192, 16_383);
  public static final InSyncSet CLONES = InSyncSet.of(cloneOn(A), cloneOn(B));

  /// [Configs#pair] with copies on a and b and the voter v, following map version 5.
  public static final GroupConfig PAIR =
      Configs.pair(AckLevel.WRITTEN)
          .withPeerVersion(PeerVersions.WITH_ROSTER)
          .withShard(ShardState.of(Roster.founding(List.of(copy(A), copy(B), voter(V)), 5), ALL));

  private Shards() {}

  public static ShardMember copy(NodeId node) {
    return new ShardMember(node, new NodeAddress(node.text(), 7000), true);
  }

  public static ShardMember voter(NodeId node) {
    return new ShardMember(node, new NodeAddress(node.text(), 7000), false);
  }

  /// A member on another disk than [Configs#member].
  public static Member cloneOn(NodeId node) {
    return new Member(node, new Incarnation(new UUID(9, 1), new UUID(2, 1)));
  }

  /// The primary's proposal, under the map version that the shard follows.
  public static Proposal proposal(GroupConfig config, RosterChange change) {
    return new Proposal.ChangeRoster(
        config.at(), config.primary(), config.roster().mapVersion(), change, config.floor());
  }

  /// The primary's proposal to give the upper half to shard 2, at the end of a log of 3/200.
  public static Proposal.Split split(GroupConfig config) {
    return new Proposal.Split(
        config.at(), A, config.roster().mapVersion(), 2, UPPER, CLONES, new LogPosition(3, 200));
  }

  public static GroupConfig after(GroupConfig config, Proposal proposal) {
    Outcome outcome = GroupConfigMachine.apply(config, proposal);
    if (outcome instanceof Outcome.Committed(GroupConfig next)) {
      return next;
    }
    throw new AssertionError(proposal + ": " + outcome);
  }

  public static GroupConfig after(GroupConfig config, RosterChange... changes) {
    GroupConfig next = config;
    for (RosterChange change : changes) {
      next = after(next, proposal(next, change));
    }
    return next;
  }

  /// After the shard has followed the next map version, which wants so many copies.
  public static GroupConfig wanting(GroupConfig config, int copies) {
    RosterChange follow = new RosterChange.FollowMap(copies);
    long mapVersion = config.roster().mapVersion() + 1;
    return after(
        config,
        new Proposal.ChangeRoster(
            config.at(), config.primary(), mapVersion, follow, config.floor()));
  }

  public static GroupConfig admitting(GroupConfig config, NodeId node) {
    return after(
        config, new Proposal.Admit(config.at(), config.primary(), member(node), config.floor()));
  }

  public static GroupConfig shrinking(GroupConfig config, NodeId node) {
    return after(config, new Proposal.Shrink(config.at(), config.primary(), node, config.floor()));
  }

  /// [#PAIR] with y enlisted as a copy and in sync.
  public static GroupConfig moving() {
    return admitting(after(PAIR, new RosterChange.Enlist(copy(Y))), Y);
  }
}

package io.trivet.raft.group;

import io.trivet.raft.GroupConfig;
import io.trivet.raft.InSyncSet;
import io.trivet.raft.NodeId;
import io.trivet.raft.Outcome;
import io.trivet.raft.Outcome.Rejected;
import io.trivet.raft.PeerVersions;
import io.trivet.raft.Proposal.ChangeRoster;
import io.trivet.raft.Proposal.FoundChild;
import io.trivet.raft.Proposal.Split;
import io.trivet.raft.Refusal;
import io.trivet.raft.Roster;
import io.trivet.raft.RosterChange;
import io.trivet.raft.RosterChange.AbortSplit;
import io.trivet.raft.RosterChange.ClearSplit;
import io.trivet.raft.RosterChange.Enlist;
import io.trivet.raft.RosterChange.FollowMap;
import io.trivet.raft.RosterChange.GrantVote;
import io.trivet.raft.RosterChange.Initial;
import io.trivet.raft.RosterChange.Retire;
import io.trivet.raft.RosterChange.RevokeVote;
import io.trivet.raft.RosterChange.SetCopy;
import io.trivet.raft.RosterChange.SetVoter;
import io.trivet.raft.RosterEntry;
import io.trivet.raft.ShardMember;
import io.trivet.raft.ShardState;
import io.trivet.raft.SlotRange;
import io.trivet.raft.SplitRecord;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The part of [GroupConfigMachine] that decides a shard's members and slots.
///
/// | proposal | requires | rule |
/// |---|---|---|
/// | initial | no roster; every in-sync member among the copies | E5 |
/// | follow map | a newer map; all proposals below need the map that the shard follows | E2 |
/// | enlist | no open move or split; a new node and peer address | E2 |
/// | grant vote, revoke vote | the member that the open move has enlisted | E3 |
/// | retire | an open move; three votes remain; not the primary; enough copies if it is in sync | E3, E6 |
/// | set copy | a voter; no open split | E2 |
/// | set voter | a copy, not the primary; enough copies; no open split | E2, E6 |
/// | split | no open move or split; a new child; a clone of every copy, all in sync | E2, E9, E10 |
/// | abort split, clear split | no split record; the record of that child | E10 |
/// | found a child | epoch 0; a clone that the split record names | E8, E10 |
///
/// What depends on reported progress is checked before proposing, by [RosterRule] and
/// [PrimaryTenure].
final class ShardMachine {

  private ShardMachine() {}

  /// Decides a roster change that the unreleased primary has proposed on this configuration.
  static Outcome changeRoster(GroupConfig current, ChangeRoster proposal) {
    RosterChange change = proposal.change();
    ShardState shard = current.shard();
    if (shard == null) {
      return initial(current, proposal);
    }
    Refusal refusal =
        followsMap(shard, proposal) ? refusal(current, shard, change) : Refusal.OTHER_MAP;
    if (refusal != null) {
      return new Rejected(current, refusal);
    }
    GroupConfig next = current.next();
    NodeId dropped = change.dropped();
    return GroupConfigMachine.sameEpoch(
        current,
        next.withShard(changed(shard, proposal, next.at().version()))
            .withInSync(dropped == null ? next.inSync() : next.inSync().without(dropped)),
        proposal.floor());
  }

  private static Outcome initial(GroupConfig current, ChangeRoster proposal) {
    if (!(proposal.change() instanceof Initial(List<ShardMember> members, SlotRange range))
        || current.peerVersion() < PeerVersions.WITH_ROSTER) {
      return new Rejected(current, Refusal.UNSUPPORTED);
    }
    Roster roster = Roster.founding(members, proposal.mapVersion());
    if (!roster.copies().containsAll(current.inSync().nodes())) {
      return new Rejected(current, Refusal.NOT_A_COPY);
    }
    GroupConfig next = current.next().withShard(ShardState.of(roster, range));
    return GroupConfigMachine.sameEpoch(current, next, proposal.floor());
  }

  private static boolean followsMap(ShardState shard, ChangeRoster proposal) {
    long followed = shard.roster().mapVersion();
    return proposal.change() instanceof FollowMap
        ? proposal.mapVersion() > followed
        : proposal.mapVersion() == followed;
  }

  private static @Nullable Refusal refusal(
      GroupConfig current, ShardState shard, RosterChange change) {
    Roster roster = shard.roster();
    SplitRecord split = shard.split();
    return switch (change) {
      case Initial _ -> Refusal.NO_CHANGE;
      case FollowMap _ -> null;
      case Enlist(ShardMember member) -> inOrderIf(isIdle(shard) && isNew(roster, member));
      case GrantVote(NodeId node) -> inOrderIf(isNewcomer(roster, node) && !roster.hasVote(node));
      case RevokeVote(NodeId node) -> inOrderIf(isNewcomer(roster, node) && roster.hasVote(node));
      case Retire(NodeId node) -> retireRefusal(current, roster, node);
      case SetCopy(NodeId node) ->
          inOrderIf(split == null && roster.find(node) != null && !roster.hasCopy(node));
      case SetVoter(NodeId node) ->
          split == null && roster.hasCopy(node)
              ? dropRefusal(current, roster, node)
              : Refusal.OUT_OF_ORDER;
      case AbortSplit(int child) -> inOrderIf(split == null && child > shard.lastChild());
      case ClearSplit(int child) -> inOrderIf(split != null && split.child() == child);
    };
  }

  private static @Nullable Refusal inOrderIf(boolean isInOrder) {
    return isInOrder ? null : Refusal.OUT_OF_ORDER;
  }

  private static boolean isIdle(ShardState shard) {
    return shard.split() == null && shard.roster().newcomer() == null;
  }

  private static boolean isNew(Roster roster, ShardMember member) {
    return roster.entries().stream()
        .noneMatch(
            entry -> entry.node().equals(member.node()) || entry.peer().equals(member.peer()));
  }

  private static boolean isNewcomer(Roster roster, NodeId node) {
    RosterEntry newcomer = roster.newcomer();
    return newcomer != null && newcomer.node().equals(node);
  }

  private static @Nullable Refusal retireRefusal(GroupConfig current, Roster roster, NodeId node) {
    long votesLeft = roster.voters().stream().filter(voter -> !voter.equals(node)).count();
    if (roster.find(node) == null || votesLeft != Roster.VOTES) {
      return Refusal.OUT_OF_ORDER;
    }
    return current.inSync().contains(node) ? dropRefusal(current, roster, node) : null;
  }

  private static @Nullable Refusal dropRefusal(GroupConfig current, Roster roster, NodeId node) {
    if (current.isPrimary(node)) {
      return Refusal.PRIMARY_MISSING;
    }
    return hasEnoughWithout(current, roster, node) ? null : Refusal.TOO_FEW_COPIES;
  }

  /// E6, E13: whether the wanted number of other copies, and `min-in-sync`, are in sync.
  static boolean hasEnoughWithout(GroupConfig config, Roster roster, NodeId node) {
    int remaining = config.inSync().size() - (config.inSync().contains(node) ? 1 : 0);
    return remaining >= Math.max(roster.wantedCopies(), config.policy().minInSync());
  }

  private static ShardState changed(ShardState shard, ChangeRoster proposal, long version) {
    Roster roster = shard.roster();
    return switch (proposal.change()) {
      case Initial _ ->
          throw new IllegalStateException("invariant broken: a second initial roster");
      case FollowMap(int copies) ->
          shard.withRoster(roster.following(proposal.mapVersion(), copies));
      case Enlist(ShardMember member) ->
          shard.withRoster(roster.with(RosterEntry.enlisted(member, version), version));
      case GrantVote(NodeId node) -> edited(shard, node, version, entry -> entry.withVote(true));
      case RevokeVote(NodeId node) -> edited(shard, node, version, entry -> entry.withVote(false));
      case Retire(NodeId node) -> shard.withRoster(roster.without(node, version));
      case SetCopy(NodeId node) -> edited(shard, node, version, entry -> entry.withCopy(version));
      case SetVoter(NodeId node) -> edited(shard, node, version, RosterEntry::withoutCopy);
      case AbortSplit(int child) -> shard.withSplitClosed(child);
      case ClearSplit(int child) -> shard.withSplitClosed(child);
    };
  }

  private static ShardState edited(
      ShardState shard, NodeId node, long version, UnaryOperator<RosterEntry> edit) {
    RosterEntry entry = Objects.requireNonNull(shard.roster().find(node), "entry");
    return shard.withRoster(shard.roster().with(edit.apply(entry), version));
  }

  /// Decides a split that the unreleased primary has proposed on this configuration.
  static Outcome split(GroupConfig current, Split split) {
    ShardState shard = current.shard();
    if (shard == null) {
      return new Rejected(current, Refusal.UNSUPPORTED);
    }
    Refusal refusal = splitRefusal(current, shard, split);
    if (refusal != null) {
      return new Rejected(current, refusal);
    }
    SplitRecord record =
        new SplitRecord(
            split.child(),
            split.range(),
            current.epoch(),
            split.floor(),
            current.policy(),
            split.clones());
    GroupConfig next = current.next().released(split.proposer()).withShard(shard.withSplit(record));
    return GroupConfigMachine.sameEpoch(current, next, split.floor());
  }

  private static @Nullable Refusal splitRefusal(
      GroupConfig current, ShardState shard, Split split) {
    if (split.mapVersion() != shard.roster().mapVersion()) {
      return Refusal.OTHER_MAP;
    }
    if (!isIdle(shard)) {
      return Refusal.OUT_OF_ORDER;
    }
    if (split.floor().epoch() > current.epoch()) {
      return Refusal.BAD_FLOOR;
    }
    List<NodeId> copies = shard.roster().copies();
    boolean fits =
        split.child() > shard.lastChild()
            && shard.canSplitOff(split.range())
            && current.inSync().nodes().equals(copies)
            && split.clones().nodes().equals(copies);
    return fits ? null : Refusal.BAD_SPLIT;
  }

  /// Decides the first proposal of a split's child. All clones are in sync from the start.
  static Outcome foundChild(GroupConfig current, FoundChild found) {
    SplitRecord split = found.split();
    Roster roster = Roster.founding(found.members(), 0);
    if (!split.names(found.primary())) {
      return new Rejected(current, Refusal.NOT_VOUCHED);
    }
    if (!split.clones().nodes().equals(roster.copies())) {
      return new Rejected(current, Refusal.BAD_SPLIT);
    }
    NodeId primary = found.proposer();
    InSyncSet clones = split.clones().without(primary).with(found.primary());
    return GroupConfigMachine.committed(
        current,
        current
            .withEpoch(GroupConfigMachine.begun(current, split.parentEpoch() + 1), primary, clones)
            .withPolicy(split.policy())
            .withFloor(split.end())
            .withLease(found.leaseMs())
            .withPeerVersion(PeerVersions.WITH_ROSTER)
            .withShard(ShardState.of(roster, split.range())));
  }
}

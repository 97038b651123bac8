package io.trivet.raft.model;

import io.trivet.raft.GroupConfig;
import io.trivet.raft.Member;
import io.trivet.raft.NodeId;
import io.trivet.raft.Proposal;
import io.trivet.raft.Proposal.ChangeRoster;
import io.trivet.raft.Proposal.Force;
import io.trivet.raft.Proposal.FoundChild;
import io.trivet.raft.Proposal.Resume;
import io.trivet.raft.Proposal.Split;
import io.trivet.raft.Roster;
import io.trivet.raft.RosterEntry;
import io.trivet.raft.ShardIntent;
import io.trivet.raft.WritePolicy;

/// The properties of [ShardModel] that concern the moment of a commit. They look at what the disks
/// really hold, not at what the proposer knew.
final class CommitChecks {

  private CommitChecks() {}

  /// Called before the group's history has the new configuration. Also updates which acknowledged
  /// writes the shard is answerable for.
  static void committing(
      ShardModelState state, ShardGroup group, Proposal proposal, GroupConfig after) {
    GroupConfig before = group.newest();
    ShardNode proposer = group.node(proposal.proposer());
    switch (proposal) {
      case ChangeRoster change -> changesRoster(state, proposer, change, after);
      case Split split -> splits(state, proposer, split);
      case FoundChild found ->
          state.require(found.split().equals(state.shard().split()), Property.E8);
      case Resume _ -> resumes(state, group, proposer);
      default -> {}
    }
    if (proposal instanceof Force
        || (isAsynchronousFailover(before, proposal) && !group.hasSoleCopy)) {
      group.acknowledged = group.acknowledged.commonPrefix(proposer.log);
    }
  }

  /// Under `write-policy primary` only a planned failover to the named successor must lose nothing.
  private static boolean isAsynchronousFailover(GroupConfig before, Proposal proposal) {
    return proposal.beginsEpoch()
        && before.policy().writePolicy() == WritePolicy.PRIMARY
        && !proposal.proposer().equals(before.successor());
  }

  private static void changesRoster(
      ShardModelState state, ShardNode proposer, ChangeRoster change, GroupConfig after) {
    GroupConfig before = state.parent().newest();
    Roster roster = before.roster();
    ShardIntent intent = proposer.intent.value();
    state.require(intent.mapVersion() >= roster.mapVersion(), Property.E2);
    NodeId dropped = change.change().dropped();
    if (dropped == null || !roster.hasCopy(dropped)) {
      return;
    }
    int needed = Math.max(roster.wantedCopies(), before.policy().minInSync());
    boolean hasEnough = after.inSync().size() >= needed;
    if (before.inSync().contains(dropped)) {
      state.require(hasEnough && areSynced(state.parent(), after), Property.E6);
    } else if (!hasEnough && intent.mapVersion() == roster.mapVersion()) {
      // Only to undo a move, or to make room for a wanted copy.
      RosterEntry newcomer = roster.newcomer();
      boolean isUndone = newcomer != null && newcomer.node().equals(dropped);
      state.require(isUndone || !roster.copies().containsAll(intent.copies()), Property.E6);
    }
  }

  /// Whether every in-sync member that still has its disk has fsynced through the floor.
  private static boolean areSynced(ShardGroup group, GroupConfig config) {
    return config.inSync().members().stream()
        .allMatch(member -> hasSynced(group, member, config.floor().sequence()));
  }

  private static boolean hasSynced(ShardGroup group, Member member, long sequence) {
    ShardNode node = group.node(member.node());
    return node.isStorageOf(member) ? node.synced >= sequence : node.isWiped;
  }

  private static void splits(ShardModelState state, ShardNode proposer, Split split) {
    ShardGroup parent = state.parent();
    long end = Math.max(split.floor().sequence(), parent.acknowledged.length());
    state.require(proposer.intent.value().mapVersion() >= split.mapVersion(), Property.E2);
    for (Member clone : split.clones().members()) {
      state.require(hasSynced(state.child(), clone, end), Property.E10);
    }
    for (Member copy : parent.newest().inSync().members()) {
      state.require(hasSynced(parent, copy, end), Property.E10);
    }
    state.child().acknowledged = parent.acknowledged;
  }

  private static void resumes(ShardModelState state, ShardGroup group, ShardNode chosen) {
    for (Member member : group.newest().inSync().members()) {
      ModelLog other = group.node(member.node()).log;
      state.require(
          other.length() <= chosen.log.length() || !other.startsWith(chosen.log), Property.E13);
    }
  }
}

package io.trivet.raft.model;

import io.trivet.raft.GroupConfig;
import io.trivet.raft.Outcome;
import io.trivet.raft.Proposal;
import io.trivet.raft.Roster;
import io.trivet.raft.RosterEntry;
import io.trivet.raft.ShardIntent;
import io.trivet.raft.ShardState;
import io.trivet.raft.SlotRange;
import io.trivet.raft.group.GroupConfigMachine;
import io.trivet.raft.group.NominationRule;
import io.trivet.raft.group.PrimaryTenure;
import io.trivet.raft.group.Progress;
import io.trivet.raft.group.ResumeRule;
import io.trivet.raft.group.RetentionRule;
import io.trivet.raft.group.RetentionRule.Retention;
import io.trivet.raft.group.RosterRule;
import io.trivet.raft.group.RosterStep;
import io.trivet.raft.group.ShardProgress;
import io.trivet.raft.group.SplitRule;
import io.trivet.raft.group.SplitRule.CloneFate;

/// The decisions of [ShardModel] that a [ShardBug] can override.
///
/// The first group of methods asks the server's own rules. The second states what the model assumes
/// of code that is not a pure function, so the server must be tested for it separately.
class ShardRules {

  /// The quorum's decision, which `LegalStep` checks.
  Outcome decide(GroupConfig current, Proposal proposal) {
    return GroupConfigMachine.apply(current, proposal);
  }

  RosterStep rosterStep(GroupConfig config, ShardIntent intent, ShardProgress progress) {
    return RosterRule.next(config, intent, progress);
  }

  boolean mayPropose(
      PrimaryTenure tenure, Proposal proposal, boolean serves, long committed, Progress progress) {
    return tenure.mayPropose(proposal, serves, committed, progress);
  }

  PrimaryTenure proposing(PrimaryTenure tenure, Proposal proposal) {
    return tenure.proposing(proposal);
  }

  ResumeRule.Step resumeStep(ShardNode node) {
    return ResumeRule.next(node.view.value(), node.member, node.log.lineage(), true, true);
  }

  /// Whether the node accepts a forced failover, once it has fsynced its log.
  boolean mayForce(ShardNode node) {
    return RetentionRule.ofCopy(node.view.value(), node.member, node.copyVersion) == Retention.KEEP
        && isForceable(node);
  }

  static boolean isForceable(ShardNode node) {
    return NominationRule.judgeForced(
            node.view.value(), node.member, node.fence, node.log.lineage(), node.log.length())
        == NominationRule.Verdict.MAY_STAND;
  }

  /// @param recorded the settled roster in the map
  boolean mayDeleteCopy(ShardNode node, Roster recorded) {
    return RetentionRule.ofCopy(node.view.value(), node.member, node.copyVersion) != Retention.KEEP
        || RetentionRule.ofCopy(recorded, node.id, node.copyVersion) != Retention.KEEP;
  }

  /// @param recorded the settled roster in the map
  boolean mayDeleteVote(ShardNode node, Roster recorded) {
    return RetentionRule.mayDeleteVote(recorded, node.id, node.enlistedVersion)
        || RetentionRule.isEnlistedAgain(node.view.value().roster(), node.id, node.enlistedVersion);
  }

  CloneFate fate(GroupConfig parent, ShardNode clone) {
    return SplitRule.fate(
        parent, clone.cloneChild, ShardModel.UPPER, clone.cloneEpoch, clone.member);
  }

  // Assumptions.

  /// A primary follows its own node's map as it is.
  ShardIntent intent(GroupConfig config, ShardIntent known) {
    return known;
  }

  /// A primary admits only a copy that was created for the roster's current entry.
  boolean mayAdmit(RosterEntry entry, int copyVersion) {
    return entry.copyVersion() == copyVersion;
  }

  /// Raft's leader calls the membership stable only with no change in flight.
  boolean isStable(int rosterVoters, int voters, int nextVoters) {
    return voters == rosterVoters && nextVoters == voters;
  }

  /// A primary serves the slots of its configuration, whatever the map says.
  boolean servesSlots(GroupConfig config, ShardIntent intent, SlotRange slots) {
    return config.shard().range().contains(slots);
  }

  /// A clone takes frames only from the primary of its own epoch.
  boolean feedsClone(int primaryEpoch, int cloneEpoch) {
    return primaryEpoch == cloneEpoch;
  }

  /// A clone is reported only as far as it is fsynced.
  boolean syncsClone() {
    return true;
  }

  /// A clone acts only on a committed configuration of the parent.
  GroupConfig parentConfig(ShardNode parentNode) {
    return parentNode.view.value();
  }

  /// The map removes a cancelled child only after the parent has barred it.
  boolean mayRemoveChild(ShardState parent, int child) {
    return parent.split() == null && parent.lastChild() >= child;
  }
}

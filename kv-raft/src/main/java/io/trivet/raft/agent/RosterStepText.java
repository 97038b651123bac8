package io.trivet.raft.agent;

import io.trivet.raft.RosterChange;
import io.trivet.raft.group.RosterStep;

/// The steps of a shard's primary, as log messages.
final class RosterStepText {
  private RosterStepText() {}

  /// Whether the step recurs several times in each move or failover, and usually passes at once.
  static boolean isRoutine(RosterStep step) {
    return step instanceof RosterStep.Wait(RosterStep.Reason reason, _)
        && reason == RosterStep.Reason.RAFT_MEMBERSHIP;
  }

  /// What the primary does or waits for.
  static String of(RosterStep step) {
    return switch (step) {
      case RosterStep.Done _ -> "the shard's members match the cluster map";
      case RosterStep.Change(RosterChange change) -> of(change);
      case RosterStep.MovePrimary move -> "moving the primary off this node to=" + move.to();
      case RosterStep.PrepareSplit split ->
          "preparing a split newShard=" + split.child() + " slots=" + split.range();
      case RosterStep.Wait wait ->
          "waiting for " + of(wait.reason()) + (wait.node() == null ? "" : " node=" + wait.node());
    };
  }

  private static String of(RosterChange change) {
    return switch (change) {
      case RosterChange.Initial initial -> "recording the shard's members slots=" + initial.range();
      case RosterChange.FollowMap follow ->
          "following a newer cluster map copies=" + follow.copies();
      case RosterChange.Enlist enlist -> "adding a member node=" + enlist.member().node();
      case RosterChange.GrantVote grant -> "giving the new member its vote node=" + grant.node();
      case RosterChange.RevokeVote revoke -> "revoking the new member's vote node=" + revoke.node();
      case RosterChange.Retire retire -> "removing a member node=" + retire.node();
      case RosterChange.SetCopy set -> "giving a voter a copy node=" + set.node();
      case RosterChange.SetVoter set -> "making a copy a voter node=" + set.node();
      case RosterChange.AbortSplit abort -> "aborting a split newShard=" + abort.child();
      case RosterChange.ClearSplit clear -> "finishing a split newShard=" + clear.child();
    };
  }

  private static String of(RosterStep.Reason reason) {
    return switch (reason) {
      case OLD_PEER_VERSION -> "peer version 3 on all members";
      case STALE_MAP -> "a newer cluster map";
      case MAP_CONFLICT -> "a cluster map that fits the shard's slots, copies and addresses";
      case RAFT_MEMBERSHIP -> "the Raft membership to change";
      case MEMBER_BEHIND -> "a member's Raft log to catch up";
      case COPY_BEHIND -> "a copy to be in sync";
      case UNAPPLIED_WAL -> "a copy to apply its WAL";
      case MIN_IN_SYNC -> "an operator to lower min-in-sync";
      case UNARCHIVED_WAL -> "a copy's WAL to be archived, or read by a link";
      case BACKOFF -> "the next attempt at the move";
      case CHILD_PENDING -> "the cluster map to list the new shard";
    };
  }
}

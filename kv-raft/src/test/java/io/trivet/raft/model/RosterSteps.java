package io.trivet.raft.model;

import io.trivet.raft.GroupConfig;
import io.trivet.raft.Member;
import io.trivet.raft.NodeId;
import io.trivet.raft.Proposal;
import io.trivet.raft.Proposal.ChangeRoster;
import io.trivet.raft.Proposal.Release;
import io.trivet.raft.RaftMembership;
import io.trivet.raft.Roster;
import io.trivet.raft.RosterChange;
import io.trivet.raft.RosterEntry;
import io.trivet.raft.ShardIntent;
import io.trivet.raft.group.RosterStep;
import io.trivet.raft.group.ShardProgress;
import io.trivet.raft.jraft.MembershipSteps;
import io.trivet.raft.model.StateSpace.Sink;
import java.util.Set;

/// How the members of the parent in [ShardModel] change: the primary follows the map, Raft's leader
/// follows the roster, and each node creates and deletes its vote and its copy.
final class RosterSteps {
  private final ShardModel model;
  private final QuorumSteps quorum;
  private final SplitSteps split;
  private final Memo<RosterStep> steps = new Memo<>();
  private final Memo<Integer> memberships = new Memo<>();

  RosterSteps(ShardModel model, QuorumSteps quorum, SplitSteps split) {
    this.model = model;
    this.quorum = quorum;
    this.split = split;
  }

  void next(ShardModelState state, Actor actor, Sink<ShardModelState, ShardStep> out) {
    ShardNode node = state.node(actor);
    if (node.isPrimary() && state.parent().isCurrent(node)) {
      followMap(state, actor, out);
    }
    if (node.hasCopy && model.rules.mayDeleteCopy(node, state.recorded.value())) {
      deleteCopy(state, actor, out);
    }
    if (node.hasVote && model.rules.mayDeleteVote(node, state.recorded.value())) {
      ShardModelState next = state.next();
      next.require(((state.voters | state.nextVoters) & (1 << node.index)) == 0, Property.E12);
      next.node(actor).hasVote = false;
      out.add(next, ShardStep.DELETE_VOTE, actor.code());
    }
  }

  private void followMap(ShardModelState state, Actor actor, Sink<ShardModelState, ShardStep> out) {
    RosterStep step = evaluate(state, state.node(actor), false);
    switch (step) {
      case RosterStep.Change(RosterChange change) ->
          change(state, actor, change, stepOf(change), out);
      case RosterStep.MovePrimary(NodeId to) -> release(state, actor, to, out);
      case RosterStep.PrepareSplit prepare -> split.prepare(state, actor, prepare, out);
      case RosterStep.Wait _, RosterStep.Done _ -> {}
    }
    if (model.mayFail(state, ShardStep.STALL)
        && Integer.bitCount(state.rosterVoters()) > Roster.VOTES) {
      RosterStep stalled = evaluate(state, state.node(actor), true);
      if (!stalled.equals(step) && stalled instanceof RosterStep.Change(RosterChange change)) {
        change(state.nextWithFault(), actor, change, ShardStep.STALL, out);
      }
    }
  }

  private RosterStep evaluate(ShardModelState state, ShardNode primary, boolean isStalled) {
    boolean isStable = model.rules.isStable(state.rosterVoters(), state.voters, state.nextVoters);
    int caughtUp = caughtUp(state);
    return steps.get(
        () -> {
          GroupConfig config = primary.view.value();
          RaftMembership membership =
              new RaftMembership(
                  config.roster().version(), isStable, Set.copyOf(Members.nodes(caughtUp)));
          ShardProgress progress =
              new ShardProgress(membership, Set.of(), Set.of(), isStalled, false);
          return model.rules.rosterStep(config, intentOf(primary), progress);
        },
        primary.view,
        primary.intent,
        isStable,
        caughtUp,
        isStalled);
  }

  private ShardIntent intentOf(ShardNode primary) {
    return model.rules.intent(primary.view.value(), primary.intent.value());
  }

  /// The nodes that run, have applied the newest roster and have no vote from an earlier
  /// enlistment.
  private static int caughtUp(ShardModelState state) {
    Roster roster = state.shard().roster();
    int bits = 0;
    for (RosterEntry entry : roster.entries()) {
      ShardNode node = state.parent().node(entry.node());
      if (!node.isDown
          && node.hasVote
          && node.enlistedVersion == entry.enlistedVersion()
          && node.view.value().roster().version() == roster.version()) {
        bits |= 1 << node.index;
      }
    }
    return bits;
  }

  private void change(
      ShardModelState state,
      Actor actor,
      RosterChange change,
      ShardStep step,
      Sink<ShardModelState, ShardStep> out) {
    ShardNode primary = state.node(actor);
    Proposal proposal =
        new ChangeRoster(
            primary.view.value().at(),
            primary.id,
            intentOf(primary).mapVersion(),
            change,
            QuorumSteps.floor(primary));
    quorum.proposeAsPrimary(state, actor, proposal, step, out);
  }

  private static ShardStep stepOf(RosterChange change) {
    return switch (change) {
      case RosterChange.FollowMap _, RosterChange.Initial _ -> ShardStep.FOLLOW_MAP;
      case RosterChange.Enlist _ -> ShardStep.ENLIST;
      case RosterChange.GrantVote _ -> ShardStep.GRANT_VOTE;
      case RosterChange.RevokeVote _ -> ShardStep.REVOKE_VOTE;
      case RosterChange.Retire _ -> ShardStep.RETIRE;
      case RosterChange.SetCopy _ -> ShardStep.SET_COPY;
      case RosterChange.SetVoter _ -> ShardStep.SET_VOTER;
      case RosterChange.AbortSplit _ -> ShardStep.ABORT_SPLIT;
      case RosterChange.ClearSplit _ -> ShardStep.CLEAR_SPLIT;
    };
  }

  /// A planned failover waits until the successor has acknowledged the whole log.
  private void release(
      ShardModelState state, Actor actor, NodeId to, Sink<ShardModelState, ShardStep> out) {
    ShardNode primary = state.node(actor);
    GroupConfig config = primary.view.value();
    ShardNode.Ack ack = primary.ackOf(ShardNode.indexOf(to));
    if (ack != null
        && ack.member().equals(config.inSync().find(to))
        && ack.held(config.ackLevel()) == primary.log.length()) {
      Proposal release = new Release(config.at(), primary.id, QuorumSteps.floor(primary), to);
      quorum.proposeAsPrimary(state, actor, release, ShardStep.RELEASE, out);
    }
  }

  private static void deleteCopy(
      ShardModelState state, Actor actor, Sink<ShardModelState, ShardStep> out) {
    ShardNode node = state.node(actor);
    GroupConfig newest = state.parent().newest();
    RosterEntry entry = newest.roster().find(node.id);
    Member inSync = newest.inSync().find(node.id);
    boolean isNamed = entry != null && entry.hasCopy() && entry.copyVersion() == node.copyVersion;
    ShardModelState next = state.next();
    next.require(!isNamed && !node.isStorageOf(inSync), Property.E7);
    next.node(actor).deleteCopy();
    out.add(next, ShardStep.DELETE_COPY, actor.code());
  }

  /// A membership change that has begun completes, whatever the roster says by then.
  void reconcileRaft(ShardModelState state, Sink<ShardModelState, ShardStep> out) {
    if (state.nextVoters != state.voters) {
      ShardModelState next = state.next();
      next.voters = state.nextVoters;
      out.add(next, ShardStep.RAFT_CHANGE_COMMITS, Actor.NOBODY);
      return;
    }
    int caughtUp = caughtUp(state);
    int voters =
        memberships.get(
            () ->
                Members.bits(
                    MembershipSteps.nextVoters(
                        state.shard().roster(),
                        Members.nodes(state.voters),
                        Members.nodes(caughtUp))),
            state.parent().history.getLast(),
            state.voters,
            caughtUp);
    if (voters != state.voters) {
      ShardModelState next = state.next();
      next.nextVoters = voters;
      out.add(next, ShardStep.RAFT_CHANGE_BEGINS, Actor.NOBODY);
    }
  }

  /// Each node creates the vote and the copy that the roster in its view gives it, once it has
  /// deleted any older ones.
  static void startMembers(ShardGroup group, boolean hasVotes) {
    for (ShardNode node : group.nodes) {
      Roster roster = node.view.value().roster();
      RosterEntry entry = roster == null || node.isDown ? null : roster.find(node.id);
      if (entry == null) {
        continue;
      }
      if (hasVotes && !node.hasVote && entry.enlistedVersion() > node.enlistedVersion) {
        node.hasVote = true;
        node.enlistedVersion = (int) entry.enlistedVersion();
      }
      if (entry.hasCopy() && !node.hasCopy && entry.copyVersion() > node.copyVersion) {
        node.createCopy((int) entry.copyVersion(), (int) entry.copyVersion());
      }
    }
  }
}

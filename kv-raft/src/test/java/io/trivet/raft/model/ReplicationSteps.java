package io.trivet.raft.model;

import io.trivet.raft.GroupConfig;
import io.trivet.raft.Member;
import io.trivet.raft.Proposal;
import io.trivet.raft.Proposal.Admit;
import io.trivet.raft.Proposal.RaiseFloor;
import io.trivet.raft.Proposal.Shrink;
import io.trivet.raft.group.JoinRule;
import io.trivet.raft.group.JoinRule.Fenced;
import io.trivet.raft.group.JoinRule.FollowFrom;
import io.trivet.raft.group.JoinRule.NotKnownYet;
import io.trivet.raft.group.JoinRule.TakeImage;
import io.trivet.raft.model.ShardNode.Ack;
import io.trivet.raft.model.StateSpace.Sink;

/// The writes of a shard in [ShardModel], and its primary's upkeep of the in-sync set.
final class ReplicationSteps {
  private final ShardModel model;
  private final QuorumSteps quorum;

  ReplicationSteps(ShardModel model, QuorumSteps quorum) {
    this.model = model;
    this.quorum = quorum;
  }

  void next(ShardModelState state, Actor actor, Sink<ShardModelState, ShardStep> out) {
    ShardGroup group = state.groups[actor.group()];
    ShardNode node = state.node(actor);
    if (node.isCopy() && node.synced < node.log.length()) {
      ShardModelState next = state.next();
      next.node(actor).synced = node.log.length();
      out.add(next, ShardStep.SYNC, actor.code());
    }
    if (!node.isPrimary()) {
      return;
    }
    write(state, actor, out);
    for (ShardNode standby : group.nodes) {
      if (standby != node) {
        replicate(state, actor, standby, out);
        if (group.isCurrent(node)) {
          shrinkOrAdmit(state, actor, standby, out);
        }
      }
    }
    if (group.isCurrent(node) && !group.delayed.isEmpty()) {
      // Any newer configuration settles a proposal whose outcome is unknown.
      Proposal raise = new RaiseFloor(group.newest().at(), node.id, QuorumSteps.floor(node));
      quorum.proposeAsPrimary(state, actor, raise, ShardStep.RAISE_FLOOR, out);
    }
  }

  private void write(ShardModelState state, Actor actor, Sink<ShardModelState, ShardStep> out) {
    ShardNode primary = state.node(actor);
    if (state.writes < model.scenario.writes()
        && state.groups[actor.group()].answers(primary)
        && primary.tenure.value().takesWrites()) {
      ShardModelState next = state.next();
      next.writes++;
      next.node(actor).log = primary.log.with(primary.epoch(), next.writes);
      out.add(next, ShardStep.WRITE, actor.code());
    }
  }

  /// The standby joins if it has not yet, and receives the primary's whole log.
  private void replicate(
      ShardModelState state, Actor actor, ShardNode standby, Sink<ShardModelState, ShardStep> out) {
    ShardNode primary = state.node(actor);
    boolean isUpToDate = standby.session == primary.epoch() && standby.log.equals(primary.log);
    if (isUpToDate || !standby.isCopy() || !primary.view.value().mayHoldCopy(standby.id)) {
      return;
    }
    long common =
        switch (JoinRule.meet(
            standby.log.lineage(),
            standby.fence,
            standby.view.value(),
            primary.epoch(),
            primary.log.lineage())) {
          case FollowFrom(long sequence) -> sequence;
          case TakeImage _ -> 0;
          case Fenced _, NotKnownYet _ -> -1;
        };
    if (common >= 0) {
      ShardModelState next = state.next();
      ShardNode follower = next.groups[actor.group()].nodes[standby.index];
      follower.stop();
      follower.session = primary.epoch();
      follower.fence = follower.fence.following(primary.epoch());
      follower.log = primary.log;
      follower.synced = (int) Math.min(follower.synced, common);
      out.add(next, ShardStep.REPLICATE, new Actor(actor.group(), standby.index).code());
    }
  }

  private void shrinkOrAdmit(
      ShardModelState state, Actor actor, ShardNode standby, Sink<ShardModelState, ShardStep> out) {
    Member entry = state.node(actor).view.value().inSync().find(standby.id);
    if (entry == null) {
      admit(state, actor, standby, out);
    } else if (isSilent(standby, entry, state.node(actor).epoch())) {
      shrink(state, actor, standby, ShardStep.SHRINK, out);
    } else if (model.mayFail(state, ShardStep.SUSPECT)) {
      shrink(state, actor, standby, ShardStep.SUSPECT, out);
    }
  }

  /// Whether the in-sync member cannot acknowledge: it is down, has restarted under another
  /// incarnation, or has requested promotion.
  private static boolean isSilent(ShardNode standby, Member entry, int epoch) {
    return standby.isDown || !entry.equals(standby.member) || !standby.fence.admits(epoch);
  }

  /// The primary also closes the standby's session.
  private void shrink(
      ShardModelState state,
      Actor actor,
      ShardNode standby,
      ShardStep step,
      Sink<ShardModelState, ShardStep> out) {
    ShardNode primary = state.node(actor);
    Proposal shrink =
        new Shrink(primary.view.value().at(), primary.id, standby.id, QuorumSteps.floor(primary));
    ShardModelState next = quorum.proposing(state, actor, shrink);
    if (next != null) {
      next.faults += step == ShardStep.SUSPECT ? 1 : 0;
      next.node(actor).setAck(standby.index, null);
      next.groups[actor.group()].nodes[standby.index].session = 0;
      quorum.send(next, actor, shrink, step, out);
    }
  }

  private void admit(
      ShardModelState state, Actor actor, ShardNode standby, Sink<ShardModelState, ShardStep> out) {
    ShardNode primary = state.node(actor);
    GroupConfig config = primary.view.value();
    Ack ack = primary.ackOf(standby.index);
    if (ack == null || !model.rules.mayAdmit(config.roster().find(standby.id), ack.copyVersion())) {
      return;
    }
    int held = ack.held(config.policy().ackLevel());
    if (held >= config.floor().sequence()) {
      Proposal admit =
          new Admit(config.at(), primary.id, ack.member(), QuorumSteps.floor(primary, held));
      quorum.proposeAsPrimary(state, actor, admit, ShardStep.ADMIT, out);
    }
  }

  /// Standbys acknowledge what they hold, and primaries commit and reply.
  static void acknowledge(ShardGroup group) {
    for (ShardNode standby : group.nodes) {
      if (standby.session != 0 && !isInSession(group, standby)) {
        standby.session = 0;
      }
    }
    for (ShardNode primary : group.nodes) {
      if (primary.tenure != null) {
        collectAcks(group, primary);
        long committed = primary.tenure.value().committedSequence(primary::held);
        primary.committed = (int) Math.max(primary.committed, committed);
        ModelLog replied = primary.log.first(primary.committed);
        if (replied.startsWith(group.acknowledged)
            && group.answers(primary)
            && !group.isAbandoned(primary)) {
          group.acknowledged = replied;
        }
      }
    }
  }

  private static boolean isInSession(ShardGroup group, ShardNode standby) {
    for (ShardNode primary : group.nodes) {
      if (primary.epoch() == standby.session) {
        return standby.fence.admits(standby.session)
            && primary.view.value().mayHoldCopy(standby.id);
      }
    }
    return false;
  }

  private static void collectAcks(ShardGroup group, ShardNode primary) {
    for (ShardNode standby : group.nodes) {
      Ack last = primary.ackOf(standby.index);
      if (standby.session == primary.epoch()) {
        Ack ack =
            new Ack(standby.member, standby.copyVersion, standby.log.length(), standby.synced);
        if (!ack.equals(last)) {
          primary.setAck(standby.index, ack);
        }
      } else if (last != null && !primary.view.value().mayHoldCopy(standby.id)) {
        primary.setAck(standby.index, null);
      }
    }
  }
}

package io.trivet.raft.model;

import io.trivet.raft.GroupConfig;
import io.trivet.raft.InSyncSet;
import io.trivet.raft.LogPosition;
import io.trivet.raft.NodeId;
import io.trivet.raft.Proposal;
import io.trivet.raft.Proposal.Appoint;
import io.trivet.raft.Proposal.Report;
import io.trivet.raft.Proposal.Resume;
import io.trivet.raft.group.NominationRule;
import io.trivet.raft.group.NominationRule.Verdict;
import io.trivet.raft.group.ResumeRule;
import io.trivet.raft.model.StateSpace.Sink;

/// How a copy in [ShardModel] becomes primary: by failover, by force or by an automatic resume.
final class PromotionSteps {
  private final ShardModel model;
  private final QuorumSteps quorum;

  PromotionSteps(ShardModel model, QuorumSteps quorum) {
    this.model = model;
    this.quorum = quorum;
  }

  void next(ShardModelState state, Actor actor, Sink<ShardModelState, ShardStep> out) {
    ShardGroup group = state.groups[actor.group()];
    ShardNode node = state.node(actor);
    GroupConfig config = node.view.value();
    if (!node.isCopy() || node.isPrimary() || !group.isCurrent(node) || config.epoch() == 0) {
      return;
    }
    boolean lacksPrimary = lacksPrimary(group);
    NodeId successor = config.successor();
    boolean isItsTurn =
        successor == null
            || successor.equals(node.id)
            || !group.isEligible(group.node(successor), config);
    if (lacksPrimary && isItsTurn) {
      promote(state, actor, ShardStep.PROMOTE, out);
    } else if (model.mayFail(state, ShardStep.SUSPECT)) {
      promote(state, actor, ShardStep.SUSPECT, out);
    }
    if (lacksPrimary) {
      resume(state, actor, out);
    }
    if (model.mayFail(state, ShardStep.FORCE) && model.rules.mayForce(node)) {
      Proposal force = NominationRule.forced(config, node.member, node.log.lineage());
      quorum.nominate(synced(state.nextWithFault(), actor), actor, force, ShardStep.FORCE, out);
    }
  }

  /// Whether no process leads the newest epoch, or is about to learn that it does.
  private static boolean lacksPrimary(ShardGroup group) {
    GroupConfig config = group.newest();
    ShardNode primary = group.node(config.primary());
    return !(primary.isPrimary() && primary.epoch() == config.epoch())
        && primary.nominatedEpoch != config.epoch();
  }

  private void promote(
      ShardModelState state, Actor actor, ShardStep step, Sink<ShardModelState, ShardStep> out) {
    ShardNode node = state.node(actor);
    GroupConfig config = node.view.value();
    InSyncSet kept =
        config.isReleased() || config.isPrimary(node.id)
            ? NominationRule.keepingAll(config, node.member)
            : NominationRule.alone(node.member);
    int synced = kept.size() == 1 ? node.log.length() : node.synced;
    Verdict verdict =
        NominationRule.judge(
            config, node.member, node.fence, node.log.lineage(), synced, true, kept);
    if (verdict == Verdict.MAY_STAND) {
      ShardModelState next = step == ShardStep.SUSPECT ? state.nextWithFault() : state.next();
      next.node(actor).synced = synced;
      quorum.nominate(next, actor, new Appoint(config.at(), node.member, kept), step, out);
    }
  }

  private void resume(ShardModelState state, Actor actor, Sink<ShardModelState, ShardStep> out) {
    ShardNode node = state.node(actor);
    GroupConfig config = node.view.value();
    ResumeRule.Step step = model.rules.resumeStep(node);
    if (step == ResumeRule.Action.REPORT) {
      LogPosition end = ResumeRule.report(node.id, node.log.lineage(), true).end();
      ShardModelState next = synced(state.next(), actor);
      next.node(actor).session = 0;
      quorum.send(
          next, actor, new Report(config.at(), node.member, end, true), ShardStep.REPORT, out);
    } else if (step == ResumeRule.Action.RESUME) {
      Proposal resume = new Resume(config.at(), node.member);
      quorum.nominate(synced(state.next(), actor), actor, resume, ShardStep.RESUME, out);
    }
  }

  private static ShardModelState synced(ShardModelState next, Actor actor) {
    ShardNode node = next.node(actor);
    node.synced = node.log.length();
    return next;
  }
}

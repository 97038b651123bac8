package io.trivet.raft.model;

import io.trivet.raft.GroupConfig;
import io.trivet.raft.InSyncSet;
import io.trivet.raft.Member;
import io.trivet.raft.Proposal;
import io.trivet.raft.Proposal.Split;
import io.trivet.raft.ShardIntent;
import io.trivet.raft.SplitRecord;
import io.trivet.raft.group.NominationRule.Verdict;
import io.trivet.raft.group.RosterStep.PrepareSplit;
import io.trivet.raft.group.SplitRule;
import io.trivet.raft.group.SplitRule.CloneFate;
import io.trivet.raft.model.StateSpace.Sink;
import java.util.ArrayList;
import java.util.List;

/// The split in [ShardModel]: clones are made and fed, the parent gives the slots away, and each
/// clone joins the child or is discarded.
///
/// There is no step that holds writes. The primary offers whatever position the clones have
/// reached, and its rules must refuse one that is not the end of its log.
final class SplitSteps {
  private final ShardModel model;
  private final QuorumSteps quorum;

  SplitSteps(ShardModel model, QuorumSteps quorum) {
    this.model = model;
    this.quorum = quorum;
  }

  /// The steps of a parent's primary that is due to split.
  void prepare(
      ShardModelState state, Actor actor, PrepareSplit due, Sink<ShardModelState, ShardStep> out) {
    ShardNode primary = state.node(actor);
    int end = state.child().nodes[primary.index].log.length();
    List<Member> ready = new ArrayList<>();
    for (ShardNode clone : state.child().nodes) {
      ShardNode copy = state.parent().nodes[clone.index];
      if (!clone.hasCopy && (copy == primary || copy.session == primary.epoch())) {
        ShardModelState next = state.next();
        ShardNode created = next.child().nodes[clone.index];
        created.createCopy(0, due.child() * (ModelLog.MAX_EPOCH + 1) + primary.epoch());
        created.cloneEpoch = primary.epoch();
        created.cloneChild = due.child();
        feed(next, clone.index, primary, out);
      } else if (clone.cloneEpoch == primary.epoch()
          && clone.cloneChild == due.child()
          && clone.log.length() == end) {
        ready.add(clone.member);
      }
    }
    if (!ready.isEmpty()) {
      Proposal split =
          new Split(
              primary.view.value().at(),
              primary.id,
              primary.intent.value().mapVersion(),
              due.child(),
              due.range(),
              new InSyncSet(ready),
              primary.position(end));
      quorum.proposeAsPrimary(state, actor, split, ShardStep.SPLIT, out);
    }
  }

  /// The steps of a node's clone, and of the copy that it becomes.
  void next(ShardModelState state, Actor actor, Sink<ShardModelState, ShardStep> out) {
    ShardNode clone = state.node(actor);
    ShardNode copy = state.parent().nodes[actor.index()];
    if (clone.cloneEpoch != 0) {
      for (ShardNode primary : state.parent().nodes) {
        if (primary.tenure != null
            && (primary == copy || copy.session == primary.epoch())
            && model.rules.feedsClone(primary.epoch(), clone.cloneEpoch)
            && clone.log.length() < Math.min(primary.committed, copy.log.length())) {
          feed(state.next(), clone.index, primary, out);
        }
      }
      decideFate(state, actor, model.rules.parentConfig(copy), out);
    } else if (clone.hasCopy && state.child().newest().epoch() == 0) {
      bootstrap(state, actor, model.rules.parentConfig(copy), out);
    }
  }

  /// The clone receives what the parent's copy on its node knows to be committed.
  private void feed(
      ShardModelState next, int index, ShardNode primary, Sink<ShardModelState, ShardStep> out) {
    ModelLog source = next.parent().nodes[index].log;
    ShardNode clone = next.child().nodes[index];
    clone.log = source.first(Math.min(primary.committed, source.length()));
    if (model.rules.syncsClone()) {
      clone.synced = clone.log.length();
    }
    out.add(next, ShardStep.CLONE, new Actor(ShardModelState.CHILD, index).code());
  }

  private void decideFate(
      ShardModelState state,
      Actor actor,
      GroupConfig parent,
      Sink<ShardModelState, ShardStep> out) {
    ShardNode clone = state.node(actor);
    CloneFate fate = model.rules.fate(parent, clone);
    // A later split has taken the slots of an aborted child, which the map has removed.
    boolean isUnlisted =
        fate == CloneFate.JOIN_CHILD && clone.cloneChild < state.shard().lastChild();
    switch (isUnlisted ? CloneFate.DISCARD : fate) {
      case KEEP -> {}
      case JOIN_CHILD -> {
        ShardModelState next = state.next();
        next.node(actor).cloneEpoch = 0;
        next.node(actor).cloneChild = 0;
        out.add(next, ShardStep.OPEN_CLONE, actor.code());
      }
      case DISCARD -> {
        SplitRecord record = state.shard().split();
        boolean isNamed = record != null && record.names(clone.member);
        Member inSync = state.child().newest().inSync().find(clone.id);
        ShardModelState next = state.next();
        next.require(!isNamed && !clone.isStorageOf(inSync), Property.E7);
        next.node(actor).forgetCopy();
        out.add(next, ShardStep.DISCARD_CLONE, actor.code());
      }
    }
  }

  /// The child has a quorum only while the map lists it.
  private void bootstrap(
      ShardModelState state,
      Actor actor,
      GroupConfig parent,
      Sink<ShardModelState, ShardStep> out) {
    ShardNode clone = state.node(actor);
    SplitRecord record = parent.shard().split();
    ShardIntent.PendingSplit listed = state.intent.value().split();
    if (record != null
        && listed != null
        && listed.child() == record.child()
        && SplitRule.judge(record, clone.member, clone.fence, clone.log.lineage())
            == Verdict.MAY_STAND) {
      Proposal found = SplitRule.founding(parent, clone.member);
      quorum.nominate(state.next(), actor, found, ShardStep.BOOTSTRAP_CHILD, out);
    }
  }
}

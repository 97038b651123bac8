package io.trivet.raft.model;

import io.trivet.raft.GroupConfig;
import io.trivet.raft.LogPosition;
import io.trivet.raft.Member;
import io.trivet.raft.Outcome.Committed;
import io.trivet.raft.Proposal;
import io.trivet.raft.WritePolicy;
import io.trivet.raft.group.PrimaryTenure;
import io.trivet.raft.model.Interner.Ref;
import io.trivet.raft.model.StateSpace.Sink;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The path of a proposal in [ShardModel]: sent, committed at once or late, and learned by the
/// nodes.
final class QuorumSteps {
  private final ShardModel model;
  private final Interner<Proposal> proposals = new Interner<>();
  private final Memo<Optional<Ref<GroupConfig>>> decisions = new Memo<>();
  private final Memo<Boolean> permissions = new Memo<>();
  private final Memo<Ref<PrimaryTenure>> tenures = new Memo<>();

  QuorumSteps(ShardModel model) {
    this.model = model;
  }

  /// The floor that a primary puts into a proposal: what it knows every in-sync member to hold.
  static LogPosition floor(ShardNode primary, long limit) {
    GroupConfig config = primary.view.value();
    long sequence = Math.min(limit, primary.committed);
    if (config.policy().writePolicy() == WritePolicy.PRIMARY) {
      for (Member member : config.inSync().members()) {
        sequence = Math.min(sequence, primary.held(member, config.ackLevel()));
      }
    }
    return sequence > config.floor().sequence() ? primary.position(sequence) : config.floor();
  }

  static LogPosition floor(ShardNode primary) {
    return floor(primary, Long.MAX_VALUE);
  }

  /// The state in which a primary has recorded its proposal; null if it may not make it.
  @Nullable ShardModelState proposing(ShardModelState state, Actor actor, Proposal proposal) {
    ShardNode primary = state.node(actor);
    Ref<PrimaryTenure> tenure = primary.tenure;
    Ref<Proposal> ref = proposals.of(proposal);
    boolean serves = state.groups[actor.group()].serves(primary);
    boolean isAllowed =
        permissions.get(
            () ->
                model.rules.mayPropose(
                    tenure.value(), proposal, serves, primary.committed, primary::held),
            tenure,
            ref,
            serves,
            primary.committed,
            primary.progressFingerprint());
    if (!isAllowed) {
      return null;
    }
    ShardModelState next = state.next();
    next.node(actor).tenure =
        tenures.get(
            () -> model.tenures.of(model.rules.proposing(tenure.value(), proposal)), tenure, ref);
    return next;
  }

  /// A primary's proposal, if its rules allow it.
  void proposeAsPrimary(
      ShardModelState state,
      Actor actor,
      Proposal proposal,
      ShardStep step,
      Sink<ShardModelState, ShardStep> out) {
    ShardModelState next = proposing(state, actor, proposal);
    if (next != null) {
      send(next, actor, proposal, step, out);
    }
  }

  /// Requests promotion, which ends whatever the node did before (I5).
  ///
  /// @param next a state that this step owns
  void nominate(
      ShardModelState next,
      Actor actor,
      Proposal nomination,
      ShardStep step,
      Sink<ShardModelState, ShardStep> out) {
    ShardNode node = next.node(actor);
    GroupConfig seen = node.view.value();
    node.stop();
    node.fence = node.fence.nominating(seen.at());
    if (nomination instanceof Proposal.FoundChild found) {
      node.nominatedEpoch = found.split().parentEpoch() + 1;
      node.isNominatedOnReleased = true;
    } else {
      node.nominatedEpoch = seen.epoch() + 1;
      node.isNominatedOnReleased = seen.isReleased();
    }
    send(next, actor, nomination, step, out);
  }

  /// Sends a proposal on the newest configuration.
  ///
  /// @param next a state that this step owns
  void send(
      ShardModelState next,
      Actor actor,
      Proposal proposal,
      ShardStep step,
      Sink<ShardModelState, ShardStep> out) {
    Ref<Proposal> ref = proposals.of(proposal);
    if (model.mayFail(next, ShardStep.DELAY)) {
      ShardModelState delayed = next.nextWithFault();
      ShardGroup group = delayed.groups[actor.group()];
      group.delayed =
          Stream.concat(group.delayed.stream(), Stream.of(ref))
              .distinct()
              .sorted(Comparator.comparingInt(Ref::id))
              .toList();
      out.add(delayed, ShardStep.DELAY, actor.code());
    }
    commit(next, actor, ref, step, out);
  }

  void commitDelayed(ShardModelState state, int group, Sink<ShardModelState, ShardStep> out) {
    for (Ref<Proposal> proposal : state.groups[group].delayed) {
      Actor proposer = new Actor(group, ShardNode.indexOf(proposal.value().proposer()));
      commit(state.next(), proposer, proposal, ShardStep.LATE_COMMIT, out);
    }
  }

  /// What the proposal makes of the newest configuration; null if the quorum refuses it.
  @Nullable Ref<GroupConfig> decide(ShardGroup group, Ref<Proposal> proposal) {
    return decisions
        .get(
            () ->
                model.rules.decide(group.newest(), proposal.value())
                        instanceof Committed(GroupConfig config)
                    ? Optional.of(model.configs.of(config))
                    : Optional.empty(),
            group.history.getLast(),
            proposal)
        .orElse(null);
  }

  private void commit(
      ShardModelState next,
      Actor actor,
      Ref<Proposal> proposal,
      ShardStep step,
      Sink<ShardModelState, ShardStep> out) {
    ShardGroup group = next.groups[actor.group()];
    Ref<GroupConfig> config = decide(group, proposal);
    if (config == null) {
      return;
    }
    if (model.mayFail(next, ShardStep.LAG)) {
      for (ShardNode node : group.nodes) {
        boolean isConcerned = node.hasCopy || node.hasVote || config.value().mayHoldCopy(node.id);
        if (isConcerned && !node.isDown && group.isCurrent(node)) {
          ShardModelState lagging = next.nextWithFault();
          apply(lagging, actor.group(), proposal.value(), config, node.index);
          out.add(lagging, ShardStep.LAG, new Actor(actor.group(), node.index).code());
        }
      }
    }
    apply(next, actor.group(), proposal.value(), config, Actor.NOBODY);
    out.add(next, step, actor.code());
  }

  private void apply(
      ShardModelState next, int shard, Proposal proposal, Ref<GroupConfig> config, int lagging) {
    ShardGroup group = next.groups[shard];
    CommitChecks.committing(next, group, proposal, config.value());
    Ref<GroupConfig> before = group.history.getLast();
    group.history = Stream.concat(group.history.stream(), Stream.of(config)).toList();
    group.delayed = List.of();
    for (ShardNode node : group.nodes) {
      if (node.view == before && node.index != lagging) {
        observe(next, shard, node, config);
      }
    }
  }

  /// A lagging node sees one more configuration, or as a replaced primary loses its lease.
  void learn(ShardModelState state, Actor actor, Sink<ShardModelState, ShardStep> out) {
    ShardGroup group = state.groups[actor.group()];
    ShardNode node = state.node(actor);
    if (group.isCurrent(node)) {
      return;
    }
    ShardModelState next = state.next();
    Ref<GroupConfig> config = group.history.get(group.history.indexOf(node.view) + 1);
    observe(next, actor.group(), next.node(actor), config);
    out.add(next, ShardStep.LEARN, actor.code());
    if (node.isPrimary() && !node.hasLeaseExpired && node.epoch() < group.newest().epoch()) {
      ShardModelState expired = state.next();
      expired.node(actor).hasLeaseExpired = true;
      out.add(expired, ShardStep.LEASE_EXPIRES, actor.code());
    }
  }

  private void observe(ShardModelState next, int shard, ShardNode node, Ref<GroupConfig> seen) {
    GroupConfig config = seen.value();
    Ref<PrimaryTenure> tenure = node.tenure;
    node.view = seen;
    node.fence = node.fence.observing(config);
    if (tenure == null) {
      if (PrimaryTenure.isAppointed(config, node.member, node.nominatedEpoch, node.fence)) {
        begin(next, shard, node);
      }
    } else if (tenure.value().isEndedBy(config)) {
      node.endTenure();
    } else {
      node.tenure =
          tenures.get(() -> model.tenures.of(tenure.value().observing(config)), tenure, seen);
    }
    node.nominatedEpoch = 0;
    node.isNominatedOnReleased = false;
  }

  /// A parent that still has the child's data commits the frame that drops it before it serves.
  private void begin(ShardModelState next, int shard, ShardNode node) {
    GroupConfig config = node.view.value();
    if (config.shard().range().equals(ShardModel.LOWER)
        && !node.log.contains(ShardModel.KEEP_SLOTS)) {
      node.log = node.log.with(config.epoch(), ShardModel.KEEP_SLOTS);
    }
    boolean wasReleased = node.isNominatedOnReleased;
    int tail = node.log.length();
    node.tenure =
        tenures.get(
            () -> model.tenures.of(PrimaryTenure.begin(config, wasReleased, tail)),
            node.view,
            wasReleased,
            tail);
    node.session = 0;
    node.hasLeaseExpired = next.groups[shard].newest().epoch() > config.epoch();
  }

  /// Forgets the configurations that every node has seen.
  static void pruneHistory(ShardGroup group) {
    int oldest = group.history.size() - 1;
    for (int i = 0; i < group.nodes.length && oldest > 0; i++) {
      oldest = Math.min(oldest, group.history.indexOf(group.nodes[i].view));
    }
    if (oldest > 0) {
      group.history = List.copyOf(group.history.subList(oldest, group.history.size()));
    }
  }
}

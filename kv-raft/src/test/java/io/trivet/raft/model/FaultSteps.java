package io.trivet.raft.model;

import io.trivet.raft.GroupConfig;
import io.trivet.raft.Member;
import io.trivet.raft.Proposal;
import io.trivet.raft.group.EpochFence;
import io.trivet.raft.model.Interner.Ref;
import io.trivet.raft.model.StateSpace.Sink;
import java.util.function.Consumer;

/// The faults of processes, machines and disks in [ShardModel]. Each hits the node's parent and
/// child together. A node starts again with a linearizable read of each configuration.
final class FaultSteps {
  private final ShardModel model;
  private final QuorumSteps quorum;

  FaultSteps(ShardModel model, QuorumSteps quorum) {
    this.model = model;
    this.quorum = quorum;
  }

  void next(ShardModelState state, Sink<ShardModelState, ShardStep> out) {
    for (ShardNode node : state.parent().nodes) {
      if (!node.isDown) {
        crash(state, node.index, out);
        loseData(state, node, out);
      } else if (model.scenario.allowed().contains(ShardStep.RETURN)) {
        ShardModelState next = state.next();
        restart(next, node.index, each -> each.isDown = false);
        out.add(next, ShardStep.RETURN, node.index);
      }
    }
    if (mayLoseData(state, ShardStep.POWER_CUT)) {
      cutPower(state, out);
    }
  }

  /// The crash of a process that leads nothing only delays it, which needs no step.
  private void crash(ShardModelState state, int index, Sink<ShardModelState, ShardStep> out) {
    boolean leads = false;
    for (ShardGroup group : state.groups) {
      leads |= group.nodes[index].tenure != null || group.nodes[index].nominatedEpoch != 0;
    }
    if (leads && model.mayFail(state, ShardStep.CRASH)) {
      ShardModelState next = state.nextWithFault();
      restart(next, index, _ -> {});
      out.add(next, ShardStep.CRASH, index);
    }
  }

  private void loseData(
      ShardModelState state, ShardNode node, Sink<ShardModelState, ShardStep> out) {
    if (node.hasCopy && mayLoseData(state, ShardStep.REBOOT)) {
      out.add(lose(state, node.index, ShardNode::losePower), ShardStep.REBOOT, node.index);
    }
    if (node.hasCopy && mayLoseData(state, ShardStep.WIPE) && isRedundant(state, node.index)) {
      out.add(lose(state, node.index, FaultSteps::wipe), ShardStep.WIPE, node.index);
    }
    boolean isInvolved = node.hasCopy || node.hasVote || state.intent.value().wants(node.id);
    if (isInvolved && mayLoseData(state, ShardStep.DIE) && isRedundant(state, node.index)) {
      ShardModelState next = lose(state, node.index, FaultSteps::die);
      out.add(next, ShardStep.DIE, node.index);
    }
  }

  private boolean mayLoseData(ShardModelState state, ShardStep fault) {
    return !state.hasLostData && model.mayFail(state, fault);
  }

  /// The vote survives: a wiped member's replacement at the same address is not modelled.
  private static void wipe(ShardNode node) {
    node.isWiped = true;
    node.fence = EpochFence.OPEN;
    node.forgetCopy();
  }

  private static void die(ShardNode node) {
    node.isDown = true;
    node.losePower();
  }

  /// No shard can survive the loss of its only in-sync copy, or of one that a delayed proposal is
  /// about to make the only one. E6 covers that a change never leaves it with fewer than wanted.
  private boolean isRedundant(ShardModelState state, int index) {
    for (ShardGroup group : state.groups) {
      if (isOnlyCopy(group.newest(), group.nodes[index])) {
        return false;
      }
      for (Ref<Proposal> proposal : group.delayed) {
        Ref<GroupConfig> outcome = quorum.decide(group, proposal);
        if (outcome != null && isOnlyCopy(outcome.value(), group.nodes[index])) {
          return false;
        }
      }
    }
    return true;
  }

  private static boolean isOnlyCopy(GroupConfig config, ShardNode node) {
    return config.inSync().size() == 1 && config.inSync().contains(node.id);
  }

  /// A cut of all power may lose whatever some in-sync member has not fsynced, except while a sole
  /// copy moves.
  private static void cutPower(ShardModelState state, Sink<ShardModelState, ShardStep> out) {
    ShardModelState next = state.nextWithFault();
    next.hasLostData = true;
    for (ShardGroup group : next.groups) {
      for (Member member : group.newest().inSync().members()) {
        int synced = group.node(member.node()).synced;
        if (!group.hasSoleCopy) {
          group.acknowledged =
              group.acknowledged.first(Math.min(group.acknowledged.length(), synced));
        }
      }
    }
    for (ShardNode node : state.parent().nodes) {
      restart(next, node.index, ShardNode::losePower);
    }
    out.add(next, ShardStep.POWER_CUT, Actor.NOBODY);
  }

  private static ShardModelState lose(ShardModelState state, int index, Consumer<ShardNode> loss) {
    ShardModelState next = state.nextWithFault();
    next.hasLostData = true;
    restart(next, index, loss);
    return next;
  }

  private static void restart(ShardModelState next, int index, Consumer<ShardNode> meanwhile) {
    for (ShardGroup group : next.groups) {
      ShardNode node = group.nodes[index];
      meanwhile.accept(node);
      node.stop();
      node.view = group.history.getLast();
      node.fence = node.fence.observing(group.newest());
    }
  }
}

package io.trivet.raft.model;

import io.trivet.raft.GroupConfig;
import io.trivet.raft.Member;
import io.trivet.raft.NodeId;
import io.trivet.raft.Roster;
import io.trivet.raft.RosterEntry;
import io.trivet.raft.ShardIntent;
import io.trivet.raft.ShardState;
import io.trivet.raft.SlotRange;
import io.trivet.raft.WritePolicy;
import io.trivet.raft.model.ShardStep.Kind;
import io.trivet.raft.model.StateSpace.Goal;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// What must hold in every state of [ShardModel], and what every state must be able to reach.
final class ShardProperties {
  /// No scenario needs as many configurations unless the rules undo their own steps.
  private static final int LIVELOCK_VERSION = 60;

  private final ShardRules rules;
  private final Scenario scenario;
  private final Set<Property> checked;

  ShardProperties(ShardRules rules, Scenario scenario, Set<Property> checked) {
    this.rules = rules;
    this.scenario = scenario;
    this.checked = checked;
  }

  static boolean isLivelocked(ShardModelState state) {
    for (ShardGroup group : state.groups) {
      GroupConfig newest = group.newest();
      if (newest.at().version() >= LIVELOCK_VERSION || newest.epoch() >= ModelLog.MAX_EPOCH) {
        return true;
      }
    }
    return false;
  }

  @Nullable String brokenIn(ShardModelState state) {
    for (Property property : checked) {
      if (state.hasViolated(property) || !holds(property, state)) {
        return property.message();
      }
    }
    return null;
  }

  private boolean holds(Property property, ShardModelState state) {
    ShardState shard = state.shard();
    return switch (property) {
      case NO_LOSS ->
          hasAllWrites(state.parent()) && (!state.hasChild() || hasAllWrites(state.child()));
      case ONE_OWNER ->
          owners(state, ShardModel.LOWER) <= 1 && owners(state, ShardModel.UPPER) <= 1;
      case CONVERGENCE -> !isLivelocked(state);
      case E2 -> shard.split() == null || shard.roster().entries().size() == Roster.VOTES;
      case E3 ->
          Integer.bitCount(state.rosterVoters() ^ state.voters) <= 1
              && Integer.bitCount(state.nextVoters ^ state.voters) <= 1;
      case E5 -> countsOnlyCurrentCopies(state.parent());
      case E9 ->
          shard.range().contains(ShardModel.UPPER) || owners(state.parent(), ShardModel.UPPER) == 0;
      case E10 -> !state.hasChild() || hasNoLaterFrames(state.child());
      case E13 -> keepsPolicy(state.parent()) && (!state.hasChild() || keepsPolicy(state.child()));
      case E1, E6, E7, E8, E12 -> true; // a goal, and properties of steps
    };
  }

  private static boolean hasAllWrites(ShardGroup group) {
    GroupConfig newest = group.newest();
    boolean isSynchronous = newest.policy().writePolicy() == WritePolicy.IN_SYNC;
    for (ShardNode node : group.nodes) {
      if (!node.log.startsWith(group.acknowledged)
          && ((group.answers(node) && !group.isAbandoned(node))
              || (isSynchronous && newest.vouchesFor(node.member)))) {
        return false;
      }
    }
    return true;
  }

  private int owners(ShardModelState state, SlotRange slots) {
    return owners(state.parent(), slots) + (state.hasChild() ? owners(state.child(), slots) : 0);
  }

  private int owners(ShardGroup group, SlotRange slots) {
    int owners = 0;
    for (ShardNode node : group.nodes) {
      if (group.answers(node) && rules.servesSlots(node.view.value(), node.intent.value(), slots)) {
        owners++;
      }
    }
    return owners;
  }

  private static boolean countsOnlyCurrentCopies(ShardGroup group) {
    GroupConfig newest = group.newest();
    for (Member member : newest.inSync().members()) {
      RosterEntry entry = newest.roster().find(member.node());
      ShardNode node = group.node(member.node());
      if (entry == null
          || !entry.hasCopy()
          || (node.isStorageOf(member) && node.copyVersion != entry.copyVersion())) {
        return false;
      }
    }
    return true;
  }

  private static boolean hasNoLaterFrames(ShardGroup child) {
    for (ShardNode node : child.nodes) {
      if (node.log.contains(ShardModel.KEEP_SLOTS)) {
        return false;
      }
    }
    return true;
  }

  private boolean keepsPolicy(ShardGroup group) {
    return group.newest().epoch() == 0 || group.newest().policy().equals(scenario.policy());
  }

  /// With `min-in-sync 2`, a shard that has lost a copy rightly waits for the map's repair, so E1
  /// is not asked of it.
  List<Goal<ShardModelState, ShardStep>> goals() {
    List<Goal<ShardModelState, ShardStep>> goals = new ArrayList<>();
    if (checked.contains(Property.CONVERGENCE)) {
      goals.add(
          new Goal<>(
              Property.CONVERGENCE.message(),
              this::isConverged,
              ShardStep.of(Kind.SHARD, Kind.MAP)));
    }
    if (checked.contains(Property.E1) && scenario.policy().minInSync() == 1) {
      goals.add(new Goal<>(Property.E1.message(), this::isServed, ShardStep.of(Kind.SHARD)));
    }
    return goals;
  }

  /// Whether every slot has a primary that will not be replaced and can commit a write.
  private boolean isServed(ShardModelState state) {
    return owners(state, ShardModel.LOWER) == 1
        && owners(state, ShardModel.UPPER) == 1
        && isSteady(state.parent())
        && (!state.hasChild() || state.child().newest().epoch() == 0 || isSteady(state.child()));
  }

  private static boolean isSteady(ShardGroup group) {
    GroupConfig newest = group.newest();
    ShardNode primary = group.node(newest.primary());
    if (!group.isCurrent(primary) || !group.answers(primary) || !group.delayed.isEmpty()) {
      return false;
    }
    for (Member member : newest.inSync().members()) {
      ShardNode node = group.node(member.node());
      if (node != primary && (node.session != newest.epoch() || !member.equals(node.member))) {
        return false;
      }
    }
    return true;
  }

  /// An intent with fewer copies than `min-in-sync` must not be fulfilled (E13), only followed.
  private boolean isConverged(ShardModelState state) {
    ShardIntent intent = state.intent.value();
    ShardState shard = state.shard();
    Roster roster = shard.roster();
    if (roster.mapVersion() != intent.mapVersion()
        || intent.split() != null
        || shard.split() != null
        || !shard.range().equals(intent.range())
        || !isServed(state)) {
      return false;
    }
    if (roster.wantedCopies() < scenario.policy().minInSync()) {
      return true;
    }
    return state.voters == state.rosterVoters()
        && state.nextVoters == state.voters
        && hasNoLeftovers(state)
        && roster.entries().stream().map(RosterEntry::member).toList().equals(intent.members())
        && state.parent().newest().inSync().nodes().equals(possibleCopies(state));
  }

  /// The wanted copies, without a dead one if every node has a copy and so none can replace it.
  private List<NodeId> possibleCopies(ShardModelState state) {
    List<NodeId> copies = state.intent.value().copies();
    return copies.size() < scenario.nodes()
        ? copies
        : copies.stream().filter(node -> !state.parent().node(node).isDown).toList();
  }

  private static boolean hasNoLeftovers(ShardModelState state) {
    Roster roster = state.shard().roster();
    for (ShardNode node : state.parent().nodes) {
      boolean isAsInRoster =
          node.hasVote == roster.hasVote(node.id) && node.hasCopy == roster.hasCopy(node.id);
      if (!node.isDown
          && !(isAsInRoster && (!state.hasChild() || isAsInChild(state.child(), node.index)))) {
        return false;
      }
    }
    return true;
  }

  private static boolean isAsInChild(ShardGroup child, int index) {
    ShardNode node = child.nodes[index];
    return node.hasCopy == child.newest().inSync().contains(node.id);
  }
}

package io.trivet.raft.model;

import io.trivet.raft.Roster;
import io.trivet.raft.ShardIntent;
import io.trivet.raft.ShardIntent.PendingSplit;
import io.trivet.raft.ShardMember;
import io.trivet.raft.SlotRange;
import io.trivet.raft.model.Interner.Ref;
import io.trivet.raft.model.StateSpace.Sink;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The cluster map in [ShardModel]: an operator changes the intent, and the map's leader repairs
/// the shard, records its roster and closes its split. This is the model's own planner, not the
/// server's.
final class MapSteps {
  private static final int FIRST_CHILD = 2;

  private final ShardModel model;
  private final List<List<ShardMember>> anyMembers;
  private final Memo<Ref<ShardIntent>> intents = new Memo<>();

  MapSteps(ShardModel model) {
    this.model = model;
    this.anyMembers = Members.all(model.scenario.nodes());
  }

  void next(ShardModelState state, Sink<ShardModelState, ShardStep> out) {
    if (state.changes < model.scenario.changes().size()) {
      changeIntent(state, model.scenario.changes().get(state.changes), out);
    }
    closeSplit(state, out);
    recordRoster(state, out);
    for (ShardNode node : state.parent().nodes) {
      if (node.isDown && state.intent.value().wants(node.id)) {
        repair(state, node, out);
      }
      if (node.intent != state.intent) {
        ShardModelState next = state.next();
        setIntent(next, node.index, state.intent);
        out.add(next, ShardStep.LEARN_MAP, node.index);
      }
    }
  }

  /// While a child is pending, the map accepts only its cancellation.
  private void changeIntent(
      ShardModelState state, String change, Sink<ShardModelState, ShardStep> out) {
    ShardIntent intent = state.intent.value();
    PendingSplit pending = intent.split();
    List<Ref<ShardIntent>> choices = new ArrayList<>();
    if (pending != null) {
      if (change.equals(Scenario.CANCEL_SPLIT) && !pending.isCancelled()) {
        choices.add(cancelled(state));
      }
    } else if (change.equals(Scenario.SPLIT)) {
      if (intent.range().equals(ShardModel.WHOLE)) {
        PendingSplit split = new PendingSplit(FIRST_CHILD + state.changes, ShardModel.UPPER, false);
        choices.add(changed(state, intent.members(), intent.range(), split));
      }
    } else if (change.equals(Scenario.ANY_MEMBERS)) {
      anyMembers.forEach(members -> choices.add(changed(state, members, intent.range(), null)));
    } else if (!change.equals(Scenario.CANCEL_SPLIT)) {
      choices.add(changed(state, Members.parse(change), intent.range(), null));
    }
    for (Ref<ShardIntent> choice : choices) {
      ShardModelState next = state.next();
      next.changes++;
      commit(next, choice, ShardStep.CHANGE_INTENT, out);
    }
  }

  /// A child that is bootstrapped is published, even if it was cancelled too late.
  private void closeSplit(ShardModelState state, Sink<ShardModelState, ShardStep> out) {
    ShardIntent intent = state.intent.value();
    PendingSplit pending = intent.split();
    if (pending == null) {
      return;
    }
    if (state.child().newest().epoch() > 0) {
      commit(
          state.next(),
          changed(state, intent.members(), ShardModel.LOWER, null),
          ShardStep.PUBLISH_CHILD,
          out);
    } else if (pending.isCancelled()
        && model.rules.mayRemoveChild(state.shard(), pending.child())) {
      commit(
          state.next(),
          changed(state, intent.members(), intent.range(), null),
          ShardStep.REMOVE_CHILD,
          out);
    }
  }

  /// Only a roster that lets some node delete something is recorded; others would change nothing.
  private void recordRoster(ShardModelState state, Sink<ShardModelState, ShardStep> out) {
    Roster roster = state.shard().roster();
    if (roster.version() == state.recorded.value().version()
        || roster.entries().size() > Roster.VOTES
        || !model.rules.isStable(state.rosterVoters(), state.voters, state.nextVoters)) {
      return;
    }
    for (ShardNode node : state.parent().nodes) {
      if (mayDelete(node, roster) > mayDelete(node, state.recorded.value())) {
        ShardModelState next = state.next();
        next.recorded = model.rosters.of(roster);
        out.add(next, ShardStep.RECORD_ROSTER, Actor.NOBODY);
        return;
      }
    }
  }

  /// How many of its vote and its copy the node may delete.
  private int mayDelete(ShardNode node, Roster recorded) {
    return (node.hasVote && model.rules.mayDeleteVote(node, recorded) ? 1 : 0)
        + (node.hasCopy && model.rules.mayDeleteCopy(node, recorded) ? 1 : 0);
  }

  /// A pending split is cancelled first, because the shard changes no member while it is open.
  private void repair(ShardModelState state, ShardNode dead, Sink<ShardModelState, ShardStep> out) {
    ShardIntent intent = state.intent.value();
    List<ShardMember> members = repaired(intent, dead);
    if (members == null || (intent.split() != null && intent.split().isCancelled())) {
      return;
    }
    Ref<ShardIntent> next =
        intent.split() == null ? changed(state, members, intent.range(), null) : cancelled(state);
    commit(state.next(), next, ShardStep.REPAIR, out);
  }

  /// Another node replaces the dead one; without one, a voter takes over its copy. Null if neither
  /// is possible or needed.
  private @Nullable List<ShardMember> repaired(ShardIntent intent, ShardNode dead) {
    boolean hasCopy = intent.copies().contains(dead.id);
    List<ShardMember> members = new ArrayList<>(intent.members());
    members.remove(Members.member(dead.index, hasCopy));
    for (int spare = 0; spare < model.scenario.nodes(); spare++) {
      if (!intent.wants(ShardNode.idOf(spare))) {
        members.add(Members.member(spare, hasCopy));
        return members;
      }
    }
    for (int voter = 0; hasCopy && voter < model.scenario.nodes(); voter++) {
      if (members.remove(Members.member(voter, false))) {
        members.add(Members.member(voter, true));
        members.add(Members.member(dead.index, false));
        return members;
      }
    }
    return null;
  }

  private Ref<ShardIntent> cancelled(ShardModelState state) {
    ShardIntent intent = state.intent.value();
    PendingSplit split = new PendingSplit(intent.split().child(), intent.split().range(), true);
    return changed(state, intent.members(), intent.range(), split);
  }

  private Ref<ShardIntent> changed(
      ShardModelState state,
      List<ShardMember> members,
      SlotRange range,
      @Nullable PendingSplit split) {
    long version = state.intent.value().mapVersion() + 1;
    return intents.get(
        () -> model.intents.of(new ShardIntent(version, members, range, null, split)),
        version,
        members,
        range,
        split == null ? "" : split);
  }

  private void commit(
      ShardModelState next,
      Ref<ShardIntent> intent,
      ShardStep step,
      Sink<ShardModelState, ShardStep> out) {
    if (model.mayFail(next, ShardStep.MISS_MAP)) {
      for (ShardNode node : next.parent().nodes) {
        boolean mayBePrimary = node.hasCopy || intent.value().copies().contains(node.id);
        if (mayBePrimary && !node.isDown && node.intent == next.intent) {
          out.add(spread(next.nextWithFault(), intent, node.index), ShardStep.MISS_MAP, node.index);
        }
      }
    }
    out.add(spread(next, intent, Actor.NOBODY), step, Actor.NOBODY);
  }

  private static ShardModelState spread(
      ShardModelState next, Ref<ShardIntent> intent, int missing) {
    for (ShardNode node : next.parent().nodes) {
      if (node.intent == next.intent && node.index != missing) {
        setIntent(next, node.index, intent);
      }
    }
    next.intent = intent;
    return next;
  }

  private static void setIntent(ShardModelState next, int index, Ref<ShardIntent> intent) {
    for (ShardGroup group : next.groups) {
      group.nodes[index].intent = intent;
    }
  }
}

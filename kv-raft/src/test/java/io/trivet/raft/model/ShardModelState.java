package io.trivet.raft.model;

import static io.trivet.raft.model.ModelNode.mix;

import io.trivet.raft.Roster;
import io.trivet.raft.RosterEntry;
import io.trivet.raft.ShardIntent;
import io.trivet.raft.ShardState;
import io.trivet.raft.model.Interner.Ref;
import java.util.List;

/// One state of [ShardModel]: the shard, its child if the scenario splits it, Raft's membership and
/// the map.
final class ShardModelState {
  static final int PARENT = 0;
  static final int CHILD = 1;

  final ShardGroup[] groups;

  /// The parent's committed Raft voters, one bit per node.
  int voters;

  /// Those of the membership change in flight; the same if there is none.
  int nextVoters;

  Ref<ShardIntent> intent;

  /// The newest settled roster that the map has recorded.
  Ref<Roster> recorded;

  // How much of the scenario is used up.
  int changes;
  int writes;
  int faults;
  boolean hasLostData;

  /// What the step that led here has violated, one bit per [Property].
  private int violated;

  ShardModelState(ShardGroup[] groups, Ref<ShardIntent> intent, Ref<Roster> recorded) {
    this.groups = groups;
    this.intent = intent;
    this.recorded = recorded;
  }

  /// The start of the next step.
  ShardModelState next() {
    ShardGroup[] copies = new ShardGroup[groups.length];
    for (int i = 0; i < groups.length; i++) {
      copies[i] = groups[i].copy();
    }
    ShardModelState copy = new ShardModelState(copies, intent, recorded);
    copy.voters = voters;
    copy.nextVoters = nextVoters;
    copy.changes = changes;
    copy.writes = writes;
    copy.faults = faults;
    copy.hasLostData = hasLostData;
    return copy;
  }

  /// The same with one more fault counted.
  ShardModelState nextWithFault() {
    ShardModelState copy = next();
    copy.faults++;
    return copy;
  }

  ShardGroup parent() {
    return groups[PARENT];
  }

  ShardGroup child() {
    return groups[CHILD];
  }

  boolean hasChild() {
    return groups.length > CHILD;
  }

  ShardNode node(Actor actor) {
    return groups[actor.group()].nodes[actor.index()];
  }

  /// The parent's newest members and slots.
  ShardState shard() {
    return parent().newest().shard();
  }

  /// The voters of the parent's newest roster, one bit per node.
  int rosterVoters() {
    int bits = 0;
    for (RosterEntry entry : shard().roster().entries()) {
      bits |= entry.hasVote() ? 1 << ShardNode.indexOf(entry.node()) : 0;
    }
    return bits;
  }

  /// Records a violation that only shows in a step, not in the state after it.
  void require(boolean holds, Property property) {
    violated |= holds ? 0 : 1 << property.ordinal();
  }

  boolean hasViolated(Property property) {
    return (violated & (1 << property.ordinal())) != 0;
  }

  long fingerprint() {
    long hash = mix(17, intent.id() | ((long) recorded.id() << 32));
    hash = mix(hash, voters | (nextVoters << 8) | ((long) violated << 32));
    hash = mix(hash, changes | (writes << 4) | (faults << 8) | (hasLostData ? 1 << 12 : 0));
    for (ShardGroup group : groups) {
      hash = group.fingerprint(hash);
    }
    return hash == 0 ? 1 : hash;
  }

  @Override
  public String toString() {
    ShardIntent wanted = intent.value();
    List<String> entries =
        shard().roster().entries().stream()
            .map(entry -> Members.letter(entry.member()) + (entry.hasVote() ? "" : "?"))
            .toList();
    return "map %d %s%s, roster %s %s, Raft %s%s: %s%s"
        .formatted(
            wanted.mapVersion(),
            Members.text(wanted.members()),
            wanted.split() == null ? "" : wanted.split().isCancelled() ? " cancelled" : " split",
            String.join("", entries),
            shard().range(),
            Members.nodes(voters),
            nextVoters == voters ? "" : " to " + Members.nodes(nextVoters),
            parent(),
            hasChild() ? "; child " + child() : "");
  }
}

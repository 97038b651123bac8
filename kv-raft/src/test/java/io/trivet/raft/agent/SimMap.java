package io.trivet.raft.agent;

import io.trivet.raft.NodeAddress;
import io.trivet.raft.Roster;
import io.trivet.raft.ShardIntent;
import io.trivet.raft.ShardIntent.PendingSplit;
import io.trivet.raft.ShardMember;
import io.trivet.raft.ShardState;
import io.trivet.raft.SlotRange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The cluster map's part for one shard, with an operator who changes plans at any moment.
final class SimMap {
  private final SimGroup group;
  private final SimWorld world;
  private final List<ShardIntent> intents = new ArrayList<>();
  private @Nullable RosterStatus reported;
  private @Nullable Roster settled;

  SimMap(SimGroup group, List<ShardMember> members, SlotRange range) {
    this.group = group;
    this.world = group.world;
    intents.add(new ShardIntent(1, members, range, null, null));
  }

  static ShardMember member(SimNode node, boolean hasCopy) {
    return new ShardMember(node.id, new NodeAddress(node.id.text(), 7000), hasCopy);
  }

  /// Those nodes as members, with copies on the first ones.
  static List<ShardMember> members(List<SimNode> nodes, int copies) {
    return nodes.stream().map(node -> member(node, nodes.indexOf(node) < copies)).toList();
  }

  ShardIntent intent() {
    return intents.getLast();
  }

  /// The intent, or one of the two before it.
  ShardIntent stale() {
    return intents.get(Math.max(0, intents.size() - 1 - world.random.nextInt(3)));
  }

  /// What the newest report says; null before the first.
  @Nullable ShardState shard() {
    return reported == null ? null : reported.shard();
  }

  /// The newest roster that was reported as settled; null before the first.
  @Nullable Roster settled() {
    return settled;
  }

  void report(RosterStatus status) {
    if (reported == null || status.configVersion() >= reported.configVersion()) {
      reported = status;
      settled = status.isSettled() ? status.shard().roster() : settled;
    }
  }

  /// Replaces a member, changes who has a copy, goes back to earlier members, or wants all anew.
  void changeMembers() {
    List<SimNode> nodes = new ArrayList<>();
    intent().members().forEach(member -> nodes.add(group.node(member.node())));
    int copies = world.random.nextInt(group.policy.minInSync(), Roster.VOTES + 1);
    switch (world.random.nextInt(6)) {
      case 0, 1 -> replace(nodes.get(world.random.nextInt(nodes.size())));
      case 2 -> want(members(shuffled(nodes), copies));
      case 3, 4 -> cancel();
      default -> want(members(shuffled(group.nodes).subList(0, Roster.VOTES), copies));
    }
  }

  /// Wants the members of the intent before the last one again.
  void cancel() {
    want(intents.get(Math.max(0, intents.size() - 2)).members());
  }

  /// Moves that node's member, if it has one, to a node that lives.
  void replace(SimNode leaving) {
    SimNode target =
        shuffled(group.nodes).stream()
            .filter(node -> !node.isDead && !intent().wants(node.id))
            .findFirst()
            .orElseThrow();
    want(
        intent().members().stream()
            .map(old -> old.node().equals(leaving.id) ? member(target, old.hasCopy()) : old)
            .toList());
  }

  void want(List<ShardMember> members) {
    add(members, intent().range(), intent().split());
  }

  /// Plans a child with the upper half of the slots.
  void planSplit(int child) {
    SlotRange range = intent().range();
    SlotRange upper = new SlotRange(range.first() + range.count() / 2, range.last());
    add(intent().members(), range, new PendingSplit(child, upper, false));
  }

  void cancelSplit() {
    PendingSplit split = intent().split();
    add(intent().members(), intent().range(), new PendingSplit(split.child(), split.range(), true));
  }

  /// Activates or removes the pending child.
  ///
  /// @param range the parent's from now on
  void closeSplit(SlotRange range) {
    add(intent().members(), range, null);
  }

  private void add(List<ShardMember> members, SlotRange range, @Nullable PendingSplit split) {
    intents.add(new ShardIntent(intent().mapVersion() + 1, members, range, null, split));
  }

  private List<SimNode> shuffled(List<SimNode> nodes) {
    List<SimNode> shuffled = new ArrayList<>(nodes);
    Collections.shuffle(shuffled, world.random);
    return shuffled;
  }
}

package io.trivet.raft.map;

import io.trivet.raft.NodeId;
import io.trivet.raft.Roster;
import io.trivet.raft.RosterEntry;
import io.trivet.raft.ShardState;
import io.trivet.raft.SlotRange;
import io.trivet.raft.SplitRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Puts the splits that a recovery of the map has lost back into it (ADR 0074).
///
/// A shard that reports fewer slots than the map gives it has split. Its child is listed as pending
/// again, so that its members run, and is activated by its own report as any other child.
final class LostSplits {

  private record Child(int number, SlotRange range, Roster members) {}

  private LostSplits() {}

  /// Adds at most one child to each shard; the next step finds the one below it.
  static void restore(MapEdit edit, Observations seen) {
    for (MapShard parent : edit.shards()) {
      ShardStatus status = seen.shard(parent.number());
      if (status == null
          || parent.state() != MapShard.State.ACTIVE
          || edit.childOf(parent.number()) != null
          || status.state().range().last() >= parent.range().last()) {
        continue;
      }
      SlotRange lost = new SlotRange(status.state().range().last() + 1, parent.range().last());
      Child child = reportingChild(edit, seen, lost);
      child = child == null ? namedChild(edit, parent.number(), status.state(), lost) : child;
      if (child != null && child.number() > parent.number() && !edit.hasShard(child.number())) {
        add(edit, seen, parent, child);
      }
    }
  }

  /// A shard that the map lacks, and that reports the highest of the lost slots.
  private static @Nullable Child reportingChild(MapEdit edit, Observations seen, SlotRange lost) {
    for (int number : new TreeSet<>(seen.shards().keySet())) {
      ShardStatus status = edit.hasShard(number) ? null : seen.shard(number);
      if (status != null
          && lost.contains(status.state().range())
          && status.state().range().last() == lost.last()) {
        return new Child(number, status.state().range(), status.roster());
      }
    }
    return null;
  }

  /// The parent's newest child, if it is certain that no other one has some of the lost slots.
  private static @Nullable Child namedChild(
      MapEdit edit, int number, ShardState parent, SlotRange lost) {
    SplitRecord split = parent.split();
    boolean isOnly =
        IntStream.range(number + 1, parent.lastChild()).allMatch(edit::hasShard)
            || (split != null && split.range().equals(lost));
    return isOnly ? new Child(parent.lastChild(), lost, parent.roster()) : null;
  }

  /// Does nothing while the child moves, or if the map cannot place its members.
  private static void add(MapEdit edit, Observations seen, MapShard parent, Child child) {
    NodeLoads loads = new NodeLoads(edit, seen);
    List<MapMember> placement = new ArrayList<>();
    for (RosterEntry entry : child.members().entries()) {
      NodeId node = entry.node();
      int offset = edit.hasNode(node) ? loads.freeOffset(node, child.number()) : 0;
      if (offset == 0
          || placement.size() == MapShard.MEMBERS
          || !placement.stream()
              .allMatch(it -> edit.node(it.node()).isApartFrom(edit.node(node)))) {
        return;
      }
      MemberRole role = entry.hasCopy() ? MemberRole.COPY : MemberRole.VOTER;
      placement.add(new MapMember(node, offset, role, role));
    }
    edit.intend(parent);
    edit.intend(
        new MapShard(
            child.number(),
            "",
            List.of(child.range()),
            MapShard.State.PENDING,
            parent.number(),
            placement,
            child.members().copies().getFirst(),
            MapShard.Versions.FIRST));
  }
}

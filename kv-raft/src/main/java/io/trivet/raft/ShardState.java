package io.trivet.raft;

import org.jspecify.annotations.Nullable;

/// The part of a configuration that only a cluster's shard has. Immutable.
///
/// @param range the slots that the shard owns; members serve by it, never by the map's (E9)
/// @param split the split whose child the map has not activated yet; null if there is none
/// @param lastChild the highest shard number that was split off or aborted, or 0. No split creates
///   it or a lower one any more
public record ShardState(
    Roster roster, SlotRange range, @Nullable SplitRecord split, int lastChild) {

  public ShardState {
    if (lastChild < 0
        || (split != null
            && (split.child() != lastChild || split.range().first() != range.last() + 1))) {
      throw new IllegalArgumentException("slots " + range + " with " + split);
    }
  }

  /// The state of a shard that has never split.
  public static ShardState of(Roster roster, SlotRange range) {
    return new ShardState(roster, range, null, 0);
  }

  /// This state with other members.
  public ShardState withRoster(Roster other) {
    return new ShardState(other, range, split, lastChild);
  }

  /// This state after the child has taken the upper part of the range.
  public ShardState withSplit(SplitRecord record) {
    SlotRange lower = new SlotRange(range.first(), record.range().first() - 1);
    return new ShardState(roster, lower, record, record.child());
  }

  /// This state after the split to that child was published or aborted.
  public ShardState withSplitClosed(int child) {
    return new ShardState(roster, range, null, child);
  }

  /// Whether a child can take these slots: they are the upper part of the range, and not all of it.
  public boolean canSplitOff(SlotRange upper) {
    return upper.first() > range.first() && upper.last() == range.last();
  }
}

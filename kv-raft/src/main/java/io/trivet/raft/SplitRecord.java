package io.trivet.raft;

/// A committed split, which the parent keeps until the cluster map has activated the child (E10).
///
/// @param child the new shard's number
/// @param range the slots that the child owns
/// @param parentEpoch the epoch that the split released; the child begins with the next one
/// @param end of the parent's WAL at the split; every clone has fsynced through it
/// @param policy the parent's at the split, with which the child begins
/// @param clones one on each of the parent's copies, with its own storage id
public record SplitRecord(
    int child,
    SlotRange range,
    int parentEpoch,
    LogPosition end,
    CommitPolicy policy,
    InSyncSet clones) {

  public SplitRecord {
    if (child < 1
        || parentEpoch < 1
        || parentEpoch == Integer.MAX_VALUE
        || end.epoch() > parentEpoch
        || clones.size() == 0) {
      throw new IllegalArgumentException(
          "split of shard " + child + " in epoch " + parentEpoch + " at " + end + " to " + clones);
    }
  }

  /// Whether this is one of the clones. They are fsynced, so a reboot does not matter.
  public boolean names(Member clone) {
    Member entry = clones.find(clone.node());
    return entry != null && entry.incarnation().storageId().equals(clone.incarnation().storageId());
  }
}

package io.trivet.raft;

/// What an in-sync member that is not eligible for promotion has on its disk. The member commits it
/// to the configuration, so that the group can resume from the most complete copy (ADR 0041).
///
/// @param end of its log, all of which is synced
/// @param isWhole false for an unfinished full resync, which cannot serve (I14)
/// @param isVolatile whether the member runs with `persistence none`, so that a restart explains
///   why it lacks what it had synced (ADR 0080)
public record CopyReport(NodeId node, LogPosition end, boolean isWhole, boolean isVolatile) {

  /// Of a member that keeps its data on disk.
  public CopyReport(NodeId node, LogPosition end, boolean isWhole) {
    this(node, end, isWhole, false);
  }

  @Override
  public String toString() {
    return node + "=" + (isWhole ? end : "unfinished-resync");
  }
}

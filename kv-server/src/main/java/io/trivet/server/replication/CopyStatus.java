package io.trivet.server.replication;

import org.jspecify.annotations.Nullable;

/// What a standby reports about its copy besides its acknowledgements, from peer version 3 on.
///
/// @param copyVersion the version of the configuration that gave the node this copy; 0 for a
///   founder
/// @param firstSequence where its WAL begins
/// @param isWhole false until the WAL has been applied past the end of an installed image (I14)
/// @param isLeaving whether it asks to be removed from the in-sync set
/// @param cloneStatus null unless the node has a clone of this copy for a split
public record CopyStatus(
    long copyVersion,
    long firstSequence,
    boolean isWhole,
    boolean isLeaving,
    @Nullable CloneStatus cloneStatus) {
  /// Stands for a standby that reports none.
  public static final CopyStatus UNREPORTED = new CopyStatus(0, 0, true, false, null);
}

package io.trivet.server.replication;

import java.util.UUID;

/// What a primary asks of a clone of its own epoch (ADR 0072). A request may be lost or repeated.
///
/// @param storageId of the clone; any other clone ignores the request
/// @param sequence for [Kind#SYNC]; else 0
public record CloneRequest(UUID storageId, Kind kind, long sequence) {
  /// What is asked.
  public enum Kind {
    /// Take the frames through the sequence, which is committed, fsync them, and take no more.
    SYNC,
    /// No split was proposed: follow the WAL again.
    RESUME,
    /// No split has named this closed clone, and none will: it may be deleted.
    DISCARD
  }

  /// A request for the clone that has reported this status.
  public static CloneRequest to(CloneStatus clone, Kind kind, long sequence) {
    return new CloneRequest(clone.incarnation().storageId(), kind, sequence);
  }
}

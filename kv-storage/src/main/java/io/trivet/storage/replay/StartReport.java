package io.trivet.storage.replay;

import io.trivet.storage.log.RecoveryReport;

/// What a start found and did.
///
/// @param isFresh the directory was empty
/// @param redoSequence where the replay of the log began
/// @param provisionalSequence the checkpoint may not be read until this is committed (ADR 0127)
/// @param keys that exist after it, in all databases
/// @param replayedBytes of frames' payload
/// @param loadedKeys read from the store for the replay
/// @param storeMs to open the store and read the counts
/// @param replayMs to read and apply the log
/// @param log what the log says of itself
public record StartReport(
    boolean isFresh,
    long redoSequence,
    long provisionalSequence,
    long keys,
    long replayedBytes,
    long loadedKeys,
    long storeMs,
    long replayMs,
    RecoveryReport log) {

  /// Up to where the checkpoint proves that the WAL is committed.
  public long committedSequence() {
    return redoSequence > provisionalSequence ? redoSequence : 0;
  }
}

package io.trivet.server.replication;

/// How far a full resync is.
///
/// @param isQueued whether it waits for another transfer of this node
/// @param doneBytes of the image, including those of earlier connections
/// @param totalBytes of the image; 0 until that is known
/// @param bytesPerSecond over the last few seconds
public record TransferProgress(
    boolean isQueued, long doneBytes, long totalBytes, long bytesPerSecond) {
  /// The time that the rest takes at the recent rate; -1 if nothing moves.
  public long secondsLeft() {
    return bytesPerSecond == 0 ? -1 : Math.ceilDiv(totalBytes - doneBytes, bytesPerSecond);
  }
}

package io.trivet.storage.tier;

/// The settings that may change while a node runs.
///
/// @param localBytes for the checkpoints of all copies; 0 brings all values back
/// @param bytesPerSecond of each copy's transfers; 0 for no limit
public record TierOptions(
    long localBytes, long idleMs, long timeoutMs, long deleteDelayMs, long bytesPerSecond) {
  private static final int ROUNDS_PER_DELAY = 24;

  /// Between two rounds of garbage collection.
  long roundMs() {
    return deleteDelayMs / ROUNDS_PER_DELAY;
  }
}

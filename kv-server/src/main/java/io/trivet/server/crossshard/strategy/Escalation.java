package io.trivet.server.crossshard.strategy;

import io.trivet.server.command.Call;
import io.trivet.server.command.ChunkedHandler;

/// Switches a request to the plans for large data, once it has turned out to need them. Small
/// requests thus need no round to learn their size.
///
/// Threads: the shard's. One per request.
final class Escalation {
  private static final int MAX_PATTERN_KEYS = 1_024;

  private boolean canUseChunks;
  private boolean usesChunks;
  private long patternKeys;

  /// Whether a call that is being planned is to run in chunks (ADR 0115).
  boolean usesChunks(Call call) {
    boolean isSupported = ChunkedHandler.isDeclaredBy(call.spec());
    canUseChunks |= isSupported;
    return isSupported && usesChunks;
  }

  /// For a request that has been refused as too large. Returns false if that changes no plan so
  /// far.
  boolean switchToChunks() {
    boolean changes = canUseChunks && !usesChunks;
    usesChunks |= changes;
    return changes;
  }

  /// A new attempt reads the same keys again.
  void beginAttempt() {
    patternKeys = 0;
  }

  /// Counts keys that a SORT is about to read. Returns false if the request has too many to reserve
  /// them one by one.
  boolean addPatternKeys(int count) {
    patternKeys += count;
    return patternKeys <= MAX_PATTERN_KEYS;
  }
}

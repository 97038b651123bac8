package io.trivet.server.crossshard.strategy;

import io.trivet.server.command.Call;
import io.trivet.server.command.ChunkedHandler;
import io.trivet.server.crossshard.protocol.Outcome;
import io.trivet.server.reply.ErrorText;
import java.util.Set;

/// Switches a request to the plans for large data, once it has turned out to need them. Small
/// requests thus need no round to learn their size.
///
/// Threads: the shard's. One per request.
final class Escalation {
  private static final int MAX_PATTERN_KEYS = 1_024;

  /// A command keeps some pages of each source in memory, so many sources can fill it.
  private static final Set<String> MEMORY_ERRORS =
      Set.of(ErrorText.OVER_MEMORY_LIMIT.text(), ErrorText.TOO_MANY_PAGES.text());

  private boolean canUseChunks;
  private boolean usesChunks;
  private boolean usesBatches;
  private long patternKeys;

  /// Whether a call that is being planned is to run in chunks (ADR 0115).
  boolean usesChunks(Call call) {
    boolean isSupported = ChunkedHandler.isDeclaredBy(call.spec());
    canUseChunks |= isSupported;
    return isSupported && usesChunks;
  }

  /// Whether the size of a request's values can be the reason for this refusal.
  static boolean isForSize(Outcome refusal) {
    return refusal instanceof Outcome.TooLarge
        || (refusal instanceof Outcome.Rejected(String error) && MEMORY_ERRORS.contains(error));
  }

  /// For a request that has been refused [for its size][#isForSize]. Returns false if that changes
  /// no plan so far.
  boolean switchToChunks() {
    boolean changes = canUseChunks && !usesChunks;
    usesChunks |= changes;
    return changes;
  }

  /// Whether even a single shard reads the keys of SORT's patterns in batches.
  boolean usesBatches() {
    return usesBatches;
  }

  /// Returns true if this refusal asks for batches, and the request has not used them so far. A
  /// result of batches is stored in chunks.
  boolean switchToBatches(Outcome refusal) {
    boolean changes =
        !usesBatches
            && refusal instanceof Outcome.Rejected(String error)
            && error.equals(ErrorText.TOO_MANY_COLD_KEYS.text());
    usesBatches |= changes;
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

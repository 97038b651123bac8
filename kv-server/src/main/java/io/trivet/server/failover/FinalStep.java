package io.trivet.server.failover;

import io.trivet.raft.agent.HandOver;
import java.util.function.Consumer;

/// What a primary ends its epoch with, in the place of a planned failover's release. A split is
/// one.
///
/// Threads: the group's; nothing may block.
interface FinalStep {
  /// Whether all transactions across shards must have ended before the step.
  default boolean waitsForTransactions() {
    return true;
  }

  /// Whether the step can be taken at this end of the WAL. Asked about every millisecond while
  /// commands are held, and while the in-sync copies fsync; the end may still grow between calls.
  boolean isReady(long endSequence);

  /// Takes the step. All commands are answered, [#isReady] has agreed, and every in-sync copy has
  /// fsynced its WAL through `endSequence`.
  ///
  /// @param done to be told once; after [HandOver#REFUSED] the step is tried again until the
  ///   timeout
  void take(long endSequence, Consumer<HandOver> done);

  /// The step will not be taken. If this node is still the primary, it serves again.
  void abandoned(String reason);
}

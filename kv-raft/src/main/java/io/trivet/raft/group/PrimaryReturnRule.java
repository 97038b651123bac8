package io.trivet.raft.group;

import io.trivet.raft.GroupConfig;
import io.trivet.raft.NodeId;
import io.trivet.raft.ShardIntent;
import io.trivet.raft.ShardState;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Which primary a node hands back to its shard's preferred copy.
///
/// A planned failover pauses writes, so a node starts one at a time, only to a copy that has stayed
/// in sync for a minute, and with a growing delay after each attempt that did not last. A rebalance
/// does not wait for that minute, and retries sooner.
public final class PrimaryReturnRule {
  private static final long IN_SYNC_MS = 60_000;
  private static final long FIRST_BACKOFF_MS = 60_000;
  private static final long FIRST_REQUESTED_BACKOFF_MS = 2_000;
  private static final int MAX_DOUBLINGS = 6;

  /// A shard whose primary serves on this node.
  ///
  /// @param inSyncMs for how long the preferred copy has been in sync without interruption
  /// @param attempts to return this primary since the preferred copy last kept the role; if the
  ///   return is requested, only those of that operation
  /// @param sinceAttemptMs the time since the last attempt
  /// @param isSuspended whether the preferred node does not ask for the primary (ADR 0063)
  /// @param isRequested whether a running operation waits for this return
  public record Candidate(
      int shard,
      GroupConfig config,
      ShardIntent intent,
      long inSyncMs,
      int attempts,
      long sinceAttemptMs,
      boolean isSuspended,
      boolean isRequested) {}

  private PrimaryReturnRule() {}

  /// The shard to hand over to its [ShardIntent#preferredPrimary] now; null if there is none.
  ///
  /// @param isHandingOver whether this node is in a planned failover of any shard
  public static @Nullable Candidate choose(List<Candidate> led, boolean isHandingOver) {
    return isHandingOver
        ? null
        : led.stream()
            .filter(candidate -> canReturn(candidate.config(), candidate.intent()))
            .filter(PrimaryReturnRule::isDue)
            .min(Comparator.comparingInt(Candidate::attempts).thenComparingInt(Candidate::shard))
            .orElse(null);
  }

  /// A failover would delay a move, and restart the cloning of a split or the full resync of any
  /// copy that is not in sync.
  private static boolean canReturn(GroupConfig config, ShardIntent intent) {
    NodeId preferred = intent.preferredPrimary();
    ShardState shard = config.shard();
    return preferred != null
        && shard != null
        && !config.isReleased()
        && !config.isPrimary(preferred)
        && config.inSync().nodes().containsAll(intent.copies())
        && intent.copies().contains(preferred)
        && intent.mapVersion() == shard.roster().mapVersion()
        && shard.roster().newcomer() == null
        && shard.split() == null
        && intent.split() == null;
  }

  private static boolean isDue(Candidate candidate) {
    int attempts = candidate.attempts();
    long firstMs = candidate.isRequested() ? FIRST_REQUESTED_BACKOFF_MS : FIRST_BACKOFF_MS;
    long backoffMs = attempts == 0 ? 0 : firstMs << Math.min(attempts - 1, MAX_DOUBLINGS);
    return (candidate.isRequested() || candidate.inSyncMs() >= IN_SYNC_MS)
        && candidate.sinceAttemptMs() >= backoffMs
        && !candidate.isSuspended();
  }
}

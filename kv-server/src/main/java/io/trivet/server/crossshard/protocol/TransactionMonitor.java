package io.trivet.server.crossshard.protocol;

import io.trivet.storage.value.Bytes;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/// The figures of all primaries of a node, for INFO and the metrics. Its counters outlast epochs.
///
/// Threads: any.
public final class TransactionMonitor {

  /// The kinds of [Outcome]. Persistent: never rename, they are labels of a metric.
  public enum Result {
    COMPLETED,
    WATCH_FAILED,
    CANCELLED,
    REROUTED,
    IN_DOUBT,
    SHARD_DOWN,
    TOO_LARGE,
    TIMED_OUT,
    REJECTED;

    /// As INFO and the metrics show it.
    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }

    private static Result of(Outcome outcome) {
      return switch (outcome) {
        case Outcome.Completed _ -> COMPLETED;
        case Outcome.WatchFailed _ -> WATCH_FAILED;
        case Outcome.Cancelled _ -> CANCELLED;
        case Outcome.NotPrimary _ -> REROUTED;
        case Outcome.InDoubt _ -> IN_DOUBT;
        case Outcome.ShardDown _ -> SHARD_DOWN;
        case Outcome.TooLarge _ -> TOO_LARGE;
        case Outcome.TimedOut _ -> TIMED_OUT;
        case Outcome.Rejected _, Outcome.HeapShort _ -> REJECTED;
      };
    }
  }

  private final Map<Result, Long> results = new ConcurrentHashMap<>();
  private final AtomicLong conflicts = new AtomicLong();
  private final AtomicLong fallbacks = new AtomicLong();
  private final AtomicLong batched = new AtomicLong();
  private final AtomicLong validatedReads = new AtomicLong();
  private final KeyPrefixes prefixes = new KeyPrefixes();
  private final Map<ShardTransactions, TransactionStats> reports = new ConcurrentHashMap<>();

  /// The requests whose home was on this node, and that have ended in this way.
  public long ended(Result result) {
    return results.getOrDefault(result, 0L);
  }

  /// The attempts that were retried because of a conflict.
  public long conflicts() {
    return conflicts.get();
  }

  /// The requests that reserved all shards after repeated conflicts.
  public long fallbacks() {
    return fallbacks.get();
  }

  /// The completed requests that shared a transaction with those of other clients.
  public long batched() {
    return batched.get();
  }

  /// The completed requests that needed no reservations.
  public long validatedReads() {
    return validatedReads.get();
  }

  /// Counts such a request.
  public void countValidatedRead(List<Bytes> keys, long nowMs) {
    results.merge(Result.COMPLETED, 1L, Long::sum);
    validatedReads.incrementAndGet();
    prefixes.add(keys, 1, nowMs);
  }

  /// Of the completed requests whose keys were in several shards.
  public KeyPrefixes prefixes() {
    return prefixes;
  }

  /// The sum over the primaries, each as of its last tick.
  public TransactionStats stats() {
    return reports.values().stream().reduce(TransactionStats.IDLE, TransactionStats::plus);
  }

  void countEnd(Outcome outcome, long requests) {
    results.merge(Result.of(outcome), requests, Long::sum);
    if (requests > 1 && outcome instanceof Outcome.Completed) {
      batched.addAndGet(requests);
    }
  }

  void countConflict(boolean fallsBack) {
    conflicts.incrementAndGet();
    fallbacks.addAndGet(fallsBack ? 1 : 0);
  }

  void report(ShardTransactions primary, TransactionStats stats) {
    reports.put(primary, stats);
  }

  void remove(ShardTransactions primary) {
    reports.remove(primary);
  }
}

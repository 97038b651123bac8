package io.trivet.server.crossshard.protocol;

/// Why an attempt cannot continue. A refusal that is also an [Outcome] ends the request; after any
/// other, home makes a new attempt.
public sealed interface Refusal
    permits Refusal.Conflict,
        Refusal.Unavailable,
        Outcome.WatchFailed,
        Outcome.ShardDown,
        Outcome.TooLarge,
        Outcome.TimedOut,
        Outcome.HeapShort,
        Outcome.Rejected {

  /// A claim that may not wait conflicts with another attempt.
  record Conflict() implements Refusal {}

  /// A shard is unreachable, has lost the attempt's state, is draining, or owns other slots.
  record Unavailable(int shard) implements Refusal {}
}

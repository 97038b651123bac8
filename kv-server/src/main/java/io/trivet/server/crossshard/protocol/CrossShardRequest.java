package io.trivet.server.crossshard.protocol;

import java.util.Collection;
import java.util.List;
import java.util.function.Supplier;

/// A command, EXEC or script that may use several shards, as its home sees it.
///
/// Threads: called on the shard's thread, which it must not block.
public interface CrossShardRequest {

  /// The keys that are known in advance. Every attempt reserves them with its first steps.
  List<Claim> claims();

  /// The watched keys. Every attempt reserves and checks them with its first steps.
  List<Watch> watches();

  /// Counts what it holds at home. The request releases it when it has no more use for its reply.
  RequestMemory.Lease resultMemory();

  /// Starts an attempt from the beginning. Nothing that it computes may be visible outside the
  /// request before [Outcome.Completed].
  void execute(Execution execution);

  /// The current attempt will not complete, and its [Execution] ignores further calls. Either
  /// [#execute] or [#ended] follows.
  void abandoned();

  /// Whether the next attempt may avoid a refusal that would otherwise end the request. Asked
  /// before [#abandoned]; true only a bounded number of times.
  default boolean retriesAfter(Outcome refusal) {
    return false;
  }

  /// Whether it is retried while a shard is unavailable. Otherwise it is cancelled at once.
  default boolean waitsForShards() {
    return true;
  }

  /// Whether nobody waits for its reply. It is then cancelled if it has to wait for long.
  default boolean hasClientLeft() {
    return false;
  }

  /// Whether it sets the placement rules, and so must run even if the shards disagree on them.
  default boolean changesRules() {
    return false;
  }

  /// Home is about to append the frame with which the current attempt commits.
  default void deciding() {}

  /// That frame ends at `sequence`. The request has taken effect if and only if it commits (T6).
  default void decided(long sequence) {}

  /// For the statistics: how many clients' requests end with this one.
  default int requestCount() {
    return 1;
  }

  /// For the key prefixes: the same, but a pipeline counts each of its requests.
  default int partCount() {
    return requestCount();
  }

  /// The claims of one of those parts.
  default Collection<Claim> claimsOf(int part, Supplier<Collection<Claim>> all) {
    return all.get();
  }

  /// The last call, made exactly once.
  void ended(Outcome outcome);

  /// Between two attempts, it waits for memory or a long attempt. It must keep nothing that other
  /// requests need.
  default void awaitsRetry() {}

  /// Whether it joins several clients' requests, which run alone if it is refused.
  default boolean hasSeveralMembers() {
    return false;
  }
}

package io.trivet.server.crossshard.protocol;

import io.trivet.storage.value.Bytes;
import java.util.Map;
import java.util.function.Consumer;

/// One attempt, as its [CrossShardRequest] drives it: any number of rounds of steps, one round at a
/// time, and then [#commit] or [#rollBack].
///
/// Results can be mutually inconsistent if a shard has failed over. Such an attempt never
/// completes.
///
/// Threads: the shard's. A script on another thread posts its calls there.
public interface Execution {

  AttemptId id();

  /// The shards to which this attempt must send its keys.
  ShardRanges ranges();

  /// Executes one round.
  ///
  /// @param steps by shard
  /// @param results gets each step's result by shard, unless the attempt is abandoned
  void run(Map<Integer, Step> steps, Consumer<Map<Integer, Bytes>> results);

  /// Like [#run], for a round that no other follows. Writers can then prepare without a further
  /// message, so MSET needs only one.
  void runLast(Map<Integer, Step> steps, Consumer<Map<Integer, Bytes>> results);

  /// Like [#run], for one of the many rounds that move a large value (ADR 0115). Its results must
  /// be small and must not be kept. It waits for no turn, and its time does not count toward the
  /// attempt's limit.
  void runChunk(Map<Integer, Step> steps, Consumer<Map<Integer, Bytes>> results);

  /// Charges what the request keeps of its results until the attempt ends, or releases that if the
  /// bytes are negative. Encoded steps and results are charged automatically, during their round.
  ///
  /// @return false if the attempt is abandoned instead
  boolean hold(long bytes);

  /// Applies the writes of all steps.
  void commit();

  /// Discards the writes of all steps. The reads are still confirmed, because an error reply may
  /// depend on them (I21).
  void rollBack();

  /// Abandons this attempt, and starts the request's next.
  void restart();

  /// The same after a wait, because other requests hold the memory that this one needs.
  void restartWithMemory();
}

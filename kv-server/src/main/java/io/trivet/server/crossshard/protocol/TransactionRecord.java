package io.trivet.server.crossshard.protocol;

import io.trivet.storage.value.Bytes;
import java.util.List;

/// The state of an attempt that survives a failover. A shard has at most one of each kind per
/// attempt.
public sealed interface TransactionRecord {

  /// The attempt, which is also the record's key.
  AttemptId attempt();

  /// A writer's promise to apply its draft if home decides so (T7). Home stores its own draft in
  /// this form only together with a [Progress].
  ///
  /// @param preparedAtMs by the wall clock; only for monitoring
  /// @param claims all of the attempt's reservations on this shard, including shared ones (T5)
  /// @param draft from [LocalBranch#draft]
  record Prepare(AttemptId attempt, long preparedAtMs, List<Claim> claims, Bytes draft)
      implements TransactionRecord {}

  /// Home's decision to commit (T6). An abort has no record.
  ///
  /// @param writers the other shards that have prepared
  record Decision(AttemptId attempt, List<Integer> writers) implements TransactionRecord {}

  /// The draft of the attempt's [Prepare] is committed and partly applied (T14). From peer version
  /// 4 on.
  ///
  /// @param position see [LocalBranch#resumeAt]
  record Progress(AttemptId attempt, long position) implements TransactionRecord {}
}

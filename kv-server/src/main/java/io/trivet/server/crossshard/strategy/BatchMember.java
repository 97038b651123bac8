package io.trivet.server.crossshard.strategy;

import io.trivet.server.command.Call;
import io.trivet.server.crossshard.protocol.CrossShardRequest;
import io.trivet.server.crossshard.step.Caller;
import io.trivet.server.reply.Reply;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A request that can share a transaction with those of other clients (ADR 0132).
///
/// Threads: the shard's.
interface BatchMember extends CrossShardRequest {
  Caller caller();

  /// Its commands. Each needs one round, unless the only one is a [#script] or a pop from several
  /// keys.
  List<Call> calls();

  /// Null unless its only command is a script.
  default @Nullable SharedScript script() {
    return null;
  }

  /// The current attempt of its batch has executed it, with one reply for each of the [#calls].
  void executed(List<Reply> replies);
}

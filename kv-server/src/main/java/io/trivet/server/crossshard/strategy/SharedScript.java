package io.trivet.server.crossshard.strategy;

import io.trivet.server.crossshard.protocol.AttemptId;
import io.trivet.server.crossshard.strategy.ScriptRounds.Command;
import io.trivet.server.reply.Reply;
import java.util.List;

/// A small script in a transaction that it shares with those of other clients (ADR 0133). It never
/// blocks, and ends like any other with [HomeScripts#discard] or [HomeScripts#end].
///
/// Threads: the shard's.
public interface SharedScript {
  /// How far the script has got.
  sealed interface Progress {}

  /// It needs the replies to these commands. Each takes one round, and uses only declared keys.
  ///
  /// @param isLast whether it sends no further ones
  record Waiting(List<Command> commands, boolean isLast) implements Progress {}

  /// It has ended. Its writes are kept even if the reply is an error.
  record Returned(Reply reply) implements Progress {}

  /// It must run alone. The commands that it has sent must not commit.
  record Unshareable() implements Progress {}

  /// Starts from the beginning.
  Progress start(AttemptId attempt);

  /// Continues with one reply for each command that it has been [Waiting] for.
  Progress resume(List<Reply> replies);

  /// Passes its commands to statistics and monitors, after it has [Returned] and its attempt is
  /// over.
  void report();
}

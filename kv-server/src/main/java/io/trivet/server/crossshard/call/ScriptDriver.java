package io.trivet.server.crossshard.call;

import io.trivet.server.crossshard.strategy.ScriptRounds.Command;
import io.trivet.server.reply.Reply;
import io.trivet.server.script.Script;
import io.trivet.storage.value.Bytes;
import java.util.List;

/// Runs a [CrossShardScript], and decides how it waits for its shards.
///
/// Threads: the script's; [#abandon] from any. Other methods may throw to end the present pass.
interface ScriptDriver {
  /// The script has been found, and is about to start.
  void begin(Script script);

  /// Executes commands, and returns their replies.
  ///
  /// @param isLast whether no further ones follow
  List<Reply> execute(List<Command> commands, boolean isLast);

  /// The script's time, in microseconds since 1970.
  long readTime(List<Bytes> keys);

  /// Keeps home's function libraries current until the attempt ends.
  void reserveLibraries();

  /// Whether a round has ended, after which the attempt rarely restarts.
  boolean hasRound();

  /// Throws if the script may not go on.
  void poll();

  /// Whether SCRIPT KILL or FUNCTION KILL has ended the script.
  boolean isKilled();

  /// The attempt will not complete. The script ends at its next call or poll.
  void abandon();
}

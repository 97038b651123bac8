package io.trivet.server.strategy;

import io.trivet.server.command.Call;
import io.trivet.server.reply.Reply;
import io.trivet.server.step.Caller;
import io.trivet.server.transaction.Execution;
import java.util.function.Consumer;

/// Runs scripts and functions within attempts, with a [CommandRounds] for the commands they call.
///
/// Threads: calls and callbacks are on the shard's thread.
public interface HomeScripts {

  /// Starts the script of a call, whose declared keys the attempt's first round reserves. At most
  /// one callback runs, and not within this call.
  ///
  /// @param done gets the reply; the script's writes are kept even if that is an error
  /// @param failed gets the error of a script whose attempt must roll back
  /// @return to be run if the attempt is abandoned
  Runnable start(
      Execution execution,
      HomeShard home,
      Caller caller,
      Call call,
      Consumer<Reply> done,
      Consumer<Reply> failed);
}

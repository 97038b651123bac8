package io.trivet.server.crossshard.strategy;

import io.trivet.server.command.Call;
import io.trivet.server.reply.Reply;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Runs the scripts and functions of one request, through all its attempts (ADR 0098).
///
/// Threads: calls and callbacks are on the shard's thread.
public interface HomeScripts {

  /// An attempt with scripts begins, and has reserved nothing.
  ///
  /// @param ready runs once the request has a thread for them, possibly within this call
  void beginAttempt(Runnable ready);

  /// Starts the scripts of consecutive calls, whose declared keys the attempt's first round
  /// reserves. At most one callback runs, and not within this call.
  ///
  /// @param done gets their replies; a script's writes are kept even if its reply is an error
  /// @param failed gets the error of a script whose attempt must roll back
  void start(
      ScriptRounds rounds, List<Call> calls, Consumer<List<Reply>> done, Consumer<Reply> failed);

  /// The request's only call as a member of a batch; null if it must run alone.
  default @Nullable SharedScript shared(Call call) {
    return null;
  }

  /// Later attempts use no predicted replies.
  ///
  /// @return whether this attempt has used one, and so may have sent commands that its script would
  ///   not really call
  boolean stopPredicting();

  /// The attempt will not commit. Its script stops, no callback runs, and its messages are dropped.
  void discard();

  /// After [#discard]: gives up the thread until the next attempt.
  default void releaseThread() {}

  /// The request has ended, and gives up its thread.
  void end(boolean isCompleted);
}

package io.trivet.server.crossshard.strategy;

import io.trivet.server.crossshard.protocol.Outcome;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;

/// What a client is told for each [Outcome].
final class Outcomes {

  private Outcomes() {}

  /// @param reply that the last attempt has computed; only [Outcome.Completed] uses it
  /// @param isExec whether a refusal is worded as EXECABORT
  static Answer answer(Outcome outcome, Reply reply, boolean isExec) {
    return switch (outcome) {
      case Outcome.Completed _ -> new Answer.Replied(reply);
      case Outcome.NotPrimary _ -> new Answer.Reroute(null);
      case Outcome.Cancelled _ -> new Answer.Cancelled();
      case Outcome.WatchFailed _ -> new Answer.Replied(Reply.absentArray());
      case Outcome.InDoubt _ -> new Answer.Replied(Reply.error(ErrorText.MEMBER_STOPPED));
      case Outcome.ShardDown(int shard) ->
          new Answer.Replied(Reply.error(ErrorText.SHARD_DOWN, shard));
      case Outcome.TooLarge _ -> refused(ErrorText.CROSS_SHARD_TOO_LARGE.text(), isExec);
      case Outcome.TimedOut _ -> refused(ErrorText.CROSS_SHARD_TOO_SLOW.text(), isExec);
      case Outcome.HeapShort _ -> refused(ErrorText.REQUEST_BUDGET_CONTENDED.text(), isExec);
      case Outcome.Rejected(String error) -> refused(error, isExec);
    };
  }

  private static Answer refused(String error, boolean isExec) {
    return new Answer.Replied(withoutEffect(Reply.error(error), isExec));
  }

  /// The error of a request that was rolled back as a whole.
  static Reply withoutEffect(Reply error, boolean isExec) {
    return isExec && error instanceof Reply.Failure(String text) && !text.startsWith("SHARDDOWN ")
        ? Reply.error(ErrorText.EXEC_ABORTED_BECAUSE, new CommandError(text).sentence())
        : error;
  }
}

package io.trivet.server.crossshard.strategy;

import io.trivet.server.crossshard.protocol.Execution;
import io.trivet.server.crossshard.step.Caller;
import io.trivet.server.reply.Reply;
import io.trivet.server.reply.ReplySize;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// Runs commands with any keys within one attempt.
///
/// A shard executes the operations of a step in order. The last round of one command can therefore
/// share its messages with the first round of the next, even if both use the same keys, and a run
/// of commands that need one round each takes one round in all.
///
/// Threads: the shard's. One per attempt; one call at a time.
final class CommandRounds {
  /// A result is also encoded, merged with others, or written to the client.
  static final int RESULT_COPIES = 2;

  private final Execution execution;
  private final Caller caller;
  private final Planner planner;

  /// Commands of this caller.
  CommandRounds(Execution execution, Caller caller, HomeShard home, Escalation escalation) {
    this.execution = execution;
    this.caller = caller;
    this.planner = new Planner(home, execution.ranges(), escalation);
  }

  Planner planner() {
    return planner;
  }

  /// Runs commands in their order.
  ///
  /// @param endsAttempt whether no other command follows
  /// @param torn gets the error of a command that was only partly executed; the attempt must roll
  ///   back
  void run(
      List<Plan> plans, boolean endsAttempt, Consumer<List<Reply>> done, Consumer<Reply> torn) {
    new Sequence(plans, endsAttempt, done, torn).advance();
  }

  private final class Sequence {
    private final List<Plan> plans;
    private final boolean endsAttempt;
    private final Consumer<List<Reply>> done;
    private final Consumer<Reply> torn;

    /// Of the commands that have ended, with no gap.
    private final List<Reply> replies = new ArrayList<>();

    private long replyBytes;

    /// The results that the first unfinished command may still use, and those of the last round.
    private long resultBytes;

    private long roundBytes;
    private long chargedBytes;

    Sequence(
        List<Plan> plans, boolean endsAttempt, Consumer<List<Reply>> done, Consumer<Reply> torn) {
      this.plans = new ArrayList<>(plans);
      this.endsAttempt = endsAttempt;
      this.done = done;
      this.torn = torn;
    }

    void advance() {
      while (replies.size() < plans.size()) {
        switch (plans.get(replies.size())) {
          case Plan.Done(Reply reply) -> {
            long bytes = ReplySize.bytes(reply);
            replyBytes += bytes;
            roundBytes = Math.max(0, roundBytes - bytes);
            resultBytes = roundBytes;
            replies.add(reply);
          }
          case Plan.Torn(Reply error) -> {
            torn.accept(error);
            return;
          }
          case Plan.Round _ -> {
            if (charge(replyBytes + resultBytes)) {
              send();
            }
            return;
          }
        }
      }
      if (charge(caller.isScript() ? 0 : replyBytes)) { // a script's replies become Lua values
        done.accept(replies);
      }
    }

    private boolean received(long bytes) {
      roundBytes += bytes;
      resultBytes += bytes;
      return charge(replyBytes + resultBytes);
    }

    private boolean charge(long bytes) {
      long addedBytes = bytes - chargedBytes;
      chargedBytes = bytes;
      return execution.hold(RESULT_COPIES * addedBytes);
    }

    /// Sends the next round of each command, up to one that may need a further round.
    private void send() {
      Steps steps = new Steps(caller);
      boolean isLast = true;
      boolean isChunk = plans.get(replies.size()) instanceof Plan.Round first && first.isChunk();
      for (int i = replies.size(); i < plans.size() && isLast; i++) {
        if (plans.get(i) instanceof Plan.Round round) {
          int command = i;
          steps.add(
              round.parts(),
              results -> plans.set(command, Planner.orError(() -> round.next().apply(results))));
          isLast = round.isLast();
        }
      }
      Consumer<Map<Integer, Bytes>> receiver =
          results -> {
            roundBytes = 0;
            if (steps.deliver(results, bytes -> isChunk || received(bytes))) {
              advance();
            }
          };
      if (isChunk) {
        execution.runChunk(steps.build(), receiver);
      } else if (isLast && endsAttempt) {
        execution.runLast(steps.build(), receiver);
      } else {
        execution.run(steps.build(), receiver);
      }
    }
  }
}

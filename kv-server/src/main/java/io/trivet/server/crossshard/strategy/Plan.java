package io.trivet.server.crossshard.strategy;

import io.trivet.server.crossshard.protocol.Claim;
import io.trivet.server.crossshard.step.KeyInfo;
import io.trivet.server.crossshard.step.StepBuilder;
import io.trivet.server.crossshard.step.StepResult;
import io.trivet.server.reply.Reply;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToIntFunction;

/// What remains to be done for one command in one attempt.
sealed interface Plan {

  /// The command has ended. If the reply is an error, it has changed nothing.
  record Done(Reply reply) implements Plan {}

  /// Only some of the command's changes were made, so the attempt must roll back.
  record Torn(Reply error) implements Plan {}

  /// Operations whose results decide how the command goes on.
  ///
  /// @param isLast whether `next` never returns another round
  /// @param next gets one result per part; may throw the command's `CommandError`
  /// @param isChunk see [io.trivet.server.crossshard.protocol.Execution#runChunk]
  record Round(List<Part> parts, boolean isLast, boolean isChunk, Function<List<Result>, Plan> next)
      implements Plan {
    /// An ordinary round.
    Round(List<Part> parts, boolean isLast, Function<List<Result>, Plan> next) {
      this(parts, isLast, false, next);
    }
  }

  /// One operation on one shard.
  ///
  /// @param operation adds it to the shard's step, and returns the index of its result
  record Part(int shard, List<Claim> claims, ToIntFunction<StepBuilder> operation) {
    /// A part whose result is never read.
    static Part withoutResult(int shard, List<Claim> claims, Consumer<StepBuilder> operation) {
      return new Part(
          shard,
          claims,
          step -> {
            operation.accept(step);
            return -1;
          });
    }
  }

  /// The result of a [Part].
  record Result(StepResult step, int index) {
    Reply reply() {
      return step.reply(index);
    }

    KeyInfo keyInfo() {
      return step.keyInfo(index);
    }

    Bytes exported() {
      return step.exported(index);
    }

    Bytes changes() {
      return step.changes(index);
    }
  }

  /// Ends a command whose parts were all or nothing, each by itself.
  ///
  /// @param writes whether a part that has succeeded may have changed something
  /// @param merge the replies, none of which is an error
  static Plan ofParts(List<Result> results, boolean writes, Function<List<Reply>, Reply> merge) {
    List<Reply> replies = new ArrayList<>(results.size());
    List<Reply> errors = new ArrayList<>();
    for (Result result : results) {
      Reply reply = result.reply();
      (reply instanceof Reply.Failure ? errors : replies).add(reply);
    }
    if (errors.isEmpty()) {
      return new Done(merge.apply(replies));
    }
    return writes && !replies.isEmpty() ? new Torn(errors.getFirst()) : new Done(errors.getFirst());
  }
}

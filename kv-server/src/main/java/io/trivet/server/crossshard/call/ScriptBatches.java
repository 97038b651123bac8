package io.trivet.server.crossshard.call;

import io.trivet.server.command.Call;
import io.trivet.server.command.CommandFlag;
import io.trivet.server.crossshard.strategy.ScriptRounds;
import io.trivet.server.crossshard.strategy.ScriptRounds.Command;
import io.trivet.server.execute.RollbackException;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.storage.value.Bytes;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/// Hands a script's commands to the shard's thread, and blocks until their replies arrive.
///
/// As on one server, full memory refuses only a script's first write.
///
/// Threads: the script's; [#abandon] from any.
final class ScriptBatches {
  private static final Reply OUT_OF_MEMORY = Reply.error(ErrorText.OUT_OF_MEMORY);

  /// The replies of a batch, or else the error of a command that was only partly executed.
  private record Result(List<Reply> replies, Reply torn) {}

  private final ScriptRounds rounds;
  private final Executor shardThread;
  private volatile CompletableFuture<Result> awaited = new CompletableFuture<>();
  private volatile boolean isAbandoned;
  private boolean hasWritten;

  ScriptBatches(ScriptRounds rounds, Executor shardThread) {
    this.rounds = rounds;
    this.shardThread = shardThread;
  }

  /// The next script of the pipeline starts.
  void beginScript() {
    hasWritten = false;
  }

  /// Executes commands, and returns their replies.
  ///
  /// @param allowsOom whether the script has the flag `allow-oom`
  /// @throws RollbackException if a command was only partly executed
  /// @throws CallLog.DivergedException if the commands must be sent one by one
  /// @throws CancellationException if the attempt is abandoned
  List<Reply> execute(List<Command> commands, boolean allowsOom, boolean isLast) {
    int[] writes =
        IntStream.range(0, commands.size())
            .filter(i -> commands.get(i).spec().has(CommandFlag.WRITE))
            .toArray();
    boolean isUnlimited =
        allowsOom
            || hasWritten
            || (writes.length > 0 && !commands.get(writes[0]).spec().has(CommandFlag.DENY_OOM));
    Result result = run(commands, isUnlimited, isLast);
    boolean isRefused = result.replies.contains(OUT_OF_MEMORY);
    if (isRefused && !isUnlimited && writes.length > 1) {
      throw new CallLog.DivergedException(true); // a write after the first may have been refused
    }
    hasWritten |= writes.length > 0 && !isRefused;
    return result.replies;
  }

  /// Like [#execute], for the commands of several scripts. A step cannot say which of them may
  /// exceed the memory limit, so none may, and full memory makes the scripts run one by one.
  ///
  /// @param ofNewest those of the script that has started last
  List<Reply> executeShared(List<Command> commands, List<Command> ofNewest, boolean isLast) {
    List<Reply> replies = run(commands, false, isLast).replies;
    if (replies.contains(OUT_OF_MEMORY)) {
      throw new CallLog.DivergedException(true);
    }
    hasWritten |= ofNewest.stream().anyMatch(each -> each.spec().has(CommandFlag.WRITE));
    return replies;
  }

  private Result run(List<Command> commands, boolean isUnlimited, boolean isLast) {
    return await(end ->
        rounds.run(
            commands,
            isUnlimited,
            isLast,
            replies -> end.complete(new Result(replies, Reply.NONE)),
            error -> end.complete(new Result(List.of(), error))));
  }

  /// See [ScriptRounds#reserveLibraries]; throws like [#execute].
  void reserveLibraries(Call call) {
    var _ =
        await(end ->
            rounds.reserveLibraries(
                call,
                () -> end.complete(new Result(List.of(), Reply.NONE)),
                error -> end.complete(new Result(List.of(), error))));
  }

  /// See [ScriptRounds#readTime]; throws like [#execute].
  long readTime(List<Bytes> keys, LongSupplier wallUs) {
    Result result =
        await(end ->
            rounds.readTime(
                keys,
                wallUs,
                replies -> end.complete(new Result(replies, Reply.NONE)),
                error -> end.complete(new Result(List.of(), error))));
    return ((Reply.Int64) result.replies.getFirst()).value();
  }

  private Result await(Consumer<CompletableFuture<Result>> start) {
    CompletableFuture<Result> end = new CompletableFuture<>();
    awaited = end;
    requireWanted();
    onShardThread(() -> start.accept(end));
    Result result;
    try {
      result = end.get();
    } catch (InterruptedException | ExecutionException stopping) {
      throw new CancellationException();
    }
    if (result.torn instanceof Reply.Failure(String text)) {
      throw RollbackException.withError(new CommandError(text));
    }
    return result;
  }

  /// Runs a task on the shard's thread, unless the attempt is abandoned by then.
  void onShardThread(Runnable task) {
    shardThread.execute(() -> {
      if (!isAbandoned) {
        task.run();
      }
    });
  }

  /// @throws CancellationException if the attempt is abandoned
  void requireWanted() {
    if (isAbandoned) {
      throw new CancellationException();
    }
  }

  /// Ends the present wait and all later ones.
  void abandon() {
    isAbandoned = true;
    awaited.cancel(false);
  }
}

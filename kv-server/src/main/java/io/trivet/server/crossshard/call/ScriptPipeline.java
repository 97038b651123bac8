package io.trivet.server.crossshard.call;

import io.trivet.server.crossshard.strategy.ScriptRounds;
import io.trivet.server.crossshard.strategy.ScriptRounds.Command;
import io.trivet.server.execute.ErrorReplies;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.reply.ReplySize;
import io.trivet.storage.keyspace.NoRoomException;
import io.trivet.storage.memory.RequestBudget;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;

/// Runs one script, or consecutive scripts of an EXEC, on the request's thread (ADR 0138).
///
/// A script that has returned on predicted replies does not wait for its last commands. The next
/// one starts, and one round carries the commands of all. Each is then verified against its
/// [CallLog] as if it had run alone, and if one diverges, the attempt restarts.
///
/// Threads: that thread, once [#run] is called. Invariants: commands are sent in the order of their
/// calls, and a script gets a real reply only after all earlier ones have been verified.
final class ScriptPipeline {
  /// Scripts that retain more are verified before the next starts.
  private static final long MAX_UNVERIFIED_BYTES = 512 << 10;

  final ScriptBatches batches;

  private final CrossShardScripts owner;
  private final ScriptRounds rounds;
  private final RequestBudget.Account account;
  private final ArrayDeque<BlockingDriver> unstarted = new ArrayDeque<>();
  private final ArrayDeque<BlockingDriver> unverified = new ArrayDeque<>();
  private final List<Reply> replies = new ArrayList<>();
  private long replyBytes;
  private long unverifiedBytes;
  private String commandName = "";

  /// Ends the pipeline with the error of a script that was killed.
  private static final class KilledException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final transient Reply error;

    KilledException(Reply reply) {
      super(null, null, false, false);
      this.error = reply instanceof Reply.Failure ? reply : Reply.error(ErrorText.SCRIPT_KILLED);
    }
  }

  ScriptPipeline(CrossShardScripts owner, ScriptRounds rounds) {
    this.owner = owner;
    this.rounds = rounds;
    this.batches = new ScriptBatches(rounds, owner.shardThread);
    this.account = owner.services.requestBudget().newAccount();
    account.belongTo(rounds.attempt());
  }

  /// Appends a script, before [#run].
  void add(BlockingDriver script) {
    unstarted.add(script);
  }

  /// Runs the scripts, and then at most one callback on the shard's thread.
  void run(Consumer<List<Reply>> done, Consumer<Reply> failed) {
    try {
      batches.onShardThread(outcome(done, failed));
    } catch (CancellationException | RejectedExecutionException abandoned) {
      // The request has moved on, or the node is stopping.
    }
  }

  /// Runs the scripts, and returns what the shard's thread does next.
  private Runnable outcome(Consumer<List<Reply>> done, Consumer<Reply> failed) {
    try {
      while (!unstarted.isEmpty()) {
        startNext();
      }
      flush(true);
      return () -> done.accept(replies);
    } catch (CancellationException | RejectedExecutionException abandoned) {
      throw abandoned;
    } catch (KilledException killed) {
      return () -> failed.accept(killed.error);
    } catch (CallLog.DivergedException diverged) {
      owner.diverged(diverged.mayRecur);
      return rounds::restart;
    } catch (RuntimeException e) {
      if (e instanceof NoRoomException need && need.isBudgetContended()) {
        return rounds::restartWithMemory;
      }
      Reply error = ErrorReplies.reply(e, commandName);
      return owner.stopPredicting() ? rounds::restart : () -> failed.accept(error);
    } finally {
      account.hold(0);
    }
  }

  private void startNext() {
    if (unverifiedBytes > MAX_UNVERIFIED_BYTES || !unstarted.getFirst().running.isResumable()) {
      flush(false);
    }
    charge(0);
    BlockingDriver next = unstarted.removeFirst();
    commandName = next.call.spec().name();
    unverified.add(next);
    batches.beginScript();
    next.start();
    passEnded(next);
    if (next.isSuspended()) {
      flush(false);
    }
  }

  /// Whether the running script leaves these commands to a shared round, instead of waiting for
  /// them.
  ///
  /// @param isLast whether it has returned
  boolean defers(boolean isLast) {
    return unverified.size() > 1 || (isLast && !unstarted.isEmpty());
  }

  /// Sends all deferred commands, and resumes their scripts in order. Only the newest can call
  /// more.
  private void flush(boolean isLast) {
    if (unverified.isEmpty()) {
      return;
    }
    List<BlockingDriver> waiting = new ArrayList<>(unverified);
    waiting.removeIf(script -> script.deferred().isEmpty());
    List<Command> commands = new ArrayList<>();
    waiting.forEach(script -> commands.addAll(script.deferred()));
    charge(0);
    List<Reply> results = batches.executeShared(commands, unverified.getLast().deferred(), isLast);
    long resultBytes = ReplySize.bytes(Reply.array(results));
    int from = 0;
    for (BlockingDriver script : waiting) {
      charge(resultBytes);
      int to = from + script.deferred().size();
      unverifiedBytes -= script.running.retainedBytes();
      script.resume(results.subList(from, to));
      passEnded(script);
      from = to;
    }
  }

  /// Takes the replies that are now final.
  private void passEnded(BlockingDriver script) {
    if (script.isKilled()) {
      script.report();
      throw new KilledException(script.reply());
    }
    unverifiedBytes += script.running.retainedBytes();
    while (!unverified.isEmpty() && unverified.getFirst().deferred().isEmpty()) {
      BlockingDriver verified = unverified.removeFirst();
      unverifiedBytes -= verified.running.retainedBytes();
      verified.report();
      owner.verified(verified.running);
      replies.add(verified.reply());
      replyBytes += ReplySize.bytes(verified.reply());
    }
  }

  private void charge(long resultBytes) {
    long bytes = replyBytes + unverifiedBytes + resultBytes;
    RequestBudget.Verdict verdict = account.tryHold(bytes);
    if (verdict != RequestBudget.Verdict.GRANTED) {
      throw NoRoomException.ofBudget(verdict, bytes);
    }
  }
}

package io.trivet.server.crossshard.call;

import io.trivet.server.command.Call;
import io.trivet.server.crossshard.strategy.ScriptRounds;
import io.trivet.server.crossshard.strategy.ScriptRounds.Command;
import io.trivet.server.execute.ErrorReplies;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.script.Script;
import io.trivet.server.script.ScriptFlag;
import io.trivet.storage.keyspace.NoRoomException;
import io.trivet.storage.value.Bytes;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs a script on a thread of its own, which blocks during each round (ADR 0098).
///
/// Threads: that thread; [#abandon] from any.
final class BlockingDriver implements ScriptDriver {
  private final CrossShardScripts owner;
  private final ScriptRounds rounds;
  private final Call call;
  private final ScriptBatches batches;
  private final KillSwitch killSwitch;
  private @Nullable Script script;
  private boolean hasRound;

  BlockingDriver(CrossShardScripts owner, ScriptRounds rounds, Call call) {
    this.owner = owner;
    this.rounds = rounds;
    this.call = call;
    this.batches = new ScriptBatches(rounds, owner.shardThread);
    this.killSwitch = new KillSwitch(owner.server, call.request());
  }

  /// Runs the call, and then at most one callback on the shard's thread.
  void run(CrossShardScript running, Consumer<Reply> done, Consumer<Reply> failed) {
    try {
      batches.onShardThread(outcome(running, done, failed));
    } catch (CancellationException | RejectedExecutionException abandoned) {
      // The request has moved on, or the node is stopping.
    }
  }

  /// Runs the call, and returns what the shard's thread does next.
  private Runnable outcome(CrossShardScript running, Consumer<Reply> done, Consumer<Reply> failed) {
    try {
      Reply reply = reply(running);
      running.tellAll();
      if (script != null) {
        owner.recordRun(call, running.isSmall());
      }
      if (killSwitch.isKilled()) {
        Reply error = reply instanceof Reply.Failure ? reply : Reply.error(ErrorText.SCRIPT_KILLED);
        return () -> failed.accept(error);
      }
      return () -> done.accept(reply);
    } catch (CancellationException | RejectedExecutionException abandoned) {
      throw abandoned;
    } catch (CallLog.DivergedException _) {
      var _ = owner.stopPredicting();
      return rounds::restart;
    } catch (RuntimeException e) {
      if (e instanceof NoRoomException need && need.isBudgetContended()) {
        return rounds::restartWithMemory;
      }
      Reply error = ErrorReplies.reply(e, call.spec().name());
      return owner.stopPredicting() ? rounds::restart : () -> failed.accept(error);
    }
  }

  private Reply reply(CrossShardScript running) {
    try {
      return running.start();
    } finally {
      killSwitch.disarm();
    }
  }

  @Override
  public void begin(Script found) {
    script = found;
    killSwitch.arm(found);
  }

  @Override
  public List<Reply> execute(List<Command> commands, boolean isLast) {
    boolean allowsOom = Objects.requireNonNull(script).has(ScriptFlag.ALLOW_OOM);
    return round(() -> batches.execute(commands, allowsOom, isLast));
  }

  @Override
  public long readTime(List<Bytes> keys) {
    return round(() -> batches.readTime(keys, owner.services.clock()::wallUs));
  }

  /// The first round may queue behind other transactions. SCRIPT KILL is meant for those.
  private <R> R round(Supplier<R> round) {
    if (hasRound) {
      return round.get();
    }
    killSwitch.disarm();
    R result = round.get();
    hasRound = true;
    killSwitch.arm(Objects.requireNonNull(script));
    return result;
  }

  @Override
  public void reserveLibraries() {
    batches.reserveLibraries(call);
    hasRound = true;
  }

  @Override
  public boolean hasRound() {
    return hasRound;
  }

  /// The attempt enforces the time limit, and abandons the script.
  @Override
  public void poll() {
    batches.requireWanted();
  }

  @Override
  public boolean isKilled() {
    return killSwitch.isKilled();
  }

  @Override
  public void abandon() {
    batches.abandon();
  }
}

package io.trivet.server.crossshard.call;

import io.trivet.server.command.Call;
import io.trivet.server.crossshard.strategy.ScriptRounds.Command;
import io.trivet.server.crossshard.strategy.SharedScript.Progress;
import io.trivet.server.crossshard.strategy.SharedScript.Returned;
import io.trivet.server.crossshard.strategy.SharedScript.Waiting;
import io.trivet.server.reply.Reply;
import io.trivet.server.script.Script;
import io.trivet.server.script.ScriptFlag;
import io.trivet.storage.value.Bytes;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs one script of a [ScriptPipeline], whose thread blocks during each round (ADR 0098).
///
/// Threads: that thread; [#abandon] from any.
final class BlockingDriver implements ScriptDriver {
  final Call call;
  final CrossShardScript running;

  private final CrossShardScripts owner;
  private final ScriptPipeline pipeline;
  private final ScriptBatches batches;
  private final KillSwitch killSwitch;
  private @Nullable Script script;
  private boolean hasRound;
  private Progress progress = new Returned(Reply.NONE);

  /// @param newScript makes the call's script for this driver
  BlockingDriver(
      CrossShardScripts owner,
      ScriptPipeline pipeline,
      Call call,
      Function<ScriptDriver, CrossShardScript> newScript) {
    this.owner = owner;
    this.pipeline = pipeline;
    this.call = call;
    this.batches = pipeline.batches;
    this.killSwitch = new KillSwitch(owner.server, call.request());
    this.running = newScript.apply(this);
  }

  /// Runs the script until it has its [#reply], or has [#deferred] commands.
  void start() {
    advance(running::start);
  }

  /// The same, with the replies to those commands.
  void resume(List<Reply> replies) {
    hasRound = true;
    killSwitch.arm(Objects.requireNonNull(script));
    advance(() -> running.resume(replies));
  }

  private void advance(Supplier<Reply> passes) {
    try {
      progress = new Returned(passes.get());
    } catch (EndOfPass end) {
      progress = end.progress;
    } finally {
      killSwitch.disarm();
    }
  }

  /// The commands that the pipeline must send for it; empty once it has ended.
  List<Command> deferred() {
    return progress instanceof Waiting waiting ? waiting.commands() : List.of();
  }

  /// Whether it needs the replies to those before it can return.
  boolean isSuspended() {
    return progress instanceof Waiting waiting && !waiting.isLast();
  }

  /// [Reply#NONE] until it has ended.
  Reply reply() {
    return progress instanceof Returned(Reply reply) ? reply : Reply.NONE;
  }

  /// Passes its last run to statistics and monitors.
  void report() {
    running.tellAll();
    if (script != null) {
      owner.recordRun(call, running.isSmall());
    }
  }

  @Override
  public void begin(Script found) {
    script = found;
    killSwitch.arm(found);
  }

  @Override
  public List<Reply> execute(List<Command> commands, boolean isLast) {
    if (pipeline.defers(isLast)) {
      throw running.isResumable()
          ? new EndOfPass(new Waiting(commands, isLast))
          : new CallLog.DivergedException(true);
    }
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

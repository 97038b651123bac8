package io.trivet.server.crossshard.call;

import io.trivet.server.command.Call;
import io.trivet.server.crossshard.protocol.AttemptId;
import io.trivet.server.crossshard.strategy.ScriptRounds.Command;
import io.trivet.server.crossshard.strategy.SharedScript;
import io.trivet.server.execute.ErrorReplies;
import io.trivet.server.reply.Reply;
import io.trivet.server.script.Script;
import io.trivet.storage.value.Bytes;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs a small script without a thread of its own (ADR 0133). A pass ends where the script would
/// block, and the next one replays its [CallLog] up to there.
///
/// Threads: the shard's; [#abandon] from any.
final class ReplayingDriver implements ScriptDriver, SharedScript {

  private final CrossShardScripts owner;
  private final Call call;
  private @Nullable CrossShardScript script;

  ReplayingDriver(CrossShardScripts owner, Call call) {
    this.owner = owner;
    this.call = call;
  }

  @Override
  public Progress start(AttemptId attempt) {
    script = owner.mayShare(call) ? owner.startShared(this, attempt, call) : null;
    return script == null ? new Unshareable() : advance(script::start);
  }

  @Override
  public Progress resume(List<Reply> replies) {
    return advance(() -> script().resume(replies));
  }

  /// After an error, the script's run on a thread answers the client.
  private Progress advance(Supplier<Reply> pass) {
    try {
      Reply reply = pass.get();
      poll();
      return new Returned(reply);
    } catch (EndOfPass end) {
      return end.progress;
    } catch (CancellationException _) {
      return new Unshareable();
    } catch (CallLog.DivergedException diverged) {
      return diverged.mayRecur ? exclude() : new Unshareable();
    } catch (RuntimeException e) {
      var _ = ErrorReplies.reply(e, call.spec().name()); // logs an unexpected one
      return exclude();
    }
  }

  private Progress exclude() {
    owner.recordRun(call, false);
    return new Unshareable();
  }

  @Override
  public void report() {
    script().tellAll();
  }

  private CrossShardScript script() {
    return Objects.requireNonNull(script);
  }

  @Override
  public void begin(Script found) {}

  @Override
  public List<Reply> execute(List<Command> commands, boolean isLast) {
    poll();
    throw new EndOfPass(new Waiting(commands, isLast));
  }

  @Override
  public long readTime(List<Bytes> keys) {
    throw new EndOfPass(exclude());
  }

  @Override
  public void reserveLibraries() {
    throw new EndOfPass(exclude());
  }

  /// Another member may still roll the attempt back.
  @Override
  public boolean hasRound() {
    return false;
  }

  @Override
  public void poll() {
    if (!script().isSmall()) {
      throw new EndOfPass(exclude());
    }
  }

  /// A pass is too short to be killed.
  @Override
  public boolean isKilled() {
    return false;
  }

  @Override
  public void abandon() {}
}

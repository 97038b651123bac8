package io.trivet.server.crossshard.call;

import io.trivet.server.command.Call;
import io.trivet.server.command.CommandFlag;
import io.trivet.server.crossshard.protocol.AttemptId;
import io.trivet.server.crossshard.strategy.HomeScripts;
import io.trivet.server.crossshard.strategy.ScriptRounds;
import io.trivet.server.crossshard.strategy.SharedScript;
import io.trivet.server.execute.ExecutionServices;
import io.trivet.server.reply.Reply;
import io.trivet.server.script.ReplyHints;
import io.trivet.server.script.ScriptThreads;
import io.trivet.server.session.Session;
import io.trivet.server.tracking.Tracker;
import io.trivet.server.view.ServerAccess;
import io.trivet.storage.txn.Draws;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The scripts of one request across shards, through all its attempts (ADR 0098).
///
/// They run for the client's session, which is parked meanwhile. A script thread changes the
/// session only under this object's lock and while its script is wanted, so the client can be
/// answered without waiting for an abandoned script.
///
/// Threads: the shard's, and any for [#end]. All mutable fields are guarded by this object's lock.
final class CrossShardScripts implements HomeScripts {
  /// An EXEC of several scripts still predicts after so many wrong predictions have restarted it,
  /// the last time without strides.
  static final int MAX_DIVERGENCES = 3;

  final ExecutionServices services;
  final Session session;
  final ServerAccess server;
  final Executor shardThread;

  /// Null unless the client tracks keys.
  final @Nullable UntrackedKeys untracked;

  private final int database;
  private final long seed;
  private ScriptThreads.@Nullable Lease lease;
  private boolean hasThread;
  private @Nullable Runnable whenLeased;

  /// The scripts that may change the session. The newest stays until the attempt ends.
  private final List<CrossShardScript> running = new ArrayList<>();

  private @Nullable ReplyPredictor predictor;

  /// See [ReplyPredictor]; null until the request has turned out to have several scripts.
  private @Nullable Set<ReplyHints.Site> irregular;

  private int divergences;
  private boolean mayPredict = true;
  private int scriptCount;
  private boolean hasEnded;

  /// On the client's event loop.
  CrossShardScripts(ExecutionServices services, Session session, long seed, Executor shardThread) {
    this.services = services;
    this.session = session;
    this.server = session.server();
    this.shardThread = shardThread;
    Tracker tracker = session.tracker();
    this.untracked = tracker == null ? null : new UntrackedKeys(session, tracker);
    this.database = session.databaseIndex();
    this.seed = seed;
  }

  @Override
  public void beginAttempt(Runnable ready) {
    synchronized (this) {
      if (hasEnded) {
        return;
      }
      whenLeased = ready;
      scriptCount = 0;
      predictor = null;
      if (lease == null) {
        lease = server.scripts().threads().lease(() -> shardThread.execute(this::leased));
      }
      if (!hasThread) {
        return;
      }
    }
    leased();
  }

  private void leased() {
    Runnable ready;
    synchronized (this) {
      hasThread = true;
      ready = whenLeased;
      whenLeased = null;
    }
    if (ready != null) {
      ready.run();
    }
  }

  @Override
  public synchronized void start(
      ScriptRounds rounds, List<Call> calls, Consumer<List<Reply>> done, Consumer<Reply> failed) {
    if (hasEnded) {
      return;
    }
    ReplyPredictor shared = predictor(scriptCount + calls.size());
    ScriptPipeline pipeline = new ScriptPipeline(this, rounds);
    running.clear();
    for (Call call : calls) {
      long scriptSeed = Draws.derive(seed, scriptCount++);
      BlockingDriver driver =
          new BlockingDriver(
              this,
              pipeline,
              call,
              own ->
                  new CrossShardScript(
                      this, own, rounds.attempt(), call, shared, mayPredict, scriptSeed));
      running.add(driver.running);
      pipeline.add(driver);
    }
    Objects.requireNonNull(lease).execute(() -> pipeline.run(done, failed));
  }

  /// @param scripts how many the attempt has at least
  private ReplyPredictor predictor(int scripts) {
    if (scripts > 1 && irregular == null) {
      irregular = ConcurrentHashMap.newKeySet();
      predictor = null;
    }
    if (predictor == null) {
      predictor =
          new ReplyPredictor(
              server.scripts().hints(), divergences < MAX_DIVERGENCES ? irregular : null);
    }
    return predictor;
  }

  /// A script's reply is final, so its log can be freed; on its thread.
  synchronized void verified(CrossShardScript script) {
    if (running.size() > 1) {
      running.remove(script);
    }
  }

  /// The attempt restarts after a [CallLog.DivergedException]; on a script's thread.
  synchronized void diverged(boolean mayRecur) {
    divergences++;
    mayPredict &= !mayRecur && irregular != null && divergences <= MAX_DIVERGENCES;
  }

  @Override
  public @Nullable SharedScript shared(Call call) {
    return mayShare(call) ? new ReplayingDriver(this, call) : null;
  }

  /// Whether the recent runs of a call's script were small; on any thread.
  boolean mayShare(Call call) {
    return !call.spec().has(CommandFlag.USES_LIBRARIES)
        && server.scripts().sharing().mayShare(call.request().word(1));
  }

  /// Notes a run for [#mayShare]; on any thread.
  void recordRun(Call call, boolean wasSmall) {
    server.scripts().sharing().record(call.request().word(1), wasSmall);
  }

  /// Like [#start], without a thread; null if the request has ended.
  synchronized @Nullable CrossShardScript startShared(
      ScriptDriver driver, AttemptId attempt, Call call) {
    if (hasEnded) {
      return null;
    }
    running.clear();
    running.add(
        new CrossShardScript(
            this, driver, attempt, call, predictor(1), true, Draws.derive(seed, 0)));
    return running.getFirst();
  }

  /// Runs a change of the session on a script's thread.
  ///
  /// @return false, without running it, if the script has been abandoned
  synchronized boolean ifWanted(CrossShardScript script, Runnable change) {
    boolean isWanted = running.contains(script);
    if (isWanted) {
      change.run();
    }
    return isWanted;
  }

  /// Returns the session to the database of the request; on a script's thread, in [#ifWanted].
  void restoreDatabase() {
    session.select(database);
  }

  @Override
  public synchronized boolean stopPredicting() {
    mayPredict = false;
    return running.stream().anyMatch(CrossShardScript::hasPredicted);
  }

  @Override
  public synchronized void discard() {
    whenLeased = null;
    if (!running.isEmpty()) {
      running.forEach(CrossShardScript::abandon);
      running.clear();
      restoreDatabase();
      session.dropPublications();
    }
  }

  @Override
  public synchronized void releaseThread() {
    if (hasThread && !hasEnded) {
      Objects.requireNonNull(lease).end();
      lease = null;
      hasThread = false;
    }
  }

  @Override
  public synchronized void end(boolean isCompleted) {
    if (hasEnded) {
      return;
    }
    hasEnded = true;
    if (!isCompleted) {
      discard();
    }
    running.clear();
    if (lease != null) {
      lease.end();
    }
  }
}

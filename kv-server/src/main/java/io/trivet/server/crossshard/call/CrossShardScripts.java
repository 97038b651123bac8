package io.trivet.server.crossshard.call;

import io.trivet.server.command.Call;
import io.trivet.server.command.CommandFlag;
import io.trivet.server.crossshard.protocol.AttemptId;
import io.trivet.server.crossshard.strategy.HomeScripts;
import io.trivet.server.crossshard.strategy.ScriptRounds;
import io.trivet.server.crossshard.strategy.SharedScript;
import io.trivet.server.execute.ExecutionServices;
import io.trivet.server.reply.Reply;
import io.trivet.server.script.ScriptThreads;
import io.trivet.server.session.Session;
import io.trivet.server.tracking.Tracker;
import io.trivet.server.view.ServerAccess;
import io.trivet.storage.txn.Draws;
import java.util.Objects;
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
  private @Nullable CrossShardScript running;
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
      ScriptRounds rounds, Call call, Consumer<Reply> done, Consumer<Reply> failed) {
    if (!hasEnded) {
      BlockingDriver driver = new BlockingDriver(this, rounds, call);
      long scriptSeed = Draws.derive(seed, scriptCount++);
      CrossShardScript script =
          new CrossShardScript(this, driver, rounds.attempt(), call, mayPredict, scriptSeed);
      running = script;
      Objects.requireNonNull(lease).execute(() -> driver.run(script, done, failed));
    }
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
    if (!hasEnded) {
      running = new CrossShardScript(this, driver, attempt, call, true, Draws.derive(seed, 0));
    }
    return running;
  }

  /// Runs a change of the session on a script's thread.
  ///
  /// @return false, without running it, if the script has been abandoned
  synchronized boolean ifWanted(CrossShardScript script, Runnable change) {
    boolean isWanted = script == running;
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
    return running != null && running.hasPredicted();
  }

  @Override
  public synchronized void discard() {
    whenLeased = null;
    if (running != null) {
      running.abandon();
      running = null;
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
    running = null;
    if (lease != null) {
      lease.end();
    }
  }
}

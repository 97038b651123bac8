package io.trivet.server.crossshard.call;

import io.trivet.server.command.Call;
import io.trivet.server.command.CallingScript;
import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.ScriptScope;
import io.trivet.server.crossshard.strategy.ScriptRounds;
import io.trivet.server.crossshard.strategy.ScriptRounds.Command;
import io.trivet.server.execute.CommandExecutor;
import io.trivet.server.execute.ErrorReplies;
import io.trivet.server.execute.ExecutionServices;
import io.trivet.server.execute.Scratch;
import io.trivet.server.execute.ScriptContext;
import io.trivet.server.execute.ScriptRun;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.resp.Request;
import io.trivet.server.script.Catalog;
import io.trivet.server.script.Library;
import io.trivet.server.script.ReplyHints;
import io.trivet.server.script.RunningScript;
import io.trivet.server.script.Script;
import io.trivet.server.script.ScriptFlag;
import io.trivet.server.session.Session;
import io.trivet.server.view.ServerAccess;
import io.trivet.storage.keyspace.NoRoomException;
import io.trivet.storage.memory.RequestBudget;
import io.trivet.storage.memory.RequestMeter;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One EVAL or FCALL in one attempt across shards (ADR 0098). Commands that use the keyspace become
/// steps; the others run here, for the session.
///
/// Threads: a script thread; [#abandon] from any.
final class CrossShardScript implements ScriptScope, ScriptContext {
  /// A script that logs more than this makes its present pass the last.
  private static final int MOST_UNTOLD = 20_000;

  private static final int UNTOLD_BYTES = 256;

  private final CrossShardScripts owner;
  private final Session session;
  private final ScriptRounds rounds;
  private final Call call;
  private final ScriptBatches batches;
  private final CallLog log;
  private final KillSwitch killSwitch;
  private final long seed;
  private final RequestBudget.Account account;
  private final Scratch scratch = new Scratch();
  private final List<Runnable> untold = new ArrayList<>();
  private @Nullable Script script;
  private List<Bytes> keys = List.of();

  /// The same keys, if the client tracks keys.
  private Set<Bytes> named = Set.of();

  private boolean hasRound;
  private long meteredBytes;
  private long untoldBytes;

  /// The same in all passes; null until the script asks.
  private @Nullable Long timeUs;

  /// A function never gets predicted replies, because it could keep one in a local variable of its
  /// library.
  CrossShardScript(
      CrossShardScripts owner, ScriptRounds rounds, Call call, boolean mayPredict, long seed) {
    this.seed = seed;
    this.account = owner.services.requestBudget().newAccount();
    account.belongTo(rounds.attempt());
    this.owner = owner;
    this.session = owner.session;
    this.rounds = rounds;
    this.call = call;
    this.batches = new ScriptBatches(rounds, owner.shardThread);
    this.log =
        new CallLog(
            this::execute,
            owner.server.scripts().hints(),
            mayPredict && !call.spec().has(CommandFlag.USES_LIBRARIES));
    this.killSwitch = new KillSwitch(owner.server, call.request());
  }

  /// Runs the call, and then at most one callback on the shard's thread.
  void run(Consumer<Reply> done, Consumer<Reply> failed) {
    try {
      batches.onShardThread(outcome(done, failed));
    } catch (CancellationException | RejectedExecutionException abandoned) {
      // The request has moved on, or the node is stopping.
    }
  }

  /// Runs the call, and returns what the shard's thread does next.
  private Runnable outcome(Consumer<Reply> done, Consumer<Reply> failed) {
    try {
      Reply reply = replyOrError();
      change(owner::restoreDatabase);
      tellAll();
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

  private Reply replyOrError() {
    RequestMeter.current().begin(this::charge);
    try {
      return CommandExecutor.executeScript(call, this);
    } catch (CommandError notAdmitted) {
      return notAdmitted.reply();
    } finally {
      killSwitch.disarm();
      RequestMeter.current().end();
      account.hold(0);
    }
  }

  /// Charges Lua, its reply, the calls that are kept, and the messages that wait for the commit.
  private void charge(long metered) {
    meteredBytes = metered;
    long bytes = metered + session.publishedBytes() + log.bytes() + untoldBytes;
    RequestBudget.Verdict verdict = account.tryHold(bytes);
    if (verdict != RequestBudget.Verdict.GRANTED) {
      throw NoRoomException.ofBudget(verdict, bytes);
    }
  }

  @Override
  public Reply run(Script found, List<Bytes> declared, List<Bytes> arguments) {
    script = found;
    keys = declared;
    named = owner.untracked == null ? Set.of() : Set.copyOf(declared);
    killSwitch.arm(found);
    while (true) {
      select(call.databaseIndex());
      untold.clear();
      untoldBytes = 0;
      log.beginPass();
      try {
        return pass(new RunningScript(found, call.request(), 0), arguments);
      } catch (CallLog.ReplayException _) {
        // The next pass gets the real replies.
      }
    }
  }

  /// The state of the server is judged anew in each pass. A pass that is refused must not commit
  /// the commands of an earlier one, so it is checked against the log like any other.
  private Reply pass(RunningScript running, List<Bytes> arguments) {
    Reply reply;
    try {
      reply = ScriptRun.run(this, call, running, keys, arguments);
    } catch (CommandError notAdmitted) {
      reply = notAdmitted.reply();
    }
    if (!killSwitch.isKilled()) {
      log.endPass();
    }
    return reply;
  }

  private List<Reply> execute(List<Command> commands, boolean isLast) {
    boolean allowsOom = Objects.requireNonNull(script).has(ScriptFlag.ALLOW_OOM);
    return round(() -> batches.execute(commands, allowsOom, isLast));
  }

  @Override
  public long timeUs() {
    if (timeUs == null) {
      timeUs = round(() -> batches.readTime(keys, services().clock()::wallUs));
    }
    return timeUs;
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

  /// Whether a predicted reply may have influenced the commands; from any thread.
  boolean hasPredicted() {
    return log.hasPredicted();
  }

  /// The attempt will not complete. The script ends at its next call or poll.
  void abandon() {
    batches.abandon();
  }

  @Override
  public Reply executeCalled(
      CommandSpec spec, Request request, CallingScript caller, long startedNs) {
    Command command = new Command(session.databaseIndex(), spec, request);
    Reply reply;
    if (spec.usesKeyspace()) {
      UntrackedKeys untracked = owner.untracked;
      if (untracked != null) {
        change(() -> untracked.add(spec, request, named));
      }
      reply = log.call(command, site(spec, request));
    } else if (spec.selectsDatabase()) {
      reply = executeHere(command, caller);
    } else {
      reply = log.callOnce(command, () -> executeHere(command, caller));
    }
    long durationNs = services().clock().monotonicNs() - startedNs;
    untoldBytes += request.wordBytes();
    charge(meteredBytes);
    boolean isFailed = reply instanceof Reply.Failure;
    int database = session.databaseIndex();
    tell(
        () -> services().observer().called(spec, session, request, database, durationNs, isFailed));
    return reply;
  }

  private ReplyHints.Site site(CommandSpec spec, Request request) {
    int key = request.count() > 1 ? keys.indexOf(request.word(1)) : -1;
    String sha = Objects.requireNonNull(script).name();
    return new ReplyHints.Site(sha, session.user().name(), spec.name(), key, request.count());
  }

  private Reply executeHere(Command command, CallingScript caller) {
    if (command.spec().name().equals("time")) {
      var _ = timeUs(); // it waits for the shards, so not under the lock of the session
    }
    Reply reply =
        whileWanted(() ->
            SplitQueue.executeWithoutData(command.spec(), command.request(), session, caller));

    return reply;
  }

  private Reply whileWanted(Supplier<Reply> command) {
    List<Reply> reply = new ArrayList<>(1);
    change(() -> reply.add(command.get()));
    return reply.getFirst();
  }

  private void change(Runnable ofSession) {
    if (!owner.ifWanted(this, ofSession)) {
      throw new CancellationException();
    }
  }

  @Override
  public void select(int database) {
    change(() -> session.select(database));
  }

  /// The attempt enforces the time limit, and abandons the script.
  @Override
  public long checkTime() {
    batches.requireWanted();
    if (untold.size() > MOST_UNTOLD) {
      log.stopPredicting();
    }
    log.poll();
    return services().clock().monotonicNs();
  }

  @Override
  public long randomSeed() {
    return seed;
  }

  @Override
  public boolean isKilled() {
    return killSwitch.isKilled();
  }

  @Override
  public void tell(Runnable telling) {
    untold.add(telling);
    untoldBytes += UNTOLD_BYTES;
    if (!log.isPredicting() && hasRound) {
      tellAll();
    }
  }

  private void tellAll() {
    untold.forEach(Runnable::run);
    untold.clear();
    untoldBytes = 0;
  }

  @Override
  public void countError(Reply reply) {
    if (reply instanceof Reply.Failure(String text)) {
      tell(() -> session.countError(text));
    }
  }

  @Override
  public Catalog catalog() {
    batches.reserveLibraries(call);
    hasRound = true;
    return server().scripts().functions().lastSeen();
  }

  @Override
  public void store(Catalog catalog) {
    throw new IllegalStateException("libraries change in steps");
  }

  @Override
  public Library load(Bytes text) {
    throw new IllegalStateException("libraries change in steps");
  }

  @Override
  public ServerAccess server() {
    return owner.server;
  }

  @Override
  public ExecutionServices services() {
    return owner.services;
  }

  @Override
  public Session session() {
    return session;
  }

  @Override
  public Scratch scratch() {
    return scratch;
  }

  @Override
  public boolean spansShards() {
    return true;
  }

  @Override
  public boolean isMemoryFull() {
    return server().storage().isMemoryFull();
  }

  /// A shard that takes no writes refuses to prepare.
  @Override
  public boolean isReadOnly() {
    return false;
  }

  @Override
  public void requireWritable() {}

  @Override
  public void show(@Nullable RunningScript running) {}
}

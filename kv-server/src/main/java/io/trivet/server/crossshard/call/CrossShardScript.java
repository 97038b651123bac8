package io.trivet.server.crossshard.call;

import io.trivet.server.command.Call;
import io.trivet.server.command.CallingScript;
import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.ScriptScope;
import io.trivet.server.crossshard.protocol.AttemptId;
import io.trivet.server.crossshard.strategy.ScriptRounds.Command;
import io.trivet.server.execute.CommandExecutor;
import io.trivet.server.execute.ExecutionServices;
import io.trivet.server.execute.Scratch;
import io.trivet.server.execute.ScriptContext;
import io.trivet.server.execute.ScriptRun;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.Reply;
import io.trivet.server.reply.ReplySize;
import io.trivet.server.resp.Request;
import io.trivet.server.script.Catalog;
import io.trivet.server.script.Library;
import io.trivet.server.script.ReplyHints;
import io.trivet.server.script.RunningScript;
import io.trivet.server.script.Script;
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
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One EVAL or FCALL in one attempt across shards (ADR 0098). Commands that use the keyspace become
/// steps; the others run here, for the session.
///
/// Threads: that of its [ScriptDriver]; [#abandon] from any.
final class CrossShardScript implements ScriptScope, ScriptContext {
  /// A script that logs more than this makes its present pass the last.
  private static final int MOST_UNTOLD = 20_000;

  private static final int UNTOLD_BYTES = 256;

  private final CrossShardScripts owner;
  private final Session session;
  private final Call call;
  private final ScriptDriver driver;
  private final CallLog log;
  private final long seed;
  private final RequestBudget.Account account;
  private final Scratch scratch = new Scratch();
  private final List<Runnable> untold = new ArrayList<>();
  private @Nullable Script script;
  private List<Bytes> keys = List.of();
  private List<Bytes> arguments = List.of();

  /// The same keys, if the client tracks keys.
  private Set<Bytes> named = Set.of();

  private ScriptFootprint footprint = new ScriptFootprint(List.of(), 0);

  /// Of the latest pass; [Reply#NONE] until it has returned.
  private Reply result = Reply.NONE;

  private long meteredBytes;
  private long untoldBytes;

  /// The same in all passes; null until the script asks.
  private @Nullable Long timeUs;

  /// A function never gets predicted replies, because it could keep one in a local variable of its
  /// library.
  CrossShardScript(
      CrossShardScripts owner,
      ScriptDriver driver,
      AttemptId attempt,
      Call call,
      ReplyPredictor predictor,
      boolean mayPredict,
      long seed) {
    this.seed = seed;
    this.account = owner.services.requestBudget().newAccount();
    account.belongTo(attempt);
    this.owner = owner;
    this.session = owner.session;
    this.call = call;
    this.driver = driver;
    this.log =
        new CallLog(
            driver::execute, predictor, mayPredict && !call.spec().has(CommandFlag.USES_LIBRARIES));
  }

  /// Runs the call, and returns its reply.
  ///
  /// @throws CallLog.DivergedException if the attempt must restart without predictions
  Reply start() {
    return metered(() -> CommandExecutor.executeScript(call, this));
  }

  /// Continues after [ScriptDriver#execute] has ended a pass instead of returning these replies. It
  /// does not look the script up again, which may have been flushed.
  Reply resume(List<Reply> replies) {
    log.received(replies);
    return metered(log.isComplete() ? () -> result : this::runPasses);
  }

  private Reply metered(Supplier<Reply> work) {
    RequestMeter.current().begin(this::charge);
    try {
      result = work.get();
    } catch (CommandError notAdmitted) {
      result = notAdmitted.reply();
    } finally {
      RequestMeter.current().end();
      account.hold(0);
    }
    change(owner::restoreDatabase);
    return result;
  }

  /// Whether the present pass may share a transaction, so far.
  boolean isSmall() {
    return footprint.isSmall(log.bytes() + session.publishedBytes() + ReplySize.bytes(result));
  }

  /// The heap that it keeps between two passes, when its own account is empty.
  long retainedBytes() {
    return log.bytes() + untoldBytes + ReplySize.bytes(result);
  }

  /// Whether it can [#resume] if the present pass is ended.
  boolean isResumable() {
    return log.isPredicting();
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
  public Reply run(Script found, List<Bytes> declared, List<Bytes> given) {
    script = found;
    keys = declared;
    arguments = given;
    named = owner.untracked == null ? Set.of() : Set.copyOf(declared);
    driver.begin(found);
    return runPasses();
  }

  private Reply runPasses() {
    while (true) {
      select(call.databaseIndex());
      untold.clear();
      untoldBytes = 0;
      footprint = new ScriptFootprint(keys, services().clock().monotonicNs());
      result = Reply.NONE;
      log.beginPass();
      try {
        return pass(new RunningScript(Objects.requireNonNull(script), call.request(), 0));
      } catch (CallLog.ReplayException _) {
        // The next pass gets the real replies.
      }
    }
  }

  /// The state of the server is judged anew in each pass. A pass that is refused must not commit
  /// the commands of an earlier one, so it is checked against the log like any other.
  private Reply pass(RunningScript running) {
    try {
      result = ScriptRun.run(this, call, running, keys, arguments);
    } catch (CommandError notAdmitted) {
      result = notAdmitted.reply();
    }
    if (!driver.isKilled()) {
      log.endPass();
    }
    return result;
  }

  @Override
  public long timeUs() {
    footprint.exclude();
    if (timeUs == null) {
      timeUs = driver.readTime(keys);
    }
    return timeUs;
  }

  /// Whether a predicted reply may have influenced the commands; from any thread.
  boolean hasPredicted() {
    return log.hasPredicted();
  }

  /// The attempt will not complete. The script ends at its next call or poll.
  void abandon() {
    driver.abandon();
  }

  @Override
  public Reply executeCalled(
      CommandSpec spec, Request request, CallingScript caller, long startedNs) {
    Command command = new Command(session.databaseIndex(), spec, request);
    footprint.add(spec, request);
    driver.poll();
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
    long endedNs = services().clock().monotonicNs();
    long durationNs = endedNs - startedNs;
    footprint.resume(endedNs);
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

  @Override
  public long checkTime() {
    long nowNs = services().clock().monotonicNs();
    footprint.addCheck(nowNs);
    driver.poll();
    if (untold.size() > MOST_UNTOLD) {
      log.stopPredicting();
    }
    log.poll();
    return nowNs;
  }

  @Override
  public long randomSeed() {
    return seed;
  }

  @Override
  public boolean isKilled() {
    return driver.isKilled();
  }

  @Override
  public void tell(Runnable telling) {
    untold.add(telling);
    untoldBytes += UNTOLD_BYTES;
    if (!log.isPredicting() && driver.hasRound()) {
      tellAll();
    }
  }

  /// Tells statistics and monitors what the present pass has done.
  void tellAll() {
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
    driver.reserveLibraries();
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

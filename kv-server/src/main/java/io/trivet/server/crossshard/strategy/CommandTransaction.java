package io.trivet.server.crossshard.strategy;

import io.trivet.server.command.Call;
import io.trivet.server.command.ShardStrategy;
import io.trivet.server.crossshard.protocol.Claim;
import io.trivet.server.crossshard.protocol.Execution;
import io.trivet.server.crossshard.protocol.Outcome;
import io.trivet.server.crossshard.protocol.RequestMemory;
import io.trivet.server.crossshard.protocol.Watch;
import io.trivet.server.crossshard.step.Caller;
import io.trivet.server.receipt.Receipt;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.Reply;
import io.trivet.server.reply.ReplySize;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// An EXEC, or one command that does not wait, as a transaction across shards.
///
/// A command's error is its reply, and the other commands still commit, as in Redis.
///
/// Threads: the shard's.
final class CommandTransaction implements BatchMember {

  /// So many consecutive scripts of an EXEC can share a round (ADR 0138).
  static final int MAX_PIPELINED_SCRIPTS = 128;

  /// A parsed command, or its syntax error.
  private record Command(@Nullable Call call, Reply error) {
    boolean isScript() {
      return call != null && call.spec().strategy() == ShardStrategy.Plain.SCRIPT;
    }
  }

  private final ReceivedRequest request;
  private final HomeShard home;
  private final GroupCommit groups;
  private final HomeScripts scripts;
  private final RequestMemory.Lease results;
  private final Receipt receipt;
  private final Consumer<Answer> answered;
  private final List<Command> commands = new ArrayList<>();
  private final List<Call> calls = new ArrayList<>();
  private final Escalation escalation = new Escalation();
  private final boolean isExec;
  private final @Nullable SharedScript sharedScript;
  private boolean hasScript;
  private boolean needsOneRound = true;
  private boolean hasClientLeft;
  private Reply reply = Reply.NONE;

  CommandTransaction(
      ReceivedRequest request,
      HomeShard home,
      GroupCommit groups,
      HomeScripts scripts,
      RequestMemory.Lease results,
      Receipt receipt,
      Consumer<Answer> answered) {
    this.request = request;
    this.home = home;
    this.groups = groups;
    this.scripts = scripts;
    this.results = results;
    this.receipt = receipt;
    this.answered = answered;
    this.isExec = request instanceof ReceivedRequest.Exec;
    parse(
        switch (request) {
          case ReceivedRequest.Exec exec -> exec.queue();
          case ReceivedRequest.Single single ->
              List.of(new ReceivedRequest.Queued(single.spec(), single.request()));
        });

    this.sharedScript = hasScript && !isExec ? scripts.shared(calls.getFirst()) : null;
  }

  private void parse(List<ReceivedRequest.Queued> queue) {
    int database = request.database();
    for (ReceivedRequest.Queued queued : queue) {
      try {
        Call call = queued.spec().parse(queued.request(), database);
        commands.add(new Command(call, Reply.NONE));
        calls.add(call);
        hasScript |= commands.getLast().isScript();
        needsOneRound &= call.spec().needsOneRound();
        if (queued.spec().selectsDatabase()) {
          database = UsedKey.namedDatabase(call, home.databases());
        }
      } catch (CommandError e) {
        commands.add(new Command(null, e.reply()));
      }
    }
  }

  /// Whether it may be the member of a batch. A failed watch would abort the other members.
  boolean mayShareTransaction() {
    return !isBatch()
        && watches().isEmpty()
        && !calls.isEmpty()
        && calls.size() == commands.size()
        && (sharedScript != null || needsOneRound);
  }

  @Override
  public @Nullable SharedScript script() {
    return sharedScript;
  }

  @Override
  public Caller caller() {
    return request.caller();
  }

  @Override
  public List<Call> calls() {
    return calls;
  }

  @Override
  public void executed(List<Reply> replies) {
    reply = isExec ? Reply.array(replies) : replies.getFirst();
  }

  @Override
  public List<Claim> claims() {
    List<Claim> claims = new ArrayList<>();
    for (Call call : calls) {
      claims.addAll(isExec ? Planner.claims(call, home) : Planner.claimsAlone(call, home));
    }
    return claims;
  }

  /// A command with one key is part of a transaction, whose bounds home does not know.
  @Override
  public int partCount() {
    boolean isDivisible =
        isBatch() && calls.stream().allMatch(call -> call.spec().strategy() != null);
    return isDivisible ? calls.size() : 1;
  }

  @Override
  public Collection<Claim> claimsOf(int part, Supplier<Collection<Claim>> all) {
    return partCount() > 1 ? Planner.claims(calls.get(part), home) : all.get();
  }

  @Override
  public List<Watch> watches() {
    return request instanceof ReceivedRequest.Exec exec ? exec.watches() : List.of();
  }

  @Override
  public RequestMemory.Lease resultMemory() {
    return results;
  }

  @Override
  public void execute(Execution execution) {
    escalation.beginAttempt();
    Attempt attempt = new Attempt(execution);
    if (hasScript) {
      scripts.beginAttempt(attempt::advance);
    } else {
      attempt.advance();
    }
  }

  @Override
  public boolean retriesAfter(Outcome refusal) {
    if (escalation.switchToBatches(refusal)) {
      return true;
    }
    if (Escalation.isForSize(refusal)
        && !isBatch()
        && home.chunkLimits().get() != null
        && escalation.switchToChunks()) {
      return true;
    }
    return hasScript
        && (refusal instanceof Outcome.TooLarge || refusal instanceof Outcome.Rejected)
        && scripts.stopPredicting();
  }

  @Override
  public boolean waitsForShards() {
    return !isBatch();
  }

  void clientLeft() {
    hasClientLeft = true;
  }

  @Override
  public boolean hasClientLeft() {
    return hasClientLeft;
  }

  private boolean isBatch() {
    return request instanceof ReceivedRequest.Exec exec && exec.isBatch();
  }

  @Override
  public void abandoned() {
    reply = Reply.NONE; // a request that waits for memory must hold none
    if (hasScript) {
      scripts.discard();
    }
  }

  @Override
  public void awaitsRetry() {
    if (hasScript) {
      scripts.releaseThread();
    }
  }

  @Override
  public void deciding() {
    receipt.resume();
  }

  @Override
  public void decided(long sequence) {
    receipt.complete(reply, sequence);
  }

  @Override
  public void ended(Outcome outcome) {
    if (hasScript) {
      scripts.end(outcome instanceof Outcome.Completed);
    }
    answered.accept(Outcomes.answer(outcome, reply, isExec));
    groups.ended(this);
  }

  /// Alternates between scripts and the runs of other commands between them.
  private final class Attempt {
    private final Execution execution;
    private final CommandRounds rounds;
    private final List<Reply> replies = new ArrayList<>();

    Attempt(Execution execution) {
      this.execution = execution;
      this.rounds = new CommandRounds(execution, request.caller(), home, escalation);
    }

    void advance() {
      List<Command> rest = commands.subList(replies.size(), commands.size());
      if (rest.isEmpty()) {
        executed(replies);
        execution.commit();
      } else if (rest.getFirst().isScript()) {
        List<Call> next =
            rest.stream()
                .limit(MAX_PIPELINED_SCRIPTS)
                .takeWhile(Command::isScript)
                .map(each -> Objects.requireNonNull(each.call()))
                .toList();
        ScriptRounds ofScripts =
            new ScriptRounds(
                execution, request.caller(), home, escalation, next.size() == rest.size());
        scripts.start(ofScripts, next, this::addOfScripts, this::rollBack);
      } else {
        List<Plan> plans = rest.stream().takeWhile(c -> !c.isScript()).map(this::plan).toList();
        rounds.run(plans, plans.size() == rest.size(), this::add, this::rollBack);
      }
    }

    /// Parses again, because a plan may leave notes in its call.
    private Plan plan(Command command) {
      Call call = command.call();
      return call == null
          ? new Plan.Done(command.error())
          : rounds.planner().plan(call.databaseIndex(), call.spec(), call.request());
    }

    private void addOfScripts(List<Reply> more) {
      if (execution.hold(
          CommandRounds.RESULT_COPIES * more.stream().mapToLong(ReplySize::bytes).sum())) {
        add(more);
      }
    }

    private void add(List<Reply> more) {
      replies.addAll(more);
      advance();
    }

    private void rollBack(Reply error) {
      abandoned();
      reply = Outcomes.withoutEffect(error, isExec);
      execution.rollBack();
    }
  }
}

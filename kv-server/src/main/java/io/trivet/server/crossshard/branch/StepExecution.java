package io.trivet.server.crossshard.branch;

import io.trivet.server.crossshard.step.Caller;
import io.trivet.server.crossshard.step.ChunkOperation;
import io.trivet.server.crossshard.step.KeyInfo;
import io.trivet.server.crossshard.step.Operation;
import io.trivet.server.crossshard.step.Operation.Run;
import io.trivet.server.crossshard.step.RuleOperation;
import io.trivet.server.crossshard.step.StepCodec;
import io.trivet.server.crossshard.step.StepResult;
import io.trivet.server.crossshard.step.StepResult.Item;
import io.trivet.server.execute.DrainRule;
import io.trivet.server.execute.Scratch;
import io.trivet.server.execute.TxnRunner;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.reply.ReplySize;
import io.trivet.storage.draft.Borrowing;
import io.trivet.storage.draft.Draft;
import io.trivet.storage.keyspace.ColdKey;
import io.trivet.storage.keyspace.ColdMissException;
import io.trivet.storage.keyspace.NoRoomException;
import io.trivet.storage.memory.RequestBudget;
import io.trivet.storage.reservation.Claims;
import io.trivet.storage.reservation.DatabaseKey;
import io.trivet.storage.reservation.LockMode;
import io.trivet.storage.reservation.Reservation;
import io.trivet.storage.txn.KeyExport;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.List;

/// Executes the operations of one step on a branch's draft (ADR 0094).
///
/// Consecutive commands share one step of the draft, so an EXEC with many commands on one key takes
/// linear time. Every other operation is a transaction of its own.
///
/// Threads: that of its [BranchTask].
final class StepExecution implements BranchTask.Work {
  /// An event loop runs no step whose commands, draft and results are larger, and no more
  /// transactions.
  private static final long LOOP_BYTES = 256 << 10;

  private static final int LOOP_TRANSACTIONS = 256;

  /// Commands with more cold values run in groups, which keep less in memory.
  private static final int MAX_COLD_VALUES = 64;

  /// The size of a group until its values turn out to be large, paged or more than its commands.
  private static final int SMALL_VALUE_RUNS = 256;

  private static final int COLD_RUNS = 16;

  private final Draft draft;
  private final Reservation holder;
  private final Caller caller;
  private final List<Operation> operations;
  private final long commandBytes;
  private final int maxBytes;
  private final boolean avoidsLoop;
  private final StepCommands commands;
  private final Borrowing borrowing;
  private final BranchMemory memory;
  private final ChunkSteps chunks;
  private final RuleSteps ruleSteps;
  private final DrainRule draining;
  private final List<Item> results = new ArrayList<>();
  private int savepoint;
  private int transactions;
  private int maxRuns = Integer.MAX_VALUE;
  private long resultBytes;
  private long paddedBytes;
  private boolean adoptsData;

  /// What the last operation has done with borrowed keys, until this shard has adopted its part.
  private Bytes unadopted = Bytes.EMPTY;

  StepExecution(
      KeyspaceBranches branches,
      Draft draft,
      Reservation holder,
      StepCodec.Content content,
      long commandBytes,
      int savepoint,
      BranchMemory memory,
      ChunkSteps chunks,
      DrainRule draining) {
    this.draining = draining;
    this.chunks = chunks;
    this.memory = memory;
    this.draft = draft;
    this.holder = holder;
    this.caller = content.caller();
    this.operations = content.operations();
    this.commandBytes = commandBytes;
    this.maxBytes = Math.toIntExact(BranchMemory.maxDraftBytes(branches.budget));
    this.savepoint = savepoint;
    this.avoidsLoop = branches.avoidsLoop();
    this.commands = new StepCommands(branches, holder, caller);
    this.borrowing = new Borrowing(draft, holder, branches::owns);
    this.ruleSteps = branches.ruleSteps;
  }

  @Override
  public boolean isDone() {
    return results.size() == operations.size() && unadopted.isEmpty();
  }

  @Override
  public boolean needsWorker() {
    return avoidsLoop
        || commandBytes + draft.bytes() + resultBytes > LOOP_BYTES
        || transactions >= LOOP_TRANSACTIONS
        || draft.changesDatabases()
        || (unadopted.isEmpty()
            && (operations.get(results.size()) instanceof Operation.Chunked
                || operations.get(results.size()) instanceof RuleOperation
                || commands.needWorker(nextRuns())));
  }

  /// The commands of the next transaction.
  private List<Run> nextRuns() {
    return switch (operations.get(results.size())) {
      case Operation.DryRun(Run run) -> List.of(run);
      case Operation.RunBorrowing(Run run, _) -> List.of(run);
      default -> consecutiveRuns();
    };
  }

  private List<Run> consecutiveRuns() {
    List<Run> runs = new ArrayList<>();
    for (int i = results.size();
        i < operations.size() && runs.size() < maxRuns && operations.get(i) instanceof Run run;
        i++) {
      runs.add(run);
    }
    return runs;
  }

  @Override
  public boolean divideFor(ColdMissException miss) {
    long values =
        miss.keys().stream().filter(ColdKey::withValue).map(ColdKey::key).distinct().count();
    if (values > MAX_COLD_VALUES && maxRuns > SMALL_VALUE_RUNS) {
      if (limitRuns(SMALL_VALUE_RUNS)) {
        return true;
      }
      maxRuns = SMALL_VALUE_RUNS;
    }
    return expectsSmallValues()
        && (values > SMALL_VALUE_RUNS
            || miss.keys().stream().anyMatch(key -> !key.blocks().isEmpty()))
        && divideForLargeValues();
  }

  @Override
  public boolean expectsSmallValues() {
    return maxRuns == SMALL_VALUE_RUNS
        && unadopted.isEmpty()
        && consecutiveRuns().size() > COLD_RUNS;
  }

  @Override
  public boolean divideForLargeValues() {
    return limitRuns(COLD_RUNS);
  }

  @Override
  public boolean isDivisible() {
    return unadopted.isEmpty() && consecutiveRuns().size() > 1;
  }

  @Override
  public boolean divide() {
    return limitRuns(1);
  }

  private boolean limitRuns(int count) {
    if (!unadopted.isEmpty() || consecutiveRuns().size() <= count) {
      return false;
    }
    maxRuns = count;
    return true;
  }

  @Override
  public void begin(TxnRunner runner, long nowMs) {
    if (unadopted.isEmpty() && chunks.stages(List.of(operations.get(results.size())))) {
      chunks.beginStaging(runner);
      return;
    }
    runner.beginWritable(nowMs); // a step is rolled back, so it needs no lease
    if (caller.keepsAccessClock()) {
      runner.txn().keepAccessClock();
    }
  }

  @Override
  public void run(TxnRunner runner, Scratch scratch) {
    OwnedTxn txn = runner.txn();
    if (unadopted.isEmpty()) {
      List<Item> items = runNext(txn, scratch);
      paddedBytes += txn.heap().paddedBytes();
      runner.account().hold(0); // the results now count for the branch
      items.forEach(this::add);
    } else {
      adopt(txn, unadopted);
      unadopted = Bytes.EMPTY;
    }
    transactions++;
  }

  private void add(Item result) {
    resultBytes += ReplySize.bytes(result.reply()) + ReplySize.bytes(result.detail());

    // Counted here, because a worker can produce results faster than the event loop takes them.
    RequestBudget.Verdict verdict = memory.holdResults(resultBytes);
    if (verdict != RequestBudget.Verdict.GRANTED) {
      throw NoRoomException.ofBudget(verdict, resultBytes);
    }
    results.add(result);
  }

  private List<Item> runNext(OwnedTxn txn, Scratch scratch) {
    return switch (operations.get(results.size())) {
      case Run _ -> {
        List<Run> runs = nextRuns();
        Claims scope = commands.scope(runs);
        int firstSlot = scope.shard() == null ? 0 : commands.firstScannedSlot(runs);
        List<Item> items =
            draft.scanStep(
                txn, holder, scope, firstSlot, () -> commands.execute(txn, scratch, runs));
        runs.forEach(run -> draining.add(commands.spec(run), run.request(), caller.isScript()));
        yield items;
      }
      case Operation.DryRun(Run run) -> {
        txn.keepAccessClock();
        yield draft.dryRun(
            txn,
            holder,
            commands.scope(List.of(run)),
            () -> {
              List<Item> items = commands.withoutTouch().execute(txn, scratch, List.of(run));
              txn.discardLookups(); // it is the check of a write
              return items;
            });
      }
      case Operation.AdvanceClock(long timeUs) ->
          List.of(Item.of(Reply.integer(txn.keyspace().scriptClock().advance(timeUs))));
      case Operation.Savepoint _ -> {
        savepoint = draft.savepoint();
        yield List.of(Item.NONE);
      }
      case Operation.RollBack _ -> {
        draft.rollBackTo(savepoint);
        yield List.of(Item.NONE);
      }
      case Operation.Inspect(int database, Bytes key) ->
          List.of(Item.of(inspect(txn, new DatabaseKey(database, key))));
      case Operation.Export(int database, Bytes key, boolean withContent) -> {
        DatabaseKey held = commands.requireHeld(new DatabaseKey(database, key));
        if (ruleSteps.isRelocating(holder)) {
          txn.showExpiredMirrors();
        }
        Bytes copy =
            borrowing.export(txn, held, withContent, (int) Math.max(0, maxBytes - resultBytes));
        yield List.of(new Item(Reply.NONE, Reply.bulk(copy)));
      }
      case Operation.RunBorrowing(Run run, List<Bytes> borrowed) ->
          List.of(runBorrowing(txn, scratch, run, borrowed));
      case Operation.Chunked(ChunkOperation operation) ->
          List.of(chunks.execute(operation, txn, holder, commands));
      case RuleOperation operation -> List.of(changeRules(txn, operation));
      case Operation.Adopt(Bytes changes) -> {
        adopt(txn, changes);
        yield List.of(Item.NONE);
      }
    };
  }

  private Item changeRules(OwnedTxn txn, RuleOperation operation) {
    if (operation instanceof RuleOperation.Relocate move && !move.arriving().isEmpty()) {
      if (commands.isMemoryFull()) {
        throw new CommandError(ErrorText.OUT_OF_MEMORY);
      }
      draining.addData();
    }
    return Item.of(ruleSteps.execute(operation, txn, draft, holder));
  }

  private KeyInfo inspect(OwnedTxn txn, DatabaseKey key) {
    return draft.dryRun(
        txn,
        holder,
        Claims.of(commands.requireHeld(key), LockMode.SHARED),
        () -> {
          txn.useDatabase(key.database());
          return new KeyInfo(txn.type(key.key()), KeyExport.contentBytes(txn, key.key()));
        });
  }

  private Item runBorrowing(OwnedTxn txn, Scratch scratch, Run run, List<Bytes> borrowed) {
    List<Run> runs = List.of(run);
    Borrowing.Result<Item> result =
        borrowing.step(
            txn,
            commands.scope(runs),
            borrowed,
            () -> commands.execute(txn, scratch, runs).getFirst());
    unadopted = result.changes();
    draining.add(commands.spec(run), run.request(), false);
    return unadopted.isEmpty()
        ? result.value()
        : new Item(result.value().reply(), Reply.bulk(unadopted));
  }

  private void adopt(OwnedTxn txn, Bytes changes) {
    if (changes.isEmpty()) {
      return;
    }
    boolean addsData = borrowing.addsData(changes);
    if (addsData && commands.isMemoryFull()) {
      throw new CommandError(ErrorText.OUT_OF_MEMORY);
    }
    borrowing.adopt(txn, changes);
    adoptsData |= addsData;
    if (addsData) {
      draining.addData();
    }
  }

  /// False for a step that has only read or removed data, which must work when memory is full.
  boolean addsData() {
    return adoptsData || commands.addsData();
  }

  /// See [StepCommands#changesValues].
  boolean changesValues() {
    return commands.changesValues();
  }

  /// Whether the step goes on even if no memory can be freed for it.
  boolean allowsOom() {
    return caller.allowsOom();
  }

  /// See `HeldHeap.paddedBytes`.
  long paddedBytes() {
    return paddedBytes;
  }

  /// The mark for the branch's next step.
  int savepoint() {
    return savepoint;
  }

  /// About the size of [#result].
  long resultBytes() {
    return resultBytes;
  }

  /// The encoded results, once it is done.
  Bytes result() {
    return new StepResult(results).encode();
  }
}

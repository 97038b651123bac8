package io.trivet.server.crossshard.branch;

import io.trivet.server.bytes.Int64Text;
import io.trivet.server.command.BlockingHandler;
import io.trivet.server.command.Call;
import io.trivet.server.command.ChunkLimits;
import io.trivet.server.command.ChunkedCommand;
import io.trivet.server.command.ChunkedHandler;
import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.ResponsePolicy;
import io.trivet.server.command.ScriptHandler;
import io.trivet.server.command.ScriptScope;
import io.trivet.server.command.ShardStrategy;
import io.trivet.server.command.WholeKeyspaceHandler;
import io.trivet.server.crossshard.step.Caller;
import io.trivet.server.crossshard.step.Operation.Run;
import io.trivet.server.crossshard.step.StepResult.Item;
import io.trivet.server.execute.Attempt;
import io.trivet.server.execute.CommandExecutor;
import io.trivet.server.execute.CommandTraits;
import io.trivet.server.execute.KeyLocks;
import io.trivet.server.execute.LibraryLoader;
import io.trivet.server.execute.QueuedKeys;
import io.trivet.server.execute.Scratch;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.reply.ReplySize;
import io.trivet.server.resp.Request;
import io.trivet.server.script.Catalog;
import io.trivet.server.script.Library;
import io.trivet.server.script.Script;
import io.trivet.server.session.Transaction;
import io.trivet.server.view.ServerAccess;
import io.trivet.storage.frame.FrameTooLargeException;
import io.trivet.storage.keyspace.NoRoomException;
import io.trivet.storage.reservation.Claims;
import io.trivet.storage.reservation.DatabaseKey;
import io.trivet.storage.reservation.LockMode;
import io.trivet.storage.reservation.Reservation;
import io.trivet.storage.reservation.ReservedException;
import io.trivet.storage.txn.DraftPart;
import io.trivet.storage.txn.KeyspaceScan;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Checks and runs a step's commands. They need no session: home has checked the ACL, and records
/// the client's command.
///
/// Threads: that of the step's [BranchTask].
final class StepCommands {
  private final KeyspaceBranches branches;
  private final Reservation holder;
  private final Caller caller;
  private boolean addsData;
  private boolean changesValues;

  StepCommands(KeyspaceBranches branches, Reservation holder, Caller caller) {
    this.branches = branches;
    this.holder = holder;
    this.caller = caller;
  }

  /// The same commands for a dry run, which is no access to their keys.
  StepCommands withoutTouch() {
    return new StepCommands(branches, holder, caller.withoutTouch());
  }

  /// Whether any of the commands may walk the keyspace or run Lua.
  boolean needWorker(List<Run> runs) {
    for (Run run : runs) {
      CommandSpec spec = branches.services.commands().findDeclared(run.command());
      if (spec != null
          && (spec.handler() instanceof WholeKeyspaceHandler
              || spec.handler() instanceof ScriptHandler)) {
        return true;
      }
    }
    return false;
  }

  /// All that the commands may look at on this shard. The libraries are reserved as needed.
  ///
  /// @throws ReservedException if another branch holds those
  Claims scope(List<Run> runs) {
    int databases = branches.server.storage().databases();

    Claims scope = new Claims();
    for (Run run : runs) {
      CommandSpec spec = spec(run);
      if (run.database() >= databases) {
        throw new CommandError(ErrorText.DB_INDEX);
      }
      if (usesUnnamedKeys(spec, run.request())) {
        scope.addAll(Claims.ofShard(LockMode.SHARED));
      } else if (spec.handler() instanceof ScriptHandler) {
        scope.addAll(reserveLibraries());
      }
    }
    keysOf(runs).addTo(scope, branches.site.slots()::contains);
    return requireHeld(scope);
  }

  /// The lowest slot in which the commands may look at keys that they do not name.
  int firstScannedSlot(List<Run> runs) {
    return runs.stream()
        .filter(run -> usesUnnamedKeys(spec(run), run.request()))
        .mapToInt(this::cursorSlot)
        .min()
        .orElse(0);
  }

  /// 0 for a command without a valid cursor.
  private int cursorSlot(Run run) {
    if (spec(run).routing().response() != ResponsePolicy.CURSOR) {
      return 0;
    }
    Bytes cursor = run.request().word(1);
    return Int64Text.isInt64(cursor) ? KeyspaceScan.slotOf(Int64Text.parse(cursor)) : 0;
  }

  private KeyLocks keysOf(List<Run> runs) {
    int databases = branches.server.storage().databases();
    KeyLocks keys = new KeyLocks(branches.rules());
    for (Run run : runs) {
      new QueuedKeys(keys, databases, run.database())
          .add(new Transaction.Queued(spec(run), run.request()));
    }
    return keys;
  }

  CommandSpec spec(Run run) {
    CommandSpec spec = branches.services.commands().findDeclared(run.command());
    if (spec == null) {
      throw branches.services.commands().unknown(run.request());
    }
    if (!spec.acceptsCount(run.request().count())) {
      throw new CommandError(ErrorText.WRONG_ARITY, spec.name());
    }
    return spec;
  }

  private static boolean usesUnnamedKeys(CommandSpec spec, Request request) {
    return spec.handler() instanceof WholeKeyspaceHandler
        && (!spec.hasKeys() || ShardStrategy.usesAllShards(spec, request));
  }

  private Claims reserveLibraries() {
    Claims libraries = Claims.of(DraftPart.LIBRARIES, LockMode.SHARED);
    if (!holder.holds(libraries) && !holder.tryExtend(libraries)) {
      throw new ReservedException(libraries);
    }
    return libraries;
  }

  /// Returns the key. A step that home has planned wrongly must fail, and not stop this node.
  DatabaseKey requireHeld(DatabaseKey key) {
    requireHeld(Claims.of(key, LockMode.SHARED));
    return key;
  }

  private Claims requireHeld(Claims scope) {
    if (!holder.holds(scope)) {
      throw new IllegalStateException("a step uses keys that it has not claimed");
    }
    return scope;
  }

  /// Whether the caller may not add data now.
  boolean isMemoryFull() {
    return !caller.allowsOom() && branches.server.storage().isMemoryFull();
  }

  /// Whether an executed command may have added data.
  boolean addsData() {
    return addsData;
  }

  /// Whether an executed command [may have changed values][CommandTraits#mayChangeValues]. A
  /// blocking one does not count, because a wait for memory would not count against its timeout.
  boolean changesValues() {
    return changesValues;
  }

  /// Executes commands within a step of the draft.
  ///
  /// @throws CommandError if memory is full and one needs some; a script gets that as its reply
  List<Item> execute(OwnedTxn txn, Scratch scratch, List<Run> runs) {
    if (runs.size() > 1) {
      keysOf(runs)
          .requireResident(txn); // each miss repeats all commands, so one must name all keys
    }
    List<Item> results = new ArrayList<>(runs.size());
    ReplySize size = new ReplySize();
    for (Run run : runs) {
      CommandSpec spec = spec(run);
      if (!spec.has(CommandFlag.DENY_OOM) || !isMemoryFull()) {
        Item result = execute(txn, scratch, spec, run);
        size.add(result.reply());
        results.add(result);
        addsData |= spec.has(CommandFlag.DENY_OOM);
        changesValues |=
            CommandTraits.mayChangeValues(spec) && !(spec.handler() instanceof BlockingHandler);
      } else if (caller.isScript()) {
        results.add(Item.of(Reply.error(ErrorText.OUT_OF_MEMORY)));
      } else {
        throw new CommandError(ErrorText.OUT_OF_MEMORY);
      }
    }
    return results;
  }

  private Item execute(OwnedTxn txn, Scratch scratch, CommandSpec spec, Run run) {
    Call call;
    try {
      call = spec.parse(run.request(), run.database());
    } catch (CommandError e) {
      return Item.of(e.reply());
    }
    if (caller.isScript()) {
      call.script(() -> TimeUnit.MILLISECONDS.toMicros(txn.nowMs()));
    }
    Reply reply = Attempt.errorAsReply(txn, spec, () -> execute(txn, scratch, call));
    return new Item(reply, detail(call.remembered()));
  }

  private Reply execute(OwnedTxn txn, Scratch scratch, Call call) {
    txn.useDatabase(call.databaseIndex());
    KeyLocks keys = scratch.keys(call, txn);
    ChunkedCommand command = ChunkedHandler.describe(call);
    if (command != null) {
      requireWithin(limits -> limits.areExceededByColdSources(command, txn, branches.server));
      keys.requireResident(txn);
      requireWithin(limits -> limits.areExceededBy(command, txn));
    }
    Supplier<Reply> handler =
        () ->
            CommandExecutor.executeInStep(
                txn, caller, call, new LibraryScope(branches.server, txn), keys);
    return command instanceof ChunkedCommand.Computation computation && !preventsEviction()
        ? executeIfSmall(txn, computation, handler)
        : handler.get();
  }

  /// The size of a computed result is known only when the handler stores it.
  private Reply executeIfSmall(
      OwnedTxn txn, ChunkedCommand.Computation command, Supplier<Reply> handler) {
    try {
      Reply reply = handler.get();
      requireWithin(limits -> limits.areExceededByResult(command, txn));
      return reply;
    } catch (NoRoomException need) {
      requireWithin(limits -> limits.areExceededBy(need));
      throw need;
    }
  }

  /// A full cache can stage nothing then.
  private boolean preventsEviction() {
    return ChunkLimits.isCache(branches.server) && holder.holds(Claims.ofShard(LockMode.SHARED));
  }

  /// Refuses a step with large values. Home then runs the command in chunks.
  private void requireWithin(Predicate<ChunkLimits> areExceeded) {
    ChunkLimits limits = ChunkLimits.of(branches.server);
    long maxBytes = BranchMemory.maxDraftBytes(branches.budget) / 2;
    if (limits != null && areExceeded.test(limits.within(maxBytes))) {
      throw new FrameTooLargeException(maxBytes + 1, (int) maxBytes);
    }
  }

  /// See [StepResult#resolved] and [StepResult#retryAtMs].
  private static Reply detail(@Nullable Object remembered) {
    return switch (remembered) {
      case Request request ->
          Reply.array(request.words(0, request.count()).stream().map(Reply::bulk).toList());
      case BlockingHandler.RetryAt(long atMs) -> Reply.integer(atMs);
      case null, default -> Reply.NONE;
    };
  }

  /// The libraries for the FUNCTION commands. Scripts run at home, never in a step.
  private record LibraryScope(ServerAccess server, OwnedTxn txn) implements ScriptScope {
    @Override
    public Catalog catalog() {
      return loader().catalog(txn.libraries());
    }

    @Override
    public void store(Catalog catalog) {
      server.scripts().functions().store(txn.libraries(), catalog);
    }

    @Override
    public Library load(Bytes text) {
      return loader().load(text);
    }

    private LibraryLoader loader() {
      return new LibraryLoader(server, server.clock()::monotonicNs, Runnable::run);
    }

    @Override
    public Reply run(Script script, List<Bytes> keys, List<Bytes> arguments) {
      throw new CommandError(ErrorText.SCRIPT_COMMAND_DENIED);
    }
  }
}

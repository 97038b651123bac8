package io.trivet.server.execute;

import io.trivet.server.command.BlockingHandler;
import io.trivet.server.command.Call;
import io.trivet.server.command.ChunkLimits;
import io.trivet.server.command.ChunkedCommand;
import io.trivet.server.command.ChunkedHandler;
import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.ContainerHandler;
import io.trivet.server.command.DeferredHandler;
import io.trivet.server.command.FlowHandler;
import io.trivet.server.command.KeyspaceHandler;
import io.trivet.server.command.RemoteCallHandler;
import io.trivet.server.command.ScanHandler;
import io.trivet.server.command.ScriptHandler;
import io.trivet.server.command.ScriptRunner;
import io.trivet.server.command.ScriptScope;
import io.trivet.server.command.ServerHandler;
import io.trivet.server.command.SessionHandler;
import io.trivet.server.command.ShardStrategy;
import io.trivet.server.command.WholeKeyspaceHandler;
import io.trivet.server.crossshard.step.Caller;
import io.trivet.server.crossshard.strategy.UsedKey;
import io.trivet.server.reply.Reply;
import io.trivet.server.resp.Request;
import io.trivet.server.route.CrossShardRules;
import io.trivet.server.script.Script;
import io.trivet.server.session.BlockedCall;
import io.trivet.server.session.Session;
import io.trivet.server.tracking.Tracker;
import io.trivet.server.view.ServerAccess;
import io.trivet.storage.key.PlacementRules;
import io.trivet.storage.keyspace.ColdMissException;
import io.trivet.storage.keyspace.NoRoomException;
import io.trivet.storage.reservation.Claims;
import io.trivet.storage.reservation.LockMode;
import io.trivet.storage.reservation.ReservedException;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.txn.ScanLimitException;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.ValueType;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The only caller of handlers that use data (ADR 0108). Each method first applies the client's
/// settings to the transaction, so a command behaves alike in every context.
///
/// The transaction has begun and holds the slots of the command's keys. A parameter `keys` lists
/// those to load first, so that no cold miss follows a change. Errors are thrown, and nothing is
/// allocated.
///
/// Threads: the transaction's.
public final class CommandExecutor {
  private CommandExecutor() {}

  /// Executes a single command on keys. It has its own call site because it is the hot path.
  public static Reply execute(OwnedTxn txn, Session session, Call call, @Nullable KeyLocks keys) {
    requireRoutedRules(txn, session);
    prepare(txn, session, call, keys);
    try {
      return ((KeyspaceHandler) call.spec().handler()).execute(call, txn);
    } catch (NoRoomException need) {
      throw resultNeedsChunks(txn, session, call, need) ? RollbackException.forOtherShard() : need;
    }
  }

  /// Executes a command of any kind without blocking: in EXEC, in a script or on a worker.
  public static Reply executeAtOnce(
      OwnedTxn txn, Session session, Call call, @Nullable KeyLocks keys) {
    requireRoutedRules(txn, session);
    prepare(txn, session, call, keys);
    try {
      return call.spec().handler().executeAtOnce(call, session, txn);
    } catch (NoRoomException need) {
      throw resultNeedsChunks(txn, session, call, need) ? RollbackException.forOtherShard() : need;
    } catch (ColdMissException miss) {
      throw miss.isTooMany() && !txn.isReadOnly() && mayRestartSort(txn, session, call)
          ? RollbackException.forOtherShard()
          : miss;
    }
  }

  /// Executes a command that runs Lua or uses the function libraries.
  static Reply executeScript(
      OwnedTxn txn, Session session, Call call, ScriptScope scope, @Nullable KeyLocks keys) {
    prepare(txn, session, call, keys);
    return executeScript(call, scope);
  }

  /// The same without a transaction, for a script across shards. Its commands become steps.
  public static Reply executeScript(Call call, ScriptScope scope) {
    return ((ScriptHandler) call.spec().handler()).execute(call, scope);
  }

  /// Executes GET or SET in place, for a client that tracks no keys; see [NativeHandler#execute].
  static boolean executeInPlace(
      OwnedTxn txn, Session session, NativeHandler handler, Request request, int slot) {
    requireRoutedRules(txn, session);
    txn.touchAccessClock(!session.caller().keepsAccessClock());
    return handler.execute(request, slot, txn, session.outbox().open(), session.protocol());
  }

  /// Lists or counts keys on an event loop.
  ///
  /// @throws ScanLimitException if that needs a worker
  public static Reply scanBriefly(OwnedTxn txn, Session session, Call call, ScanHandler handler) {
    prepare(txn, session, call, null);
    return handler.read(call, txn.scan().brief());
  }

  /// Attempts a blocking command; returns null if it has to wait.
  public static @Nullable Reply attempt(
      OwnedTxn txn, Session session, Call call, BlockingHandler handler, @Nullable KeyLocks keys) {
    prepare(txn, session, call, keys);
    return handler.attempt().execute(call, txn);
  }

  /// The same in the transaction of another client, which has made one of its keys ready.
  static @Nullable Reply attemptBlocked(OwnedTxn txn, BlockedCall blocked) {
    apply(txn, blocked.waiter().caller(), blocked.call());
    txn.serveOthers();
    for (Bytes key : blocked.keys()) {
      txn.requireResident(key);
    }
    return blocked.handler().attempt().execute(blocked.call(), txn);
  }

  /// Executes the first step of a command that calls another server.
  public static RemoteCallHandler.RemoteCall beginRemoteCall(
      OwnedTxn txn,
      Session session,
      Call call,
      RemoteCallHandler handler,
      @Nullable KeyLocks keys) {
    prepare(txn, session, call, keys);
    return handler.begin(call, session.server(), txn);
  }

  /// Executes its last step.
  public static Reply endRemoteCall(
      OwnedTxn txn,
      Session session,
      Call call,
      RemoteCallHandler.RemoteCall remote,
      @Nullable KeyLocks keys) {
    prepare(txn, session, call, keys);
    return remote.end(txn);
  }

  /// Finds the script that a command would run, without running it.
  public static Script findScript(Call call, ScriptRunner handler, ScriptScope scope) {
    return handler.script(call, scope);
  }

  /// Executes a command in a step of a transaction across shards, which has no session.
  public static Reply executeInStep(
      OwnedTxn txn, Caller caller, Call call, ScriptScope libraries, KeyLocks keys) {
    apply(txn, caller, call);
    load(txn, keys);
    return switch (call.spec().handler()) {
      case KeyspaceHandler handler -> handler.execute(call, txn);
      case WholeKeyspaceHandler handler -> handler.execute(call, txn);
      case BlockingHandler handler -> handler.executeAtOnce(call, txn);
      case ScriptHandler handler -> handler.execute(call, libraries);
      case SessionHandler _,
          ServerHandler _,
          DeferredHandler _,
          FlowHandler _,
          ContainerHandler _ ->
          throw new IllegalStateException("a step has a command that uses no data");
    };
  }

  private static void prepare(OwnedTxn txn, Session session, Call call, @Nullable KeyLocks keys) {
    apply(txn, session.caller(), call);
    Tracker tracker = session.tracker();
    if (tracker != null) {
      tracker.executes(CommandTraits.isTracked(call.spec()), txn);
    }
    if (call.spec().handler() instanceof ChunkedHandler && needsChunks(txn, session, call, keys)) {
      throw RollbackException.forOtherShard();
    }
    load(txn, keys);
  }

  /// Whether the request must restart as a coordinated transaction, which can stage a large result
  /// (ADR 0115). Within a shard, that is for the algebra of sets, and for sources that are too
  /// large to load.
  private static boolean needsChunks(
      OwnedTxn txn, Session session, Call call, @Nullable KeyLocks keys) {
    ChunkedCommand command = txn.isReadOnly() ? null : ChunkedHandler.describe(call);
    ChunkLimits limits = command == null ? null : ChunkLimits.of(session.server());
    if (command == null || limits == null) {
      return false;
    }
    ValueType combined = command instanceof ChunkedCommand.Combination each ? each.type() : null;
    if (combined != ValueType.STRING) {
      load(txn, keys);
    }
    Predicate<ChunkLimits> areExceeded =
        combined == null || combined == ValueType.STRING
            ? each -> each.areExceededByColdSources(command, txn, session.server())
            : each -> each.areExceededBy(command, txn);
    return areExceeded.test(limits)
        && (!mayPreventEviction(session, call) || areExceeded.test(limits.asLastResort()))
        && mayRestart(session);
  }

  /// The same for a sort or search, whose result has turned out too large to wait for room.
  private static boolean resultNeedsChunks(
      OwnedTxn txn, Session session, Call call, NoRoomException need) {
    ServerAccess server = session.server();
    ChunkLimits limits = ChunkLimits.of(server);
    return limits != null
        && limits.areExceededBy(need)
        && !need.endsTransaction()
        && need.bytes() > server.storage().collectionLimitBytes() / 2
        && ChunkedHandler.describe(call) instanceof ChunkedCommand.Computation
        && mayRestartSort(txn, session, call);
  }

  /// Whether a sort or search can restart. A cache would have to keep its data in memory anyway,
  /// and a restarted script cannot use all keys through a shard port.
  private static boolean mayRestartSort(OwnedTxn txn, Session session, Call call) {
    ServerAccess server = session.server();
    boolean isShardScript =
        call.script() != null && server.cluster() != null && !CrossShardRules.applyTo(session);
    return ChunkLimits.of(server) != null
        && txn.keyspace().allowsFormat4()
        && !ChunkLimits.isCache(server)
        && !(isShardScript && ShardStrategy.usesAllShards(call.spec(), call.request()))
        && mayRestart(session);
  }

  private static boolean mayRestart(Session session) {
    return QueueExecution.isRepeatable(session.transaction())
        && CrossShardRules.mayRestartInOwnShard(session);
  }

  /// A restarted request that uses KEYS or the like reserves all keys, so a full cache could make
  /// no room for its result.
  private static boolean mayPreventEviction(Session session, Call call) {
    return ChunkLimits.isCache(session.server())
        && (call.script() != null || CrossShardRules.reservesAllShards(session.transaction()));
  }

  private static void apply(OwnedTxn txn, Caller caller, Call call) {
    CommandSpec spec = call.spec();
    txn.useDatabase(call.databaseIndex());
    txn.touchAccessClock(!caller.keepsAccessClock() || spec.has(CommandFlag.ALWAYS_TOUCHES));
    txn.raiseMisses(spec.readsKeys());
    boolean adds = spec.has(CommandFlag.DENY_OOM);
    txn.heap().growth().beginCommand(adds ? CommandTraits.frameBytes(call.request()) : 0);
    if (txn.keyspace().hasGuards() && spec.has(CommandFlag.WRITE) && !txn.isReadOnly()) {
      requireOwnedKeys(txn, call);
    }
  }

  /// Storage refuses only actual changes, but a write that finds nothing to change on a mirror must
  /// not succeed or block either.
  private static void requireOwnedKeys(OwnedTxn txn, Call call) {
    List<UsedKey> keys = UsedKey.of(call, txn.keyspace().databaseCount());
    // With DB, the target of COPY is listed in both databases, and written only in the last.
    boolean isCopy =
        call.spec().databaseWord(call.request()) >= 0
            && !keys.isEmpty()
            && !keys.getFirst().isWritten();
    for (UsedKey key : isCopy ? List.of(keys.getLast()) : keys) {
      if (key.isWritten()) {
        txn.keyspace().requireOwned(key.database(), key.key());
      }
    }
  }

  /// A standby may apply new placement rules at any time. The request must then be routed again,
  /// because its keys may have left the shard.
  private static void requireRoutedRules(OwnedTxn txn, Session session) {
    long routed = session.standbyRulesId();
    if (routed != PlacementRules.ANY_ID && routed != txn.keyspace().rules().id()) {
      throw new ReservedException(Claims.ofShard(LockMode.SHARED));
    }
  }

  /// A handler looks up a single key before its first change anyway.
  private static void load(OwnedTxn txn, @Nullable KeyLocks keys) {
    if (keys != null && keys.keyCount() > 1) {
      keys.requireResident(txn);
    }
  }
}

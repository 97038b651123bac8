package io.trivet.server.route;

import io.trivet.raft.SlotRange;
import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.FlowHandler;
import io.trivet.server.command.KeyPositions;
import io.trivet.server.command.KeyspaceHandler;
import io.trivet.server.command.RemoteCallHandler;
import io.trivet.server.command.RequestPolicy;
import io.trivet.server.command.ScanHandler;
import io.trivet.server.command.ShardStrategy;
import io.trivet.server.crossshard.host.RunningShard;
import io.trivet.server.crossshard.host.RunningShards;
import io.trivet.server.resp.Request;
import io.trivet.server.session.KeySlot;
import io.trivet.server.session.Session;
import io.trivet.server.session.Transaction;
import io.trivet.server.view.ClusterAccess;
import io.trivet.server.view.ClusterFacts;
import io.trivet.server.view.ShardFacts;
import io.trivet.storage.key.PlacementRules;
import io.trivet.storage.key.Slot;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Which requests are transactions across shards, and which slots they name (ADR 0096).
///
/// Threads: any.
public final class CrossShardRules {
  private CrossShardRules() {}

  /// The session's member as a coordinator; null unless it is a primary.
  public static @Nullable RunningShard homeOf(Session session) {
    ClusterAccess cluster = session.server().cluster();
    RunningShards shards =
        cluster == null ? session.server().runningShards() : cluster.runningShards();
    return shards.find(session.member().shard());
  }

  /// The epoch of [#homeOf]; 0 if there is none.
  public static int epochOf(Session session) {
    RunningShard home = homeOf(session);
    return home == null ? 0 : home.epoch();
  }

  /// Whether the session's requests may use several shards.
  public static boolean applyTo(Session session) {
    ClusterAccess cluster = session.server().cluster();
    return cluster != null
        && session.entrance().joinsSlots()
        && cluster.facts().hasCrossShardTransactions();
  }

  /// Whether the session's script, or the EXEC that runs it, may start again as such a transaction.
  public static boolean mayRestartAcrossShards(Session session) {
    return applyTo(session) && isSupported(session.transaction());
  }

  /// Whether the session's request may start again as a transaction of its own shard alone (ADR
  /// 0115). On a shard port, a queued FLUSHALL or KEYS would otherwise reach the other shards.
  public static boolean mayRestartInOwnShard(Session session) {
    return homeOf(session) != null
        && isSupported(session.transaction())
        && (session.server().cluster() == null
            || applyTo(session)
            || session.transaction().queued().stream()
                .noneMatch(each -> ShardStrategy.usesAllShards(each.spec(), each.request())));
  }

  /// Whether a command may take part in such a transaction.
  static boolean isSupported(CommandSpec spec) {
    return spec.strategy() != ShardStrategy.Plain.UNSUPPORTED;
  }

  /// Whether a command may share a transaction with its neighbors in a pipeline: it names its keys,
  /// does nothing but read or write them, and behaves the same within MULTI.
  public static boolean mayBeBatched(CommandSpec spec, Request request) {
    return spec.handler() instanceof KeyspaceHandler
        && !(spec.handler() instanceof RemoteCallHandler)
        && spec.hasKeys()
        && (spec.has(CommandFlag.READONLY) || spec.has(CommandFlag.WRITE))
        && !spec.has(CommandFlag.NO_MULTI)
        && !spec.has(CommandFlag.PROTECTED)
        && isSupported(spec)
        && !ShardStrategy.usesAllShards(spec, request)
        && spec.refusalInCluster(request) == null
        && spec.refusalWithoutAllKeys(request) == null;
  }

  /// The numbers of the shards that have the commands' keys.
  public static BitSet shards(List<Transaction.Queued> commands, Session session) {
    ClusterFacts facts = Objects.requireNonNull(session.server().cluster()).facts();
    BitSet shards = new BitSet();
    for (int slot : slots(commands, false, facts.rules())) {
      ShardFacts shard = facts.ofSlot(slot);
      if (shard != null) {
        shards.set(shard.number());
      }
    }
    return shards;
  }

  /// Whether all queued commands may.
  static boolean isSupported(Transaction transaction) {
    return firstUnsupported(transaction) == null;
  }

  /// The first queued command that may not; null if there is none.
  static @Nullable CommandSpec firstUnsupported(Transaction transaction) {
    return transaction.queued().stream()
        .map(Transaction.Queued::spec)
        .filter(spec -> !mayBeQueued(spec))
        .findFirst()
        .orElse(null);
  }

  /// Without data, a command runs only on the client's node, which is not enough for SCRIPT FLUSH
  /// or KILL.
  private static boolean mayBeQueued(CommandSpec spec) {
    return spec.usesKeyspace() ? isSupported(spec) : !needsAllShards(spec);
  }

  /// Whether a queued command must reach all shards. SCRIPT LOAD and EXISTS need only one, because
  /// the others get a script when they need it.
  static boolean needsAllShards(CommandSpec spec) {
    return spec.routing().request() == RequestPolicy.ALL_SHARDS
        && !spec.has(CommandFlag.BRINGS_SCRIPT)
        && !spec.has(CommandFlag.NAMES_SCRIPTS);
  }

  /// Whether a command outside MULTI reserves all shards. KEYS, SCAN, RANDOMKEY and DBSIZE promise
  /// no snapshot even on a single node, so they do not.
  static boolean reservesAllShards(CommandSpec spec, Request request) {
    return ShardStrategy.usesAllShards(spec, request) && !(spec.handler() instanceof ScanHandler);
  }

  /// Whether a queued command needs all shards.
  public static boolean reservesAllShards(Transaction transaction) {
    for (Transaction.Queued queued : transaction.queued()) {
      if (ShardStrategy.usesAllShards(queued.spec(), queued.request())) {
        return true;
      }
    }
    return false;
  }

  /// The same as [#isRefusedByOneShard] for any queued command.
  static boolean isRefusedByOneShard(Transaction transaction) {
    return transaction.queued().stream()
        .anyMatch(queued -> isRefusedByOneShard(queued.spec(), queued.request()));
  }

  /// Whether a request needs coordination even if the cluster has only one shard, as SWAPDB does.
  static boolean isRefusedByOneShard(CommandSpec spec, Request request) {
    return ShardStrategy.usesAllShards(spec, request) && spec.refusalInCluster(request) != null;
  }

  /// Whether a request may run a script, whose keys are not known in advance.
  static boolean runsScript(CommandSpec spec, Transaction transaction) {
    return spec.handler() == FlowHandler.EXEC
        ? runsScript(transaction)
        : spec.strategy() == ShardStrategy.Plain.SCRIPT;
  }

  /// The same for a queue.
  static boolean runsScript(Transaction transaction) {
    return transaction.queued().stream()
        .anyMatch(queued -> queued.spec().strategy() == ShardStrategy.Plain.SCRIPT);
  }

  /// The slots of a request's keys, one for each key. EXEC has those of its queue.
  ///
  /// @param onlyWrites whether to leave out the commands that cannot write
  static List<Integer> slots(
      CommandSpec spec,
      Request request,
      Transaction transaction,
      boolean onlyWrites,
      PlacementRules rules) {
    return slots(
        spec.handler() == FlowHandler.EXEC
            ? transaction.queued()
            : List.of(new Transaction.Queued(spec, request)),
        onlyWrites,
        rules);
  }

  private static List<Integer> slots(
      List<Transaction.Queued> commands, boolean onlyWrites, PlacementRules rules) {
    List<Integer> slots = new ArrayList<>();
    KeyPositions positions = new KeyPositions();
    for (Transaction.Queued each : commands) {
      if (each.spec().usesKeyspace()
          && (!onlyWrites || each.spec().mayWrite())
          && each.spec().hasKeys()
          && each.spec().keys(each.request(), positions)) {
        for (int i = 0; i < positions.count(); i++) {
          slots.add(KeySlot.of(each.request(), positions.word(i), rules));
        }
      }
    }
    return slots;
  }

  /// Whether a primary with these slots can execute a request by itself.
  static boolean fits(
      CommandSpec spec,
      Request request,
      Transaction transaction,
      SlotRange own,
      PlacementRules rules) {
    boolean isAlone = own.count() == Slot.COUNT;
    boolean needsOthers;
    if (spec.handler() == FlowHandler.EXEC) {
      needsOthers =
          (isAlone ? isRefusedByOneShard(transaction) : reservesAllShards(transaction))
              || !transaction.watched().stream()
                  .allMatch(each -> own.contains(rules.slotOf(each.key())));
    } else {
      needsOthers =
          isAlone ? isRefusedByOneShard(spec, request) : ShardStrategy.usesAllShards(spec, request);
    }
    return !needsOthers
        && slots(spec, request, transaction, false, rules).stream().allMatch(own::contains);
  }
}

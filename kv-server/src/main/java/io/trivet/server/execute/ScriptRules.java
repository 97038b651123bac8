package io.trivet.server.execute;

import io.trivet.raft.SlotRange;
import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.LongWords;
import io.trivet.server.command.Permissions;
import io.trivet.server.command.RequestPolicy;
import io.trivet.server.command.RequestSize;
import io.trivet.server.command.ShardStrategy;
import io.trivet.server.command.WholeKeyspaceHandler;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.resp.Request;
import io.trivet.server.route.ClusterRules;
import io.trivet.server.route.CrossShardRules;
import io.trivet.server.script.RunningScript;
import io.trivet.server.script.Script;
import io.trivet.server.script.ScriptFlag;
import io.trivet.server.session.Entrance;
import io.trivet.server.session.KeySlot;
import io.trivet.server.session.Session;
import io.trivet.server.session.StandbyReads;
import io.trivet.server.view.ClusterAccess;
import io.trivet.server.view.ClusterFacts;
import io.trivet.server.view.ServingState;
import io.trivet.server.view.ShardFacts;
import io.trivet.storage.value.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Whether one run of a script may begin, and which commands it may call.
///
/// What depends on the state of the server is judged before the first write only: a script is not
/// stopped half-way. One that declares its writes is judged before it begins. On the node port,
/// where clients know nothing of shards, a script that needs a second shard is rolled back, and
/// restarts as a transaction across shards (ADR 0098). It fails if the cluster has none yet (ADR
/// 0046).
///
/// Threads: the script's.
final class ScriptRules {

  private final ScriptContext context;
  private final Session session;
  private final RunningScript running;
  private final Script script;
  private final boolean isCalledReadOnly;
  private final boolean isMemoryFull;

  /// What a read would be answered, if the data are too old for one.
  private final @Nullable CommandError staleness;

  /// The slot of its first key, declared or used.
  private int homeSlot;

  private boolean hasCrossedSlots;

  /// Null unless the disk was full at its first write.
  private @Nullable DrainRule draining;

  /// @param caller the command that runs it
  ScriptRules(ScriptContext context, RunningScript running, CommandSpec caller, List<Bytes> keys) {
    this.context = context;
    this.session = context.session();
    this.running = running;
    this.script = running.script();
    this.isCalledReadOnly = caller.has(CommandFlag.READONLY);
    this.isMemoryFull = !script.has(ScriptFlag.ALLOW_OOM) && context.isMemoryFull();
    this.staleness = context.isReadOnly() ? StandbyReads.staleForScript(session) : null;
    boolean hasHome = !keys.isEmpty() && session.server().cluster() != null;
    this.homeSlot =
        hasHome
            ? session.server().storage().placementRules().slotOf(keys.getFirst())
            : KeySlot.NONE;
  }

  /// Lets the script begin.
  ///
  /// @throws CommandError if it may not
  void admit() {
    if (script.has(ScriptFlag.NO_CLUSTER)
        && session.server().cluster() != null
        && !CrossShardRules.applyTo(session)) {
      throw new CommandError(ErrorText.SCRIPT_NO_CLUSTER);
    }
    if (staleness != null && !script.has(ScriptFlag.ALLOW_STALE)) {
      throw staleness;
    }
    if (script.declaresWrites()) {
      CommandError refusal =
          isCalledReadOnly
              ? new CommandError(ErrorText.SCRIPT_WRITES)
              : firstWriteRefusal(true, true);
      if (refusal != null) {
        throw refusal;
      }
    }
  }

  /// Why the script may not call a command, or null.
  ///
  /// @throws RollbackException if the command needs another shard, and the client knows of none
  @Nullable CommandError refusal(CommandSpec spec, Request request) {
    if (!spec.acceptsCount(request.count())) {
      return new CommandError(ErrorText.SCRIPT_WRONG_ARITY);
    }
    if (spec.has(CommandFlag.NOSCRIPT) && !isAllowedDebug(spec, request)) {
      return new CommandError(ErrorText.SCRIPT_COMMAND_DENIED);
    }
    if (staleness != null && !spec.has(CommandFlag.STALE)) {
      return new CommandError(ErrorText.SCRIPT_ON_STALE_DATA);
    }
    CommandError refusal = RequestSize.refusal(spec, request, session.retained().freeHeap());
    if (refusal == null) {
      refusal = Permissions.refusalInScript(spec, request, session);
    }
    if (refusal == null) {
      refusal = writeRefusal(spec);
    }
    if (refusal == null && draining != null) {
      requireDraining(draining, spec, request);
    }
    if (refusal == null) {
      refusal =
          LongWords.refusal(
              spec, request, CommandTraits.frameBytes(request), context.scratch().positions());
    }
    ClusterAccess cluster = session.server().cluster();
    return refusal == null && cluster != null ? refusalInCluster(spec, request, cluster) : refusal;
  }

  /// An error would keep the script's removals, and lose what it has popped.
  private void requireDraining(DrainRule rule, CommandSpec spec, Request request) {
    rule.add(spec, request, true);
    if (!rule.onlyDrains() || context.services().logRoom().refusesAdditions(rule)) {
      throw RollbackException.withError(ErrorText.DISK_RESERVE);
    }
  }

  private boolean isAllowedDebug(CommandSpec spec, Request request) {
    return spec.has(CommandFlag.PROTECTED)
        && session.server().scripts().allowsDebug()
        && session.entrance() != Entrance.PEER
        && session.refusal(spec, request) == null;
  }

  private @Nullable CommandError writeRefusal(CommandSpec spec) {
    boolean writes = spec.has(CommandFlag.WRITE);
    if ((isCalledReadOnly || script.has(ScriptFlag.NO_WRITES))
        && (writes || spec.has(CommandFlag.MAY_REPLICATE))) {
      return new CommandError(ErrorText.SCRIPT_READS_ONLY);
    }
    return writes && !running.hasWritten()
        ? firstWriteRefusal(spec.has(CommandFlag.DENY_OOM), DrainRule.drains(spec))
        : null;
  }

  /// @throws ReadOnlyException if the member was taken for a primary, and is none any more
  private @Nullable CommandError firstWriteRefusal(boolean needsMemory, boolean drains) {
    if (context.isReadOnly()) {
      ServingState state = session.server().group().serving();
      if (state instanceof ServingState.TooFewCopies) {
        return new CommandError(ErrorText.NO_REPLICAS);
      }
      if (state instanceof ServingState.Standby && session.entrance() == Entrance.MEMBER) {
        return new CommandError(ErrorText.READ_ONLY);
      }
      context.requireWritable();
    }
    if (context.services().logRoom().isDiskShort()) {
      if (context.services().logRoom().refuses(drains)) {
        return new CommandError(ErrorText.DISK_RESERVE);
      }
      draining = new DrainRule();
    }
    return needsMemory && isMemoryFull ? new CommandError(ErrorText.OUT_OF_MEMORY) : null;
  }

  /// Its keys must be of this shard. On a shard's port, as in Redis, those of a command must be of
  /// one slot, and so must all of a script that has flags and not the one which allows more.
  private @Nullable CommandError refusalInCluster(
      CommandSpec spec, Request request, ClusterAccess cluster) {
    CommandError beyondCluster = ClusterRules.refusalOfAnyShard(spec, request, cluster);
    boolean needsAllKeys = beyondCluster != null && spec.refusalInCluster(request) != null;
    if (context.spansShards() && session.entrance().joinsSlots()) {
      return needsAllKeys ? null : beyondCluster;
    }
    if (context.spansShards() && ShardStrategy.usesAllShards(spec, request)) {
      // It has restarted for a large result, and must not reach beyond the shard of its port.
      throw RollbackException.withError(ErrorText.SCRIPT_ALL_SHARDS, spec.name());
    }
    if (needsAllKeys) {
      restartAcrossShards();
    }
    ClusterFacts facts = cluster.facts();
    boolean joinsSlots = session.entrance().joinsSlots();
    boolean hidesShards = joinsSlots && facts.shards().size() > 1;
    if (hidesShards
        && spec.handler() instanceof WholeKeyspaceHandler
        && !TaggedPatterns.staysIn(spec, request, tagged -> isOwn(tagged, facts, cluster))) {
      requireOneShard(spec, request, beyondCluster);
    }
    if (beyondCluster != null) {
      return beyondCluster;
    }
    int slot =
        context
            .scratch()
            .keySlot()
            .of(
                spec,
                request,
                session.transaction(),
                session.server().storage().placementRules(),
                joinsSlots ? facts : null,
                session.server().group().range());
    if (slot == KeySlot.NONE) {
      return null;
    }
    if (slot == KeySlot.SEVERAL || !isOwn(slot, facts, cluster)) {
      if (hidesShards) {
        restartAcrossShards();
        throw RollbackException.withError(ErrorText.SCRIPT_OTHER_SHARD, spec.name());
      }
      return new CommandError(ErrorText.SCRIPT_NON_LOCAL_KEY);
    }
    if (homeSlot == KeySlot.NONE) {
      homeSlot = slot;
    }
    boolean mayCross =
        joinsSlots
            || script.kind() == Script.Kind.PLAIN
            || script.has(ScriptFlag.ALLOW_CROSS_SLOT_KEYS);
    if (slot != homeSlot && mayCross && !hasCrossedSlots) {
      hasCrossedSlots = true;
      session.traffic().countMultiSlot();
    }
    return slot == homeSlot || mayCross ? null : new CommandError(ErrorText.SCRIPT_CROSS_SLOT);
  }

  /// Returns only if the request cannot be a transaction across shards.
  private void restartAcrossShards() {
    if (CrossShardRules.mayRestartAcrossShards(session)) {
      throw RollbackException.forOtherShard();
    }
  }

  /// The group's committed range outranks the map (E9).
  private boolean isOwn(int slot, ClusterFacts facts, ClusterAccess cluster) {
    SlotRange range = session.server().group().range();
    if (range != null) {
      return range.contains(slot);
    }
    ShardFacts shard = facts.ofSlot(slot);
    return shard != null && shard.number() == cluster.shard();
  }

  /// Rolls the script back if a command is about keys that it does not name: all of them, as for
  /// KEYS or FLUSHALL, or those that a pattern of SORT may form in any shard.
  ///
  /// @param beyondCluster why no shard executes the command, or null
  private void requireOneShard(
      CommandSpec spec, Request request, @Nullable CommandError beyondCluster) {
    if (spec.hasKeys() && beyondCluster != null) {
      throw RollbackException.withError(ErrorText.SCRIPT_OTHER_SHARD, spec.name());
    }
    if (spec.routing().policyOf(request) == RequestPolicy.ALL_SHARDS) {
      restartAcrossShards();
      throw RollbackException.withError(ErrorText.SCRIPT_ALL_SHARDS, spec.name());
    }
  }
}

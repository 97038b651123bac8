package io.trivet.server.crossshard.branch;

import io.trivet.raft.SlotRange;
import io.trivet.server.command.ChunkLimits;
import io.trivet.server.config.ClusterOptions;
import io.trivet.server.config.ReadFrom;
import io.trivet.server.crossshard.protocol.AttemptId;
import io.trivet.server.crossshard.protocol.LocalBranch;
import io.trivet.server.crossshard.protocol.Outcome;
import io.trivet.server.crossshard.protocol.Refusal;
import io.trivet.server.crossshard.protocol.ShardBranches;
import io.trivet.server.crossshard.protocol.TransactionRecord;
import io.trivet.server.execute.ExecutionServices;
import io.trivet.server.execute.Scratch;
import io.trivet.server.execute.TxnRunner;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.thread.RootTask;
import io.trivet.server.view.ServerAccess;
import io.trivet.server.view.ServingState;
import io.trivet.storage.cold.Residence;
import io.trivet.storage.draft.Draft;
import io.trivet.storage.key.PlacementRules;
import io.trivet.storage.memory.RequestBudget;
import io.trivet.storage.reservation.Reservations;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.value.Bytes;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Creates the branches of transactions across shards on one primary, and has what they share (ADR
/// 0094).
///
/// Threads: the shard's event loop. Its final fields are also read by workers.
public final class KeyspaceBranches implements ShardBranches {
  /// Memory is checked once per so many bytes of drafts, as it is for requests.
  private static final int UNCHECKED_BYTES = 256 << 10;

  /// An event loop that is held for so long sends and answers heartbeats too late.
  private static final long STALL_NS = TimeUnit.MILLISECONDS.toNanos(500);

  private static final long AFTER_STALL_NS = TimeUnit.SECONDS.toNanos(30);

  /// The shard, and the thread that runs its commit protocol.
  ///
  /// @param endBatch has the WAL write what this thread has appended
  public record Site(
      int shard, SlotRange slots, ScheduledExecutorService loop, Runnable endBatch) {}

  final ExecutionServices services;
  final ServerAccess server;
  final Site site;
  final RequestBudget budget;
  final TxnRunner runner;
  final Scratch scratch = new Scratch();
  final Reservations reservations;
  final Residence residence;
  final RuleSteps ruleSteps;
  private final PlacementRules rules;
  private long uncheckedBytes;
  private long paddedBytes;
  private long avoidsLoopUntilNs;

  public KeyspaceBranches(
      ExecutionServices services,
      ServerAccess server,
      OwnedTxn txn,
      Site site,
      RequestBudget budget) {
    this.services = services;
    this.server = server;
    this.site = site;
    this.budget = budget;
    this.runner = new TxnRunner(services, txn);
    this.reservations = txn.keyspace().reservations();
    this.residence = new Residence(txn.keyspace());
    this.rules = txn.keyspace().rules();
    this.ruleSteps =
        new RuleSteps(
            services.clientPause(),
            txn.keyspace(),
            site.loop(),
            () -> server.runningShards().links(site.shard()));
    this.avoidsLoopUntilNs = services.clock().monotonicNs();
  }

  @Override
  public LocalBranch open(AttemptId attempt) {

    return new KeyspaceBranch(this, attempt, new Draft(BranchMemory.maxDraftBytes(budget)));
  }

  @Override
  public LocalBranch restore(TransactionRecord.Prepare record) {
    KeyspaceBranch branch =
        new KeyspaceBranch(this, record.attempt(), Draft.decode(record.draft()));
    branch.restore(record.claims());
    return branch;
  }

  @Override
  public PlacementRules rules() {
    return rules;
  }

  /// Whether a key belongs to this shard.
  boolean owns(Bytes key) {
    return site.slots().contains(rules.slotOf(key));
  }

  @Override
  public boolean hasPeerVersion4() {
    return ChunkLimits.of(server) != null;
  }

  @Override
  public long endOfLog() {
    return services.endOfLog();
  }

  @Override
  public boolean hasLeasedReads() {
    return server.config().get(ClusterOptions.READ_FROM) == ReadFrom.NEAREST && hasPeerVersion4();
  }

  @Override
  public boolean countWaiting(long bytes) {
    return budget.add(2 * bytes); // it may be encoded or decoded meanwhile
  }

  @Override
  public Runnable listen(int database, Bytes key, Runnable changed) {
    return services.blockedCalls().listen(database, key, this::onLoop, changed);
  }

  /// Runs a task on the shard's thread, unless that has stopped; from any thread.
  void onLoop(Runnable task) {
    try {
      site.loop().execute(RootTask.of(task));
    } catch (RejectedExecutionException _) {
      // The node is stopping, and no branch outlives it.
    }
  }

  /// A branch has used the event loop until now.
  void heldLoopSince(long startedNs) {
    long nowNs = services.clock().monotonicNs();
    if (nowNs - startedNs >= STALL_NS) {
      avoidsLoopUntilNs = nowNs + AFTER_STALL_NS;
    }
  }

  /// Whether steps go to a worker because one has stalled the loop. That may have cost it its
  /// attempt, and the next one would end in the same way.
  boolean avoidsLoop() {
    return services.clock().monotonicNs() - avoidsLoopUntilNs < 0;
  }

  /// Whether memory has room for a draft that has grown to this size, and for its record.
  boolean hasRoom(long grownBytes, long draftBytes) {
    uncheckedBytes += grownBytes;
    if (uncheckedBytes >= UNCHECKED_BYTES && services.memoryRoom().isFor(2 * draftBytes, false)) {
      uncheckedBytes = 0;
    }
    return uncheckedBytes < UNCHECKED_BYTES;
  }

  /// Counts the zeros with which a draft will pad strings; returns the total of all branches.
  long addPadding(long bytes) {
    paddedBytes += bytes;
    return paddedBytes;
  }

  /// Why the shard takes no writes now, or null.
  ///
  /// @param drains see [io.trivet.server.execute.DrainRule]
  @Nullable Refusal writeRefusal(boolean drains) {
    if (!services.mayWrite().getAsBoolean()) {
      return server.group().serving() instanceof ServingState.TooFewCopies
          ? rejected(ErrorText.SHARD_WITHOUT_COPIES, site.shard())
          : new Refusal.Unavailable(site.shard());
    }
    return services.logRoom().refuses(drains) ? rejected(ErrorText.DISK_RESERVE) : null;
  }

  static Refusal rejected(ErrorText text, Object... values) {
    return rejected(new CommandError(text, values).reply());
  }

  static Refusal rejected(Reply error) {
    return new Outcome.Rejected(((Reply.Failure) error).text());
  }
}

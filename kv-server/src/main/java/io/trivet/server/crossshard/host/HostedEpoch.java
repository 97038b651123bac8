package io.trivet.server.crossshard.host;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.trivet.raft.GroupConfig;
import io.trivet.raft.ShardState;
import io.trivet.raft.SlotRange;
import io.trivet.raft.agent.AgentScheduler;
import io.trivet.server.commit.WriteStalls;
import io.trivet.server.crossshard.protocol.AttemptId;
import io.trivet.server.crossshard.protocol.MalformedTransactionException;
import io.trivet.server.crossshard.protocol.RecordCodec;
import io.trivet.server.crossshard.protocol.ShardEnvironment;
import io.trivet.server.crossshard.protocol.ShardTransactions;
import io.trivet.server.crossshard.protocol.TransactionRecord;
import io.trivet.server.crossshard.protocol.Transport;
import io.trivet.server.link.LinkRecord;
import io.trivet.server.thread.RootTask;
import io.trivet.storage.key.PlacementRules;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.log.GroupLog;
import io.trivet.storage.memory.MemoryFullException;
import io.trivet.storage.reservation.Claims;
import io.trivet.storage.reservation.LockMode;
import io.trivet.storage.reservation.Reservation;
import io.trivet.storage.txn.LinkRecords;
import io.trivet.storage.txn.TransactionRecords;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The life cycle of the commit protocol in one epoch of a primary.
///
/// 1. [#start] restores the reservations of the prepare records; only then may the primary serve,
///    expire or evict (T7).
/// 2. [#open] admits requests and frames.
/// 3. [#stop] ends both when the primary steps down.
/// 4. [#release] frees the reservations, once nothing can write any more (T3).
///
/// Threads: any; only [#openAlone] blocks. The work is done on the shard's thread, in the order of
/// the calls.
public final class HostedEpoch {
  private static final Logger LOG = LoggerFactory.getLogger(HostedEpoch.class);

  private static final long DRAIN_POLL_NS = MILLISECONDS.toNanos(1);
  private static final long SYNC_POLL_NS = MILLISECONDS.toNanos(1);
  private static final long NO_MEMORY_RETRY_NS = MILLISECONDS.toNanos(1_000);

  private final TransactionHost host;
  private final Function<RunningShard, Transport> transports;
  private final AgentScheduler thread;
  private final RunningShard shard;
  private final int forcedEpoch;
  private final FrameAppender appender;
  private final CommitWaits waits;
  private final PlacementRules rules;

  /// Holds the whole shard once its data have other placement rules than the epoch began with.
  private final CompletableFuture<Reservation> fence = new CompletableFuture<>();

  private volatile boolean isStopped;

  /// Confined to the shard's thread, as is the next.
  private boolean isStarted;

  private CompletableFuture<Boolean> draining = CompletableFuture.completedFuture(true);

  private HostedEpoch(
      TransactionHost host,
      Function<RunningShard, Transport> transports,
      int epoch,
      int forcedEpoch,
      @Nullable ShardState state,
      @Nullable LongConsumer requestDurable,
      LongSupplier standbysApplied) {

    SlotRange slots = state == null ? host.slotsInMap().get() : state.range();
    this.host = host;
    this.transports = transports;
    this.thread = new LoopScheduler(host.loop(), host.clock());
    this.shard = new RunningShard(host.shard(), epoch, slots, host.loop());
    this.forcedEpoch = forcedEpoch;
    this.appender =
        new FrameAppender(
            host.shard(),
            epoch,
            host.storage(),
            host.frames(),
            thread,
            standbysApplied,
            host.stalls(),
            this::fenceIfRulesChanged);
    this.rules = host.storage().keyspace().rules();
    this.waits =
        new CommitWaits(
            host.gate(), thread, requestDurable == null ? this::syncAlone : requestDurable);
  }

  /// A single node is its only copy.
  private void syncAlone(long sequence) {
    GroupLog log = host.storage().log();
    if (isStopped || log.durableSequence() >= sequence) {
      waits.durable(sequence);
    } else {
      log.requestSync();
      thread.after(SYNC_POLL_NS, () -> syncAlone(sequence));
    }
  }

  /// An automatic resume loses no durable frame, unless nothing was stored (T12).
  private static boolean mayHaveLostRecords(TransactionHost host, GroupConfig appointed) {
    return appointed.forcedEpoch() != appointed.resume().epoch()
        || host.storage().keyspace().isVolatile();
  }

  /// The epoch of a configuration that has made this member primary; null if the node has no
  /// transport.
  ///
  /// @param requestDurable has every in-sync copy fsync up to a sequence; [#durable] follows
  /// @param standbysApplied the sequence that all standbys which follow closely have applied
  public static @Nullable HostedEpoch of(
      TransactionHost host,
      GroupConfig appointed,
      LongConsumer requestDurable,
      LongSupplier standbysApplied) {
    Function<RunningShard, Transport> transports = host.registry().transports();
    return transports == null
        ? null
        : new HostedEpoch(
            host,
            transports,
            appointed.epoch(),
            mayHaveLostRecords(host, appointed) ? appointed.forcedEpoch() : 0,
            appointed.shard(),
            requestDurable,
            standbysApplied);
  }

  /// Starts and opens the epoch of a single node, which lasts until [#closeAlone].
  ///
  /// @param disk may wait for the disk
  /// @throws IOException if the records are unreadable
  public static HostedEpoch openAlone(TransactionHost host, Executor disk) throws IOException {
    HostedEpoch alone =
        new HostedEpoch(
            host,
            Objects.requireNonNull(host.registry().transports()),
            host.storage().keyspace().epoch(),
            0,
            null,
            null,
            () -> Long.MAX_VALUE);
    CompletableFuture<@Nullable Throwable> started = new CompletableFuture<>();
    alone.start(disk, () -> started.complete(null), started::complete);
    Throwable failure = started.join();
    if (failure != null) {
      throw new IOException(
          "cannot read the transaction records: " + failure.getMessage(), failure);
    }
    alone.open();
    return alone;
  }

  /// Ends the epoch of a single node that shuts down. All keys stay reserved, because housekeeping
  /// still runs and must not touch those of a partly applied draft (T3).
  public void closeAlone() {
    var _ = host.storage().keyspace().reservations().restore(Claims.ofShard(LockMode.EXCLUSIVE));
    stop();
    release();
  }

  /// Starts the protocol from the stored records. The whole WAL must be applied and committed.
  ///
  /// @param disk may wait for the disk
  /// @param started runs on the shard's thread, unless the epoch is stopped first
  /// @param failed gets the reason why the records are unreadable; the primary must not serve then
  public void start(Executor disk, Runnable started, Consumer<Throwable> failed) {
    Keyspace keyspace = host.storage().keyspace();
    if (TransactionRecords.count(keyspace) == 0 && !LinkRecords.exist(keyspace)) {
      thread.execute(() -> start(List.of(), List.of(), started, failed));
    } else {
      disk.execute(() -> readAndStart(disk, started, failed));
    }
  }

  private void readAndStart(Executor disk, Runnable started, Consumer<Throwable> failed) {
    try {
      if (!isStopped) {
        List<Bytes> records = StoredShardLog.readRecords(host.storage());
        List<LinkRecord> links = StoredShardLog.readLinks(host.storage());
        thread.execute(() -> start(records, links, started, failed));
      }
    } catch (IOException | RuntimeException e) {
      if (!(e.getCause() instanceof MemoryFullException)) {
        failed.accept(e);
        return;
      }
      LOG.error(
          "no memory to load the transaction records; the shard does not serve until there is."
              + " Raise maxmemory shard={}",
          host.shard());
      thread.execute(this::reportNoMemory);
      thread.after(NO_MEMORY_RETRY_NS, () -> restart(disk, started, failed));
    }
  }

  private void reportNoMemory() {
    if (!isStopped) {
      host.stalls().waiting(this, WriteStalls.Cause.FAILED_LOAD);
    }
  }

  private void restart(Executor disk, Runnable started, Consumer<Throwable> failed) {
    if (!isStopped) {
      start(disk, started, failed);
    }
  }

  private void start(
      List<Bytes> records, List<LinkRecord> links, Runnable started, Consumer<Throwable> failed) {
    if (isStopped) {
      return;
    }
    try {
      StoredShardLog log =
          new StoredShardLog(
              host.shard() == AttemptId.STANDALONE ? ownRecords(records) : records,
              appender,
              waits);
      shard.links(host.links().start(shard, log, links));
      shard.start(environment(log));
    } catch (MalformedTransactionException e) {
      failed.accept(e);
      return;
    }
    isStarted = true;
    host.stalls().ended(this);
    if (!records.isEmpty()) {
      LOG.info("recovered transactions across shards records={}", records.size());
      // A standby must have fsynced them too before it is admitted (T12).
      waits.whenDurable(host.storage().log().appendedSequence(), () -> {});
    }
    started.run();
  }

  /// Data that comes from a cluster may have records whose other shards do not exist here. A partly
  /// applied draft is finished without them (T14).
  private static List<Bytes> ownRecords(List<Bytes> records) throws MalformedTransactionException {
    Set<AttemptId> partlyApplied = new HashSet<>();
    for (Bytes record : records) {
      if (RecordCodec.decode(record) instanceof TransactionRecord.Progress progress) {
        partlyApplied.add(progress.attempt());
      }
    }
    List<Bytes> own = new ArrayList<>();
    for (Bytes record : records) {
      TransactionRecord decoded = RecordCodec.decode(record);
      if (partlyApplied.contains(decoded.attempt())
          && !(decoded instanceof TransactionRecord.Decision)) {
        own.add(record);
      }
    }
    return own;
  }

  private ShardEnvironment environment(StoredShardLog log) {
    return new ShardEnvironment(
        shard.shard(),
        shard.epoch(),
        forcedEpoch,
        shard.slots(),
        host.branches().apply(shard),
        log,
        transports.apply(shard),
        thread,
        host.clock()::wallMs,
        new SplittableRandom(host.random().nextLong()),
        host::limits,
        host.registry().monitor());
  }

  /// The primary is about to serve; after the start, and never after [#stop].
  public void open() {
    appender.open();
    host.registry().add(shard);
    shard.opened(forcedEpoch);
  }

  /// Requests that were routed by the old rules may wait anywhere, and only the end of the epoch
  /// reaches them all (E9). Outside a cluster no key has left, and nothing is routed.
  private void fenceIfRulesChanged() {
    Keyspace keyspace = host.storage().keyspace();
    if (keyspace.rules().id() != rules.id()
        && !fence.isDone()
        && host.shard() != AttemptId.STANDALONE) {
      fence.complete(keyspace.reservations().restore(Claims.ofShard(LockMode.EXCLUSIVE)));
    }
  }

  /// Runs an action when new placement rules keep the shard from serving until its next epoch.
  public void whenFenced(Runnable action) {
    var _ = fence.thenRun(RootTask.of(action));
  }

  /// Every in-sync copy of an epoch has fsynced up to a sequence.
  public void durable(int epoch, long sequence) {
    if (epoch == shard.epoch()) {
      waits.durable(sequence);
    }
  }

  /// Refuses new attempts until [#admit].
  ///
  /// @return completes when the shard [is drained][ShardTransactions#isDrained]
  public CompletableFuture<?> drain() {
    CompletableFuture<Boolean> drained = new CompletableFuture<>();
    whileRunning(transactions -> {
      draining = drained;
      transactions.drain(true);
      pollDrained(drained);
    });
    return drained;
  }

  private void pollDrained(CompletableFuture<Boolean> drained) {
    if (isStopped || drained.isCancelled()) {
      return;
    }
    if (shard.transactions().isDrained()) {
      drained.complete(true);
    } else {
      thread.after(DRAIN_POLL_NS, () -> pollDrained(drained));
    }
  }

  /// Ends a [#drain].
  public void admit() {
    whileRunning(transactions -> {
      draining.cancel(false);
      transactions.drain(false);
    });
  }

  private void whileRunning(Consumer<ShardTransactions> action) {
    thread.execute(() -> {
      if (isStarted && !isStopped) {
        action.accept(shard.transactions());
      }
    });
  }

  /// Ends the requests. Nothing is appended once the shard's thread has finished its current task.
  public void stop() {
    isStopped = true;
    appender.stop();
    waits.stop();
    host.registry().remove(shard);
    thread.execute(() -> {
      appender.close();
      host.stalls().ended(this);
      if (isStarted) {
        shard.transactions().stop();
      }
      shard.ended();
    });
  }

  /// Frees all reservations, also those of prepared attempts. Call it after [#stop], when neither a
  /// command nor expiry nor eviction can change a key any more.
  public void release() {
    thread.execute(() -> {
      if (isStarted) {
        shard.transactions().close();
      }
      if (fence.isDone()) {
        fence.join().release();
      }
    });
  }
}

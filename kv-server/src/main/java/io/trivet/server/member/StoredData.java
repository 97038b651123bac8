package io.trivet.server.member;

import io.trivet.server.commit.CommitWatermark;
import io.trivet.server.commit.LocalCommit;
import io.trivet.server.commit.ReleasePermit;
import io.trivet.server.commit.WriteStalls;
import io.trivet.server.config.Config;
import io.trivet.server.execute.ColdLoadQueue;
import io.trivet.server.execute.ColdLoader;
import io.trivet.server.execute.LogRoom;
import io.trivet.server.execute.MemoryRoom;
import io.trivet.server.execute.WorkerPool;
import io.trivet.server.metrics.MetricSpecs;
import io.trivet.server.metrics.Metrics;
import io.trivet.server.thread.RootTask;
import io.trivet.server.view.DebugControl;
import io.trivet.server.view.StorageFacts;
import io.trivet.storage.log.LogFailedException;
import io.trivet.storage.log.LogListener;
import io.trivet.storage.member.Storage;
import io.trivet.storage.memory.PinnedData;
import io.trivet.storage.time.Clock;
import io.trivet.storage.txn.OwnedTxn;
import java.io.IOException;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// The data of a node that keeps some.
///
/// Life: [#open] recovers; [#beginAlone], or the node's group, says what is committed; [#start]
/// starts its threads.
final class StoredData implements NodeData {

  private static final long LAST_CHECKPOINT_MS = 30_000;

  private final Clock clock;
  private final Shares shares;
  private final MemberDisks disks;
  private final Shares.Share opened;
  private final Storage storage;
  private final CommitWatermark watermark;
  private final NodeListener listener;
  private final NodeSnapshots snapshots;
  private final NodeSaves saves;
  private final NodeStorage figures;
  private final NodeSwitches switches = new NodeSwitches();
  private final WorkerPool workers;
  private final WriteStalls stalls;
  private final ScheduledExecutorService loop;
  private final boolean hasOlderData;
  private @Nullable SingleNodeUpgrade upgrade;
  private @Nullable Future<?> sampling;
  private @Nullable CopyUpkeep upkeep;
  private Shares.@Nullable Copy resizing;

  private StoredData(
      Node node,
      MemberDisks disks,
      Shares.Share opened,
      Storage storage,
      CommitWatermark watermark,
      NodeListener listener,
      WorkerPool workers,
      boolean hasOlderData) {
    this.hasOlderData = hasOlderData;
    this.clock = node.clock();
    this.shares = node.shares();
    this.disks = disks;
    this.opened = opened;
    this.storage = storage;
    this.watermark = watermark;
    this.listener = listener;
    this.workers = workers;
    this.snapshots =
        new NodeSnapshots(storage, watermark::committedSequence, clock, node.runtime().threads());
    this.saves = new NodeSaves(storage, clock, shares.checkpoints(), snapshots);
    this.stalls = new WriteStalls(clock::monotonicNs);
    this.loop = node.loops().iterator().next();
    this.figures = new NodeStorage(storage, watermark, stalls);
    listener.tell(saves);
  }

  /// Recovers what is on disk. Nothing of it counts as committed yet but its checkpoint.
  ///
  /// @throws IOException if the data is in use, damaged, or of a newer version; the message says
  ///   what to do
  static StoredData open(
      Node node, Config config, MemberDisks disks, NodeListener listener, ReleasePermit permit)
      throws IOException {
    Shares shares = node.shares();
    Shares.Share share = shares.share();
    boolean hasOlderData = disks.hasUnfinalizedData();
    Storage opened = disks.recover(Settings.storage(config, share, shares.memory()), listener);
    StartLog.tell(config, opened.startReport());
    WorkerPool workers =
        node.runtime()
            .workers(ThreadCounts.ofMachine(share.copies()).workers(), opened::transaction);
    CommitWatermark watermark =
        new CommitWatermark(opened.startReport().committedSequence(), permit);
    return new StoredData(node, disks, share, opened, watermark, listener, workers, hasOlderData);
  }

  /// Serves without a group: all that was recovered is committed, and from now on what this node's
  /// own log holds.
  void beginAlone(Node node, Config config) throws IOException {
    upgrade = SingleNodeUpgrade.start(node, config, disks, storage.keyspace(), hasOlderData);
    storage.beginEpoch(storage.nextEpoch());
    watermark.advance(storage.log().writtenSequence());
    progress(new LocalCommit(watermark, () -> Settings.syncPolicy(config)));
  }

  /// Has somebody told of the log's progress from now on.
  void progress(LogListener told) {
    listener.begin(storage, told);
  }

  /// Starts the threads of storage.
  ///
  /// @param mayWrite whether this node may expire keys now, being primary
  void start(BooleanSupplier mayWrite, LiveSettings settings) throws IOException {
    disks.start(
        storage, watermark::committedSequence, () -> mayWrite.getAsBoolean() && switches.expires());
    settings.apply(storage, shares);
    resizing = share -> settings.resize(storage, share);
    shares.add(resizing, opened);
    shares.checkpoints().add(saves);
    Runnable sample = RootTask.of(new WriteProgress(storage, watermark, mayWrite, stalls)::sample);
    sampling =
        loop.scheduleWithFixedDelay(
            sample, WriteProgress.SAMPLE_MS, WriteProgress.SAMPLE_MS, TimeUnit.MILLISECONDS);
  }

  /// Starts the scrub, after [#start]; it ends with [#close].
  void scrub(CopyUpkeep begun) {
    upkeep = begun;
    disks.start(begun);
  }

  WriteStalls stalls() {
    return stalls;
  }

  Storage storage() {
    return storage;
  }

  @Override
  public WorkerPool workers() {
    return workers;
  }

  @Override
  public CommitWatermark watermark() {
    return watermark;
  }

  @Override
  public OwnedTxn transaction() {
    return storage.transaction();
  }

  @Override
  public ColdLoader coldLoader() {
    return new ColdLoadQueue(disks.coldReader(storage), shares.requests().budget());
  }

  @Override
  public LogRoom logRoom() {
    return listener.logRoom();
  }

  @Override
  public MemoryRoom memoryRoom() {
    return new MemoryRoom() {
      @Override
      public boolean isFor(long bytes, boolean isCollection) {
        return storage.evictor().hasRoom(bytes, isCollection);
      }

      @Override
      public void await(
          long bytes, boolean isCollection, PinnedData pinned, ColdLoader.Completion completion) {
        storage.evictor().await(bytes, isCollection, pinned, completion::done);
      }

      @Override
      public void awaitBeforeLoad(Runnable end) {
        storage.evictor().awaitBeforeLoad(end);
      }

      @Override
      public boolean evictsAnyKey() {
        return storage.evictor().policy().mayDelete(false);
      }

      @Override
      public void overdraw(long bytes) {
        storage.evictor().overdraw(bytes);
      }
    };
  }

  @Override
  public long appendedSequence() {
    return storage.log().appendedSequence();
  }

  @Override
  public void endBatch() throws LogFailedException {
    storage.log().endBatch();
  }

  @Override
  public StorageFacts figures() {
    return figures;
  }

  @Override
  public void resetCounters() {
    figures.resetCounters();
  }

  @Override
  public NodeSaves saves() {
    return saves;
  }

  @Override
  public DebugControl debugging() {
    return new NodeDebug(storage, workers, clock, switches);
  }

  @Override
  public void bind(Metrics metrics, Config config) {
    StorageMetrics.bind(metrics, config, opened, storage, watermark, logRoom(), saves);
    metrics.bind(MetricSpecs.WRITES_STUCK, () -> stalls.reason().isEmpty() ? 0 : 1);
  }

  @Override
  public String failure() {
    LogFailedException failure = storage.log().failure();
    return failure == null ? "" : String.valueOf(failure.getMessage());
  }

  @Override
  public void close(boolean withCheckpoint) throws IOException {
    if (upgrade != null) {
      upgrade.close();
    }
    if (sampling != null) {
      sampling.cancel(false);
    }
    shares.checkpoints().remove(saves);
    if (resizing != null) {
      shares.remove(resizing);
    }
    if (upkeep != null) {
      upkeep.close();
    }
    snapshots.close();
    workers.close();
    if (withCheckpoint) {
      disks.saveHints(storage);
      storage.close(LAST_CHECKPOINT_MS);
    } else {
      storage.close();
    }
  }
}

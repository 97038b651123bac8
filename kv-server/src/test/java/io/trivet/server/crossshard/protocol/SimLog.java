package io.trivet.server.crossshard.protocol;

import static io.trivet.raft.agent.SimWorld.MS;

import io.trivet.server.crossshard.protocol.SimFrame.Kind;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;

/// A shard's WAL in one epoch, on the primary and on the standby. A sequence is a number of frames.
///
/// Each copy has a written and an fsynced end, and the primary learns of the standby's with a
/// delay. Nothing is fsynced unless the policy or the protocol asks for it.
final class SimLog implements ShardLog {

  /// When an ordinary write is committed.
  enum Policy {
    /// `appendfsync always`
    SYNCED,
    /// `appendfsync no`
    WRITTEN,
    /// `write-policy primary`
    ASYNCHRONOUS
  }

  private record Waiter(BooleanSupplier isReached, Runnable action) {}

  final List<SimFrame> frames;

  /// Until then the standby does not fsync.
  long syncStalledUntilNs;

  /// Until then appends wait, as for a backup.
  long heldUntilNs;

  private final SimCluster cluster;
  private final List<Waiter> waiters = new ArrayList<>();
  private SimPrimary primary;
  private int primarySynced;
  private int standbyWritten;
  private int standbySynced;
  private int acknowledgedWritten;
  private int acknowledgedSynced;

  /// Whether the standby accepts nothing more from this epoch.
  private boolean isFenced;

  /// Both copies have the frames, and have fsynced so many.
  SimLog(SimCluster cluster, List<SimFrame> frames, int synced) {
    this.cluster = cluster;
    this.frames = new ArrayList<>(frames);
    standbyWritten = frames.size();
    acknowledgedWritten = frames.size();
    primarySynced = cluster.settings.policy() == Policy.SYNCED ? frames.size() : synced;
    standbySynced = primarySynced;
    acknowledgedSynced = primarySynced;
  }

  void ledBy(SimPrimary leader) {
    primary = leader;
  }

  /// The next epoch's WAL if the standby is promoted.
  SimLog afterFailover() {
    return next(standbyWritten, standbySynced);
  }

  /// The next epoch's WAL if the primary's process starts again.
  SimLog afterRestart() {
    return next(frames.size(), Math.min(primarySynced, standbySynced));
  }

  /// The next epoch's WAL after both machines lost power: that of the more complete copy.
  SimLog afterPowerCut() {
    int synced = Math.max(primarySynced, standbySynced);
    int kept =
        cluster.world.chance(50) ? synced : (int) cluster.world.between(synced, frames.size());
    return next(kept, kept);
  }

  /// The WAL of either half of a split.
  SimLog afterSplit() {
    return next(frames.size(), frames.size());
  }

  private SimLog next(int kept, int synced) {
    isFenced = true;
    for (int lost = kept; lost < committed(); lost++) {
      Kind kind = frames.get(lost).kind();
      cluster.hasLostCommitted |= kind == Kind.WRITE || kind == Kind.DECISION;
    }
    return new SimLog(cluster, frames.subList(0, kept), synced);
  }

  private int committed() {
    return switch (cluster.settings.policy()) {
      case SYNCED -> durable();
      case WRITTEN -> acknowledgedWritten;
      case ASYNCHRONOUS -> frames.size();
    };
  }

  private int durable() {
    return Math.min(primarySynced, acknowledgedSynced);
  }

  @Override
  public List<Bytes> records() {
    List<TransactionRecord> all = new ArrayList<>(primary.data.records.values());
    primary.data.unfinished.forEach((id, batch) -> {
      all.add(new TransactionRecord.Progress(id, batch.position()));
      if (id.home() == primary.shard.number) {
        all.add(batch.draft());
      }
    });
    return all.stream().map(RecordCodec::encode).toList();
  }

  @Override
  public void append(TransactionFrame frame, LongConsumer appended) {
    if (Kind.of(frame) == Kind.EMPTY && primary.omitsEmptyFrames) {
      appended.accept(0);
    } else if (heldUntilNs > cluster.world.nowNs()) {
      primary.later(heldUntilNs - cluster.world.nowNs(), () -> append(frame, appended));
    } else if (frame.applied() != null && frame.applied().isPartlyApplied()) {
      primary.later(cluster.world.between(0, 60 * MS), () -> appendNow(frame, appended));
    } else if (primary.isServing()) {
      primary.soon(() -> appendNow(frame, appended));
    }
  }

  private void appendNow(TransactionFrame frame, LongConsumer appended) {
    SimFrame added = logged(frame);
    frames.add(added);
    primary.data.apply(added);
    cluster.hasLostCommitted |= isFenced && cluster.settings.policy() == Policy.ASYNCHRONOUS;
    int end = frames.size();
    replicate(end, 0, false);
    if (cluster.settings.policy() == Policy.SYNCED) {
      sync(end);
    }
    cluster.faults.pass(primary);
    primary.soon(() -> appended.accept(end));
  }

  private SimFrame logged(TransactionFrame frame) {
    Kind kind = Kind.of(frame);
    boolean lacksDependencies =
        switch (cluster.plant) {
          case DECISION_LACKS_DEPENDENCIES -> kind == Kind.DECISION;
          case FINISH_LACKS_DEPENDENCIES -> kind == Kind.FINISH;
          case FORGETTING_LACKS_DEPENDENCIES -> kind == Kind.DELETION;
          default -> false;
        };
    List<SimFrame.Effect> effects = List.of();
    SimFrame.Batch batch = null;
    if (frame.applied() instanceof SimBranch branch) {
      effects = branch.apply();
      batch =
          new SimFrame.Batch(
              new TransactionRecord.Prepare(
                  branch.attempt, 0, List.copyOf(branch.claims), branch.draft()),
              branch.isPartlyApplied() ? branch.position : 0);
    }
    return new SimFrame(
        kind,
        primary.epoch,
        cluster.world.nowNs(),
        effects,
        frame.stored(),
        batch != null && batch.position() > 0 ? List.of() : frame.deleted(),
        lacksDependencies ? List.of() : frame.dependencies(),
        batch);
  }

  private void sync(int end) {
    primary.later(
        cluster.delayNs(MS),
        () -> {
          primarySynced = Math.max(primarySynced, end);
          wake();
        });
    long stallNs = Math.max(0, syncStalledUntilNs - cluster.world.nowNs());
    replicate(end, stallNs + cluster.delayNs(MS), true);
  }

  private void replicate(int end, long extraNs, boolean syncs) {
    cluster.world.after(
        cluster.delayNs(MS / 2) + extraNs,
        () -> {
          if (!isFenced) {
            standbyWritten = Math.max(standbyWritten, end);
            standbySynced = Math.max(standbySynced, syncs ? end : 0);
            primary.later(cluster.delayNs(MS / 5), () -> acknowledged(end, syncs));
          }
        });
  }

  private void acknowledged(int end, boolean isSynced) {
    acknowledgedWritten = Math.max(acknowledgedWritten, end);
    acknowledgedSynced = Math.max(acknowledgedSynced, isSynced ? end : 0);
    wake();
  }

  @Override
  public void whenDurable(long sequence, Runnable action) {
    Kind kind = sequence == 0 ? Kind.EMPTY : frames.get((int) sequence - 1).kind();
    Kind needsNothing =
        switch (cluster.plant) {
          case DECISION_IS_ANNOUNCED_BEFORE_IT_COMMITS -> Kind.DECISION;
          case WRITER_VOTES_BEFORE_ITS_RECORD_COMMITS -> Kind.PREPARE;
          default -> null;
        };
    Kind needsNoSync =
        switch (cluster.plant) {
          case PREPARE_IS_NOT_FSYNCED -> Kind.PREPARE;
          case DECISION_IS_NOT_FSYNCED -> Kind.DECISION;
          case FINISH_IS_REPORTED_BEFORE_ITS_FSYNC -> Kind.EMPTY;
          default -> null;
        };
    if (kind == needsNoSync) {
      await(() -> acknowledgedWritten >= sequence, action);
    } else {
      sync((int) sequence);
      await(() -> kind == needsNothing || durable() >= sequence, action);
    }
  }

  @Override
  public void whenConfirmed(long sequence, Runnable action) {
    if (cluster.has(TransactionPlant.CONFIRMATION_IGNORES_THE_LEASE)) {
      await(() -> committed() >= sequence, action);
    } else {
      whenReplyMayLeave(sequence, action);
    }
  }

  /// What a single-key command waits for. No planted bug changes it.
  void whenReplyMayLeave(long sequence, Runnable action) {
    await(() -> committed() >= sequence && primary.hasLease(), action);
  }

  private void await(BooleanSupplier isReached, Runnable action) {
    waiters.add(new Waiter(isReached, action));
    primary.soon(this::wake);
  }

  private void wake() {
    for (Waiter waiter : List.copyOf(waiters)) {
      if (primary.isRunning() && waiter.isReached.getAsBoolean() && waiters.remove(waiter)) {
        cluster.faults.pass(primary);
        waiter.action.run();
      }
    }
  }
}

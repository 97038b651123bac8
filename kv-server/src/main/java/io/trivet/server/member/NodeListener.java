package io.trivet.server.member;

import io.trivet.server.execute.LogRoom;
import io.trivet.server.failover.CopyHealth;
import io.trivet.storage.checkpoint.CheckpointReport;
import io.trivet.storage.log.LogFailedException;
import io.trivet.storage.log.LogListener;
import io.trivet.storage.member.Corruption;
import io.trivet.storage.member.Storage;
import io.trivet.storage.member.StorageListener;
import io.trivet.storage.store.StoreFullException;
import java.io.IOException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Passes on what storage tells: progress to those who decide what is committed, room to those who
/// wait for it. A failure of the log or the store ends the process at once: memory may be ahead of
/// the disk, so nothing may be answered any more (I19). Corruption does not: it goes to the
/// [CopyHealth].
///
/// Threads: any.
final class NodeListener implements StorageListener {

  private static final Logger LOG = LoggerFactory.getLogger(NodeListener.class);

  private final StorageTimes times;
  private final CopyHealth health;
  private final boolean isInGroup;
  private final Runnable restart;
  private final Consumer<Throwable> halt;
  private volatile @Nullable Storage storage;
  private volatile LogListener progress = new LogListener() {};
  private volatile @Nullable NodeSaves saves;
  private final LogRoom logRoom =
      new LogRoom(
          this::hasRoom,
          this::isDiskShort,
          this::isReserveHalfUsed,
          this::isDiskExhausted,
          this::setAside);

  /// @param restart has the member begin anew, without waiting for that
  /// @param halt ends the process
  NodeListener(
      StorageTimes times,
      CopyHealth health,
      boolean isInGroup,
      Runnable restart,
      Consumer<Throwable> halt) {
    this.halt = halt;
    this.times = times;
    this.health = health;
    this.isInGroup = isInGroup;
    this.restart = restart;
  }

  LogRoom logRoom() {
    return logRoom;
  }

  /// Begins to pass on the log's progress.
  void begin(Storage opened, LogListener told) {
    progress = told;
    storage = opened;
  }

  /// Tells of syncs and checkpoints from now on.
  void tell(NodeSaves waiting) {
    saves = waiting;
  }

  @Override
  public void checkpointed(CheckpointReport report) {
    if (isVolatile()) {
      return; // nothing was saved
    }
    times.checkpointed(report);
    NodeSaves waiting = saves;
    if (waiting != null) {
      waiting.checkpointed();
    }
  }

  @Override
  public void written(long sequence) {
    progress.written(sequence);
    tellStorage();
  }

  @Override
  public void durable(long sequence) {
    progress.durable(sequence);
    tellStorage();
    NodeSaves waiting = saves;
    if (waiting != null) {
      waiting.durable(sequence);
    }
  }

  @Override
  public void synced(long durationNs) {
    times.synced(durationNs);
  }

  @Override
  public void coldRead(long durationNs) {
    times.coldRead(durationNs);
  }

  @Override
  public void roomAvailable() {
    logRoom.available();
    progress.roomAvailable();
  }

  @Override
  public void failed(LogFailedException cause) {
    times.logFailed();
    storageFailed(cause);
  }

  @Override
  public void directoryClosed(String mode) {
    LOG.warn("data directory was accessible to other users; permissions restricted mode={}", mode);
  }

  @Override
  public void diskReserve(boolean isTouched, long usableBytes) {
    if (isTouched && isVolatile()) {
      LOG.error(
          "low disk space, full resyncs are refused. Free space or enlarge the volume"
              + " usableBytes={}",
          usableBytes);
    } else if (isTouched) {
      LOG.error(
          "low disk space, writes are refused. Free space or enlarge the volume"
              + " usableBytes={}",
          usableBytes);
    } else {
      LOG.warn("disk has space again, writes are accepted usableBytes={}", usableBytes);
    }
  }

  @Override
  public void checkpointLacksSpace(StoreFullException cause) {
    LOG.error("{}", cause.getMessage());
    times.checkpointFailed();
    NodeSaves waiting = saves;
    if (waiting != null) {
      waiting.failed();
    }
  }

  @Override
  public void mustOpenAnew() {
    LOG.warn("the disk quota has space again; reopening the data to resume checkpoints");
    restart.run();
  }

  @Override
  public void checkpointCorrupt(IOException cause) {
    health.found(cause);
  }

  @Override
  public void logCorrupt(IOException cause) {
    LOG.warn(
        "a WAL segment is corrupt; writing a checkpoint so that recovery does not need it"
            + " reason={}",
        cause.getMessage());
    health.countRepaired();
  }

  @Override
  public boolean mayCompact() {
    return health.mayCompact();
  }

  /// {@inheritDoc} A member of a group first tries to fail over, and reopens its data itself.
  @Override
  public void storageFailed(Throwable cause) {
    IOException corruption = Corruption.in(cause);
    if (corruption == null) {
      halt.accept(cause);
      return;
    }
    health.stoppedCheckpoints(corruption);
    if (!isInGroup && health.needsReopening()) {
      restart.run();
    }
  }

  private boolean hasRoom(int bytes) {
    Storage opened = storage;
    return opened != null && opened.log().hasRoom(bytes);
  }

  private boolean isVolatile() {
    Storage opened = storage;
    return opened != null && opened.keyspace().isVolatile();
  }

  private boolean isDiskShort() {
    Storage opened = storage;
    return opened != null && NodeStorage.isDiskShort(opened);
  }

  private boolean isReserveHalfUsed() {
    Storage opened = storage;
    return opened != null
        && !isVolatile()
        && opened.diskReserve().isHalfUsed(opened.options().log().segmentBytes());
  }

  private boolean isDiskExhausted() {
    Storage opened = storage;
    return opened != null
        && (opened.log().isDiskFull()
            || (!isVolatile()
                && opened.diskReserve().isExhausted(opened.options().log().segmentBytes())));
  }

  private boolean setAside(long bytes) {
    Storage opened = storage;
    return opened == null || isVolatile() || opened.diskReserve().setAside(bytes);
  }

  private void tellStorage() {
    Storage opened = storage;
    if (opened != null) {
      opened.committed();
    }
  }
}

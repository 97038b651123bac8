package io.trivet.server.cluster.host;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.trivet.raft.agent.AgentScheduler;
import io.trivet.server.replication.CloneRequest;
import io.trivet.server.replication.CloneStatus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// This node's clone for one child. It follows the parent's copy and does what the primary asks,
/// until it fails or is closed; it is never opened again (ADR 0072).
///
/// Threads: scheduled on the host's. The work runs on the disk's, one batch at a time, under this
/// object's lock. The queries and [#request] are for any thread, and take no lock.
final class HostedClone {
  private static final Logger LOG = LoggerFactory.getLogger(HostedClone.class);

  /// Between two looks at the parent's WAL, once the clone has caught up.
  private static final long IDLE_NS = TimeUnit.MILLISECONDS.toNanos(5);

  /// The same while the primary holds writes.
  private static final long HELD_NS = TimeUnit.MILLISECONDS.toNanos(1);

  private final int child;
  private final AgentScheduler thread;
  private final Executor disk;
  private final Runnable changed;

  private volatile @Nullable CloneStatus status;

  /// Where the primary wants its WAL to end; 0 while it is to follow.
  private volatile long wantedSequence;

  private volatile boolean isDiscardable;
  private volatile boolean isStopped;

  @GuardedBy("this")
  private @Nullable OpenClone open;

  private boolean isWorking; // on the host's thread, as the next
  private boolean isTimerSet;

  /// One that has yet to be begun or found.
  ///
  /// @param changed told after each change of a query's result; must not block
  HostedClone(int child, AgentScheduler thread, Executor disk, Runnable changed) {
    this.child = child;
    this.thread = thread;
    this.disk = disk;
    this.changed = changed;
  }

  /// It is the one that an earlier process has left.
  void found(StoredClone stored) {
    stop();
    show(stored, CloneStatus.State.CLOSED, 0);
  }

  /// Creates it, on the disk's thread. Returns false if that has failed.
  synchronized boolean begin(SplitCopy parent, int epoch) {
    if (isStopped) {
      return false;
    }
    try {
      OpenClone begun = parent.beginClone(child, epoch);
      open = begun;
      LOG.info("cloning for a split child={} epoch={}", child, epoch);
      show(begun.identity(), CloneStatus.State.BEHIND, 0);
      thread.execute(this::wake);
      return true;
    } catch (IOException | UncheckedIOException e) {
      warn(e);
      return false;
    }
  }

  /// Null until it has an identity.
  @Nullable CloneStatus status() {
    return status;
  }

  /// Whether its primary has promised never to name it.
  boolean isDiscardable() {
    return isDiscardable;
  }

  /// Takes a request of the primary.
  void request(CloneRequest request) {
    CloneStatus now = status;
    if (now == null || !now.incarnation().storageId().equals(request.storageId())) {
      return;
    }
    switch (request.kind()) {
      case SYNC -> wantedSequence = request.sequence();
      case RESUME -> wantedSequence = 0;
      case DISCARD -> {
        isDiscardable = true;
        changed.run();
      }
    }
    thread.execute(this::wake);
  }

  /// Begins no more work; does not wait.
  void stop() {
    isStopped = true;
  }

  /// Closes it if it is open, on the disk's thread. What it has fsynced stays valid in any case.
  synchronized void close() {
    stop();
    OpenClone closing = open;
    open = null;
    if (closing != null) {
      try {
        closing.close();
      } catch (IOException e) {
        LOG.warn("a clone did not close cleanly child={} reason={}", child, e.toString());
      }
    }
  }

  private void wake() {
    CloneStatus now = status;
    if (!isWorking && !isStopped && now != null && !now.isSyncedAt(wantedSequence)) {
      isWorking = true;
      disk.execute(() -> {
        boolean hasMore = work();
        thread.execute(() -> worked(hasMore));
      });
    }
  }

  private void worked(boolean hasMore) {
    isWorking = false;
    if (hasMore) {
      wake();
    } else if (!isTimerSet) {
      isTimerSet = true;
      thread.after(
          wantedSequence > 0 ? HELD_NS : IDLE_NS,
          () -> {
            isTimerSet = false;
            wake();
          });
    }
  }

  /// Returns whether there may be more to do at once. A request to sync at a sequence that the
  /// clone has passed is from an attempt that is over.
  private synchronized boolean work() {
    OpenClone clone = open;
    if (clone == null) {
      return false;
    }
    long wanted = wantedSequence;
    try {
      if (wanted > 0 && wanted >= clone.sequence()) {
        boolean isSynced = clone.syncThrough(wanted);
        if (isSynced) {
          show(clone.identity(), CloneStatus.State.SYNCED, wanted);
        }
        return isSynced;
      }
      boolean isFed = clone.step();
      show(clone.identity(), clone.isNear() ? CloneStatus.State.NEAR : CloneStatus.State.BEHIND, 0);
      return isFed || wanted != wantedSequence;
    } catch (IOException | UncheckedIOException e) {
      warn(e);
      close();
      show(clone.identity(), CloneStatus.State.CLOSED, 0);
      return false;
    }
  }

  private void show(StoredClone stored, CloneStatus.State state, long syncedSequence) {
    CloneStatus next =
        new CloneStatus(child, stored.parentEpoch(), stored.incarnation(), state, syncedSequence);
    if (!next.equals(status)) {
      status = next;
      changed.run();
    }
  }

  private void warn(Exception cause) {
    if (!isStopped) {
      LOG.warn(
          "cloning for a split has stopped and will start again child={} reason={}",
          child,
          cause.getMessage());
    }
  }
}

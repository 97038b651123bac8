package io.trivet.server.failover;

import io.trivet.storage.image.SpooledLog;
import io.trivet.storage.log.GroupLog;
import io.trivet.storage.log.LogFailedException;
import io.trivet.storage.member.Storage;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Appends the frames that were spooled during a full resync to the WAL, after the image is
/// installed and before the member takes part in its group (ADR-0066).
///
/// The copy then is a standby that has followed its primary that far. A start that is interrupted
/// continues at the end of the WAL; the spool is durably gone before anything else can change the
/// WAL. Losing the spool is safe: the copy takes the frames from the primary, or another image.
///
/// Threads: its steps run on the disk's. They are scheduled on the group's, so they end with it.
final class SpoolReplay {
  private static final Logger LOG = LoggerFactory.getLogger(SpoolReplay.class);

  /// How far the WAL may be ahead of the keyspace. A start after a crash replays the WAL without
  /// checkpoints, so it has to hold all of that in memory.
  private static final long MAX_UNAPPLIED_BYTES = 64 << 20;

  private static final long APPLY_WAIT_NS = TimeUnit.MILLISECONDS.toNanos(5);

  private final SpooledLog spool;
  private final Storage storage;
  private final GroupLog log;
  private final Following following;
  private final MemberThreads threads;
  private final Consumer<Throwable> onFailure;
  private volatile boolean isDone;

  /// Looks for a spool. Blocks on the disk.
  SpoolReplay(
      MemberData data, Following following, MemberThreads threads, Consumer<Throwable> onFailure)
      throws IOException {
    this.spool = new SpooledLog(data.images().installed());
    this.storage = data.storage();
    this.log = storage.log();
    this.following = following;
    this.threads = threads;
    this.onFailure = onFailure;
    this.isDone = spool.isEmpty();
  }

  /// Replays the spool, and then runs `done`; within this call if there is none.
  void start(Runnable done) {
    if (isDone) {
      done.run();
    } else {
      LOG.info("replaying the WAL that was spooled during the full resync");
      later(0, done);
    }
  }

  /// Whether nothing is left to replay. Any thread.
  boolean isDone() {
    return isDone;
  }

  private void later(long delayNs, Runnable done) {
    threads.group().after(delayNs, () -> threads.disk().execute(() -> step(done)));
  }

  private void step(Runnable done) {
    if (following.isUnusable()) {
      return; // the member restarts
    }
    try {
      if (log.appendedSequence() - following.appliedSequence() > MAX_UNAPPLIED_BYTES) {
        later(APPLY_WAIT_NS, done);
      } else if (appendSome()) {
        later(0, done);
      } else {
        following.close();
        spool.deleteUpTo(Long.MAX_VALUE);
        isDone = true;
        LOG.info("spooled WAL replayed sequence={}", log.appendedSequence());
        done.run();
      }
    } catch (IOException | RuntimeException e) {
      onFailure.accept(e);
    }
  }

  /// Returns false if the spool has nothing more that this WAL can take.
  private boolean appendSome() throws IOException {
    if (storage.isLogAnew() || log.epochs().isOwn(log.lastEpoch())) {
      return false; // an operator has used this data without the group
    }
    long end = log.appendedSequence();
    try {
      if (spool.hasFileUpTo(end)) {
        log.flush();
        spool.deleteUpTo(end);
      }
      if (!spool.isEmpty()) {
        spool.read(end, following::takeCommitted);
      }
      return !spool.isEmpty();
    } catch (LogFailedException e) {
      throw e;
    } catch (IOException e) {
      LOG.warn(
          "cannot replay the spooled WAL; this copy requests the rest from the primary, or another"
              + " full resync. Check the disk sequence={} reason={}",
          end,
          e.getMessage());
      return false;
    }
  }
}

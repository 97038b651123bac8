package io.trivet.server.backup;

import io.trivet.storage.disk.FileFailure;
import io.trivet.storage.repository.BackupManifest;
import io.trivet.storage.repository.ObjectStore;
import io.trivet.storage.repository.Pruning;
import io.trivet.storage.repository.Repository;
import io.trivet.storage.repository.RepositoryLock;
import io.trivet.storage.time.Clock;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Takes and prunes backups for `backup-every` and `backup-keep` (ADR 0151).
///
/// The repository alone says when a backup is due, so restarts and failovers need no state.
///
/// Threads: its own, which touches no file of the storage and may therefore be interrupted.
public final class BackupSchedule {
  private static final Logger LOG = LoggerFactory.getLogger(BackupSchedule.class);
  private static final long TICK_MS = 1_000;
  private static final long CHECK_MS = TimeUnit.MINUTES.toMillis(1);
  private static final long LONGEST_RETRY_MS = TimeUnit.HOURS.toMillis(1);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

  /// A backup further in the future comes from a wrong clock, and must not suspend the schedule.
  private static final long SKEW_MS = TimeUnit.MINUTES.toMillis(10);

  /// Takes one backup of the whole node, group or cluster.
  @FunctionalInterface
  public interface Job {
    BackupManifest run(ObjectStore store) throws IOException;
  }

  /// A member's part in the schedule.
  enum Role {
    /// Another member or deployment takes the backups.
    IDLE,
    /// It was restored, and the original may still run: it waits until a whole backup was missed.
    RESTORED,
    ACTIVE
  }

  private final Archiver.Place place;
  private final Job job;
  private final Supplier<Role> role;
  private final long everyMs;
  private final int keep;
  private final Clock clock;
  private final AtomicLong failures = new AtomicLong();
  private long nextCheckNs;
  private long retryMs = CHECK_MS;
  private volatile boolean isStopped;
  private volatile @Nullable Thread thread;

  /// @param keep 0 never prunes
  BackupSchedule(
      Archiver.Place place, Job job, Supplier<Role> role, long everyMs, int keep, Clock clock) {
    this.place = place;
    this.job = job;
    this.role = role;
    this.everyMs = everyMs;
    this.keep = keep;
    this.clock = clock;
    this.nextCheckNs = clock.monotonicNs();
  }

  void start(ThreadFactory threads) {
    Thread made = threads.newThread(this::run);
    thread = made;
    made.start();
  }

  private void run() {
    while (!isStopped) {
      LockSupport.parkNanos(TICK_MS * Clock.NS_PER_MS);
      tick();
    }
  }

  /// Takes a backup and prunes, if that is due. No failure of a backup may stop the node.
  void tick() {
    Role now = role.get();
    if (isStopped || now == Role.IDLE || clock.monotonicNs() - nextCheckNs < 0) {
      return;
    }
    long pauseMs = CHECK_MS;
    try {
      Repository repository = new Repository(place.open());
      long remainingMs = remainingMs(repository, now);
      if (remainingMs <= 0) {
        prune(repository, job.run(repository.store()));
      } else {
        pauseMs = Math.min(pauseMs, remainingMs);
      }
      retryMs = CHECK_MS;
    } catch (IOException | RuntimeException e) {
      report(
          "scheduled backup failed and will be retried. Check backup-to, backup-user and backup-password-file",
          e);
      pauseMs = retryMs;
      retryMs = Math.min(2 * retryMs, LONGEST_RETRY_MS);
    }
    nextCheckNs = clock.monotonicNs() + Math.min(pauseMs, everyMs) * Clock.NS_PER_MS;
  }

  private long remainingMs(Repository repository, Role now) throws IOException {
    long nowMs = clock.wallMs();
    long lastMs = repository.newestTimeMs(nowMs + SKEW_MS);
    long remainingMs = lastMs == 0 ? 0 : lastMs + (now == Role.RESTORED ? 2 : 1) * everyMs - nowMs;
    return remainingMs > 0 && now == Role.ACTIVE && hasGap(repository, lastMs, nowMs)
        ? 0
        : remainingMs;
  }

  private static boolean hasGap(Repository repository, long afterMs, long lastMs)
      throws IOException {
    return repository.archive().histories().stream()
        .anyMatch(each ->
            afterMs < each.begunMs() && each.begunMs() <= lastMs && !each.beginsWithSplit());
  }

  /// Also keeps by age, or a burst of gaps or manual backups would shorten the recovery window.
  private void prune(Repository repository, BackupManifest newest) {
    if (keep == 0) {
      return;
    }
    try (RepositoryLock lock =
        RepositoryLock.take(
            repository.store(), RepositoryLock.Purpose.PRUNE, clock, new SecureRandom())) {
      long keepFromMs = newest.timeMs() - keep * everyMs + TICK_MS;
      Pruning pruned = Pruning.run(repository, lock, keep, keepFromMs, Set.of());
      LOG.info(
          "pruned the backup repository backups={} wal_bytes={}",
          pruned.backups().size(),
          pruned.logBytes());
    } catch (IOException e) {
      report("pruning failed and will be retried after the next backup. Check backup-to", e);
    }
  }

  private void report(String event, Exception failure) {
    if (!isStopped) {
      failures.incrementAndGet();
      LOG.error("{} reason={}", event, FileFailure.text(failure).replaceAll("\\s+", " "));
    }
  }

  /// Failed backups and prunes; any thread may ask.
  long failures() {
    return failures.get();
  }

  /// Aborts a running backup, from any thread. Does not wait.
  void stop() {
    isStopped = true;
    Thread running = thread;
    if (running != null) {
      running.interrupt();
    }
  }

  /// Waits briefly after [#stop], so that the repository's lock is released.
  void awaitStop() {
    Thread running = thread;
    try {
      if (running != null && !running.join(STOP_TIMEOUT)) {
        LOG.warn("a scheduled backup has not stopped in time; its repository lock will expire");
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}

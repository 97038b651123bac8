package io.trivet.server.backup;

import io.trivet.storage.disk.FileFailure;
import io.trivet.storage.object.ObjectStore;
import io.trivet.storage.object.RepositoryException;
import io.trivet.storage.repository.BackupManifest;
import io.trivet.storage.repository.Pruning;
import io.trivet.storage.repository.Repository;
import io.trivet.storage.repository.RepositoryLock;
import io.trivet.storage.time.Clock;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Takes and prunes backups for `backup-every` and `backup-keep` (ADR 0151).
///
/// The repository says when a backup is due, so restarts and failovers need no state.
///
/// Threads: its own, which touches no file of the storage and may therefore be interrupted.
public final class BackupSchedule {
  private static final Logger LOG = LoggerFactory.getLogger(BackupSchedule.class);
  private static final long TICK_MS = 1_000;
  private static final long CHECK_MS = TimeUnit.MINUTES.toMillis(1);
  private static final long LONGEST_RETRY_MS = TimeUnit.HOURS.toMillis(1);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

  /// How long locks may postpone pruning before that is a failure. A dead one expires sooner.
  private static final long LOCKED_OUT_NS = TimeUnit.HOURS.toNanos(1);

  /// A backup further in the future comes from a wrong clock, and must not suspend the schedule.
  private static final long SKEW_MS = TimeUnit.MINUTES.toMillis(10);

  /// Takes one backup of the whole node, group or cluster.
  @FunctionalInterface
  public interface Job {
    BackupManifest run(ObjectStore store) throws IOException;
  }

  private final Archiver.Place place;
  private final KnownRepository known;
  private final Job job;
  private final ScheduleGuard.Member member;
  private final ScheduleGuard guard;
  private final long everyMs;
  private final int keep;
  private final Clock clock;
  private final AtomicLong failures = new AtomicLong();

  /// Backups that were dated in the future. They do not count as recent when that time comes.
  private final Set<String> misdated = new HashSet<>();

  /// When this schedule began its last backup, if that is misdated; else 0.
  private long misdatedStartMs;

  private long notifiedMs;
  private long lookedForMs;
  private long nextCheckNs;
  private long retryMs = CHECK_MS;
  private @Nullable Long lockedOutSinceNs;
  private @Nullable Long emptySinceNs;
  private volatile String backupError = "";
  private volatile String pruneError = "";
  private volatile boolean isStopped;
  private volatile @Nullable Thread thread;

  /// @param keep 0 never prunes
  BackupSchedule(
      Archiver.Place place,
      KnownRepository known,
      Job job,
      ScheduleGuard.Member member,
      long everyMs,
      int keep,
      Clock clock) {
    this.place = place;
    this.known = known;
    this.job = job;
    this.member = member;
    this.guard = new ScheduleGuard(member, clock);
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
    boolean isActive = member.isActive();
    long lastBackupMs = member.lastBackupMs();
    if (!isActive) {
      backupError = "";
      pruneError = "";
      emptySinceNs = null;
      lookForBackup(lastBackupMs);
    }
    boolean mustCheck =
        (isActive && clock.monotonicNs() - nextCheckNs >= 0)
            || ((isActive || guard.mustFollow()) && lastBackupMs != notifiedMs);
    if (isStopped || !mustCheck) {
      return;
    }
    notifiedMs = lastBackupMs;
    long pauseMs = 0;
    try {
      Repository repository = new Repository(place.open());
      SortedMap<String, Long> times = repository.timesMs();
      noteMisdated(times);
      if (isActive) {
        checkMounted(repository, times);
        guard.check(repository, idsToCheck(times));
        pauseMs = backUpIfDue(repository, times);
      } else {
        guard.follow(repository, idsToCheck(times));
      }
      backupError = "";
      retryMs = CHECK_MS;
    } catch (IOException | RuntimeException e) {
      backupError = report("scheduled backup failed and will be retried", e);
      pauseMs = retryMs;
      retryMs = Math.min(2 * retryMs, LONGEST_RETRY_MS);
    }
    nextCheckNs = clock.monotonicNs() + Math.min(pauseMs, everyMs) * Clock.NS_PER_MS;
  }

  /// A standby may be promoted while the volume is missing, so it must know the repository too.
  private void lookForBackup(long lastBackupMs) {
    if (lastBackupMs == lookedForMs || !known.isNew()) {
      return;
    }
    lookedForMs = lastBackupMs;
    try {
      if (!new Repository(place.open()).timesMs().isEmpty()) {
        noteBackup();
      }
    } catch (IOException | RuntimeException e) {
      LOG.debug("cannot list the backup repository; retrying after the next backup", e);
    }
  }

  /// Fails for a grace period if a repository that had contents is empty (ADR 0179).
  private void checkMounted(Repository repository, SortedMap<String, Long> times)
      throws IOException {
    if (!times.isEmpty()) {
      noteBackup();
    } else if (known.isUsed() && repository.archive().isEmpty()) {
      if (emptySinceNs == null) {
        emptySinceNs = clock.monotonicNs();
      }
      if (clock.monotonicNs() - emptySinceNs < MissingTimeline.GRACE.toNanos()) {
        retryMs = CHECK_MS; // a backoff would outlast the grace period
        throw MissingTimeline.lost(repository, "its contents");
      }
    }
  }

  private void noteBackup() {
    known.noteBackup();
    emptySinceNs = null;
  }

  private void noteMisdated(SortedMap<String, Long> times) {
    long limitMs = clock.wallMs() + SKEW_MS;
    misdated.retainAll(times.keySet());
    times.forEach((id, timeMs) -> {
      if (timeMs > limitMs) {
        misdated.add(id);
      }
    });
    if (misdatedStartMs > limitMs) {
      misdatedStartMs = 0;
    }
  }

  /// Misdated backups count as the oldest, unless one is this member's last. Otherwise a manual
  /// backup could not become the newest.
  private List<String> idsToCheck(SortedMap<String, Long> times) {
    Long ownMs = notifiedMs - notifiedMs % 1_000;
    return times.keySet().stream()
        .sorted(Comparator.comparing(id -> !misdated.contains(id) || ownMs.equals(times.get(id))))
        .toList();
  }

  /// Returns the milliseconds until the next check.
  private long backUpIfDue(Repository repository, SortedMap<String, Long> times)
      throws IOException {
    long nowMs = clock.wallMs();
    long lastMs =
        times.entrySet().stream()
            .filter(each -> !misdated.contains(each.getKey()))
            .mapToLong(Map.Entry::getValue)
            .reduce(misdatedStartMs, Math::max);
    boolean isFirst = lastMs == 0 || member.restore() == ScheduleGuard.Restore.REPLACES_ORIGINAL;
    long remainingMs = isFirst ? 0 : lastMs + everyMs - nowMs;
    if (remainingMs > 0 && !hasGap(repository, lastMs, nowMs)) {
      return Math.min(CHECK_MS, remainingMs);
    }
    BackupManifest backup = backUp(repository);
    noteBackup();
    boolean isMisdated = backup.timeMs() > clock.wallMs(); // by another primary's clock
    misdatedStartMs = isMisdated ? nowMs : 0;
    if (isMisdated) {
      misdated.add(backup.id());
    }
    guard.backedUp(repository, backup);
    prune(repository, isMisdated ? nowMs : backup.timeMs());
    return CHECK_MS;
  }

  private static boolean hasGap(Repository repository, long afterMs, long lastMs)
      throws IOException {
    return repository.archive().histories().stream()
        .anyMatch(each ->
            afterMs < each.begunMs() && each.begunMs() <= lastMs && !each.beginsWithSplit());
  }

  private BackupManifest backUp(Repository repository) throws IOException {
    try {
      return job.run(repository.store());
    } catch (IOException | RuntimeException e) {
      if (retryMs > CHECK_MS && !isStopped) { // the first retry reuses the chunks
        deleteUnusedChunks(repository);
      }
      throw e;
    } finally {
      notifiedMs = member.lastBackupMs();
    }
  }

  private void deleteUnusedChunks(Repository repository) {
    try (RepositoryLock lock = lockForPruning(repository)) {
      int chunks = Pruning.deleteUnusedChunks(repository, lock);
      LOG.info("deleted the chunks of failed backups chunks={}", chunks);
    } catch (IOException e) {
      LOG.warn("cannot delete the chunks of failed backups yet reason={}", FileFailure.text(e));
    }
  }

  /// Also keeps by age, or a burst of gaps or manual backups would shorten the recovery window.
  private void prune(Repository repository, long newestMs) {
    if (keep == 0) {
      return;
    }
    try (RepositoryLock lock = lockOrPostpone(repository)) {
      if (lock == null) {
        return;
      }
      long keepBeforeMs = RestoreRetention.keepBeforeMs(repository.store(), clock.wallMs());
      long keepFromMs = newestMs - keep * everyMs + TICK_MS;
      Pruning pruned =
          Pruning.run(
              repository, lock, keep, ms -> ms < keepBeforeMs || ms >= keepFromMs, Set.of());
      pruneError = "";
      LOG.info(
          "pruned the backup repository backups={} wal_bytes={}",
          pruned.backups().size(),
          pruned.logBytes());
    } catch (IOException e) {
      pruneError =
          "cannot prune: "
              + report(
                  "pruning failed and will be retried after the next backup. Check backup-to", e);
    }
  }

  /// Null if a backup has a lock, which is normal: one is running, or its primary was killed.
  private @Nullable RepositoryLock lockOrPostpone(Repository repository) throws IOException {
    try {
      RepositoryLock lock = lockForPruning(repository);
      lockedOutSinceNs = null;
      return lock;
    } catch (RepositoryException e) {
      if (lockedOutSinceNs == null) {
        lockedOutSinceNs = clock.monotonicNs();
      } else if (clock.monotonicNs() - lockedOutSinceNs > LOCKED_OUT_NS) {
        throw e;
      }
      LOG.info("pruning is postponed until after the next backup reason={}", e.getMessage());
      return null;
    }
  }

  private RepositoryLock lockForPruning(Repository repository) throws IOException {
    return RepositoryLock.take(
        repository.store(), RepositoryLock.Purpose.PRUNE, clock, new SecureRandom());
  }

  /// Returns the reason, in one line.
  private String report(String event, Exception failure) {
    String reason = FileFailure.text(failure).replaceAll("\\s+", " ");
    if (!isStopped) {
      failures.incrementAndGet();
      LOG.error("{} reason={}", event, reason);
    }
    return reason;
  }

  /// Why the last backup or prune failed; empty after a success. Any thread may ask.
  String error() {
    String error = backupError;
    return error.isEmpty() ? pruneError : error;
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

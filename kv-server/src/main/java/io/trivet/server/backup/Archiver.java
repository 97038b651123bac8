package io.trivet.server.backup;

import io.trivet.raft.map.MalformedMapException;
import io.trivet.raft.map.MapText;
import io.trivet.raft.map.RestorePoint;
import io.trivet.server.view.BackupControl;
import io.trivet.storage.Interlude;
import io.trivet.storage.disk.FileFailure;
import io.trivet.storage.effect.ShardSplit;
import io.trivet.storage.log.GroupLog;
import io.trivet.storage.log.LogPin;
import io.trivet.storage.member.Storage;
import io.trivet.storage.object.ObjectStore;
import io.trivet.storage.object.RepositoryException;
import io.trivet.storage.repository.ArchivedMap;
import io.trivet.storage.repository.ArchivedSplit;
import io.trivet.storage.repository.FrameMark;
import io.trivet.storage.repository.History;
import io.trivet.storage.repository.LogArchive;
import io.trivet.storage.repository.Repository;
import io.trivet.storage.time.Clock;
import java.io.IOException;
import java.io.InputStream;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Copies a shard's log into the archive, turn by turn (ADR-0032).
///
/// The archive alone says where to go on: at the history whose last frame this log has, and all
/// that is stored behind it. So a restart, a failover and a turn that failed are all the same. A
/// standby only looks how far the archive is, and keeps the log from there.
///
/// Invariants: only what is committed and on this disk is archived. No writer waits for the store.
/// What is kept for it is bounded; beyond the bound the log goes, and a new history begins.
///
/// Threads: its own; [#facts], [#finish] and [#close] any.
final class Archiver {
  private static final Logger LOG = LoggerFactory.getLogger(Archiver.class);

  private static final int PART_BYTES = 4 << 20;
  private static final long COMMIT_MS = 2_000;

  /// How long a stop waits for a store that does not answer.
  private static final Duration LAST_TURN = Duration.ofSeconds(5);

  /// Opens the store: anew after a failure, for credentials may have been renewed.
  @FunctionalInterface
  interface Place {
    ObjectStore open() throws IOException;
  }

  /// A history as this primary writes it.
  ///
  /// @param before what the archive had of it; null if it is new
  /// @param splits all that it records so far
  /// @param restore see [History#restore]
  /// @param isBreak whether it is new although the shard has had another
  private record Stint(
      LogArchive archive,
      int epoch,
      String id,
      long begunMs,
      LogTap tap,
      @Nullable History before,
      List<ArchivedSplit> splits,
      String restore,
      boolean isBreak) {}

  private final Place place;
  private final int shard;
  private final Primacy primacy;
  private final ArchiveClaim claim;
  private final GroupLog log;
  private final MissingTimeline missing;
  private final LongSupplier intervalMs;
  private final LongSupplier keepBytes;
  private final Supplier<String> map;
  private LogPin pin;
  private @Nullable Stint stint;
  private String publishedId = "";
  private String archivedMap = "";
  private final AtomicLong failures = new AtomicLong();
  private final AtomicLong breaks = new AtomicLong();
  private volatile long lastBreakMs;
  private volatile long sequence;
  private volatile long currentMs;
  private volatile String error = "";
  private volatile @Nullable Interlude<IOException> lastTurn;
  private volatile boolean isFinishing;
  private volatile @Nullable Thread thread;

  /// @param keepBytes of log that may be kept for the archive
  /// @param map the cluster map as text; empty if there is none
  Archiver(
      Place place,
      int shard,
      Primacy primacy,
      ArchiveClaim claim,
      KnownRepository known,
      LongSupplier intervalMs,
      LongSupplier keepBytes,
      Supplier<String> map) {
    this.place = place;
    this.shard = shard;
    this.primacy = primacy;
    this.claim = claim;
    this.log = primacy.storage().log();
    this.intervalMs = intervalMs;
    this.keepBytes = keepBytes;
    this.map = map;
    this.missing = new MissingTimeline(known, primacy.clock());
    this.pin = log.pins().add(log.firstSequence(), keepBytes.getAsLong());
    this.currentMs = primacy.clock().wallMs();
  }

  void start(ThreadFactory threads) {
    Thread made = threads.newThread(this::run);
    thread = made;
    made.start();
  }

  /// Archives what there is now, or on a standby looks how far that was done.
  void turn() {
    if (!primacy.isPrimary().getAsBoolean()) {
      currentMs = primacy.clock().wallMs();
      attempt(this::follow);
      return;
    }
    Primacy.End end = primacy.end();
    if (primacy.await(end.epoch(), COMMIT_MS, () -> isFinishing || primacy.isConfirmed(end))
        && !isFinishing) {
      attempt(() -> write(end));
    }
  }

  BackupControl.Archive facts() {
    boolean isDue = primacy.isPrimary().getAsBoolean();
    String why = error;
    BackupControl.ArchiveStatus well =
        isDue ? BackupControl.ArchiveStatus.OK : BackupControl.ArchiveStatus.STANDBY;
    return new BackupControl.Archive(
        why.isEmpty() ? well : BackupControl.ArchiveStatus.ERR,
        sequence,
        isDue ? Math.max(0, primacy.clock().wallMs() - currentMs) : 0,
        isDue ? Math.max(0, primacy.watermark().committedSequence() - sequence) : 0,
        failures.get(),
        breaks.get(),
        why);
  }

  /// Whether it has ruled out that another server writes this archive.
  boolean ownsArchive() {
    return claim.isGranted();
  }

  /// When the shard's present history began, if it has had another; else 0.
  long lastBreakMs() {
    return lastBreakMs;
  }

  /// Nothing is acknowledged any more: a last turn archives what was. Does not wait.
  synchronized void finish() {
    if (!isFinishing) {
      Primacy.End end = primacy.end();
      long committed = Math.min(end.sequence(), primacy.watermark().committedSequence());
      Primacy.End last = new Primacy.End(end.epoch(), committed, end.timeMs(), end.asked());
      if (primacy.isConfirmed(last)) {
        lastTurn = () -> write(last);
      } else if (log.epochs().isOwn(last.epoch()) && committed > sequence) {
        lastTurn = () -> writeRest(last);
      }
      isFinishing = true;
      LockSupport.unpark(thread);
    }
  }

  /// Waits a little for the last turn. One that goes on finds the storage closed.
  void close() {
    Thread running = thread;
    try {
      if (running != null && !running.join(LAST_TURN)) {
        LOG.warn(
            "archiving stopped before the end of the WAL because the backup repository is"
                + " slow sequence={}",
            sequence);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void run() {
    boolean wasPrimary = false;
    long turnNs = 0;
    for (boolean isFirst = true; !isFinishing; isFirst = false) {
      long nowNs = primacy.clock().monotonicNs();
      boolean isPrimary = primacy.isPrimary().getAsBoolean();
      long restNs = turnNs + intervalMs.getAsLong() * Clock.NS_PER_MS - nowNs;
      if (isFirst || restNs <= 0 || (isPrimary && !wasPrimary)) {
        turnNs = nowNs;
        wasPrimary = isPrimary;
        turn();
      } else {
        LockSupport.parkNanos(Math.min(restNs, TimeUnit.SECONDS.toNanos(1)));
      }
    }
    Interlude<IOException> last = lastTurn;
    if (last != null) {
      attempt(last);
    }
    endStint();
    pin.close();
    missing.release();
  }

  private void attempt(Interlude<IOException> work) {
    try {
      work.run();
      if (!error.isEmpty()) {
        LOG.info("archiving resumed sequence={}", sequence);
      }
      error = "";
    } catch (IOException e) {
      String why = FileFailure.text(e).replaceAll("\\s+", " ");
      if (error.isEmpty()) {
        LOG.error(
            "archiving failed and will be retried. Check the backup repository sequence={}"
                + " reason={}",
            sequence,
            why);
      }
      failures.incrementAndGet();
      error = why;
      endStint();
      keepFrom(pin.sequence());
    }
  }

  private void follow() throws IOException {
    claim.pause();
    endStint();
    new LogArchive(place.open())
        .histories(shard).stream()
            .max(Comparator.comparingLong(History::reachMs))
            .ifPresent(this::archived);
  }

  private void write(Primacy.End end) throws IOException {
    if (!claim.isGranted()) {
      claim.watch(new LogArchive(place.open()).histories(shard), intervalMs.getAsLong());
      if (!claim.isGranted()) {
        return;
      }
    }
    if (log.durableSequence() < end.sequence()) {
      primacy.storage().whileLogStands(log::requestSync);
      awaitDurable(end.sequence());
    }
    Stint present = stint;
    if (present == null || present.epoch != end.epoch()) {
      endStint();
      present = locate(end);
      stint = present;
    }
    archiveMap(present);
    LogTap tap = present.tap;
    do {
      long from = tap.position();
      if (from < end.sequence()) {
        present.archive.append(present.id, from, tap.take(end.sequence(), PART_BYTES));
        noteSplits(present);
      }
      publish(present, end);
    } while (tap.position() < end.sequence());
  }

  private void archiveMap(Stint present) throws IOException {
    String text = shard == LogArchive.MAP_SHARD ? map.get() : "";
    if (!text.isEmpty() && !text.equals(archivedMap)) {
      present.archive.putMap(present.id, new ArchivedMap(primacy.clock().wallMs(), text));
      archivedMap = text;
    }
  }

  /// A child's WAL begins with frames of its parent, which may record splits of other shards.
  private void noteSplits(Stint present) throws IOException {
    for (ArchivedSplit found : present.tap.takeSplits()) {
      ShardSplit split = found.split();
      if (split.parent() == shard || split.child() == shard) {
        FrameMark base = LogTap.frameEndingAt(primacy.storage(), present.epoch, split.sequence());
        present.splits.add(new ArchivedSplit(split, found.frame(), base));
      }
    }
  }

  /// The last turn of a primary that has lost its majority, as the last node of a cluster to stop.
  /// It may have a successor, so it only adds to the history as it is, and vouches for no time
  /// behind its last frame.
  private void writeRest(Primacy.End end) throws IOException {
    endStint();
    Stint found = locate(end);
    stint = found;
    FrameMark last = LogTap.frameEndingAt(primacy.storage(), end.epoch(), end.sequence());
    if (found.before != null && last != null && found.before.last().sequence() < end.sequence()) {
      long reachMs = Math.max(found.before.reachMs(), last.timeMs() - 1);
      write(new Primacy.End(end.epoch(), end.sequence(), reachMs, end.asked()));
    }
  }

  /// What a power cut may take from this node must not be in the archive: that would be a fork.
  private void awaitDurable(long end) throws IOException {
    long startNs = primacy.clock().monotonicNs();
    while (log.durableSequence() < end) {
      if (primacy.clock().monotonicNs() - startNs > LAST_TURN.toNanos()) {
        throw new IOException("the WAL sync timed out");
      }
      LockSupport.parkNanos(Primacy.LOOK_NS);
    }
  }

  private Stint locate(Primacy.End end) throws IOException {
    Repository repository = new Repository(place.open());
    LogArchive archive = repository.archive();
    String restore = timelineLabel();
    Storage storage = primacy.storage();
    List<History> histories = archive.histories(shard);
    for (History each : histories.reversed()) {
      // Continuing it would make the latest recovery point ambiguous, and trigger no backup.
      boolean isSuperseded =
          claim.followsRestore() && histories.stream().anyMatch(other -> other.supersedes(each));
      if (each.restore().equals(restore)
          && !isSuperseded
          && endsInThisLog(each.last(), end.epoch())
          && hasUnpublished(archive, each, end)) {
        archivedMap = each.id().equals(publishedId) ? archivedMap : "";
        lastBreakMs = each.equals(histories.getFirst()) ? 0 : each.begunMs();
        LogTap tap = new LogTap(storage, end.epoch(), each.last().sequence());
        return new Stint(
            archive,
            end.epoch(),
            each.id(),
            each.begunMs(),
            tap,
            each,
            new ArrayList<>(each.splits()),
            restore,
            false);
      }
    }
    missing.check(repository, histories, () -> pinFrom(pin.sequence()));
    keepFrom(0);
    archivedMap = "";
    String id = History.newId(shard, end.timeMs(), new SecureRandom());
    LogTap tap = new LogTap(storage, end.epoch(), pin.sequence());
    return new Stint(
        archive,
        end.epoch(),
        id,
        end.timeMs(),
        tap,
        null,
        new ArrayList<>(),
        restore,
        !histories.isEmpty() || !publishedId.isEmpty());
  }

  private String timelineLabel() throws IOException {
    String text = map.get();
    try {
      return text.isEmpty() ? "" : RestorePoint.timelineLabel(MapText.decode(text));
    } catch (MalformedMapException e) {
      throw new IOException("the cluster map cannot be read: " + e.getMessage(), e);
    }
  }

  /// Where the log begins, as after an image, the frame itself is gone, and its epoch has to do.
  private boolean endsInThisLog(FrameMark last, int epoch) throws IOException {
    if (last.sequence() == log.firstSequence()) {
      return log.epochs().epochOf(last.sequence()) == last.epoch();
    }
    return last.equals(LogTap.frameEndingAt(primacy.storage(), epoch, last.sequence()));
  }

  /// Whether this log has all that is stored behind a history's last frame. A restored one has not,
  /// and its own bytes in that place would fork the history.
  private boolean hasUnpublished(LogArchive archive, History history, Primacy.End end)
      throws IOException {
    try (InputStream stored = archive.unpublished(history);
        LogTap own = new LogTap(primacy.storage(), end.epoch(), history.last().sequence())) {
      while (true) {
        byte[] bytes = stored.readNBytes(PART_BYTES);
        if (bytes.length == 0) {
          return true;
        }
        if (!Arrays.equals(bytes, own.take(end.sequence(), bytes.length))) {
          return false;
        }
      }
    } catch (RepositoryException _) {
      return false;
    }
  }

  private void publish(Stint present, Primacy.End end) throws IOException {
    FrameMark last = present.tap.last();
    if (last == null && present.before != null) {
      last = present.before.last();
    }
    if (last == null) {
      currentMs = end.timeMs(); // a log without a frame lacks nothing
      return;
    }
    long reachMs = last.sequence() >= end.sequence() ? end.timeMs() : last.timeMs() - 1;
    History history =
        new History(present.id, present.begunMs, reachMs, last, present.splits, present.restore);
    present.archive.publish(history);
    if (!present.id.equals(publishedId)) {
      publishedId = present.id;
      tell(present);
    }
    currentMs = reachMs;
    archived(history);
  }

  private void tell(Stint present) {
    if (present.isBreak) {
      lastBreakMs = present.begunMs;
      breaks.incrementAndGet();
      LOG.error(
          "the archive started a new timeline history={} after a gap, a restore or a forced"
              + " failover. Take a backup, because older backups may not reach this timeline",
          present.id);
    } else {
      LOG.info("archiving from this member history={}", present.id);
    }
  }

  /// The last frame stays too: by it the history is known again.
  private void archived(History history) {
    claim.archivedIn(history);
    missing.archivedIn(history);
    sequence = history.last().sequence();
    keepFrom(history.last().start());
  }

  /// A new pin each time, for the old one may have expired, or its bound changed.
  private void keepFrom(long from) {
    LogPin old = pin;
    pin = pinFrom(from);
    old.close();
  }

  private LogPin pinFrom(long from) {
    return log.pins().add(Math.max(from, log.firstSequence()), keepBytes.getAsLong());
  }

  private void endStint() {
    Stint ended = stint;
    stint = null;
    try {
      if (ended != null) {
        ended.tap.close();
      }
    } catch (IOException e) {
      LOG.debug("cannot close a WAL segment after reading it", e);
    }
  }
}

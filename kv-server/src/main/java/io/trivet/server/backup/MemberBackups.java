package io.trivet.server.backup;

import io.trivet.server.config.BackupOptions;
import io.trivet.server.config.Config;
import io.trivet.server.config.DurabilityOptions;
import io.trivet.server.metrics.MetricSpecs;
import io.trivet.server.metrics.Metrics;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.view.BackupControl;
import io.trivet.server.view.PauseControl;
import io.trivet.storage.disk.FileFailure;
import io.trivet.storage.object.Chunk;
import io.trivet.storage.repository.FolderStore;
import io.trivet.storage.repository.LogArchive;
import io.trivet.storage.thread.Background;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The backups of one member with data: the copies that its clients take, and its archiver.
///
/// Life: [#open] before the storage starts, [#start], [#leave], [#close] before the storage closes.
///
/// Threads: any. At most [#MOST_COPIES] are open; one more is refused.
public final class MemberBackups implements BackupControl, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MemberBackups.class);

  private static final int MOST_COPIES = 4;

  /// A client that asks nothing for so long is taken to hang.
  private static final Duration PATIENCE = Duration.ofMinutes(15);

  /// In the member's folder: the time of [#lastBackupMs] in decimal digits.
  private static final String LAST_BACKUP = "last-backup";

  /// A copy, and the thread on which all is done with it.
  ///
  /// @param askedNs when its client last asked for a step
  private record Taken(OpenCopy copy, ExecutorService thread, long askedNs) {}

  private final boolean isOfCluster;
  private final Primacy primacy;
  private final ThreadFactory threads;
  private final FolderStore folder;
  private final KnownRepository known;
  private final @Nullable Archiver archiver;
  private final WriteHold hold;
  private final KnownSums sums = new KnownSums();
  private final Map<Long, Taken> copies = new ConcurrentHashMap<>();

  /// Why the copies of clients that are still there were ended.
  private final Map<Long, String> reasons = new ConcurrentHashMap<>();

  private final List<ExecutorService> ending = new CopyOnWriteArrayList<>();

  /// Saves announced times. At most one save waits, and that writes the newest.
  private final ExecutorService saver;

  private volatile @Nullable BackupSchedule schedule;
  private volatile long lastBackupMs;

  private MemberBackups(
      boolean isOfCluster,
      Primacy primacy,
      PauseControl pauses,
      ThreadFactory threads,
      FolderStore folder,
      KnownRepository known,
      @Nullable Archiver archiver) {
    this.isOfCluster = isOfCluster;
    this.primacy = primacy;
    this.threads = threads;
    this.folder = folder;
    this.known = known;
    this.archiver = archiver;
    this.saver =
        new ThreadPoolExecutor(
            0,
            1,
            1,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(1),
            threads,
            new ThreadPoolExecutor.DiscardPolicy());
    this.hold = new WriteHold(pauses, primacy.clock());
  }

  /// Keeps the log that the archive may lack from being pruned.
  ///
  /// @param shard its number; 0 without a cluster
  /// @param map the cluster map as text; empty if there is none
  /// @throws IOException if the log is to be archived in a place that cannot be one
  public static MemberBackups open(
      Config config,
      int shard,
      Supplier<String> map,
      Primacy primacy,
      PauseControl pauses,
      ThreadFactory threads)
      throws IOException {
    FolderStore folder = new FolderStore(config.get(DurabilityOptions.DIR));
    KnownRepository known = new KnownRepository(folder, BackupOptions.repository(config));
    Archiver archiver = null;
    if (config.get(BackupOptions.ARCHIVE_LOG)) {
      Archiver.Place place = () -> Places.repository(config);
      place.open();
      archiver =
          new Archiver(
              place,
              shard,
              primacy,
              ArchiveClaim.of(config.get(DurabilityOptions.DIR), primacy.clock()),
              known,
              () -> config.get(BackupOptions.ARCHIVE_INTERVAL_MS),
              () -> config.get(BackupOptions.ARCHIVE_KEEP_SIZE),
              map);
    }
    MemberBackups backups =
        new MemberBackups(shard > 0, primacy, pauses, threads, folder, known, archiver);
    byte[] noted = folder.get(LAST_BACKUP);
    String text = noted == null ? "" : new String(noted, StandardCharsets.US_ASCII).strip();
    backups.lastBackupMs = text.matches("\\d{1,18}") ? Long.parseLong(text) : 0;
    return backups;
  }

  /// Sets up `backup-every`, before [#start]. In a cluster the primary of shard 1 runs it.
  ///
  /// @throws IOException if `backup-to` is invalid
  public void schedule(Config config, int shard, BackupSchedule.Job job) throws IOException {
    long everyMs = TimeUnit.SECONDS.toMillis(config.get(BackupOptions.BACKUP_EVERY));
    if (everyMs > 0 && shard <= LogArchive.MAP_SHARD) {
      Archiver.Place place = () -> Places.repository(config);
      place.open();
      schedule =
          new BackupSchedule(
              place,
              known,
              job,
              new ScheduledMember(primacy, folder, archiver, this::lastBackupMs),
              everyMs,
              config.get(BackupOptions.BACKUP_KEEP),
              primacy.clock());
    }
  }

  /// Begins to archive, and shows its numbers.
  public void start(Metrics metrics) {
    metrics.bind(MetricSpecs.BACKUP_LAST_SUCCESS, () -> lastBackupMs / 1e3);
    metrics.bind(MetricSpecs.ARCHIVE_LAG, () -> archive().lagMs() / 1e3);
    metrics.bind(MetricSpecs.ARCHIVE_LAG_BYTES, () -> archive().lagBytes());
    metrics.bind(MetricSpecs.ARCHIVE_FAILURES, () -> archive().failures());
    metrics.bind(MetricSpecs.ARCHIVE_BREAKS, () -> archive().breaks());
    metrics.bind(
        MetricSpecs.ARCHIVE_LAST_BREAK, () -> archiver == null ? 0 : archiver.lastBreakMs() / 1e3);
    if (archiver != null) {
      archiver.start(threads);
    }
    BackupSchedule planned = schedule;
    metrics.bind(MetricSpecs.BACKUP_FAILURES, () -> planned == null ? 0 : planned.failures());
    if (planned != null) {
      planned.start(threads);
    }
  }

  @Override
  public synchronized void begin(long client) {
    if (!primacy.isPrimary().getAsBoolean()) {
      throw new CommandError(ErrorText.BACKUP_ON_REPLICA);
    }
    if (copies.containsKey(client) || copies.size() >= MOST_COPIES) {
      throw new CommandError(ErrorText.BACKUP_BUSY);
    }
    OpenCopy copy = new OpenCopy(client, this, primacy);
    copies.put(
        client,
        new Taken(
            copy,
            Executors.newSingleThreadExecutor(life -> threads.newThread(Background.of(life))),
            nowNs()));
  }

  @Override
  public synchronized CompletionStage<Reply> submit(long client, Step step) {
    Taken taken = copies.get(client);
    if (taken == null) {
      String why = reasons.get(client);
      throw why == null
          ? new CommandError(ErrorText.BACKUP_NOT_OPEN)
          : new CommandError(ErrorText.BACKUP_FAILED, why);
    }
    copies.put(client, new Taken(taken.copy, taken.thread, nowNs()));
    CompletableFuture<Reply> reply = new CompletableFuture<>();
    taken.thread.execute(() -> reply.complete(take(step, taken.copy)));
    return reply;
  }

  @Override
  public long lastBackupMs() {
    return lastBackupMs;
  }

  @Override
  public String scheduleError() {
    BackupSchedule planned = schedule;
    return planned == null ? "" : planned.error();
  }

  @Override
  public void noteBackup(long timeMs) {
    lastBackupMs = timeMs;
    saver.execute(() -> {
      try {
        saveLastBackup();
      } catch (IOException e) {
        LOG.warn("cannot save the time of the last backup reason={}", FileFailure.text(e));
      }
    });
  }

  /// By the seed of its hashes, which is drawn once and is nobody's business.
  @Override
  public String dataName() {
    long seed = primacy.storage().keyspace().hashSeed();
    return Chunk.of(Long.toString(seed).getBytes(StandardCharsets.US_ASCII)).sha256();
  }

  @Override
  public boolean hasCopy(long client) {
    return copies.containsKey(client);
  }

  @Override
  public int copies() {
    return copies.size();
  }

  @Override
  public Archive archive() {
    return archiver == null ? Archive.OFF : archiver.facts();
  }

  @Override
  public synchronized void sweep(LongPredicate isConnected) {
    ending.removeIf(ExecutorService::isTerminated);
    reasons.keySet().removeIf(client -> !isConnected.test(client));
    Map.copyOf(copies)
        .forEach((client, taken) -> {
          if (!isConnected.test(client)) {
            end(client);
          } else if (taken.copy.isVoid()) {
            takeAway(client, OpenCopy.NO_SPACE);
          } else if (hangs(taken)) {
            takeAway(client, "nothing was asked for %d minutes".formatted(PATIENCE.toMinutes()));
          }
        });
  }

  /// The copy of a shard rests for as long as its client reads other shards, which has no bound. So
  /// it goes only when it keeps another from beginning.
  private boolean hangs(Taken taken) {
    return nowNs() - taken.askedNs > PATIENCE.toNanos()
        && (!isOfCluster || copies.size() >= MOST_COPIES);
  }

  private void takeAway(long client, String why) {
    LOG.warn("backup copy released client={} reason={}", client, why);
    reasons.put(client, why);
    end(client);
  }

  private void end(long client) {
    Taken taken = Objects.requireNonNull(copies.remove(client));
    taken.copy.abandon();
    taken.thread.execute(() -> close(taken.copy));
    taken.thread.shutdown();
    ending.add(taken.thread);
  }

  private long nowNs() {
    return primacy.clock().monotonicNs();
  }

  /// The clients are gone, and the member is about to leave its group. Does not wait.
  public void leave() {
    if (schedule != null) {
      schedule.stop();
    }
    sweep(_ -> false);
    if (archiver != null) {
      archiver.finish();
    }
  }

  /// Returns when nothing here touches the storage any more.
  @Override
  public void close() {
    leave();
    ending.forEach(ExecutorService::close);
    saver.close();
    if (schedule != null) {
      schedule.awaitStop();
    }
    if (archiver != null) {
      archiver.close();
    }
  }

  WriteHold hold() {
    return hold;
  }

  KnownSums sums() {
    return sums;
  }

  void backedUp(long timeMs) throws IOException {
    lastBackupMs = timeMs;
    LOG.info("backup taken time={}", Instant.ofEpochMilli(timeMs));
    saveLastBackup();
  }

  private void saveLastBackup() throws IOException {
    folder.put(LAST_BACKUP, (lastBackupMs + "\n").getBytes(StandardCharsets.US_ASCII));
  }

  private static Reply take(Step step, OpenCopy copy) {
    try {
      return step.take(copy);
    } catch (IOException e) {
      return Reply.error(ErrorText.BACKUP_FAILED, FileFailure.text(e));
    }
  }

  private static void close(OpenCopy copy) {
    try {
      copy.close();
    } catch (IOException e) {
      LOG.warn(
          "cannot delete a backup's checkpoint copy; the next start deletes it reason={}",
          FileFailure.text(e));
    }
  }
}

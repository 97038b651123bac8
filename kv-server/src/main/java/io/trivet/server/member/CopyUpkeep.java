package io.trivet.server.member;

import io.trivet.raft.GroupConfig;
import io.trivet.server.failover.CopyHealth;
import io.trivet.server.metrics.MetricSpecs;
import io.trivet.server.metrics.Metrics;
import io.trivet.storage.member.CorruptCopy;
import io.trivet.storage.member.Scrub;
import io.trivet.storage.member.Storage;
import io.trivet.storage.thread.Background;
import io.trivet.storage.time.Clock;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The background thread of a copy that scrubs its files at the configured rate, keeps compaction
/// away from a corrupt store, and deletes a corrupt copy that was set aside once it is of no more
/// use.
///
/// Threads: started and closed by one. Its own thread is never interrupted, which would close the
/// files that it reads.
public final class CopyUpkeep implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(CopyUpkeep.class);

  private static final long LOOK_NS = TimeUnit.SECONDS.toNanos(1);
  private static final long FIRST_PASS_NS = TimeUnit.SECONDS.toNanos(10);

  /// After a pass the scrub rests so many times as long as the pass took, within these bounds.
  private static final int RESTS_A_PASS = 30;

  private static final long LEAST_REST_NS = TimeUnit.SECONDS.toNanos(15);
  private static final long LONGEST_REST_NS = TimeUnit.DAYS.toNanos(1);
  private static final long EXPIRY_LOOK_NS = TimeUnit.MINUTES.toNanos(1);

  private final Scrub scrub;
  private final CopyHealth health;
  private final Path directory;
  private final LongSupplier bytesPerSecond;
  private final Supplier<@Nullable GroupConfig> configIfInSync;
  private final Clock clock;
  private final CountDownLatch isClosed = new CountDownLatch(1);
  private final LongAdder scrubbedBytes = new LongAdder();
  private final LongAdder passes = new LongAdder();
  private @Nullable Thread thread;

  // Confined to the thread.
  private boolean isCompacting = true;
  private boolean isInPass;
  private long passBeganNs;
  private long reportsBefore;
  private long restsUntilNs;
  private long lastFileNs;
  private long lastFileBytes;
  private boolean hasCorruptCopy;
  private long expiryLookNs;

  /// @param bytesPerSecond of the scrub; 0 turns it off
  /// @param configIfInSync the group's configuration; null unless this copy is in its in-sync set
  CopyUpkeep(
      Storage storage,
      CopyHealth health,
      Path directory,
      LongSupplier bytesPerSecond,
      Supplier<@Nullable GroupConfig> configIfInSync,
      Clock clock) {
    this.scrub = new Scrub(storage);
    this.health = health;
    this.directory = directory;
    this.bytesPerSecond = bytesPerSecond;
    this.configIfInSync = configIfInSync;
    this.clock = clock;
    this.hasCorruptCopy = CorruptCopy.isIn(directory);
    this.lastFileNs = clock.monotonicNs();
    this.expiryLookNs = lastFileNs;
    this.restsUntilNs = lastFileNs + FIRST_PASS_NS;
    health.scrubIsOn(bytesPerSecond.getAsLong() > 0);
  }

  /// Tells `/metrics` of the scrub.
  void bind(Metrics metrics) {
    metrics.bind(MetricSpecs.SCRUB_BYTES, scrubbedBytes::sum);
    metrics.bind(MetricSpecs.SCRUB_PASSES, passes::sum);
  }

  /// Starts the thread; the storage is started.
  public void start(ThreadFactory threads) {
    Thread made = threads.newThread(Background.of(this::run));
    made.setName("scrub");
    thread = made;
    made.start();
  }

  /// Ends after the file that is being read; waits for it.
  @Override
  public void close() {
    isClosed.countDown();
    try {
      if (thread != null) {
        thread.join();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /// Does what is due; returns how long to wait before the next call.
  long step() {
    long nowNs = clock.monotonicNs();
    adjustCompaction();
    expireCorruptCopy(nowNs);
    long rate = bytesPerSecond.getAsLong();
    health.scrubIsOn(rate > 0);
    if (health.isScrubDue()) {
      restsUntilNs =
          nowNs; // a running pass ends first, so that requests cannot starve its last files
    }
    if (rate == 0 || nowNs - restsUntilNs < 0) {
      return LOOK_NS;
    }
    long waitNs = (long) (1e9 * (double) lastFileBytes / (double) rate) - (nowNs - lastFileNs);
    if (waitNs > 0) {
      return Math.min(waitNs, LOOK_NS);
    }
    try {
      scrubNext(nowNs);
    } catch (IOException e) {
      LOG.warn("scrub cannot read a file and starts over later reason={}", e.getMessage());
      rest(nowNs);
    }
    return 0;
  }

  private void run() {
    try {
      long waitNs = 0;
      while (!isClosed.await(waitNs, TimeUnit.NANOSECONDS)) {
        waitNs = step();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void scrubNext(long nowNs) throws IOException {
    lastFileNs = nowNs;
    lastFileBytes = 0;
    if (!isInPass) {
      isInPass = true;
      passBeganNs = nowNs;
      reportsBefore = health.beginScrub();
      scrub.begin();
      return;
    }
    if (scrub.isCheckpointSound()) {
      health.scrubbedClean(reportsBefore);
    }
    if (scrub.hasNext()) {
      lastFileBytes = scrub.checkNext();
      scrubbedBytes.add(lastFileBytes);
    } else {
      passes.increment();
      rest(nowNs);
    }
  }

  private void rest(long nowNs) {
    isInPass = false;
    restsUntilNs =
        nowNs + Math.clamp(RESTS_A_PASS * (nowNs - passBeganNs), LEAST_REST_NS, LONGEST_REST_NS);
  }

  private void adjustCompaction() {
    if (isCompacting == health.mayCompact()) {
      return;
    }
    isCompacting = !isCompacting;
    try {
      scrub.allowCompaction(isCompacting);
    } catch (IOException e) {
      LOG.warn("cannot switch compaction on={} reason={}", isCompacting, e.getMessage());
    }
  }

  private void expireCorruptCopy(long nowNs) {
    GroupConfig config = hasCorruptCopy && nowNs - expiryLookNs >= 0 ? configIfInSync.get() : null;
    if (config == null) {
      return;
    }
    expiryLookNs = nowNs + EXPIRY_LOOK_NS;
    Path copy = directory.resolve(CorruptCopy.NAME);
    try {
      Path kept = CorruptCopy.preserve(directory, config.forcedEpoch());
      hasCorruptCopy = !CorruptCopy.expire(directory, clock.wallMs());
      if (kept != null) {
        LOG.warn(
            "corrupt copy is kept: it may hold acknowledged writes that a forced failover lost."
                + " Delete it when they are no longer needed dir={} forcedEpoch={}",
            kept,
            config.forcedEpoch());
      } else if (!hasCorruptCopy) {
        LOG.info("corrupt copy that was set aside is deleted dir={}", copy);
      }
    } catch (IOException e) {
      LOG.warn("cannot delete the corrupt copy dir={} reason={}", copy, e.getMessage());
    }
  }
}

package io.trivet.storage.store;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.rocksdb.CompactionOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.LevelMetaData;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileMetaData;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Compacts files whose tombstones hide much data into the last level, within the free disk space.
///
/// RocksDB moves tombstones down only when their level is full, and weighs each by the average row
/// of the whole store. Without further writes, the deleted pages of a queue would keep their space.
///
/// Threads: any. During a pass, one thread of its own compacts and another watches the disk.
final class TombstoneCompaction implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(TombstoneCompaction.class);

  private static final long POLL_MS = 20;
  private static final int MAX_INPUT_PER_FREED_BYTE = 4;

  /// A compaction leaves half of the free space to the WAL and to checkpoints, and at least this.
  private static final long MIN_FREE_BYTES = 16 << 20;

  /// Smaller than usual, because RocksDB allocates the whole of a file before it writes any.
  private static final long FILE_BYTES = 8 << 20;

  private final RocksDB database;
  private final LongSupplier freeBytes;
  private final ExecutorService threads;
  private final AtomicInteger requests = new AtomicInteger();
  private final CountDownLatch closed = new CountDownLatch(1);
  private volatile boolean isEnabled;

  TombstoneCompaction(RocksDB database, LongSupplier freeBytes, ThreadFactory factory) {
    this.database = database;
    this.freeBytes = freeBytes;
    this.threads = Executors.newThreadPerTaskExecutor(factory);
  }

  /// Sets whether compactions may start.
  void enable(boolean mayStart) {
    isEnabled = mayStart;
  }

  /// Starts a pass over all files in the background, after any that is running.
  void request() {
    if (requests.getAndIncrement() == 0) {
      threads.execute(this::run);
    }
  }

  private void run() {
    for (int served = requests.get(); served > 0; served = requests.addAndGet(-served)) {
      try {
        Set<String> seen = new HashSet<>();
        boolean hasMore = true;
        while (hasMore && awaitOtherCompactions()) {
          hasMore = compactNext(seen);
        }
      } catch (RocksDBException e) {
        LOG.warn("cannot search the checkpoint for deleted rows reason={}", e.getMessage());
      }
    }
  }

  /// They bring the tombstones out of level 0. Returns false if the pass must end.
  private boolean awaitOtherCompactions() throws RocksDBException {
    for (int idlePolls = 0;
        idlePolls < 2; ) { // one may end and cause another between the two reads
      if (poll(closed) || !isEnabled) {
        return false;
      }
      boolean isIdle =
          database.getLongProperty("rocksdb.compaction-pending") == 0
              && database.getLongProperty("rocksdb.num-running-compactions") == 0;
      idlePolls = isIdle ? idlePolls + 1 : 0;
    }
    return true;
  }

  /// Attempts one compaction, and returns false if none is worthwhile and fits.
  ///
  /// @param seen the files that this pass has examined
  boolean compactNext(Set<String> seen) throws RocksDBException {
    List<LevelMetaData> levels = database.getColumnFamilyMetaData().levels();
    for (int level = levels.size() - 2; level > 0; level--) {
      for (SstFileMetaData file : levels.get(level).files()) {
        if (file.numDeletions() == 0 || closed.getCount() == 0 || !seen.add(file.fileName())) {
          continue;
        }
        CompactionEstimate estimate =
            CompactionEstimate.of(database, file, levels.subList(level + 1, levels.size()));
        long free = freeBytes.getAsLong();
        long keptBytes = Math.max(MIN_FREE_BYTES, free / 2);
        if (estimate.inputBytes() <= MAX_INPUT_PER_FREED_BYTE * estimate.freedBytes()
            && estimate.outputBytes() <= free - keptBytes) {
          compact(file, levels.size() - 1, keptBytes);
          return true;
        }
      }
    }
    return false;
  }

  /// After an I/O error or corruption, RocksDB fails the store's next write, as for any compaction.
  private void compact(SstFileMetaData file, int lastLevel, long keptBytes) {
    CountDownLatch done = new CountDownLatch(1);
    synchronized (this) {
      if (closed.getCount() == 0) {
        return;
      }
      threads.execute(() -> abortBelow(keptBytes, done));
    }
    try (CompactionOptions options = new CompactionOptions()) {
      options.setOutputFileSizeLimit(FILE_BYTES);
      options.setCompression(CompressionType.DISABLE_COMPRESSION_OPTION); // means: the level's
      database.compactFiles(options, List.of(file.fileName()), lastLevel, 0, null);
    } catch (RocksDBException e) {
      LOG.info("a compaction of deleted rows ended early reason={}", e.getMessage());
    } finally {
      done.countDown();
    }
  }

  /// The estimate may be wrong, and other stores may use the same disk.
  private void abortBelow(long keptBytes, CountDownLatch done) {
    while (!poll(done)) {
      if (freeBytes.getAsLong() < keptBytes) {
        database.abortAllCompactions();
        database.resumeAllCompactions();
      }
    }
  }

  private static boolean poll(CountDownLatch latch) {
    try {
      return latch.await(POLL_MS, MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return true;
    }
  }

  /// Ends a pass and waits for its threads. The database must be closed next.
  @Override
  public void close() {
    synchronized (this) {
      closed.countDown();
    }
    if (requests.get() > 0) {
      database.cancelAllBackgroundWork(false);
    }
    threads.close();
  }
}

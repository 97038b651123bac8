package io.trivet.storage.log;

import io.trivet.storage.disk.Disk;
import io.trivet.storage.disk.DiskFile;
import io.trivet.storage.disk.DiskFullException;
import java.io.IOException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Keeps the next segment file ready, so that a roll costs a header and a rename.
///
/// A file is prepared under a temporary name: allocated and synced. That is where a full disk
/// shows, long before the bytes that need the space have been promised to anybody.
///
/// Filled with zeros, it takes writes and syncs at the least cost, but the disk gets it twice. So
/// when a writer has had to wait for one, the next [#HURRIED_FILES] are only reserved. So is the
/// next file while the WAL consists of large frames, for which the disk is the limit.
///
/// Threads: [#prepare] by one at a time, [#take] by the holder of the log's write right.
final class SegmentSupply {

  static final String SPARE_PREFIX = "spare-";
  private static final String SPARE_SUFFIX = ".tmp";

  static final int HURRIED_FILES = 32;

  /// See [#take].
  static final int LARGE_FRAME_BYTES = 1 << 10;

  /// See [#startSmall].
  static final int SMALL_BYTES = 4 << 20;

  private final Disk disk;
  private final int segmentBytes;
  private final BooleanSupplier isSyncedOften;
  private long spares;
  private @Nullable Spare ready;
  private long wantedBytes;
  private int hurriedFiles;
  private volatile boolean isDiskFull;
  private volatile boolean isWanting = true;
  private volatile boolean isAwaited;

  /// @param isSyncedOften whether quick syncs are worth the zeros in any case
  SegmentSupply(Disk disk, int segmentBytes, BooleanSupplier isSyncedOften) {
    this.isSyncedOften = isSyncedOften;
    this.disk = disk;
    this.segmentBytes = segmentBytes;
    this.wantedBytes = segmentBytes;
  }

  /// For a recovered log. It starts small if that is new or comes from a clone or an image, and so
  /// has small segments or none yet.
  static SegmentSupply after(
      RecoveredLog recovered, Disk disk, LogOptions options, BooleanSupplier isSyncedOften) {
    SegmentSupply supply = new SegmentSupply(disk, options.segmentBytes(), isSyncedOften);
    WalSegment last = recovered.last();
    if (last == null || last.limitSequence() - last.firstSequence() <= SMALL_BYTES) {
      supply.startSmall();
      supply.expectFailover(); // the first epoch's fsyncs would wait behind zeros too
    }
    return supply;
  }

  /// Makes the first file a small one, and in a hurry. An epoch begins only when a file is ready,
  /// and a split's child keeps its clients waiting until then.
  synchronized void startSmall() {
    if (segmentBytes > SMALL_BYTES) {
      wantedBytes = SMALL_BYTES;
      hurriedFiles = 1;
    }
  }

  /// Only reserves the next large files. A move's planned failover comes right after the new copy
  /// has begun to follow, and its fsyncs would wait behind the zeros.
  synchronized void expectFailover() {
    if (segmentBytes > SMALL_BYTES) {
      hurriedFiles = Math.max(hurriedFiles, 2);
    }
  }

  /// A file that waits to become a segment.
  record Spare(DiskFile file, long fileBytes) {}

  /// True if the last preparation found no space.
  boolean isDiskFull() {
    return isDiskFull;
  }

  /// True if [#prepare] has something to do.
  boolean isWanting() {
    return isWanting;
  }

  /// True from a [#take] in vain until the next file is ready.
  boolean isAwaited() {
    return isAwaited;
  }

  /// Hands out a file with space for a header and `frameBytes`; null if it is not ready: then it is
  /// what the next [#prepare] makes.
  ///
  /// The frame that overflows a segment is a sample of the WAL, weighted by size: it is large as
  /// often as large frames fill the segments.
  synchronized @Nullable Spare take(long frameBytes) {
    long needed = frameBytes + SegmentDescriptor.HEADER_BYTES;
    Spare spare = ready;
    if (spare == null || spare.fileBytes < needed) {
      wantedBytes = Math.max(segmentBytes, needed);
      isWanting = true;
      isAwaited = true;
      hurriedFiles = HURRIED_FILES;
      return null;
    }
    ready = null;
    wantedBytes = segmentBytes;
    if (frameBytes >= LARGE_FRAME_BYTES) {
      hurriedFiles = Math.max(hurriedFiles, 1);
    }
    isWanting = true;
    return spare;
  }

  /// Prepares a file if one is wanted. A full disk is no failure: [#isDiskFull] tells, and the next
  /// call tries again.
  ///
  /// @throws IOException if the disk failed
  void prepare() throws IOException {
    if (!isWanting) {
      return;
    }
    long bytes = dropTooSmall();
    if (isDiskFull && isTooLittle(disk.usableBytes(), bytes)) {
      return; // an attempt would take the rest from the store and the vote for a moment
    }
    try {
      offer(prepared(bytes));
      isDiskFull = false;
    } catch (DiskFullException e) {
      isDiskFull = true;
    }
  }

  /// On a full disk, prepares a file for no more than `frameBytes`. The disk still counts as full,
  /// and the next [#prepare] discards the file unless it is taken.
  ///
  /// @throws DiskFullException if even that is too much
  void prepareSmall(long frameBytes) throws IOException {
    offer(prepared(SegmentDescriptor.HEADER_BYTES + frameBytes));
  }

  void close() throws IOException {
    Spare spare = removeReady();
    if (spare != null) {
      discard(spare.file);
    }
  }

  static boolean isSpare(String name) {
    return name.startsWith(SPARE_PREFIX) && name.endsWith(SPARE_SUFFIX);
  }

  private Spare prepared(long bytes) throws IOException {
    DiskFile file = disk.create(SPARE_PREFIX + spares++ + SPARE_SUFFIX);
    boolean isReady = false;
    try {
      if (takeHurry() && !isSyncedOften.getAsBoolean()) {
        file.reserve(bytes);
      } else {
        file.preallocate(bytes);
      }
      file.sync(false);
      isReady = true;
      return new Spare(file, bytes);
    } finally {
      if (!isReady) {
        discard(file);
      }
    }
  }

  /// Also a system that cannot tell says 0.
  private static boolean isTooLittle(long usableBytes, long bytes) {
    return usableBytes > 0 && usableBytes < bytes;
  }

  /// Whether the next file is one of those made in a hurry.
  private synchronized boolean takeHurry() {
    boolean isHurried = hurriedFiles > 0;
    hurriedFiles -= isHurried ? 1 : 0;
    return isHurried;
  }

  private long dropTooSmall() throws IOException {
    Spare tooSmall = removeReady();
    if (tooSmall != null) {
      discard(tooSmall.file);
    }
    synchronized (this) {
      return wantedBytes;
    }
  }

  private synchronized void offer(Spare spare) {
    ready = spare;
    isAwaited = false;
    isWanting = spare.fileBytes < wantedBytes;
  }

  private synchronized @Nullable Spare removeReady() {
    Spare spare = ready;
    ready = null;
    return spare;
  }

  private void discard(DiskFile file) throws IOException {
    file.close();
    disk.delete(file.name());
  }
}

package io.trivet.storage.upkeep;

import io.trivet.storage.disk.Disk;
import io.trivet.storage.time.Clock;
import java.util.concurrent.atomic.AtomicLong;

/// Whether the disk has so little space left that nothing more may be written for clients.
///
/// The reserve is what a checkpoint and the log need meanwhile: the log's next segment is filled
/// ahead, and a store that is compacted is larger for a while. A node that went on until the disk
/// is full could do neither, and would have to stop with answers owed (I19, I35).
///
/// Threads: [#look] by the housekeeping, the rest by any.
public final class DiskReserve {

  /// Less than the time between two idle turns, which may come a little early.
  private static final long LOOK_NS = 240 * Clock.NS_PER_MS;

  private final Disk disk;
  private final Clock clock;
  private final Listener listener;
  private final AtomicLong setAsideBytes = new AtomicLong();
  private volatile long reserveBytes;
  private volatile boolean isTouched;
  private volatile long spareBytes = Long.MAX_VALUE;
  private volatile long freeBytes;
  private volatile long totalBytes;
  private long lookedNs;
  private boolean hasLooked;

  /// Hears that the reserve is touched from now on, or no more.
  @FunctionalInterface
  public interface Listener {
    void diskReserve(boolean isTouched, long usableBytes);
  }

  /// @param reserveBytes what is to stay free; 0: everything may be used
  public DiskReserve(Disk disk, long reserveBytes, Clock clock, Listener listener) {
    this.disk = disk;
    this.reserveBytes = reserveBytes;
    this.clock = clock;
    this.listener = listener;
  }

  /// True if less is free than the reserve: writes are to be refused.
  public boolean isTouched() {
    return isTouched;
  }

  /// True if even removals are to be refused. They may use the reserve but for the WAL's next
  /// segment and an eighth for the checkpoint that frees their space, and always half of it.
  public boolean isExhausted(long segmentBytes) {
    return isBelow(floorBytes(segmentBytes));
  }

  /// True if half of what removals may use is gone. The rest is for those that add nothing.
  public boolean isHalfUsed(long segmentBytes) {
    return isBelow((reserveBytes + floorBytes(segmentBytes)) / 2);
  }

  private long floorBytes(long segmentBytes) {
    return Math.min(reserveBytes / 2, segmentBytes + reserveBytes / 8);
  }

  private boolean isBelow(long keptBytes) {
    return spareBytes != Long.MAX_VALUE && freeBytes - setAsideBytes.get() < keptBytes;
  }

  /// The free space at the last look; 0 before the first. Does not block.
  public long freeBytes() {
    return freeBytes;
  }

  /// The size of the file system at the last look; 0 before the first. Does not block.
  public long totalBytes() {
    return totalBytes;
  }

  /// What was free beyond the reserve at the last look, and is not [set aside][#setAside].
  public long spareBytes() {
    return Math.max(0, spareBytes - setAsideBytes.get());
  }

  /// Adds to the reserve for writes that must not be refused later (T10), or takes that back if
  /// `bytes` is negative.
  ///
  /// @return whether the disk has all that is set aside; the bytes count either way
  public boolean setAside(long bytes) {
    return setAsideBytes.addAndGet(bytes) <= spareBytes;
  }

  /// Changes what is to stay free; counts from the next look on.
  public void bytes(long bytes) {
    reserveBytes = bytes;
  }

  /// Asks the disk, unless it did so a moment ago.
  void look() {
    long nowNs = clock.monotonicNs();
    if (hasLooked && nowNs - lookedNs < LOOK_NS) {
      return;
    }
    hasLooked = true;
    lookedNs = nowNs;
    long usableBytes = disk.usableBytes();
    freeBytes = usableBytes;
    totalBytes = disk.totalBytes();
    spareBytes = Math.max(0, usableBytes - reserveBytes);
    boolean isBelow = usableBytes - setAsideBytes.get() < reserveBytes;
    if (isBelow != isTouched) {
      isTouched = isBelow;
      listener.diskReserve(isBelow, usableBytes);
    }
  }
}

package io.trivet.storage.upkeep;

import io.trivet.storage.upkeep.EvictionSource.Victim;

/// Limits what a cache deletes of its old data once it has had keys only on disk (ADR 0079).
///
/// Such a data set may be far larger than memory, and its owner may not intend it as a cache. So
/// only writes permit deletions: without them an old key moves back to disk instead. Each byte that
/// is deleted from memory in turn permits the deletion of [#DISK_FACTOR] bytes that are only on
/// disk, which makes the data set converge to the limit.
///
/// That still holds when all keys have been loaded: they may have taken room that another member of
/// the node claims back.
///
/// Threads: the housekeeping's.
final class EvictionAllowance {

  static final int DISK_FACTOR = 8;

  /// A value may take more bytes in memory than in the WAL.
  static final int WAL_FACTOR = 2;

  private boolean isLimiting;

  /// Keys with a higher version were written to this cache, and are deleted without a limit.
  private long startSequence;

  private long countedSequence;
  private long maxBytes;
  private long memoryBytes;
  private long diskBytes;

  /// Starts limiting, unless it does so already.
  ///
  /// @param configuredBytes `maxmemory`; 0: none
  void begin(long appendedSequence, long configuredBytes) {
    if (!isLimiting) {
      isLimiting = true;
      startSequence = appendedSequence;
      countedSequence = appendedSequence;
      maxBytes = configuredBytes;
    }
  }

  /// Stops limiting and forgets all credit.
  void end() {
    isLimiting = false;
    memoryBytes = 0;
    diskBytes = 0;
  }

  /// Credits the writes since the last call, and the excess if `maxmemory` was lowered since.
  void update(long appendedSequence, long configuredBytes, long excessBytes) {
    if (!isLimiting) {
      return;
    }
    memoryBytes += WAL_FACTOR * Math.max(0, appendedSequence - countedSequence);
    countedSequence = Math.max(countedSequence, appendedSequence);
    if (configuredBytes != 0 && (maxBytes == 0 || configuredBytes < maxBytes)) {
      memoryBytes = Math.max(memoryBytes, excessBytes);
    }
    maxBytes = configuredBytes;
  }

  /// An eviction's own frame is not a client's write.
  void ignoreFrame(int frameBytes) {
    countedSequence += frameBytes;
  }

  /// Whether a key may be deleted to free memory.
  boolean permits(Victim victim) {
    return !isLimiting || victim.version() > startSequence || victim.bytes() <= memoryBytes;
  }

  /// How many of so many bytes may be deleted, whatever their keys are.
  long permittedOf(long bytes) {
    return isLimiting ? Math.min(bytes, memoryBytes) : bytes;
  }

  /// A key was deleted to free memory.
  void deletedFromMemory(Victim victim) {
    if (isLimiting) {
      memoryBytes = Math.max(0, memoryBytes - victim.bytes());
      diskBytes += DISK_FACTOR * victim.bytes();
    }
  }

  /// Whether so many bytes may be deleted to shrink the data set.
  boolean permitsShrinking(long bytes) {
    return bytes <= diskBytes;
  }

  /// So many bytes were deleted to shrink the data set.
  void shrank(long bytes) {
    diskBytes -= bytes;
  }

  /// No key that may be deleted is only on disk, so there is nothing to save credit for.
  void forgetShrinking() {
    diskBytes = 0;
  }
}

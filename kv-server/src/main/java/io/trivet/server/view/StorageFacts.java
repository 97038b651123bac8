package io.trivet.server.view;

import io.trivet.storage.key.PlacementRules;

/// Numbers about the data: keys, memory, log and checkpoints.
///
/// Threads: any; the numbers are those of about now.
public interface StorageFacts {
  /// How many numbered databases there are.
  int databases();

  /// The rules under which this copy stores its keys now.
  default PlacementRules placementRules() {
    return PlacementRules.NONE;
  }

  /// Keys of a database, in memory or on disk only.
  long keys(int database);

  /// Keys of a database that will expire.
  long expiringKeys(int database);

  /// The mean time that they have left, from a sample of those in memory; 0 if there is none.
  long averageTtlMs(int database, long nowMs);

  /// Hashes of a database in memory with fields that will expire.
  long timedHashes(int database);

  /// Reads that found their key.
  long hits();

  /// Reads that did not find their key.
  long misses();

  /// Keys removed because their time had come.
  long expiredKeys();

  /// Fields of hashes removed because their time had come.
  long expiredFields();

  /// Keys deleted for memory.
  long evictedKeys();

  /// Memory of keys and values, which maxmemory bounds.
  long keyspaceBytes();

  /// The most that it may be now: maxmemory, or what the machine has room for, if that is less.
  long keyspaceLimitBytes();

  /// The same limit for all copies on the node together.
  default long nodeLimitBytes() {
    return keyspaceLimitBytes();
  }

  /// What [#keyspaceLimitBytes] would be without maxmemory.
  default long machineLimitBytes() {
    return keyspaceLimitBytes();
  }

  /// How much of [#keyspaceLimitBytes] collections on the heap may take.
  default long collectionLimitBytes() {
    return keyspaceLimitBytes();
  }

  /// Whether commands that need memory are refused. Cheap: asked for each command.
  boolean isMemoryFull();

  /// The most that it has been, as far as anybody looked.
  long peakKeyspaceBytes();

  /// Keys looked for on disk.
  long coldReads();

  /// Pages of collections and blocks of streams that were read on demand.
  long coldPageReads();

  /// Entries that changed since they were last written by a checkpoint.
  long dirtyEntries();

  /// How long the last checkpoint took, -1 before the first.
  long lastCheckpointMs();

  /// Keys that the start found.
  long recoveredKeys();

  /// A start replays the log from here on.
  long redoSequence();

  /// The end of the log.
  long appendedSequence();

  /// Up to where the operating system has the log.
  long writtenSequence();

  /// Up to where the log is on disk.
  long durableSequence();

  /// Up to where answers may leave.
  long committedSequence();

  /// Free space on the file system of the data.
  long diskFreeBytes();

  /// The size of that file system; 0 if it is unknown.
  long diskSizeBytes();

  /// Whether the log takes writes: it has not failed, and its disk has space.
  boolean isLogWorking();

  /// Why writes make no progress; empty if they do, or if there are none.
  default String writeStall() {
    return "";
  }
}

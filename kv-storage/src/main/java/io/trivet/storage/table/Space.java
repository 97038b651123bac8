package io.trivet.storage.table;

import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/// The content of one numbered database between two flushes: a generation (I13).
///
/// FLUSHDB gives the database a new space, SWAPDB exchanges two. Keys are stored under their space,
/// so that a flush is one change and never a walk over keys. Numbers grow and are never reused.
///
/// Threads: counters may be changed and read by any thread; the sequence of the assignment is read
/// under any slot lock and changed under all of them, and so is the database, which may be looked
/// at without one.
public final class Space {

  /// In place of the number of a database.
  public static final int NONE = -1;

  /// The space of the `Libraries`, which lives without a database. Persistent: never change.
  public static final int LIBRARIES_ID = Integer.MAX_VALUE;

  /// What that has in place of the number of a database; part of digests.
  public static final int OF_LIBRARIES = -2;

  /// The space of the `TransactionRecords`, from peer version 3 on. Persistent: never change.
  public static final int RECORDS_ID = Integer.MAX_VALUE - 1;

  /// What that has in place of the number of a database; part of digests.
  public static final int OF_RECORDS = -3;

  /// The space of the `StagedValues`, from peer version 4 on. Persistent: never change.
  public static final int STAGING_ID = Integer.MAX_VALUE - 2;

  /// What that has in place of the number of a database.
  public static final int OF_STAGING = -4;

  private final int id;
  private final KeyCounts counts = new KeyCounts();
  private final LongAdder expiringKeys = new LongAdder();
  private final LongAdder coldKeys = new LongAdder();
  private final LongAdder coldExpiringKeys = new LongAdder();
  private final LongAdder timedHashes = new LongAdder();
  private final LongAdder nativeBytes;
  private final LongAdder dirtyEntries;
  private long assignedSequence;
  private volatile int database = NONE;
  private volatile @Nullable Space hidden;
  private volatile @Nullable TtlEstimate ttlEstimate;

  /// The mean time to live by a sample of keys, and when that was taken.
  public record TtlEstimate(long averageMs, long atMs) {}

  /// @param nativeBytes of all spaces of the keyspace: its records and tables
  /// @param dirtyEntries likewise of all
  Space(int id, LongAdder nativeBytes, LongAdder dirtyEntries) {
    this.dirtyEntries = dirtyEntries;
    this.id = id;
    this.nativeBytes = nativeBytes;
  }

  /// Whether a space belongs to the whole shard, so that both halves of a split keep all its slots.
  public static boolean isShardWide(int id) {
    return id == LIBRARIES_ID || id == RECORDS_ID;
  }

  public int id() {
    return id;
  }

  /// The twin that has the tables of `DroppedSlots`: it has the same number, counters of its own
  /// and no database. Under all slot locks.
  public Space hidden() {
    Space twin = hidden;
    if (twin == null) {
      twin = new Space(id, nativeBytes, dirtyEntries);
      hidden = twin;
    }
    return twin;
  }

  /// A temporary twin for keys of other shards. It has the same number and database, so that
  /// effects and events name those, but counters of its own.
  public Space newScratch() {
    Space twin = new Space(id, nativeBytes, dirtyEntries);
    twin.database = database;
    return twin;
  }

  /// Whether a checkpoint will free keys of this space: all of a dead one, else the hidden ones.
  boolean hasKeysToFree() {
    Space twin = hidden;
    return (database == NONE && liveKeys() > 0) || (twin != null && twin.liveKeys() > 0);
  }

  /// The number of the database that has this space, or [#NONE] if it is dead.
  public int database() {
    return database;
  }

  void database(int number) {
    database = number;
  }

  /// The sequence of the frame that gave this space to a numbered database last. Whatever is read
  /// there depends on it, and the absence of a key most of all (I21).
  public long assignedSequence() {
    return assignedSequence;
  }

  public void assignedSequence(long sequence) {
    assignedSequence = Math.max(assignedSequence, sequence);
  }

  /// The frames that assigned it are in a checkpoint, or taken back; under all slot locks.
  void forgetAssignment() {
    assignedSequence = 0;
  }

  /// Keys that exist, in memory or only in the checkpoint store.
  public long liveKeys() {
    return counts.running();
  }

  public KeyCounts counts() {
    return counts;
  }

  /// The last estimate of the mean time to live that was costly enough to keep, or null.
  public @Nullable TtlEstimate ttlEstimate() {
    return ttlEstimate;
  }

  public void ttlEstimate(TtlEstimate estimate) {
    ttlEstimate = estimate;
  }

  /// Keys in memory that have an expiry.
  public long expiringKeys() {
    return expiringKeys.sum();
  }

  /// Keys that are only in the checkpoint store.
  public long coldKeys() {
    return coldKeys.sum();
  }

  void addColdKeys(long keys) {
    coldKeys.add(keys);
  }

  /// Keys that are only in the checkpoint store and have an expiry.
  public long coldExpiringKeys() {
    return coldExpiringKeys.sum();
  }

  /// Hashes in memory whose fields may expire.
  public long timedHashes() {
    return timedHashes.sum();
  }

  void addTimedHashes(long hashes) {
    timedHashes.add(hashes);
  }

  void addColdExpiringKeys(long keys) {
    coldExpiringKeys.add(keys);
  }

  void addNativeBytes(long bytes) {
    nativeBytes.add(bytes);
  }

  void addDirtyEntries(long entries) {
    dirtyEntries.add(entries);
  }

  void addExpiringKeys(long keys) {
    expiringKeys.add(keys);
  }
}

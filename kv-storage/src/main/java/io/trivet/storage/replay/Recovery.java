package io.trivet.storage.replay;

import io.trivet.storage.cold.BulkLoad;
import io.trivet.storage.cold.Residence;
import io.trivet.storage.disk.Disk;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.log.GroupLog;
import io.trivet.storage.log.LogListener;
import io.trivet.storage.log.LogOptions;
import io.trivet.storage.store.CheckpointManifest;
import io.trivet.storage.store.CheckpointStore;
import io.trivet.storage.store.CorruptStoreException;
import io.trivet.storage.store.HighestVersion;
import io.trivet.storage.store.ProvisionalSequence;
import io.trivet.storage.store.SlotCount;
import io.trivet.storage.store.SpilledBatch;
import io.trivet.storage.store.StoreBatch;
import io.trivet.storage.store.StoreCursor;
import io.trivet.storage.store.StoreException;
import io.trivet.storage.store.StoreHome;
import io.trivet.storage.store.StoreKey;
import io.trivet.storage.time.Clock;
import io.trivet.storage.value.EncodingLimits;
import java.io.IOException;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The start: opens the store, makes the keyspace that its manifest and counts describe, and
/// replays the log from the redo sequence on.
///
/// No key is read unless the log changes it, so the time depends on the log since the last
/// checkpoint and not on the data. Nothing is served before it is over (I14).
///
/// @param manifest of the last checkpoint
/// @param storedSequence the highest version in the store: before everything up to there is
///   applied, memory and store together are no state that ever was (I14)
public record Recovery(
    Keyspace keyspace,
    CheckpointStore store,
    CheckpointManifest manifest,
    long storedSequence,
    GroupLog log,
    StartReport report) {

  /// Starts from a directory of log segments and a store.
  ///
  /// @param databases how many there are to be; not fewer than before
  /// @param limits up to which the collections that the log changes stay packed
  /// @param hashSeed of keys, if there is no store yet
  /// @param loaders on which keys are read that the log changes; the call waits for them
  /// @param room for these keys
  /// @throws CorruptStoreException if the store is damaged
  /// @throws io.trivet.storage.frame.CorruptFrameException if the log is damaged
  public static Recovery run(
      Disk wal,
      LogOptions logOptions,
      StoreHome home,
      int databases,
      EncodingLimits limits,
      LongSupplier hashSeed,
      Clock clock,
      Executor loaders,
      LogListener listener,
      StartRoom room)
      throws IOException {
    long startNs = clock.monotonicNs();
    boolean isFresh = !home.exists();
    if (isFresh) {
      home.create(firstBatch(hashSeed.getAsLong()));
    }
    CheckpointStore store = home.open();
    GroupLog log = null;
    Keyspace made = null;
    boolean isDone = false;
    try {
      CheckpointManifest manifest = CheckpointManifest.read(store);
      SpilledBatch.finish(store);
      EarlierStore.mend(store, manifest);
      Keyspace keyspace = keyspace(databases, store, manifest);
      made = keyspace;
      keyspace.limits(limits);
      keyspace.deferred().enable(store.mayDefer());
      long storedSequence = restore(keyspace, store, manifest);
      long openNs = clock.monotonicNs();
      keyspace.room((bytes, isCollection) -> room.isFor(keyspace, bytes, isCollection));
      BulkLoad loads =
          new BulkLoad(keyspace, store, room.forReads(keyspace, clock), loaders, clock);
      long redoSequence = manifest.redoSequence();
      long replayedBytes;
      try (var replay =
          new RecoveryReplay(keyspace, store, manifest, storedSequence, loads, room)) {
        log = GroupLog.open(wal, logOptions, redoSequence, storedSequence, replay, listener);
        checkLineage(store, manifest, log);
        manifest = replay.finish(log);
        storedSequence = replay.storedSequence();
        replayedBytes = replay.bytes();
      }
      requireDeferredFrames(keyspace, manifest, log);
      keyspace.hasOlderPeers(false);
      store.compact();
      StartReport report =
          new StartReport(
              isFresh,
              redoSequence,
              Math.min(ProvisionalSequence.read(store), storedSequence),
              keys(keyspace),
              replayedBytes,
              loads.loadedKeys(),
              (openNs - startNs) / Clock.NS_PER_MS,
              (clock.monotonicNs() - openNs) / Clock.NS_PER_MS,
              log.recovery());
      isDone = true;
      long wholeSequence = Math.max(storedSequence, log.consistentFromSequence());
      return new Recovery(keyspace, store, manifest, wholeSequence, log, report);
    } finally {
      if (!isDone) {
        if (made != null) {
          made.free(); // a member of a group outlives a start that fails
        }
        close(store, log);
      }
    }
  }

  /// Whether a forced start cut the log before what the checkpoint shows. What was replayed of it
  /// is in memory only then: a checkpoint must come before anything is served.
  public boolean isLogAnew() {
    return log.recovery().isAnew();
  }

  /// An epoch that this node has never begun: more than the log and the checkpoint know.
  public int nextEpoch() {
    return Math.max(log.lastEpoch(), manifest.lastEpoch()) + 1;
  }

  private static StoreBatch firstBatch(long hashSeed) {
    StoreBatch first = new StoreBatch();
    CheckpointManifest.fresh(hashSeed).write(first);
    return first;
  }

  private static Keyspace keyspace(
      int databases, CheckpointStore store, CheckpointManifest manifest) throws StoreException {
    if (databases < manifest.spaces().size()) {
      throw new StoreException(
          "the data in %s has %d databases, and %d are configured: set databases to %d or more"
              .formatted(
                  store.describe(), manifest.spaces().size(), databases, manifest.spaces().size()),
          null);
    }
    Keyspace keyspace = new Keyspace(databases, manifest.hashSeed(), manifest.spaces());
    // The group may be below peer version 3, and what the replay makes is stored and sent later.
    keyspace.hasOlderPeers(!manifest.isExtended());
    return keyspace;
  }

  /// Takes over what the checkpoint says of slots; returns the highest version in it.
  private static long restore(Keyspace keyspace, CheckpointStore store, CheckpointManifest manifest)
      throws StoreException {
    Residence residence = new Residence(keyspace);
    keyspace.droppedSlots().restore(manifest.slots());
    keyspace.ruleHistory().restore(manifest.rules());
    long storedSequence = Math.max(manifest.redoSequence(), HighestVersion.read(store));
    byte[] counts = {StoreKey.COUNT};
    try (StoreCursor cursor = store.cursor(counts, StoreKey.behind(counts))) {
      while (cursor.next()) {
        SlotCount count = SlotCount.read(store, cursor.key(), cursor.value());
        if (!keyspace.droppedSlots().has(count.space(), count.slot())) {
          residence.restoreTable(count.space(), count.slot(), count.keys(), count.sequence());
        }
        storedSequence = Math.max(storedSequence, count.sequence());
      }
    }
    return storedSequence;
  }

  /// Versions compare within one lineage only (H3): the log must be the one that the checkpoint was
  /// made from.
  private static void checkLineage(CheckpointStore store, CheckpointManifest manifest, GroupLog log)
      throws StoreException {
    int epoch = log.epochs().epochOf(manifest.redoSequence());
    if (manifest.redoEpoch() != 0 && epoch != 0 && epoch != manifest.redoEpoch()) {
      throw new CorruptStoreException(
          store.describe(),
          "it belongs to another log: sequence %d is of epoch %d there and %d here"
              .formatted(manifest.redoSequence(), manifest.redoEpoch(), epoch),
          "Put the directories back that belong together, or take the data from a standby",
          null);
    }
  }

  /// A forced start may leave a gap in the WAL. While keys are deferred no checkpoint can pass it,
  /// so the next start would lose all later writes.
  private static void requireDeferredFrames(
      Keyspace keyspace, CheckpointManifest manifest, GroupLog log) throws IOException {
    if (!keyspace.deferred().isEmpty() && log.firstSequence() > manifest.redoSequence()) {
      throw new IOException(
          "the truncated WAL has changes to values that cannot be read from the object store. Start again with the same options once the store and its packs are back, or restore a backup");
    }
  }

  private static void close(CheckpointStore store, @Nullable GroupLog log) throws IOException {
    try (store) {
      if (log != null) {
        log.close();
      }
    }
  }

  private static long keys(Keyspace keyspace) {
    long keys = 0;
    for (int database = 0; database < keyspace.databaseCount(); database++) {
      keys += keyspace.size(database);
    }
    return keys;
  }
}

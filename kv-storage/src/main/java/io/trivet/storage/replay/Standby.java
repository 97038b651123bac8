package io.trivet.storage.replay;

import io.trivet.storage.Invariant;
import io.trivet.storage.cold.BulkLoad;
import io.trivet.storage.cold.ReadRoom;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.keyspace.ObservedHistory;
import io.trivet.storage.log.EpochTable;
import io.trivet.storage.log.GroupLog;
import io.trivet.storage.store.CheckpointManifest;
import io.trivet.storage.store.CheckpointStore;
import io.trivet.storage.store.StoreException;
import io.trivet.storage.thread.Partitions;
import io.trivet.storage.time.Clock;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadFactory;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Whether the storage's node writes or follows, and while it follows: who applies the log.
///
/// ```
///  opened ----------> primary     promote: everything is applied, then the epoch begins
///    |                 |    ^
///    v                 v    |
///  following <---------+    |     follow: nothing is appended any more, the applier goes on behind
///    |                      |     the log's end
///    +----------------------+
/// ```
///
/// Threads: changes by one at a time, the rest by any.
public final class Standby {

  /// What a primary has applied: all of its log, always.
  private static final long EVERYTHING = Long.MAX_VALUE;

  private final Keyspace keyspace;
  private final CheckpointStore store;
  private final GroupLog log;
  private final BulkLoad loads;
  private final Clock clock;
  private final BulkLoad.Loaders loaders;
  private final Partitions threads;
  private final ThreadFactory digestThreads;
  private final long wholeSequence;
  private final Runnable onProgress;
  private volatile long appliedAtRest;
  private volatile long observedFromSequence;
  private volatile boolean isPrimary;
  private volatile @Nullable StandbyApplier applier;

  /// @param room for what the applier reads
  /// @param loaders load cold keys side by side; closed with this
  /// @param threads share a backlog of frames; closed with this
  /// @param digestThreads read large collections for a digest
  public Standby(
      Recovery recovery,
      ReadRoom room,
      Clock clock,
      BulkLoad.Loaders loaders,
      Partitions threads,
      ThreadFactory digestThreads,
      Runnable onProgress) {
    this.keyspace = recovery.keyspace();
    this.store = recovery.store();
    this.log = recovery.log();
    this.loaders = loaders;
    this.threads = threads;
    this.digestThreads = digestThreads;
    this.loads = new BulkLoad(keyspace, store, room, loaders, clock);
    this.clock = clock;
    this.wholeSequence = Math.max(recovery.storedSequence(), log.consistentFromSequence());
    this.onProgress = onProgress;
    this.appliedAtRest = log.appendedSequence();
    this.observedFromSequence = Math.max(wholeSequence, log.appendedSequence());
  }

  /// True if this node may change its keyspace by itself.
  public boolean isPrimary() {
    return isPrimary;
  }

  /// What a checkpoint may count on: 0 while an image is not whole, for its rows may be newer than
  /// what is applied.
  public long checkpointableSequence() {
    StandbyApplier current = applier;
    long applied = current == null ? appliedAtRest : current.appliedSequence();
    return applied < wholeSequence ? 0 : applied;
  }

  /// Ends the node's own changes; none may be under way.
  public void demote() {
    isPrimary = false;
  }

  /// Applies from the log's end on, or goes on with that.
  public StandbyApplier follow() {
    StandbyApplier current = applier;
    if (current == null) {
      long from = log.appendedSequence();
      Invariant.check(
          log.publishedSequence() == from,
          "appended while it follows",
          log.publishedSequence(),
          from);
      current =
          new StandbyApplier(
              keyspace,
              log,
              store,
              loads,
              digestThreads,
              from,
              wholeSequence,
              StandbyApplier.Options.defaults(threads),
              onProgress);
      applier = current;
    }
    return current;
  }

  /// Everything is applied, and the applier is at its end; [#promoted] follows.
  public void stopFollowing() throws IOException {
    StandbyApplier current = applier;
    if (current != null) {
      long end = log.appendedSequence();
      Invariant.check(
          current.appliedSequence() == end && current.isWhole(),
          "promoted before everything is applied",
          current.appliedSequence(),
          end);
      appliedAtRest = end;
      applier = null;
      current.close();
    }
  }

  /// The node may change its keyspace, in an epoch that has begun.
  public void promoted() {
    List<EpochTable.Entry> epochs = log.epochs().entries();
    Map<Integer, Long> ends = new HashMap<>();
    for (int i = 1; i < epochs.size(); i++) {
      ends.put(epochs.get(i - 1).epoch(), epochs.get(i).startSequence());
    }
    keyspace.history(new ObservedHistory(observedFromSequence, ends));
    appliedAtRest = EVERYTHING;
    isPrimary = true;
  }

  /// Takes back everything behind `sequence`, from the log and from memory; no applier is at work.
  ///
  /// @param manifest of the last checkpoint
  /// @param storedSequence the highest version that was written to the store since the start
  /// @param giveUp gives up the checkpoint that is under way, and names the slots of its last batch
  /// @param room for the keys that are read anew: the housekeeping stands still meanwhile
  /// @return the file that keeps the cut frames, or null if there are none
  public @Nullable String truncateAfter(
      long sequence,
      CheckpointManifest manifest,
      long storedSequence,
      Supplier<Set<Integer>> giveUp,
      StartRoom room)
      throws IOException {
    Invariant.check(!isPrimary, "the log of a primary is cut", sequence, log.appendedSequence());
    StandbyApplier current = applier;
    long applied = current == null ? appliedAtRest : current.appliedSequence();
    if (keyspace.isVolatile() && sequence < log.appendedSequence()) {
      throw new StoreException("with persistence none, former values are not kept", null);
    }
    long stored = Math.max(manifest.redoSequence(), Math.max(storedSequence, wholeSequence));
    if (sequence < stored) {
      throw new StoreException(
          "the log is to end at sequence %d, and the checkpoint in %s shows sequence %d: "
                  .formatted(sequence, store.describe(), stored)
              + "take a copy of the primary's data",
          null);
    }
    if (applied <= sequence) {
      return log.truncateAfter(sequence);
    }
    observedFromSequence = sequence; // the keys are read again, without their tombstones
    String cut = takeBack(sequence, applied, manifest, giveUp.get(), room);
    if (current == null) {
      appliedAtRest = sequence;
    } else {
      current.restart(sequence);
    }
    return cut;
  }

  /// A store that fails now is not one that shows too much: the log may be cut, and memory is not
  /// what it says.
  private @Nullable String takeBack(
      long sequence,
      long applied,
      CheckpointManifest manifest,
      Set<Integer> unwritten,
      StartRoom room)
      throws IOException {
    keyspace.deferred().lock().lock();
    try {
      BulkLoad reads =
          new BulkLoad(keyspace, store, room.forReads(keyspace, clock), loaders, clock);
      return new Truncation(keyspace, store, log, reads, room)
          .run(sequence, applied, manifest, unwritten);
    } catch (StoreException e) {
      throw new IOException(
          "frames after sequence " + sequence + " were only partly rolled back", e);
    } finally {
      keyspace.deferred().lock().unlock();
    }
  }

  public void close() throws IOException {
    StandbyApplier current = applier;
    if (current != null) {
      current.close();
    }
    threads.close();
    loaders.close();
  }
}

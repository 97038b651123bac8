package io.trivet.storage.member;

import io.trivet.storage.keyspace.DroppedSlots;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.keyspace.SlotTransfer;
import io.trivet.storage.log.EpochTable;
import io.trivet.storage.store.CheckpointManifest;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Stands in for the clone of a split under `persistence none` (ADR 0121). It copies nothing: when
/// the parent's copy drops the child's slots, it takes their tables, and the child's storage opens
/// with them.
///
/// [VolatileClones] creates and ends it.
///
/// Threads: any. Its monitor is taken after the parent's slot locks.
public final class VolatileClone {

  private final Storage parent;
  private final int epoch;
  private final CountDownLatch trimmed = new CountDownLatch(1);

  // Guarded by this.
  private Runnable stopListening = () -> {};
  private long endSequence;
  private @Nullable EpochTable epochs;
  private @Nullable Content content;
  private boolean isAdopted;

  /// The child's data as of the manifest's redo sequence. Its receiver frees the keyspace.
  record Content(Keyspace keys, CheckpointManifest manifest, EpochTable epochs) {}

  private VolatileClone(Storage parent, int epoch) {
    this.parent = parent;
    this.epoch = epoch;
  }

  /// A clone that waits for the parent to drop slots.
  static VolatileClone of(Storage parent, int epoch) {
    VolatileClone clone = new VolatileClone(parent, epoch);
    synchronized (clone) {
      clone.stopListening = parent.keyspace().droppedSlots().beforeTrim(clone::takeSlots);
    }
    return clone;
  }

  /// The sequence of the last [#syncThrough] that succeeded; 0 before.
  public synchronized long sequence() {
    return endSequence;
  }

  /// Checks that a split can still name this clone.
  ///
  /// @throws IOException if the parent has left the epoch or closed
  public void requireUsable() throws IOException {
    parent.whileLogStands(() -> {
      if (parent.log().lastEpoch() != epoch) {
        throw new IOException(
            "the source has left epoch " + epoch + ", to which its clone belongs");
      }
    });
  }

  /// Notes the committed sequence at which the split may be decided.
  ///
  /// @return false if the parent's copy has not received that much yet
  /// @throws IOException as [#requireUsable] does
  public boolean syncThrough(long sequence) throws IOException {
    requireUsable();
    if (parent.log().appendedSequence() < sequence) {
      return false;
    }
    EpochTable known = parent.log().epochs();
    synchronized (this) {
      endSequence = sequence;
      epochs = known;
    }
    return true;
  }

  /// A standby may still apply the frame of an earlier split.
  private synchronized void takeSlots(DroppedSlots.Trim trim) {
    if (epochs == null || trim.sequence() <= endSequence || trimmed.getCount() == 0) {
      return;
    }
    Keyspace source = parent.keyspace();
    List<Integer> spaces = SlotTransfer.spaces(source);
    Keyspace keys =
        new Keyspace(Math.max(source.databaseCount(), spaces.size()), source.hashSeed(), spaces);
    long version = SlotTransfer.run(source, keys, slot -> !trim.slots().contains(slot));
    if (version <= endSequence) {
      content =
          new Content(
              keys,
              new CheckpointManifest(
                  source.hashSeed(),
                  endSequence,
                  epochs.epochOf(endSequence),
                  epoch,
                  spaces,
                  source.droppedSlots().kept(),
                  0,
                  source.rules()),
              epochs);
    } else {
      keys.free(); // the frame belongs to a split that did not name this clone
    }
    trimmed.countDown();
  }

  /// See [VolatileClones#adopt].
  void adopt(long waitMs) throws IOException {
    if (sequence() > 0 && !awaitTrim(waitMs) && isParentOpen()) {
      throw new IOException("the parent shard has not handed over the slots of its split yet");
    }
    synchronized (this) {
      isAdopted = true;
    }
  }

  private boolean awaitTrim(long waitMs) throws InterruptedIOException {
    try {
      return trimmed.await(waitMs, TimeUnit.MILLISECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting for the slots of a split");
    }
  }

  private boolean isParentOpen() {
    try {
      parent.whileLogStands(() -> {});
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  /// Whether [#adopt] has succeeded.
  synchronized boolean isAdopted() {
    return isAdopted;
  }

  /// Takes no slots from now on, and returns its data if it has any. Called once.
  synchronized @Nullable Content end() {
    stopListening.run();
    trimmed.countDown();
    return content;
  }
}

package io.trivet.storage.member;

import io.trivet.storage.keyspace.DroppedSlots;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.keyspace.SlotTransfer;
import io.trivet.storage.log.EpochTable;
import io.trivet.storage.store.CheckpointManifest;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Stands in for the clone of a split under `persistence none` (ADR 0121). It copies nothing: when
/// the parent's copy drops the child's slots, it takes their tables, and the child's storage opens
/// with them.
///
/// Use: [#begin], [#syncThrough] while the parent takes no writes, and then [#adopt] and
/// [VolatileStorage#open], or [#discard].
///
/// Threads: any. Its monitor is taken after the parent's slot locks.
public final class VolatileClone {
  /// By the child's directory, where a persistent clone would be. Each leaves when it is opened or
  /// discarded.
  private static final Map<Path, VolatileClone> CLONES = new ConcurrentHashMap<>();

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

  /// Begins the clone for the child's member with this directory.
  ///
  /// @param epoch the parent's, in which the split is to be decided
  /// @throws IOException if that directory has a clone already: a split may depend on it
  public static VolatileClone begin(Storage parent, int epoch, Path member) throws IOException {
    DataDirectory.prepare(member);
    CloneInstall.recover(member);
    Files.createDirectory(CloneInstall.clonePath(member));
    discard(member);
    VolatileClone clone = new VolatileClone(parent, epoch);
    synchronized (clone) {
      clone.stopListening = parent.keyspace().droppedSlots().beforeTrim(clone::takeSlots);
    }
    CLONES.put(nameOf(member), clone);
    return clone;
  }

  private static Path nameOf(Path member) {
    return member.toAbsolutePath().normalize();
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
                  source.droppedSlots().kept()),
              epochs);
    } else {
      keys.free(); // the frame belongs to a split that did not name this clone
    }
    trimmed.countDown();
  }

  /// Lets the next start in a member's directory have the clone's data. If that was lost with the
  /// parent's copy or an earlier process, the member starts empty.
  ///
  /// @throws IOException if the parent's copy has not dropped the slots within `waitMs`; try again
  public static void adopt(Path member, long waitMs) throws IOException {
    VolatileClone clone = CLONES.get(nameOf(member));
    if (clone == null) {
      return;
    }
    if (clone.sequence() > 0 && !clone.awaitTrim(waitMs) && clone.isParentOpen()) {
      throw new IOException("the parent shard has not handed over the slots of its split yet");
    }
    synchronized (clone) {
      clone.isAdopted = true;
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

  /// Frees the clone of a member's directory, if it has one.
  public static void discard(Path member) {
    free(take(member, false));
  }

  /// Frees it only if it has become the member's data.
  public static void discardAdopted(Path member) {
    free(take(member, true));
  }

  private static void free(@Nullable Content taken) {
    if (taken != null) {
      taken.keys.free();
    }
  }

  /// Ends the clone of a directory, and returns its data if it has any.
  static @Nullable Content take(Path member, boolean onlyIfAdopted) {
    VolatileClone clone = CLONES.get(nameOf(member));
    if (clone == null) {
      return null;
    }
    synchronized (clone) {
      if ((onlyIfAdopted && !clone.isAdopted) || !CLONES.remove(nameOf(member), clone)) {
        return null;
      }
      clone.stopListening.run();
      clone.trimmed.countDown();
      return clone.content;
    }
  }
}

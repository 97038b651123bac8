package io.trivet.storage.keyspace;

import io.trivet.storage.Invariant;
import io.trivet.storage.effect.SlotSpan;
import io.trivet.storage.key.Slot;
import io.trivet.storage.table.SlotTable;
import io.trivet.storage.table.Space;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The slots that KEEP_SLOTS frames have removed from a keyspace (ADR 0068).
///
/// A frame only hides the tables of those slots: each moves to the [Space#hidden] twin of its
/// space, which no database has. That costs one step per table, whatever it holds. Hidden tables
/// are checkpointed and evicted like those of a flushed database, so the frame can be rolled back.
/// The first checkpoint that covers the frame *settles* it, and frees the tables.
///
/// Threads: changes take all slot locks, or are the checkpoint's; queries by any.
///
/// Invariants: each frame keeps a part of what the one before kept. A slot outside [#kept] has no
/// visible table but those of the [shard-wide][Space#isShardWide] spaces.
public final class DroppedSlots {

  /// From the frame that ends at `sequence` on, the data covers only `slots`.
  public record Trim(long sequence, SlotSpan slots) {}

  private final Keyspace keyspace;
  private final List<Consumer<Trim>> listeners = new CopyOnWriteArrayList<>();
  private volatile Trim settled = new Trim(0, SlotSpan.ALL);
  private volatile List<Trim> unsettled = List.of();
  private volatile SlotSpan kept = SlotSpan.ALL;

  DroppedSlots(Keyspace keyspace) {
    this.keyspace = keyspace;
  }

  /// The slots that the data covers: all, unless the shard took part in a split.
  public SlotSpan kept() {
    return kept;
  }

  /// Whether the keys of a slot in a space are gone.
  public boolean has(int space, int slot) {
    return !kept.contains(slot) && !Space.isShardWide(space);
  }

  /// Takes over the slots of a checkpoint, before any table exists.
  public void restore(SlotSpan slots) {
    settled = new Trim(0, slots);
    kept = slots;
  }

  /// Whether any database has a key outside these slots. Takes one slot's lock at a time.
  public boolean hasKeysOutside(SlotSpan slots) {
    return IntStream.range(0, Slot.COUNT).anyMatch(slot -> !slots.contains(slot) && hasKeys(slot));
  }

  private boolean hasKeys(int slot) {
    keyspace.locks().lock(slot);
    try {
      return Arrays.stream(keyspace.tables(slot))
          .anyMatch(table -> table.space().database() >= 0 && table.liveKeys() > 0);
    } finally {
      keyspace.locks().unlock(slot);
    }
  }

  /// Reports each frame before it hides tables, under all slot locks, until the result is run.
  public Runnable beforeTrim(Consumer<Trim> listener) {
    listeners.add(listener);
    return () -> listeners.remove(listener);
  }

  /// Applies a frame; under all slot locks.
  public void apply(Trim trim) {
    Invariant.check(kept.contains(trim.slots), "dropped slots are kept", trim.sequence, 0);
    listeners.forEach(listener -> listener.accept(trim));
    unsettled = Stream.concat(unsettled.stream(), Stream.of(trim)).toList();
    show(trim.slots);
  }

  /// Whether a frame that ends at or below `sequence` is not settled yet.
  public boolean isUnsettledAt(long sequence) {
    List<Trim> trims = unsettled;
    return !trims.isEmpty() && trims.getFirst().sequence <= sequence;
  }

  /// Makes the frames up to `stableSequence` final, and frees the memory of the slots that they
  /// dropped. For the checkpoint's thread, between two checkpoints.
  ///
  /// @return the last frame that was ever settled; the log must not be cut below it
  public Trim settle(long stableSequence) {
    Trim before = settled;
    keyspace
        .locks()
        .lockOrBorrow(0); // a committed frame may still be in the middle of its application
    try {
      while (isUnsettledAt(stableSequence)) {
        settled = unsettled.getFirst();
        unsettled = unsettled.subList(1, unsettled.size());
      }
    } finally {
      keyspace.locks().unlock(0);
    }
    for (int slot = before.slots.from(); slot < before.slots.to(); slot++) {
      if (!settled.slots.contains(slot)) {
        keyspace.freeTables(slot, space -> !Space.isShardWide(space));
      }
    }
    return settled;
  }

  /// Shows the hidden tables again while the log is truncated, which treats them like any others.
  /// Nobody reads keys or makes a checkpoint until [#endTruncation].
  public void beginTruncation() {
    showLocked(settled.slots);
  }

  /// Forgets the frames after `sequence`, and hides what the remaining ones dropped.
  public void endTruncation(long sequence) {
    unsettled = unsettled.stream().filter(trim -> trim.sequence <= sequence).toList();
    showLocked(unsettled.isEmpty() ? settled.slots : unsettled.getLast().slots);
  }

  private void showLocked(SlotSpan slots) {
    if (!slots.equals(kept)) {
      keyspace.locks().lockAll();
      try {
        show(slots);
      } finally {
        keyspace.locks().unlockAll();
      }
    }
  }

  private void show(SlotSpan slots) {
    SlotSpan before = kept;
    kept = slots;
    for (int slot = 0; slot < Slot.COUNT; slot++) {
      if (before.contains(slot) != slots.contains(slot)) {
        for (SlotTable table : keyspace.tables(slot)) {
          Space space = keyspace.databases().knownOrNull(table.space().id());
          if (space != null) {
            table.moveTo(has(space.id(), slot) ? space.hidden() : space);
          }
        }
      }
    }
  }
}

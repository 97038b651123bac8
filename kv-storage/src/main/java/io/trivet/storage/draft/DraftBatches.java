package io.trivet.storage.draft;

import io.trivet.storage.Invariant;
import io.trivet.storage.effect.CorruptEffectException;
import io.trivet.storage.key.PlacementRules;
import io.trivet.storage.key.Slot;
import io.trivet.storage.reservation.Claims;
import io.trivet.storage.reservation.Reservation;
import io.trivet.storage.txn.BatchPlanner;
import io.trivet.storage.txn.DraftChange;
import io.trivet.storage.txn.DraftEditor;
import io.trivet.storage.txn.DraftPart;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.txn.TransactionRecords;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Applies a committed draft in one frame, or in several if its keys do not fit in memory together
/// (ADR 0102).
///
/// Use: [#applyNext] in a transaction, commit that, and [#advance]; repeat until the last batch.
/// The reservation hides the states in between. After an exception, roll back and call [#applyNext]
/// again.
///
/// A *position* counts the [DraftChange]s before it. Persistent: never change.
///
/// Threads: one at a time.
public final class DraftBatches {
  /// As a batch's limit: all changes go into one frame.
  public static final long UNLIMITED = Long.MAX_VALUE;

  private static final long MAX_BATCH_BYTES = 16 << 20;
  private static final long MIN_BATCH_BYTES = 64 << 10;
  private static final int BATCHES_IN_MEMORY = 8;

  private final Reservation holder;
  private final Iterator<DraftChange> unread;

  private final boolean changesRules;

  /// Null once [#slots] is set, or if the draft needs all slots.
  private @Nullable Claims changedKeys;

  private int @Nullable [] slots;

  /// The changes from the position on, as far as they are decoded.
  private final List<DraftChange> decoded = new ArrayList<>();

  private long position;
  private int appliedCount;

  /// A batch does not grow after a miss, or it would be planned again for every few cold keys.
  private int maxCount = Integer.MAX_VALUE;

  DraftBatches(List<DraftPart> parts, Claims changed, Reservation holder) {
    Invariant.check(
        holder.holds(changed), "a draft uses unreserved keys", changed.keys().size(), 0);
    this.holder = holder;
    this.unread = DraftChange.allOf(parts);
    this.changedKeys = changed.shard() == null ? changed : null;
    this.changesRules = changed.shard() != null && parts.stream().anyMatch(DraftPart::setsRules);
  }

  private static int[] slotsOf(Claims changed, PlacementRules rules) {
    int[] all = changed.slots(rules, TransactionRecords.SLOT, TransactionRecords.PROGRESS_SLOT);
    return all.length > Slot.COUNT ? Arrays.stream(all).distinct().toArray() : all;
  }

  /// The limit of a batch where keys and values may take so much memory. It is capped, because a
  /// standby may have less.
  public static long limitFor(long memoryBytes) {
    return Math.clamp(memoryBytes / BATCHES_IN_MEMORY, MIN_BATCH_BYTES, MAX_BATCH_BYTES);
  }

  /// Skips what earlier frames have applied; before the first batch.
  ///
  /// @throws CorruptEffectException if the draft has no such position
  public void resumeAt(long applied) {
    for (; position < applied; position++) {
      if (!unread.hasNext()) {
        throw new CorruptEffectException("draft ends before position " + applied);
      }
      var _ = unread.next();
    }
  }

  /// Applies the next batch and raises its events. No key expires meanwhile, and no lack of memory
  /// refuses it.
  ///
  /// @param txn has begun and holds no slot; it also gets those of the [TransactionRecords]
  /// @param maxBytes see [BatchPlanner]
  /// @return whether it was the last batch
  /// @throws ColdMissException if something must be loaded first
  public boolean applyNext(OwnedTxn txn, long maxBytes) {
    txn.actFor(holder);
    if (changedKeys != null) {
      slots = slotsOf(changedKeys, txn.keyspace().rules());
      changedKeys = null;
    }
    if (slots == null) {
      txn.lockAll();
    } else {
      txn.lock(slots.clone(), slots.length);
    }
    DraftEditor editor = new DraftEditor(txn);
    BatchPlanner planner = new BatchPlanner(txn, editor, maxBytes);
    maxCount = plan(planner);

    planner.requireResident();
    appliedCount = editor.applyBatch(this::change, maxCount);
    boolean isLast = change(appliedCount) == null;
    if (!isLast || changesRules) {
      editor.hideFromBlockedClients(); // after a change of rules, they must be routed again
    }
    return isLast;
  }

  private int plan(BatchPlanner planner) {
    int count = 0;
    for (; count < maxCount; count++) {
      DraftChange next = change(count);
      if (next == null || !planner.tryAdd(next)) {
        break;
      }
    }
    return count;
  }

  private @Nullable DraftChange change(int index) {
    while (decoded.size() <= index && unread.hasNext()) {
      decoded.add(unread.next());
    }
    return index < decoded.size() ? decoded.get(index) : null;
  }

  /// The position after the batch that [#applyNext] has just applied.
  public long nextPosition() {
    return position + appliedCount;
  }

  /// The transaction of [#applyNext] has committed.
  public void advance() {
    position = nextPosition();
    decoded.subList(0, appliedCount).clear();
    appliedCount = 0;
    maxCount = Integer.MAX_VALUE;
  }

  /// Whether some batches are committed, but not all.
  public boolean isPartlyApplied() {
    return position > 0 && change(0) != null;
  }
}

package io.trivet.storage.draft;

import io.trivet.storage.Invariant;
import io.trivet.storage.frame.FrameTooLargeException;
import io.trivet.storage.key.PlacementRules;
import io.trivet.storage.keyspace.ColdMissException;
import io.trivet.storage.reservation.Claims;
import io.trivet.storage.reservation.DatabaseKey;
import io.trivet.storage.reservation.LockMode;
import io.trivet.storage.reservation.Reservation;
import io.trivet.storage.reservation.ReservedException;
import io.trivet.storage.txn.DraftEditor;
import io.trivet.storage.txn.DraftPart;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.value.Bytes;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The pending effects and events of one transaction on one shard (ADR 0088).
///
/// Each [#step] runs handlers on the data as the earlier steps have left it, saves what they have
/// changed, and rolls all of it back. So no key holds an undecided change while its slot is free.
/// Its [#batches] make the changes. In between, a reservation keeps the keys as they are.
///
/// Both take a transaction that has begun and holds no slot, and lock what they need. Its owner
/// ends it as always, also after an exception, which leaves the draft as it was. The reservation
/// must not be released during a call.
///
/// Threads: one at a time.
public final class Draft implements AutoCloseable {
  private final long maxBytes;
  private final List<DraftPart> parts = new ArrayList<>();

  /// The indexes of the parts that change each key, ascending.
  private final Map<DatabaseKey, List<Integer>> partsOfKey = new HashMap<>();

  /// The highest slot that each part changes; filled only for a [#scanStep].
  private final List<Integer> lastSlots = new ArrayList<>();

  private final WorkingCopies copies;
  private boolean changesDatabases;
  private long bytes;
  private long valueBytes;
  private long largestValueBytes;

  /// @param maxBytes up to which steps may let [#bytes] grow; never more than half of a frame
  public Draft(long maxBytes) {
    this(maxBytes, WorkingCopies.MIN_REPETITIONS);
  }

  /// @param minRepetitions after how many repeated parts a key gets a working copy; at least 1
  public Draft(long maxBytes, int minRepetitions) {
    this.maxBytes = maxBytes;
    this.copies = new WorkingCopies(this::partsOf, minRepetitions, maxBytes);
  }

  /// A draft as [#encode] has left it, which takes no further changes.
  ///
  /// @throws io.trivet.storage.effect.CorruptEffectException if the bytes are none
  public static Draft decode(Bytes encoded) {
    Draft draft = new Draft(0);
    DraftCodec.decode(encoded).forEach(part -> draft.add(part, changedBy(part)));
    return draft;
  }

  /// The parts of an encoded draft.
  ///
  /// @throws io.trivet.storage.effect.CorruptEffectException if the bytes are not a draft
  public static List<DraftPart> decodeParts(Bytes encoded) {
    return DraftCodec.decode(encoded);
  }

  /// The bytes for a prepare record. They name databases, so they fit any copy of the data.
  public Bytes encode() {
    return DraftCodec.encode(parts);
  }

  /// The size of its encoded parts.
  public long bytes() {
    return bytes;
  }

  /// About how much memory one frame with all changes needs, besides the largest value. Counted
  /// only below peer version 4, which has no batches.
  public long singleFrameBytes() {
    return valueBytes - largestValueBytes;
  }

  /// False if applying it would append no frame; it may still raise events.
  public boolean hasEffects() {
    return changesDatabases || !partsOfKey.isEmpty();
  }

  /// The present state, for [#rollBackTo].
  public int savepoint() {
    return parts.size();
  }

  /// Discards the steps after a [#savepoint].
  public void rollBackTo(int savepoint) {
    List<DraftPart> kept = List.copyOf(parts.subList(0, savepoint));
    parts.clear();
    partsOfKey.clear();
    lastSlots.clear();
    changesDatabases = false;
    bytes = 0;
    kept.forEach(part -> add(part, changedBy(part)));
    copies.rolledBack();
  }

  /// Runs work and saves its changes. If it changes what is only reserved as shared, as the expiry
  /// of a key does, the reservation is extended.
  ///
  /// @param scope all that the work may look at, which `holder` must hold
  /// @param work uses `txn` as a handler does. An error that it throws discards all its changes
  /// @throws ColdMissException if something must be loaded first
  /// @throws ReservedException if the reservation could not be extended
  /// @throws FrameTooLargeException if the draft would become too large
  public <R extends @Nullable Object> R step(
      OwnedTxn txn, Reservation holder, Claims scope, Supplier<R> work) {
    DraftEditor editor = new DraftEditor(txn);
    if (parts.isEmpty() || changesDatabases || scope.shard() != null) { // no working copy is used
      return run(
          txn, editor, holder, scope, new Claims(), work, part -> save(part, holder, editor));
    }
    lock(txn, holder, scope);
    Set<DatabaseKey> keys = scope.keys().keySet();
    Set<DatabaseKey> copied = copies.use(txn.keyspace(), editor, keys);
    List<DraftPart> earlier = partsOfAny(keys.stream().filter(key -> !copied.contains(key)));
    return editor.step(
        scope,
        earlier,
        work,
        part -> {
          Map<DatabaseKey, DraftPart> creations = copies.describe(editor, keys);
          save(part, holder, editor);
          copies.add(creations);
        });
  }

  /// A [#step] that looks at no key below `firstSlot`, except those that `scope` names. It skips
  /// the other effects there, so a loop that scans and deletes does not repeat all its deletions
  /// for each page.
  public <R extends @Nullable Object> R scanStep(
      OwnedTxn txn, Reservation holder, Claims scope, int firstSlot, Supplier<R> work) {
    if (firstSlot == 0 || changesDatabases || scope.shard() == null) {
      return step(txn, holder, scope, work);
    }
    DraftEditor editor = new DraftEditor(txn);
    editor.skipSlotsBefore(firstSlot);
    lock(txn, holder, scope);
    Stream<Integer> indexes =
        Stream.concat(
            indexesFrom(firstSlot, txn.keyspace().rules()),
            indexesOf(scope.keys().keySet().stream()));
    return editor.step(scope, partsAt(indexes), work, part -> save(part, holder, editor));
  }

  /// The indexes of the parts that change this slot or a higher one.
  private Stream<Integer> indexesFrom(int slot, PlacementRules rules) {
    for (DraftPart part : parts.subList(lastSlots.size(), parts.size())) {
      lastSlots.add(IntStream.of(changedBy(part).slots(rules)).max().orElse(0));
    }
    return IntStream.range(0, parts.size()).filter(i -> lastSlots.get(i) >= slot).boxed();
  }

  /// A [#step] whose changes and events are discarded.
  public <R extends @Nullable Object> R dryRun(
      OwnedTxn txn, Reservation holder, Claims scope, Supplier<R> work) {
    return run(txn, new DraftEditor(txn), holder, scope, new Claims(), work, _ -> {});
  }

  /// Runs work, and passes its changes on instead of saving them.
  ///
  /// @param foreign the keys of other shards that the editor has borrowed
  <R extends @Nullable Object> R run(
      OwnedTxn txn,
      DraftEditor editor,
      Reservation holder,
      Claims scope,
      Claims foreign,
      Supplier<R> work,
      Consumer<DraftPart> changes) {
    Claims used = changesDatabases ? Claims.ofShard(LockMode.EXCLUSIVE) : scope;
    lock(txn, holder, used, foreign.slots(txn.keyspace().rules()));
    Claims visible = foreign.keys().isEmpty() ? used : new Claims().addAll(used).addAll(foreign);
    return editor.step(visible, partsIn(used), work, changes);
  }

  /// All that the draft changes.
  public Claims changedClaims() {
    Claims changed = changesDatabases ? Claims.ofShard(LockMode.EXCLUSIVE) : new Claims();
    if (!changesDatabases) {
      partsOfKey.keySet().forEach(key -> changed.add(key, LockMode.EXCLUSIVE));
    }
    return changed;
  }

  /// Whether a step has changed a key, by itself or with its database.
  public boolean changes(DatabaseKey key) {
    return changesDatabases || partsOfKey.containsKey(key);
  }

  /// Whether each further step locks all slots, because one has flushed or swapped a database.
  public boolean changesDatabases() {
    return changesDatabases;
  }

  /// Begins to apply the draft, which takes no further step.
  ///
  /// @param holder must hold the [#changedClaims] until the last batch
  public DraftBatches batches(Reservation holder) {
    return new DraftBatches(parts, changedClaims(), holder);
  }

  /// Frees the working copies, while no step is running.
  @Override
  public void close() {
    copies.close();
  }

  private static void lock(OwnedTxn txn, Reservation holder, Claims needed, int... more) {
    Invariant.check(holder.holds(needed), "a draft uses unreserved keys", needed.keys().size(), 0);
    txn.actFor(holder);
    if (needed.shard() != null) {
      txn.lockAll();
      return;
    }
    int[] slots = needed.slots(txn.keyspace().rules(), more);
    txn.lock(slots, slots.length);
  }

  private List<DraftPart> partsIn(Claims scope) {
    return (parts.isEmpty() || scope.shard() != null)
        ? parts
        : partsOfAny(scope.keys().keySet().stream());
  }

  /// A view, which takes constant time.
  private List<DraftPart> partsOf(DatabaseKey key) {
    List<Integer> indexes = partsOfKey.getOrDefault(key, List.of());
    return new AbstractList<>() {
      @Override
      public DraftPart get(int i) {
        return parts.get(indexes.get(i));
      }

      @Override
      public int size() {
        return indexes.size();
      }
    };
  }

  private List<DraftPart> partsOfAny(Stream<DatabaseKey> keys) {
    return partsAt(indexesOf(keys));
  }

  private Stream<Integer> indexesOf(Stream<DatabaseKey> keys) {
    return keys.flatMap(key -> partsOfKey.getOrDefault(key, List.of()).stream());
  }

  private List<DraftPart> partsAt(Stream<Integer> indexes) {
    return indexes.distinct().sorted().map(parts::get).toList();
  }

  void save(DraftPart part, Reservation holder, DraftEditor editor) {
    if (part.isEmpty()) {
      return;
    }
    long limit = Math.min(maxBytes, editor.maxDraftBytes());
    long after = bytes + DraftCodec.bytesOf(part);
    if (after > limit) {
      throw new FrameTooLargeException(after, (int) limit);
    }
    Claims changed = changedBy(part);
    if (!holder.holds(changed) && !holder.tryExtend(changed)) {
      throw new ReservedException(changed);
    }
    add(part, changed);
    editor.measureChanges(value -> {
      valueBytes += value;
      largestValueBytes = Math.max(largestValueBytes, value);
    });
  }

  static Claims changedBy(DraftPart part) {
    Claims changed = new Claims();
    part.forEachEffect(effect -> {
      DatabaseKey key = part.keyOf(effect);
      if (key == null) {
        changed.addAll(Claims.ofShard(LockMode.EXCLUSIVE));
      } else {
        changed.add(key, LockMode.EXCLUSIVE);
      }
    });
    return changed;
  }

  private void add(DraftPart part, Claims changed) {
    for (DatabaseKey key : changed.keys().keySet()) {
      partsOfKey.computeIfAbsent(key, _ -> new ArrayList<>(1)).add(parts.size());
    }
    changesDatabases |= changed.shard() != null;
    bytes += DraftCodec.bytesOf(part);
    parts.add(part);
  }
}

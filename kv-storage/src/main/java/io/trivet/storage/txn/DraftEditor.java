package io.trivet.storage.txn;

import io.trivet.storage.Invariant;
import io.trivet.storage.effect.EffectRecord;
import io.trivet.storage.frame.FrameTooLargeException;
import io.trivet.storage.key.StringEncoding;
import io.trivet.storage.keyspace.ColdMissException;
import io.trivet.storage.reservation.Claims;
import io.trivet.storage.reservation.DatabaseKey;
import io.trivet.storage.table.Databases;
import io.trivet.storage.table.Space;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.StreamChange;
import io.trivet.storage.value.ValueType;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Applies the parts of a draft in one transaction, and saves a new part (ADR 0088).
///
/// Effects go through the same editors as the changes of a command, which record them anew and keep
/// an undo. Copying their bytes instead would be wrong: a frame numbers its keys, and a string's
/// effect says what it has replaced.
///
/// Threads: the transaction's, which holds the slots of all keys. Made for one transaction.
public final class DraftEditor {
  /// The effect that creates a collection of tiny elements is up to so many times its content.
  private static final int MAX_ROW_OVERHEAD = 8;

  private record Name(Space space, Bytes key) {}

  private final OwnedTxn txn;
  private final Databases databases;
  private final EffectEditor editor;

  /// A second lookup would delete an emptied collection, which the next effect may fill again.
  private final Map<Name, Entry> applied = new LinkedHashMap<>();

  /// Of the part that is being applied; the spaces are null between parts.
  private Map<Entry, Integer> accessesOfPart = new LinkedHashMap<>();

  private @Nullable Map<Integer, Space> spacesByLabel;
  private @Nullable Entry previous;
  private boolean wasEdited;
  private boolean isMirrored;
  private Runnable afterRollback = () -> {};
  private List<DraftPart> borrowed = List.of();
  private Predicate<Bytes> ownsKey = _ -> true;
  private @Nullable ScratchTables borrowedTables;
  private Set<DatabaseKey> copied = Set.of();
  private int firstSlot;

  public DraftEditor(OwnedTxn txn) {
    this.txn = txn;
    this.databases = txn.keyspace().databases();
    this.editor = new EffectEditor(txn, false);
  }

  /// The size up to which a draft surely fits into a frame, as a record or when it is applied.
  public int maxDraftBytes() {
    return txn.frame.maxBytes() / 2;
  }

  /// The entry of a key that is about to be changed. Nothing expires.
  Entry lookUp(Space space, Bytes key) {
    txn.isApplyingDraft = true;
    try {
      return entry(new Name(space, key));
    } finally {
      txn.isApplyingDraft = false;
    }
  }

  /// Applies a batch of changes with their events. Until the commit, the size of the transaction is
  /// not limited.
  ///
  /// @param changes by their index; null after the draft's last
  /// @param count from a [BatchPlanner]
  /// @return how many were applied: the rest of a part follows if a collection is empty, because
  ///   the commit would delete it with its expiry
  /// @throws ColdMissException if something must be loaded first; an undo covers all of it
  public int applyBatch(IntFunction<@Nullable DraftChange> changes, int count) {
    txn.keepUndo();
    txn.isApplyingDraft = true;
    int end = 0;
    try {
      while (end < count) {
        applyWithEvents(Objects.requireNonNull(changes.apply(end++)));
      }
      if (spacesByLabel != null && applied.values().stream().anyMatch(Entry::isEmptied)) {
        while (spacesByLabel != null) {
          applyWithEvents(Objects.requireNonNull(changes.apply(end++)));
        }
      }
      restoreAccesses();
    } finally {
      txn.isApplyingDraft = false;
    }
    applied.values().forEach(entry -> entry.announced(entry.isLive()));
    txn.heap.serveOthers();
    return end;
  }

  /// After [#applyBatch]: the transaction serves no blocked client.
  public void hideFromBlockedClients() {
    txn.reserved.holdsPartialState();
  }

  private void applyWithEvents(DraftChange change) {
    apply(change);
    if (change.effect() == null) {
      txn.events.addSaved(change.part().events(), change.part().areEventsLost());
      if (change.part().isFlush()) {
        txn.databases.noteFlush();
      }
    }
  }

  /// Lets the next [#step] use keys of other shards, as these parts create them. Their clock is
  /// their owner's, so they do not expire here.
  public void borrow(List<DraftPart> copies, Predicate<Bytes> ownsKey) {
    ScratchTables tables = new ScratchTables(txn.keyspace());
    txn.lookup.redirect(key -> !ownsKey.test(key.key()), tables, tables::close);
    borrowedTables = tables;
    borrowed = copies;
    this.ownsKey = ownsKey;
  }

  /// Lets the next [#step] skip earlier effects in lower slots, except on keys that it names.
  public void skipSlotsBefore(int slot) {
    firstSlot = slot;
  }

  /// Lets the next [#step] use working copies in place of some keys.
  ///
  /// @param missing the parts that each copy lacks. Their effects on it stay after the step
  public void useCopies(ScratchTables tables, Map<DatabaseKey, List<DraftPart>> missing) {
    copied = missing.keySet();
    txn.lookup.redirect(copied::contains, tables, () -> {});
    try {
      applying(() ->
          missing.forEach((key, parts) ->
              parts.forEach(part -> apply(part, effect -> key.equals(part.keyOf(effect))))));
      txn.changes.finish(txn.entries);
    } finally {
      txn.frame.clear(txn.entries);
      applied.values().forEach(Entry::unchanged);
      txn.events.forget();
    }
  }

  /// After the work of a [#step] that has applied effects on a key: a part that creates a working
  /// copy of it. Null if the value is larger than `maxBytes`, or not wholly in memory.
  public @Nullable DraftPart describe(DatabaseKey key, long maxBytes) {
    Entry entry = applied.get(new Name(spaceOf(key.database()), key.key()));
    if (entry == null
        || isCold(entry)
        || (entry.isLive()
            && entry.contentBytes() > Math.min(maxBytes, maxDraftBytes() / MAX_ROW_OVERHEAD))) {
      return null;
    }
    txn.frame.clear(txn.entries);
    KeyExport.write(txn, entry, true);
    return newPart(labels());
  }

  private boolean isCold(Entry entry) {
    ValueType type = entry.kind().type();
    return entry.isValueCold()
        || (type == ValueType.STREAM
            && new StreamView(txn, entry).value().entries().cooling().hasColdBlocks())
        || (entry.isExpanded() && type != null && entry.value(type).hasColdPages());
  }

  /// Within a [#step]: repeats what a part has done to some keys, with their events.
  public void adopt(DraftPart part, Claims keys) {
    keys.keys().keySet().forEach(key -> txn.lookup.entry(key.database(), key.key()));
    previous = null;
    wasEdited = false;
    applying(() -> apply(part, effect -> isIn(keys, part.keyOf(effect))));
    txn.events.addSaved(part.events(), part.areEventsLost());
  }

  /// Within a [#step]: makes its part one that would create a copy of the key as it is now.
  ///
  /// @param withContent if false, the copy has only the key's type and expiry
  /// @throws FrameTooLargeException if the content is larger than `maxBytes`
  public void export(DatabaseKey key, boolean withContent, int maxBytes) {
    txn.useDatabase(key.database());
    Entry entry = withContent ? txn.lookup.whole(key.key()) : txn.lookup.entry(key.key());
    if (withContent && entry.isLive()) {
      if (entry.contentBytes() > maxBytes) {
        throw new FrameTooLargeException(entry.contentBytes(), maxBytes);
      }
      ColdPages.requireWhole(txn, entry);
      txn.touch(entry); // the command reads only the copy
    }
    txn.changes.writeBack(txn.entries);
    txn.frame.clear(txn.entries); // what has expired is for a later step to delete
    KeyExport.write(txn, entry, withContent);
  }

  /// Runs work on the data as earlier parts have left it, and then rolls everything back.
  ///
  /// @param scope all keys that the work may look at
  /// @param earlier of which only the effects on those keys are applied that have no working copy
  /// @param save gets what the work has changed, and may still throw
  public <R extends @Nullable Object> R step(
      Claims scope, List<DraftPart> earlier, Supplier<R> work, Consumer<DraftPart> save) {
    Invariant.check(!txn.frame.hasEffects(), "a step follows a change", txn.changedBytes(), 0);
    txn.reserved.stepScope(scope);
    txn.keepUndo();
    try {
      applying(() ->
          earlier.forEach(part -> apply(part, effect -> isRepeated(scope, part.keyOf(effect)))));
      applying(() -> borrowed.forEach(part -> apply(part, this::isOfOtherShard)));
      txn.frame.clear(txn.entries);
      txn.events.forget();
      int[] labels = labels();
      expireApplied();
      R result = work.get();
      save.accept(newPart(labels));
      return result;
    } finally {
      txn.reserved.stepScope(null);
      txn.takeBack();
      txn.events.forget();
      txn.databases.forget();
      afterRollback.run();
    }
  }

  /// While a [#step] saves its part, below peer version 4: reports the size of each value that no
  /// earlier part has changed, before or after the change, whichever is larger.
  public void measureChanges(LongConsumer valueBytes) {
    if (txn.keyspace().allowsFormat4()) {
      return;
    }
    Map<Entry, Long> changed = new HashMap<>();
    for (int i = 0; i < txn.entries.size(); i++) {
      Entry entry = txn.entries.get(i);
      if (entry.numberInFrame() != 0) {
        changed.put(entry, BatchPlanner.loadedBytes(entry));
      }
    }
    applied.values().forEach(changed::remove);
    afterRollback =
        () ->
            changed.forEach((entry, after) ->
                valueBytes.accept(Math.max(after, BatchPlanner.loadedBytes(entry))));
  }

  private boolean isRepeated(Claims scope, @Nullable DatabaseKey key) {
    return isIn(scope, key) && (key == null || !(copied.contains(key) || isSkipped(scope, key)));
  }

  private boolean isSkipped(Claims scope, DatabaseKey key) {
    return firstSlot > 0
        && txn.keyspace().slotOf(key.key()) < firstSlot
        && !scope.keys().containsKey(key);
  }

  private boolean isOfOtherShard(EffectRecord effect) {
    return !ownsKey.test(effect.key());
  }

  private static boolean isIn(Claims scope, @Nullable DatabaseKey key) {
    return scope.shard() != null || (key != null && scope.keys().containsKey(key));
  }

  void applying(Runnable work) {
    txn.isApplyingDraft = true;
    try {
      work.run();
      txn.changes.writeBack(txn.entries);
    } finally {
      txn.isApplyingDraft = false;
    }
  }

  private void apply(DraftPart part, Predicate<EffectRecord> isWanted) {
    for (Iterator<DraftChange> changes = DraftChange.allOf(List.of(part)); changes.hasNext(); ) {
      DraftChange change = changes.next();
      EffectRecord effect = change.effect();
      if (effect == null || effect instanceof EffectRecord.AssignSpace || isWanted.test(effect)) {
        apply(change);
      }
    }
  }

  private void apply(DraftChange change) {
    EffectRecord effect = change.effect();
    if (effect == null) {
      restoreAccesses();
      spacesByLabel = null;
      return;
    }
    if (effect instanceof EffectRecord.SetRules set) {
      txn.databases().setRules(DatabaseChanges.rulesOf(set));
      return;
    }
    if (spacesByLabel == null) {
      spacesByLabel = spacesOf(change.part());
    }
    Space space = spacesByLabel.computeIfAbsent(effect.space(), _ -> databases.fresh());
    if (effect instanceof EffectRecord.AssignSpace assign) {
      txn.databases().assign(assign.database(), space);
    } else {
      Entry entry = entry(new Name(space, effect.key()));
      accessesOfPart.put(entry, change.access());
      apply(entry, effect);
    }
  }

  /// Applies an effect of another site to a database, within [#applying].
  void applyMirrored(int database, EffectRecord effect) {
    isMirrored = true;
    apply(entry(new Name(spaceOf(database), effect.key())), effect);
  }

  private Map<Integer, Space> spacesOf(DraftPart part) {
    Map<Integer, Space> spaces = new HashMap<>();
    part.databases().forEach((label, database) -> spaces.put(label, spaceOf(database)));
    return spaces;
  }

  private void restoreAccesses() {
    accessesOfPart.forEach((entry, access) -> {
      txn.changes.writeBack(entry);
      if (entry.isLive()) {
        entry.access(access);
      }
    });
    accessesOfPart = new LinkedHashMap<>();
  }

  Space spaceOf(int database) {
    return database == Space.OF_LIBRARIES ? databases.libraries() : databases.space(database);
  }

  private Entry entry(Name name) {
    return applied.computeIfAbsent(name, _ -> txn.lookup.entryInSpace(name.space.id(), name.key));
  }

  private void apply(Entry entry, EffectRecord effect) {
    EntryChanges changes = txn.changes();
    if (previous != null && previous != entry) {
      changes.settleUnlessEmptied(previous);
      previous.releasePacked();
      wasEdited = false;
    }
    previous = entry;
    changes.settleUnlessEmptied(entry);
    if (effect instanceof EffectRecord.SetExpiry) {
      txn.lookup.requireForExpiry(entry);
    }
    boolean isEdit = false;
    switch (effect) {
      case EffectRecord.PutString put ->
          changes.putString(
              entry, StringEncoding.kindOf(put.encoding()), put.value(), put.expiresAtMs());
      case EffectRecord.Transfer staged ->
          changes.transfers().adopt(staged.source(), entry, staged.expiresAtMs());
      case EffectRecord.Delete _ when entry.isEmptied() -> changes.writeBack(entry);
      case EffectRecord.Delete _,
          EffectRecord.SetExpiry _,
          EffectRecord.PutRange _,
          EffectRecord.PutCollection _ ->
          editor.apply(entry, effect);
      default -> {
        edit(entry, effect);
        isEdit = true;
      }
    }
    wasEdited = isEdit;
  }

  private void edit(Entry entry, EffectRecord effect) {
    if (!wasEdited && !entry.isEmptied()) {
      txn.lookup.requireValue(entry);
      txn.changes.keepEdited(entry);
    }
    if (effect instanceof EffectRecord.ListRemoveAt removal) {
      new ListEditor(txn, entry).removeRecorded(Math.toIntExact(removal.index()));
    } else if (isMirrored
        && effect instanceof EffectRecord.OfStream(_, _, StreamChange.Append append)) {
      new StreamEditor(txn, entry)
          .append(append.entry(), append.entriesAdded()); // blocks differ here
    } else {
      editor.apply(entry, effect);
    }
  }

  /// This is the work's first look at these keys: their lookup has expired nothing.
  private void expireApplied() {
    for (Entry entry : applied.values()) {
      boolean isBorrowed = borrowedTables != null && borrowedTables.has(entry);
      entry.announced(isBorrowed && entry.isLive());
      if (entry.isLive() && !isBorrowed) {
        txn.lookup.meet(entry);
      }
    }
  }

  /// The number of each database's present space.
  private int[] labels() {
    int[] labels = new int[databases.length()];
    for (int database = 0; database < labels.length; database++) {
      labels[database] = databases.space(database).id();
    }
    return labels;
  }

  /// Null for the new space of a flush.
  private static @Nullable Integer databaseOf(int label, int[] labels) {
    for (int database = 0; database < labels.length; database++) {
      if (labels[database] == label) {
        return database;
      }
    }
    return label == Space.LIBRARIES_ID ? Space.OF_LIBRARIES : null;
  }

  private DraftPart newPart(int[] labels) {
    txn.changes.writeBack(txn.entries);
    Map<Integer, Integer> used = new TreeMap<>();
    DraftPart part =
        new DraftPart(
            used,
            txn.frame.payload(),
            accesses(),
            txn.events.saved(),
            txn.events.areLost(),
            txn.databases.isFlushed());
    part.forEachEffect(
        effect -> used.computeIfAbsent(effect.space(), label -> databaseOf(label, labels)));
    return part;
  }

  private List<Integer> accesses() {
    List<Entry> named = new ArrayList<>();
    for (int i = 0; i < txn.entries.size(); i++) {
      if (txn.entries.get(i).numberInFrame() != 0) {
        named.add(txn.entries.get(i));
      }
    }
    named.sort(Comparator.comparingInt(Entry::numberInFrame));
    List<Integer> accesses = new ArrayList<>(named.size());
    for (Entry entry : named) {
      accesses.add(entry.isLive() ? entry.access() : 0);
    }
    return accesses;
  }
}

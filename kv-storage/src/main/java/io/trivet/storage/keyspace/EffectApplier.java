package io.trivet.storage.keyspace;

import io.trivet.storage.effect.EffectRecord;
import io.trivet.storage.effect.Replaced;
import io.trivet.storage.effect.StringPutReader;
import io.trivet.storage.memory.Native;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.IndexedBlock;
import io.trivet.storage.value.StreamChange;
import io.trivet.storage.value.ValueType;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Applies logged frames to a keyspace: at recovery, and on a standby.
///
/// An effect changes an entry only if the frame is newer than the entry's version, and it never
/// fails on an older state: applying a suffix of the log to any fuzzy image that contains
/// everything before it gives the state of the log's end (I11). Threads: one.
public final class EffectApplier {

  private final KeyspaceTxn txn;
  private final Keyspace keyspace;
  private final boolean isLive;
  private final ReplayedPages pages;
  private final Set<ColdKey> missing = new HashSet<>();
  private @Nullable EffectRecord former;
  private @Nullable Entry formerEntry;

  /// Applies through `txn`, which nobody else uses, over any image.
  public EffectApplier(KeyspaceTxn txn) {
    this(txn, false);
  }

  private EffectApplier(KeyspaceTxn txn, boolean isLive) {
    this.txn = txn;
    this.keyspace = txn.keyspace();
    this.isLive = isLive;
    this.pages = new ReplayedPages(txn);
  }

  /// Applies through `txn`, which nobody else uses, over memory and store that together are exactly
  /// what each frame was made for.
  static EffectApplier live(KeyspaceTxn txn) {
    return new EffectApplier(txn, true);
  }

  /// True if an effect can be applied without a look at what its key holds.
  static boolean saysWhatItMet(EffectRecord effect) {
    return switch (effect) {
      case EffectRecord.AssignSpace _, EffectRecord.KeepSlots _, EffectRecord.OfNothing _ -> true;
      case EffectRecord.PutString put -> put.replaced() != Replaced.ANYTHING;
      default -> false;
    };
  }

  /// True if an effect changes a part of what its key holds.
  static boolean needsValue(EffectRecord effect) {
    return switch (effect) {
      case EffectRecord.AssignSpace _,
          EffectRecord.KeepSlots _,
          EffectRecord.OfNothing _,
          EffectRecord.PutString _,
          EffectRecord.PutCollection _,
          EffectRecord.Delete _,
          EffectRecord.SetExpiry _ ->
          false;
      default -> true;
    };
  }

  /// True if an effect has no key, and is applied under all slot locks.
  static boolean isOfAllSlots(EffectRecord effect) {
    return effect instanceof EffectRecord.AssignSpace || effect instanceof EffectRecord.KeepSlots;
  }

  private static boolean replacesValue(EffectRecord effect) {
    return effect instanceof EffectRecord.Delete
        || effect instanceof EffectRecord.PutString
        || effect instanceof EffectRecord.PutCollection;
  }

  /// [#apply(long, long, Iterable)] without an access to the keys.
  public void apply(long sequence, Iterable<EffectRecord> effects) {
    apply(sequence, 0, effects);
  }

  /// Applies the effects of one frame; the slots of its keys are locked by this call, all of them
  /// if it changes which space a database has.
  ///
  /// @param accessedAtMs when the keys count as used, milliseconds since 1970; 0: not at all
  /// @throws ColdMissException if an entry must be loaded first; nothing was applied then
  void apply(long sequence, long accessedAtMs, Iterable<EffectRecord> effects) {
    txn.beginReplay(sequence, accessedAtMs);
    lock(effects);
    try {
      requireResident(effects);
      effects.forEach(this::apply);
      txn.commit();
    } finally {
      end();
    }
  }

  /// [#apply(long, Iterable)] of a frame that puts one string, from the memory where it lies. The
  /// key is in memory, or what stands for it.
  public void apply(long sequence, StringPutReader put) {
    txn.beginReplay(sequence, 0);
    txn.lock(Slot.of(put.keyAddress(), put.keyLength()));
    try {
      Entry entry = txn.lookup().entryInSpace(put.space(), put.key());
      if (txn.isNews(entry)) {
        RecordKind kind = StringEncoding.kindOf(put.encoding());
        int length = put.valueLength();
        long target = txn.changes().prepareString(entry, kind, length, put.expiresAtMs());
        Native.copy(put.valueAddress(), target, length);
        txn.touch(entry);
      }
      txn.commit();
    } finally {
      end();
    }
  }

  /// If the frame was not applied whole, no entry may count as changed by it.
  private void end() {
    txn.forget();
    pages.clear();
    former = null;
    formerEntry = null;
    txn.unlock();
  }

  /// The effects of a key share its bytes, and most follow one another: a long key is looked up
  /// once then.
  static boolean isSameKey(EffectRecord effect, @Nullable EffectRecord former) {
    return former != null && effect.key().equals(former.key()) && effect.space() == former.space();
  }

  /// Whether whoever has what `former` needs of its key has what `effect` needs too.
  static boolean isMet(EffectRecord effect, @Nullable EffectRecord former) {
    return former != null
        && isSameKey(effect, former)
        && (needsValue(former) || !needsValue(effect));
  }

  private void lock(Iterable<EffectRecord> effects) {
    int[] slots = new int[1];
    int count = 0;
    EffectRecord last = null;
    for (EffectRecord effect : effects) {
      if (isOfAllSlots(effect)) {
        txn.lockAll();
        return;
      }
      if (!isSameKey(effect, last)) {
        slots = count == slots.length ? Arrays.copyOf(slots, 2 * count) : slots;
        slots[count++] = Slot.of(effect.key().array());
        last = effect;
      }
    }
    if (count == 1) {
      txn.lock(slots[0]);
    } else {
      txn.lock(slots, count);
    }
  }

  /// @throws ColdMissException with all that is missing: the frame is decoded again for each miss
  private void requireResident(Iterable<EffectRecord> effects) {
    missing.clear();
    Set<IndexedBlock> thinned = new HashSet<>();
    Set<Entry> replaced = new HashSet<>(); // later effects do not meet the collections of these
    EffectRecord met = null;
    Entry entry = null; // of `met`, unless it is missing
    for (EffectRecord effect : effects) {
      boolean needsNothing =
          isLive
              ? saysWhatItMet(effect)
              : isOfAllSlots(effect) || effect instanceof EffectRecord.OfNothing;
      if (!needsNothing && !isMet(effect, met)) {
        try {
          entry = txn.lookup().entryInSpace(effect.space(), effect.key());
          if (needsValue(effect) && txn.isNews(entry) && !replaced.contains(entry)) {
            txn.lookup().requireValue(entry);
          }
        } catch (ColdMissException e) {
          missing.addAll(e.keys());
          entry = null;
        }
        met = effect;
      }
      if (needsNothing || entry == null || replaced.contains(entry)) {
        continue;
      }
      if (effect instanceof EffectRecord.OfStream ofStream) {
        requireBlocks(entry, ofStream.change(), thinned);
      } else if (replacesValue(effect) && entry.kind().isExpanded()) {
        replaced.add(entry);
      } else {
        pages.add(entry, effect);
      }
    }
    pages.addMissing(missing);
    if (!missing.isEmpty()) {
      throw new ColdMissException(List.copyOf(missing));
    }
  }

  private void requireBlocks(Entry entry, StreamChange change, Set<IndexedBlock> thinned) {
    if (entry.kind().type() == ValueType.STREAM && txn.isNews(entry)) {
      try {
        new StreamView(txn, entry).require(needs -> needs.changeAmongOthers(change, thinned));
      } catch (ColdMissException e) {
        missing.addAll(e.keys());
      }
    }
  }

  private void apply(EffectRecord effect) {
    if (effect instanceof EffectRecord.AssignSpace assign) {
      txn.databases().assignReplayed(assign.database(), keyspace.databases().known(assign.space()));
      return;
    }
    if (effect instanceof EffectRecord.KeepSlots keep) {
      txn.databases().keepReplayed(keep.slots());
      return;
    }
    if (effect instanceof EffectRecord.OfNothing) {
      return;
    }
    Entry entry = entry(effect);
    if (txn.isNews(entry)) {
      applyNews(entry, effect);
      if (entry.isLive()) {
        txn.touch(entry);
      }
    }
  }

  private Entry entry(EffectRecord effect) {
    Entry entry = formerEntry;
    if (entry != null && isSameKey(effect, former)) {
      txn.changes().settle(entry);
      return entry;
    }
    if (entry != null) { // a frame may change more packed collections than the heap holds
      txn.changes().settle(entry);
      entry.releasePacked();
    }
    entry =
        isLive && effect instanceof EffectRecord.PutString put
            ? txn.lookup().entryPutOver(put.space(), put.key(), put.replaced())
            : txn.lookup().entryInSpace(effect.space(), effect.key());
    former = effect;
    formerEntry = entry;
    return entry;
  }

  /// Applies an effect that is newer than the entry. If the store knows of a later deletion,
  /// earlier effects meet less than they were made for, even a remnant of another type; the
  /// deletion, which is still to come, makes an end of that.
  private void applyNews(Entry entry, EffectRecord effect) {
    try {
      apply(entry, effect);
    } catch (WrongTypeException e) {
      txn.changes().discard(entry);
      apply(entry, effect);
    }
  }

  private void apply(Entry entry, EffectRecord effect) {
    switch (effect) {
      case EffectRecord.PutString e -> putString(entry, e);
      case EffectRecord.PutCollection e ->
          txn.changes().putCollection(entry, CollectionEffect.read(e, keyspace), e.expiresAtMs());
      case EffectRecord.Delete _ -> txn.changes().remove(entry);
      case EffectRecord.SetExpiry e -> txn.changes().expireAt(entry, e.expiresAtMs());
      case EffectRecord.PutRange e ->
          txn.changes().putRange(entry, Math.toIntExact(e.offset()), e.value());
      case EffectRecord.HashPut e -> new HashEditor(txn, entry).put(e.field(), e.value());
      case EffectRecord.HashRemove e -> new HashEditor(txn, entry).remove(e.field());
      case EffectRecord.HashSetExpiry e ->
          new HashEditor(txn, entry).expireAt(e.field(), e.expiresAtMs());
      case EffectRecord.HashExpire e -> new HashEditor(txn, entry).expire(e.count());
      case EffectRecord.SetAdd e -> new SetEditor(txn, entry).add(e.member());
      case EffectRecord.SetRemove e -> new SetEditor(txn, entry).remove(e.member());
      case EffectRecord.ZSetPut e -> new ZSetEditor(txn, entry).put(e.member(), e.score());
      case EffectRecord.ZSetRemove e -> new ZSetEditor(txn, entry).remove(e.member());
      case EffectRecord.OfStream e -> new StreamEditor(txn, entry).apply(e.change());
      case EffectRecord.ListPush e -> push(new ListEditor(txn, entry), e.first(), e.element());
      case EffectRecord.ListPop e ->
          new ListEditor(txn, entry).pop(e.first(), Math.toIntExact(e.count()));
      case EffectRecord.ListSet e ->
          new ListEditor(txn, entry).set(Math.toIntExact(e.index()), e.element());
      case EffectRecord.ListInsert e ->
          insert(new ListEditor(txn, entry), Math.toIntExact(e.index()), e.element());
      case EffectRecord.ListRemove e -> new ListEditor(txn, entry).remove(e.count(), e.element());
      case EffectRecord.ListRemoveAt e ->
          new ListEditor(txn, entry).removeAt(Math.toIntExact(e.index()));
      case EffectRecord.ListTrim e ->
          trim(new ListEditor(txn, entry), Math.toIntExact(e.from()), Math.toIntExact(e.to()));
      case EffectRecord.AssignSpace _, EffectRecord.KeepSlots _, EffectRecord.OfNothing _ ->
          throw new IllegalStateException("has no entry");
    }
  }

  private void putString(Entry entry, EffectRecord.PutString effect) {
    Bytes value = effect.value();
    RecordKind kind = StringEncoding.kindOf(effect.encoding());
    long target = txn.changes().prepareString(entry, kind, value.length(), effect.expiresAtMs());
    Native.copyIn(value.array(), 0, value.length(), target);
  }

  private static void push(ListEditor list, boolean first, Bytes element) {
    if (first) {
      list.pushFirst(element);
    } else {
      list.pushLast(element);
    }
  }

  private static void insert(ListEditor list, int index, Bytes element) {
    list.insertAt(Math.min(index, list.value().size()), element);
  }

  private static void trim(ListEditor list, int from, int to) {
    int size = list.value().size();
    list.trim(Math.min(from, size), Math.min(to, size));
  }
}

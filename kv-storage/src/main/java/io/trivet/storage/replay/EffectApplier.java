package io.trivet.storage.replay;

import io.trivet.storage.effect.EffectRecord;
import io.trivet.storage.effect.Replaced;
import io.trivet.storage.effect.StringPutReader;
import io.trivet.storage.keyspace.ColdKey;
import io.trivet.storage.keyspace.ColdMissException;
import io.trivet.storage.keyspace.DeferredKeys;
import io.trivet.storage.txn.EffectEditor;
import io.trivet.storage.txn.Entry;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.value.IndexedBlock;
import io.trivet.storage.value.StreamChange;
import io.trivet.storage.value.ValueType;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/// Applies logged frames to a keyspace: at recovery, and on a standby.
///
/// An effect changes an entry only if the frame is newer than the entry's version, and it never
/// fails on an older state: applying a suffix of the log to any fuzzy image that contains
/// everything before it gives the state of the log's end (I11). Threads: one.
public final class EffectApplier {

  private final OwnedTxn txn;
  private final EffectEditor editor;
  private final boolean isLive;
  private final ReplayedPages pages;
  private final Set<ColdKey> missing = new HashSet<>();

  /// The staged stream that each key has adopted earlier in the frame.
  private final Map<Entry, Entry> adoptedStreams = new HashMap<>();

  /// Applies through `txn`, which nobody else uses, over any image.
  public EffectApplier(OwnedTxn txn) {
    this(txn, false);
  }

  private EffectApplier(OwnedTxn txn, boolean isLive) {
    this.txn = txn;
    this.editor = new EffectEditor(txn, isLive);
    this.isLive = isLive;
    this.pages = new ReplayedPages(editor);
  }

  /// Applies through `txn`, which nobody else uses, over memory and store that together are exactly
  /// what each frame was made for.
  static EffectApplier live(OwnedTxn txn) {
    return new EffectApplier(txn, true);
  }

  /// True if an effect can be applied without a look at what its key holds.
  static boolean saysWhatItMet(EffectRecord effect) {
    return switch (effect) {
      case EffectRecord.AssignSpace _,
          EffectRecord.KeepSlots _,
          EffectRecord.SetRules _,
          EffectRecord.OfNothing _ ->
          true;
      case EffectRecord.PutString put -> put.replaced() != Replaced.ANYTHING;
      default -> false;
    };
  }

  /// True if an effect changes a part of what its key holds.
  static boolean needsValue(EffectRecord effect) {
    return switch (effect) {
      case EffectRecord.AssignSpace _,
          EffectRecord.KeepSlots _,
          EffectRecord.SetRules _,
          EffectRecord.OfNothing _,
          EffectRecord.PutString _,
          EffectRecord.PutCollection _,
          EffectRecord.Delete _,
          EffectRecord.Transfer _,
          EffectRecord.SetExpiry _ ->
          false;
      default -> true;
    };
  }

  /// True if an effect has no key, and is applied under all slot locks.
  static boolean isOfAllSlots(EffectRecord effect) {
    return effect instanceof EffectRecord.AssignSpace
        || effect instanceof EffectRecord.KeepSlots
        || effect instanceof EffectRecord.SetRules;
  }

  /// True if nothing is left of what the key of an effect held.
  static boolean replacesValue(EffectRecord effect) {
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
    DeferredKeys deferred = txn.keyspace().deferred();
    if (deferred.isEmpty()) {
      applyAll(sequence, accessedAtMs, effects);
      return;
    }
    deferred.lock().lock();
    try {
      deferred.prepare(effects);
      applyAll(sequence, accessedAtMs, only(effects, effect -> !deferred.covers(effect)));
      only(effects, deferred::covers)
          .forEach(effect -> deferred.skipped(sequence, effect, replacesValue(effect)));
    } finally {
      deferred.lock().unlock();
    }
  }

  /// Some effects, which are decoded again for each iteration.
  static Iterable<EffectRecord> only(
      Iterable<EffectRecord> effects, Predicate<EffectRecord> isWanted) {
    return () -> StreamSupport.stream(effects.spliterator(), false).filter(isWanted).iterator();
  }

  /// The same regardless of [DeferredKeys].
  void applyAll(long sequence, long accessedAtMs, Iterable<EffectRecord> effects) {
    editor.begin(sequence, accessedAtMs);
    lock(effects);
    try {
      requireResident(effects);
      effects.forEach(editor::apply);
      txn.commit();
    } finally {
      end();
    }
  }

  /// [#apply(long, Iterable)] of a frame that puts one string, from the memory where it lies. The
  /// key is in memory, or what stands for it.
  public void apply(long sequence, StringPutReader put) {
    editor.begin(sequence, 0);
    txn.lock(txn.keyspace().slotOf(put.keyAddress(), put.keyLength()));
    try {
      editor.apply(put);
      txn.commit();
    } finally {
      end();
    }
  }

  /// If the frame was not applied whole, no entry may count as changed by it.
  private void end() {
    editor.end();
    pages.clear();
    if (!adoptedStreams.isEmpty()) {
      adoptedStreams.clear();
    }
    txn.unlock();
  }

  /// Whether whoever has what `former` needs of its key has what `effect` needs too.
  static boolean isMet(EffectRecord effect, @Nullable EffectRecord former) {
    return former != null
        && EffectRecord.isSameKey(effect, former)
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
      if (!EffectRecord.isSameKey(effect, last)) {
        slots = count == slots.length ? Arrays.copyOf(slots, 2 * count) : slots;
        slots[count++] = txn.keyspace().slotOf(effect.key());
        last = effect;
      }
      if (effect instanceof EffectRecord.Transfer transfer) {
        slots = count == slots.length ? Arrays.copyOf(slots, 2 * count) : slots;
        slots[count++] = txn.keyspace().slotOf(transfer.source());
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
    Replacements replacements = new Replacements(effects);
    int index = -1;
    EffectRecord met = null;
    Entry entry = null; // of `met`, unless it is missing
    for (EffectRecord effect : effects) {
      index++;
      boolean needsNothing =
          isLive
              ? saysWhatItMet(effect)
              : isOfAllSlots(effect) || effect instanceof EffectRecord.OfNothing;
      if (!needsNothing && !isMet(effect, met)) {
        try {
          entry = editor.find(effect);
          if (lacksValue(entry, effect)
              && editor.isNews(entry)
              && !replaced.contains(entry)
              && !pages.has(entry)) {
            if (replacements.precede(index, effect)) {
              replaced.add(entry);
            } else {
              editor.requireValue(entry);
            }
          }
        } catch (ColdMissException e) {
          missing.addAll(e.keys());
          entry = null;
        }
        met = effect;
      }
      if (effect instanceof EffectRecord.Transfer transfer && entry != null) {
        requireSource(transfer, entry, replaced);
        continue;
      }
      Entry staged = adoptedStreams.isEmpty() ? null : adoptedStreams.get(entry);
      if (staged != null && effect instanceof EffectRecord.OfStream ofStream) {
        requireBlocks(staged, ofStream.change(), thinned);
      }
      if (needsNothing || entry == null || replaced.contains(entry)) {
        continue;
      }
      if (effect instanceof EffectRecord.OfStream ofStream) {
        requireBlocks(entry, ofStream.change(), thinned);
      } else if (replacesValue(effect) && (entry.kind().isExpanded() || pages.has(entry))) {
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

  /// A small value shares its row with its expiry.
  private static boolean lacksValue(Entry entry, EffectRecord effect) {
    return effect instanceof EffectRecord.SetExpiry
        ? entry.isColdRow()
        : needsValue(effect) && entry.isValueCold();
  }

  /// Later effects on the target meet the collection of the source.
  private void requireSource(EffectRecord.Transfer transfer, Entry target, Set<Entry> replaced) {
    if (!editor.isNews(target)) {
      return;
    }
    boolean hasColdPages = false;
    try {
      Entry source = editor.findSource(transfer);
      if (source != null && !replaced.contains(source)) {
        if (!pages.has(source)) {
          editor.requireValue(source);
        }
        hasColdPages = pages.transfer(source, target);
        if (source.kind().type() == ValueType.STREAM) {
          adoptedStreams.put(target, source);
        }
      }
    } catch (ColdMissException e) {
      missing.addAll(e.keys());
    }
    var _ = hasColdPages ? replaced.remove(target) : replaced.add(target);
  }

  private void requireBlocks(Entry entry, StreamChange change, Set<IndexedBlock> thinned) {
    if (entry.kind().type() == ValueType.STREAM && editor.isNews(entry)) {
      try {
        editor.stream(entry).require(needs -> needs.changeAmongOthers(change, thinned));
      } catch (ColdMissException e) {
        missing.addAll(e.keys());
      }
    }
  }
}

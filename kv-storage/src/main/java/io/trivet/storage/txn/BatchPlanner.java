package io.trivet.storage.txn;

import io.trivet.storage.effect.EffectRecord;
import io.trivet.storage.keyspace.ColdMissException;
import io.trivet.storage.table.Space;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.CollectionValue;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Chooses the changes of a draft that go into one frame, and requires what they need from disk
/// before the first is applied (ADR 0102).
///
/// It estimates the memory that any copy needs to apply the frame: the entries, the values and
/// pages that are edited or replaced, and the growth of strings. The effects do not count, because
/// the draft's own limit bounds them. The largest value comes on top of the limit, so that one
/// large key does not divide a draft.
///
/// Elements that are found by name take one miss per tree level. Lists and streams still miss page
/// by page.
///
/// Threads: the transaction's, which holds the slots of all keys. Made for one transaction.
public final class BatchPlanner {
  private static final int ENTRY_BYTES = 256;

  /// Stands for an entry, or the top of a collection, that has not been read yet.
  private static final int UNREAD_BYTES = 16 << 10;

  /// An element may be on one page in each of two trees.
  private static final int ELEMENT_BYTES = 8 << 10;

  /// @param space null for the new space of a flush
  private record Name(@Nullable Space space, Bytes key) {}

  /// What the batch does to one key.
  private static final class Target {
    final List<EffectRecord> coldEdits = new ArrayList<>(0);
    @Nullable Entry entry;
    @Nullable ColdMissException miss;
    long valueBytes;
    long pageBytes;
    boolean isReplaced;
  }

  private final OwnedTxn txn;
  private final DraftEditor editor;
  private final long maxBytes;
  private final Map<Name, Target> targets = new HashMap<>();
  private final Set<Target> cold = new LinkedHashSet<>();

  /// The spaces that flushes and swaps give to databases: in finished parts, and in the current.
  private final Map<Integer, @Nullable Space> assigned = new HashMap<>();

  private final Map<Integer, @Nullable Space> assignedByPart = new HashMap<>();
  private @Nullable EffectRecord previous;
  private long bytes;
  private long largestValueBytes;
  private boolean setsRules;

  /// @param editor will apply the batch
  public BatchPlanner(OwnedTxn txn, DraftEditor editor, long maxBytes) {
    this.txn = txn;
    this.editor = editor;
    this.maxBytes = maxBytes;
  }

  /// Adds the next change, or returns false if the batch must end before it. The first always fits.
  public boolean tryAdd(DraftChange change) {
    EffectRecord effect = change.effect();
    if (effect == null) {
      assigned.putAll(assignedByPart);
      assignedByPart.clear();
    } else if (setsRules || change.part().setsRules()) {
      if (setsRules || bytes > 0) {
        return false; // a frame that sets the rules has no key whose slot depends on them
      }
      setsRules = true;
    } else if (effect instanceof EffectRecord.AssignSpace assign) {
      assignedByPart.put(assign.database(), spaceOf(change.part(), effect));
    } else if (!tryAdd(new Name(spaceOf(change.part(), effect), effect.key()), effect)) {
      return false;
    }
    previous = effect;
    return true;
  }

  private @Nullable Space spaceOf(DraftPart part, EffectRecord effect) {
    Integer database = part.databases().get(effect.space());
    return database == null ? null : assigned.getOrDefault(database, editor.spaceOf(database));
  }

  private boolean tryAdd(Name name, EffectRecord effect) {
    long before = bytes;
    Target target = targets.computeIfAbsent(name, this::lookUp);
    boolean isEdit = count(target, effect);
    if (before > 0
        && bytes > before
        && bytes - largestValueBytes > maxBytes
        && mayCutBefore(effect)) {
      return false;
    }
    Entry entry = target.entry;
    if (target.miss != null) {
      cold.add(target);
    } else if (isEdit && entry != null && (entry.isValueCold() || entry.hasColdPages())) {
      target.coldEdits.add(effect);
      cold.add(target);
    }
    return true;
  }

  /// A part's labels mean the spaces at its start, and one command's changes of a stream are
  /// consistent only together.
  private boolean mayCutBefore(EffectRecord effect) {
    return assignedByPart.isEmpty()
        && !(effect instanceof EffectRecord.OfStream && EffectRecord.isSameKey(effect, previous));
  }

  private Target lookUp(Name name) {
    Target target = new Target();
    bytes += ENTRY_BYTES + name.key.length();
    try {
      Entry entry = name.space == null ? null : editor.lookUp(name.space, name.key);
      if (entry != null && entry.isLive()) {
        target.entry = entry;
        countValue(target, entry.valueLength());
      }
    } catch (ColdMissException miss) {
      target.miss = miss;
      bytes += UNREAD_BYTES;
    }
    return target;
  }

  /// Returns whether the effect needs the value that the key has before the batch.
  private boolean count(Target target, EffectRecord effect) {
    Entry entry = target.isReplaced ? null : target.entry;
    switch (effect) {
      case EffectRecord.Delete _, EffectRecord.PutString _, EffectRecord.PutCollection _ ->
          target.isReplaced = true;
      case EffectRecord.Transfer _ -> {
        target.isReplaced = true;
        countStagedValue();
      }
      case EffectRecord.SetExpiry _ -> {
        if (entry == null
            || entry.kind().isExpanded()
            || (entry.isValueCold() && !entry.isColdRow())) {
          return false;
        }
        countValue(target, entry.contentBytes());
      }
      case EffectRecord.PutRange range -> {
        countValue(target, entry == null ? 0 : entry.contentBytes());
        countValue(target, range.offset() + range.value().length());
      }
      default -> {
        if (entry != null && entry.kind().isExpanded()) {
          countPages(target, entry, effect);
        } else if (entry != null) {
          countValue(target, entry.contentBytes());
        }
      }
    }
    return !target.isReplaced;
  }

  /// Every copy loads a staged value to adopt it. It is large, so it counts as a whole batch.
  private void countStagedValue() {
    long valueBytes = Math.clamp(maxBytes, 1, Integer.MAX_VALUE);
    bytes += valueBytes;
    largestValueBytes = Math.max(largestValueBytes, valueBytes);
  }

  private void countValue(Target target, long valueBytes) {
    if (valueBytes > target.valueBytes) {
      bytes += valueBytes - target.valueBytes;
      target.valueBytes = valueBytes;
      largestValueBytes = Math.max(largestValueBytes, valueBytes);
    }
  }

  private void countPages(Target target, Entry entry, EffectRecord effect) {
    if (entry.isValueCold()) {
      countValue(target, UNREAD_BYTES);
      return;
    }
    CollectionValue value = entry.value(Objects.requireNonNull(entry.kind().type()));
    countValue(target, ELEMENT_BYTES + value.heapBytes());
    long contentBytes = value.contentBytes();
    long touchedBytes =
        switch (effect) {
          case EffectRecord.ListPush _ -> 0;
          case EffectRecord.ListPop pop -> pop.count() * (contentBytes / Math.max(1, value.size()));
          case EffectRecord.ListRemove _ -> contentBytes;
          case EffectRecord.HashExpire expire -> (long) expire.count() * ELEMENT_BYTES;
          default -> ELEMENT_BYTES + contentBytes / Math.max(1, value.size());
        };
    long addedBytes = Math.min(touchedBytes, 2 * contentBytes - target.pageBytes);
    target.pageBytes += addedBytes;
    bytes += addedBytes;
  }

  /// About what a release without metadata records loads to change an entry.
  static long loadedBytes(Entry entry) {
    if (!entry.isLive()) {
      return 0;
    }
    return entry.kind().isExpanded() ? ELEMENT_BYTES : entry.contentBytes();
  }

  /// Makes sure that memory has what the batch needs.
  ///
  /// @throws ColdMissException with all that can be named so far
  public void requireResident() {
    if (!cold.isEmpty()) {
      List<Target> all = List.copyOf(cold);
      editor.applying(() -> ColdPages.gather(all.size(), i -> require(all.get(i))));
    }
  }

  private void require(Target target) {
    if (target.miss != null) {
      throw target.miss;
    }
    Entry entry = Objects.requireNonNull(target.entry);
    txn.lookup.requireValue(entry);
    if (entry.hasColdPages()) {
      CollectionValue value = entry.value(Objects.requireNonNull(entry.kind().type()));
      ColdPages.require(
          txn,
          value,
          () -> target.coldEdits.forEach(effect -> ColdPages.wantByName(value, effect)));
    }
  }
}

package io.trivet.storage.replay;

import io.trivet.storage.effect.EffectRecord;
import io.trivet.storage.keyspace.ColdKey;
import io.trivet.storage.page.Page;
import io.trivet.storage.txn.ColdPages;
import io.trivet.storage.txn.EffectEditor;
import io.trivet.storage.txn.Entry;
import io.trivet.storage.value.CollectionValue;
import io.trivet.storage.value.HashValue;
import io.trivet.storage.value.ListNeeds;
import io.trivet.storage.value.ListValue;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Collects the cold pages that the effects of one frame need, before any is applied.
///
/// An element that is found by its name needs the same pages whatever the earlier effects do: they
/// only split pages that are in memory. Indexes of a list follow the earlier effects by
/// [ListNeeds]. The fields that expire first are, after some effects, among as many more.
///
/// Threads: the replay's, under the locks of the frame's slots.
final class ReplayedPages {
  /// What the effects so far do to one collection.
  private static final class Changes {
    /// Has the collection before the frame.
    final Entry owner;

    final CollectionValue value;
    final @Nullable ListNeeds list;
    long fields;
    boolean expiresFields;

    Changes(Entry owner) {
      this.owner = owner;
      this.value = owner.value(Objects.requireNonNull(owner.kind().type()));
      this.list = value instanceof ListValue elements ? new ListNeeds(elements) : null;
    }

    Changes(Changes other) {
      this.owner = other.owner;
      this.value = other.value;
      this.list = other.list == null ? null : new ListNeeds(other.list);
      this.fields = other.fields;
      this.expiresFields = other.expiresFields;
    }
  }

  private final EffectEditor editor;
  private final Map<Entry, Changes> collections = new HashMap<>();
  private final List<Changes> all = new ArrayList<>();

  ReplayedPages(EffectEditor editor) {
    this.editor = editor;
  }

  /// Takes the next effect into account, which no earlier one of the frame has replaced the key's
  /// value for.
  void add(Entry entry, EffectRecord effect) {
    Changes changes = changes(entry);
    if (changes == null) {
      return;
    }
    if (changes.list != null) {
      add(changes.list, effect);
    } else if (effect instanceof EffectRecord.HashExpire expire) {
      changes.fields += expire.count();
      changes.expiresFields = true;
    } else if (EffectApplier.needsValue(effect)) {
      changes.fields++;
      ColdPages.wantByName(changes.value, effect);
    }
  }

  /// The next effects on `target` change the collection of `source`; returns whether that has cold
  /// pages.
  boolean transfer(Entry source, Entry target) {
    Changes changes = changes(source);
    if (changes != null) {
      all.add(new Changes(changes));
      collections.put(target, all.getLast());
    }
    return changes != null;
  }

  /// Whether the effects so far leave a collection with cold pages at this key, or replace one.
  boolean has(Entry entry) {
    return collections.containsKey(entry);
  }

  private @Nullable Changes changes(Entry entry) {
    if (!has(entry) && editor.isNews(entry) && entry.hasColdPages()) {
      all.add(new Changes(entry));
      collections.put(entry, all.getLast());
    }
    return collections.get(entry);
  }

  /// Notes the cold pages of a list that an effect needs after the earlier ones.
  static void add(ListNeeds needs, EffectRecord effect) {
    switch (effect) {
      case EffectRecord.ListPush e -> needs.push(e.first());
      case EffectRecord.ListPop e -> needs.pop(e.first(), e.count());
      case EffectRecord.ListSet e -> needs.range(e.index(), e.index() + 1);
      case EffectRecord.ListTrim e -> needs.trim(e.from(), e.to());
      case EffectRecord.ListInsert e -> needs.insert(e.index());
      case EffectRecord.ListRemoveAt e -> needs.remove(e.index(), e.index() + 1);
      case EffectRecord.ListRemove _ -> needs.whole();
      case EffectRecord.AppendChunk _ -> needs.last();
      default -> {}
    }
  }

  /// Names what must be read.
  void addMissing(Collection<ColdKey> missing) {
    all.forEach(changes -> {
      Entry entry = changes.owner;
      int fields = (int) Math.min(changes.fields, Integer.MAX_VALUE - 1);
      if (changes.value instanceof HashValue hash && changes.expiresFields) {
        hash.wantFirstToExpire(fields);
      } else if (changes.value instanceof HashValue hash && fields > 1) {
        hash.wantFirstTimes(fields + 1);
      }
      List<Page> cold = Objects.requireNonNull(changes.value.paged()).pages().takeWanted();
      if (!cold.isEmpty()) {
        missing.add(new ColdKey(entry.space(), entry.table().slot(), entry.key(), cold));
      }
    });
  }

  /// The frame has ended.
  void clear() {
    collections.clear();
    all.clear();
  }
}

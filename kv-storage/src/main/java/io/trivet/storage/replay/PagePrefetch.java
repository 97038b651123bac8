package io.trivet.storage.replay;

import io.trivet.storage.effect.EffectRecord;
import io.trivet.storage.key.KeyHash;
import io.trivet.storage.keyspace.ColdKey;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.memory.Native;
import io.trivet.storage.page.Page;
import io.trivet.storage.table.KeyArena;
import io.trivet.storage.table.RecordDescriptor;
import io.trivet.storage.table.SlotTable;
import io.trivet.storage.table.Space;
import io.trivet.storage.txn.ColdPages;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.CollectionValue;
import io.trivet.storage.value.HashValue;
import io.trivet.storage.value.ListNeeds;
import io.trivet.storage.value.ListValue;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Guesses the cold pages that a batch of frames needs, so that they can be read side by side.
///
/// Unlike [ReplayedPages] it looks at frames whose predecessors are not applied yet, so a guess
/// about a list may be wrong. That costs a read: each frame still requires its own pages.
///
/// Use: [#add] the effects, whose keys are in memory; then load what is [#missing] and ask again,
/// once for each level of the trees.
///
/// Threads: one, which holds no slot.
public final class PagePrefetch implements AutoCloseable {
  /// More pages than this would push each other out of memory.
  private static final int MOST_EFFECTS = 8192;

  private record Need(long sequence, EffectRecord effect) {}

  private record End(int space, Bytes key, boolean isFirst) {}

  private final Keyspace keyspace;
  private final KeyArena keys = new KeyArena();
  private final Map<End, Long> popped = new HashMap<>();
  private List<Need> needs = new ArrayList<>();

  public PagePrefetch(Keyspace keyspace) {
    this.keyspace = keyspace;
  }

  /// Takes the next effect of the batch into account, which belongs to the frame that ends there.
  public void add(long sequence, EffectRecord effect) {
    if (effect instanceof EffectRecord.ListPop pop) {
      popped.merge(new End(pop.space(), pop.key(), pop.first()), pop.count(), Long::sum);
    } else if (needs.size() < MOST_EFFECTS
        && EffectApplier.needsValue(effect)
        && !(effect instanceof EffectRecord.ListPush)) {
      needs.add(new Need(sequence, effect));
    }
  }

  /// The pages to read next, each as a key of its own.
  public Set<ColdKey> missing() {
    popped.forEach((end, count) ->
        needs.add(
            new Need(
                Long.MAX_VALUE, new EffectRecord.ListPop(end.space, end.key, end.isFirst, count))));
    popped.clear();
    Set<ColdKey> missing = new HashSet<>();
    List<Need> unmet = new ArrayList<>();
    for (Need need : needs) {
      if (addMissing(need, missing)) {
        unmet.add(need);
      }
    }
    needs = unmet;
    return missing;
  }

  /// Returns whether the effect misses a page.
  private boolean addMissing(Need need, Collection<ColdKey> missing) {
    EffectRecord effect = need.effect;
    int slot = keyspace.slotOf(effect.key());
    keyspace.locks().lock(slot);
    try {
      CollectionValue value = collection(slot, need);
      if (value == null || !value.hasColdPages()) {
        return false;
      }
      want(value, effect);
      List<Page> cold = Objects.requireNonNull(value.paged()).pages().takeWanted();
      cold.forEach(
          page -> missing.add(new ColdKey(effect.space(), slot, effect.key(), List.of(page))));
      return !cold.isEmpty();
    } finally {
      keyspace.locks().unlock(slot);
      keys.reset();
    }
  }

  /// The expanded collection that an effect will change, if it is in memory.
  private @Nullable CollectionValue collection(int slot, Need need) {
    Space space = keyspace.databases().knownOrNull(need.effect.space());
    SlotTable table = space == null ? null : keyspace.tableIfAny(slot, space);
    if (table == null || table.expanded().isEmpty()) {
      return null;
    }
    int length = need.effect.key().length();
    long key = keys.copy(need.effect.key().array());
    int cell = table.find(key, length, KeyHash.of(key, length, keyspace.hashSeed()));
    long record = cell == SlotTable.ABSENT ? 0 : table.record(cell);
    return record != 0
            && RecordDescriptor.isExpanded(record)
            && RecordDescriptor.version(record) < need.sequence
        ? table.expanded().get(Native.getInt(RecordDescriptor.valueAddress(record)))
        : null;
  }

  private static void want(CollectionValue value, EffectRecord effect) {
    if (value instanceof ListValue list) {
      ReplayedPages.add(new ListNeeds(list), effect);
    } else if (value instanceof HashValue hash
        && effect instanceof EffectRecord.HashExpire expire) {
      hash.wantFirstToExpire(expire.count());
    } else {
      ColdPages.wantByName(value, effect);
    }
  }

  @Override
  public void close() {
    keys.close();
  }
}

package io.trivet.storage.txn;

import io.trivet.storage.effect.EffectRecord;
import io.trivet.storage.reservation.DatabaseKey;
import io.trivet.storage.value.CollectionValue;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;

/// Requires the cold values and pages that a draft edits, before any effect is applied. Otherwise
/// each of them would cost a rollback, which takes quadratic time after a restart or failover.
///
/// It covers elements that are found by name. Lists and streams still miss page by page.
///
/// Threads: the transaction's.
final class DraftPrefetch {
  private DraftPrefetch() {}

  /// Whether an entry has anything on disk only.
  static boolean isCold(Entry entry) {
    return entry.isValueCold() || entry.hasColdPages();
  }

  /// Requires all of it in one miss per level of the collections' trees.
  ///
  /// @param parts none of which flushes or swaps a database
  static void require(OwnedTxn txn, List<DraftPart> parts, Function<DatabaseKey, Entry> entries) {
    Map<Entry, List<EffectRecord>> edits = new LinkedHashMap<>();
    Set<Entry> replaced = new HashSet<>();
    for (DraftPart part : parts) {
      part.forEachEffect(effect -> {
        Entry entry = entries.apply(Objects.requireNonNull(part.keyOf(effect)));
        switch (effect) {
          case EffectRecord.Delete _, EffectRecord.PutString _, EffectRecord.PutCollection _ ->
              replaced.add(entry);
          case EffectRecord.SetExpiry _, EffectRecord.PutRange _ -> {}
          default -> {
            if (isCold(entry) && !replaced.contains(entry)) {
              edits.computeIfAbsent(entry, _ -> new ArrayList<>()).add(effect);
            }
          }
        }
      });
    }
    List<Entry> edited = List.copyOf(edits.keySet());
    List<List<EffectRecord>> effects = List.copyOf(edits.values());
    ColdPages.gather(edited.size(), i -> require(txn, edited.get(i), effects.get(i)));
  }

  private static void require(OwnedTxn txn, Entry entry, List<EffectRecord> effects) {
    txn.lookup.requireValue(entry);
    if (entry.hasColdPages()) {
      CollectionValue value = entry.value(Objects.requireNonNull(entry.kind().type()));
      ColdPages.require(
          txn, value, () -> effects.forEach(effect -> ColdPages.wantByName(value, effect)));
    }
  }
}

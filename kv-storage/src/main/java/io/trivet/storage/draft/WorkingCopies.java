package io.trivet.storage.draft;

import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.reservation.DatabaseKey;
import io.trivet.storage.txn.DraftEditor;
import io.trivet.storage.txn.DraftPart;
import io.trivet.storage.txn.ScratchTables;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Private copies of the keys that a draft changes again and again (ADR 0094).
///
/// Without a copy, each step applies all earlier effects on its keys and rolls them back, which
/// takes quadratic time. A copy keeps those effects, so a step applies only the newest. A key is
/// copied once its repetitions have cost about as much as copying it does.
///
/// The draft's parts remain the truth: any step may ignore the copies, and the finish does.
///
/// Threads: the draft's.
final class WorkingCopies implements AutoCloseable {
  /// A key is copied after so many of its parts have been applied, in all steps together.
  static final int MIN_REPETITIONS = 256;

  /// Applying a part takes about as long as copying so many bytes.
  private static final int BYTES_PER_REPETITION = 32;

  /// @param creation creates the copy; null once that has been applied
  /// @param parts how many of the key's parts it contains then
  private record Copy(@Nullable DraftPart creation, int parts) {}

  private final Function<DatabaseKey, List<DraftPart>> partsOf;
  private final int minRepetitions;
  private final Map<DatabaseKey, Long> repetitions = new HashMap<>();
  private final Map<DatabaseKey, Copy> copies = new HashMap<>();
  private long spareBytes;
  private @Nullable ScratchTables tables;

  /// @param partsOf the draft's parts that change a key, in their order
  /// @param maxBytes of all keys when they are copied
  WorkingCopies(Function<DatabaseKey, List<DraftPart>> partsOf, int minRepetitions, long maxBytes) {
    this.partsOf = partsOf;
    this.minRepetitions = minRepetitions;
    this.spareBytes = maxBytes;
  }

  /// Brings the copies of these keys up to date, and has the editor's step use them.
  ///
  /// @return the keys that have a copy
  Set<DatabaseKey> use(Keyspace keyspace, DraftEditor editor, Set<DatabaseKey> keys) {
    Map<DatabaseKey, List<DraftPart>> missing = new HashMap<>();
    for (DatabaseKey key : copies.isEmpty() ? Set.<DatabaseKey>of() : keys) {
      Copy copy = copies.remove(key); // a failure must not leave it half updated
      if (copy != null
          && missingParts(key, copy).stream().noneMatch(DraftPart::adoptsStagedValue)) {
        missing.put(key, missingParts(key, copy));
      }
    }
    if (!missing.isEmpty()) {
      tables = tables == null ? new ScratchTables(keyspace) : tables;
      editor.useCopies(tables, missing);
      missing.keySet().forEach(key -> copies.put(key, new Copy(null, partsOf.apply(key).size())));
    }
    return missing.keySet();
  }

  private List<DraftPart> missingParts(DatabaseKey key, Copy copy) {
    List<DraftPart> all = partsOf.apply(key);
    return Stream.concat(
            Stream.ofNullable(copy.creation), all.subList(copy.parts, all.size()).stream())
        .toList();
  }

  /// At the end of a step: describes those of its keys that are now worth a copy.
  Map<DatabaseKey, DraftPart> describe(DraftEditor editor, Set<DatabaseKey> keys) {
    Map<DatabaseKey, DraftPart> creations = new HashMap<>();
    for (DatabaseKey key : keys) {
      int parts = copies.containsKey(key) ? 0 : partsOf.apply(key).size();
      long total = parts == 0 ? 0 : repetitions.merge(key, (long) parts, Long::sum);
      if (total >= minRepetitions) {
        long worthBytes = BYTES_PER_REPETITION * Math.max(total, MIN_REPETITIONS);
        DraftPart creation = editor.describe(key, Math.min(worthBytes, spareBytes));
        if (creation != null) {
          spareBytes -= creation.effects().length();
          creations.put(key, creation);
        }
      }
    }
    return creations;
  }

  /// Keeps a result of [#describe], once the draft has saved that step.
  void add(Map<DatabaseKey, DraftPart> creations) {
    creations.forEach(
        (key, creation) -> copies.put(key, new Copy(creation, partsOf.apply(key).size())));
  }

  /// Forgets the copies that contain parts which the draft has discarded.
  void rolledBack() {
    copies.entrySet().removeIf(copy -> copy.getValue().parts > partsOf.apply(copy.getKey()).size());
  }

  @Override
  public void close() {
    copies.clear();
    if (tables != null) {
      tables.close();
    }
  }
}

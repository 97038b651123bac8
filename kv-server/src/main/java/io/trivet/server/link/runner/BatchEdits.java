package io.trivet.server.link.runner;

import io.trivet.storage.change.Edit;
import io.trivet.storage.change.ValueEffects;
import io.trivet.storage.effect.EffectRecord;
import io.trivet.storage.key.KeyScope;
import io.trivet.storage.reservation.DatabaseKey;
import io.trivet.storage.snapshot.Visitor;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The edits of the current batch, which the target has not applied yet. With them, a rename or a
/// partial flush can be turned into effects on single keys from the target's own data.
public final class BatchEdits {
  private final List<Edit> edits = new ArrayList<>();

  /// Lists the keys that a database of the target had before the batch.
  @FunctionalInterface
  public interface KeyLister {
    void list(int database, Visitor<Bytes> keys) throws IOException;
  }

  /// Emits the elements that a key of the target had before the batch.
  @FunctionalInterface
  interface Exporter {
    void export(DatabaseKey key, Visitor<EffectRecord> sink) throws IOException;
  }

  /// Records an edit, after it has been expanded.
  public void add(Edit edit) {
    edits.add(edit);
  }

  /// A new batch begins.
  public void clear() {
    edits.clear();
  }

  /// Emits at least all keys of a scope that a flush deletes, and no others that exist.
  public void flushedKeys(Edit.Flush flush, KeyScope scope, KeyLister target, Visitor<Bytes> sink)
      throws IOException {
    Visitor<Bytes> candidates =
        key -> {
          if (scope.contains(flush.database(), key) && flush.covers(key)) {
            sink.visit(key);
          }
        };
    int database = flush.database();
    for (Edit edit : edits.reversed()) {
      if (edit instanceof Edit.Swap swap) {
        database = swap.sourceOf(database);
      } else if (edit instanceof Edit.OfKey changed && changed.database() == database) {
        candidates.visit(changed.key());
      }
    }
    target.list(database, candidates);
  }

  /// Emits the effects that give a key the value of a copy's source: its elements before the batch,
  /// and then its edits since.
  void copiedValue(Edit.Copy copy, Exporter target, Visitor<EffectRecord> sink) throws IOException {
    Deque<Edit> history = new ArrayDeque<>();
    DatabaseKey source = copy.source();
    for (int i = edits.size() - 1; i >= 0 && source != null; i--) {
      source = sourceBefore(edits.get(i), source, history);
    }
    sink.visit(ValueEffects.DELETE);
    if (source != null) {
      target.export(source, sink);
    }
    for (Edit edit : history) {
      if (edit instanceof Edit.Put put) {
        put.effects().forEach(sink);
      } else {
        ValueEffects.divide(((Edit.Effect) edit).effect(), sink);
      }
    }
    sink.visit(new EffectRecord.SetExpiry(0, Bytes.EMPTY, copy.expiresAtMs()));
  }

  /// The key that had the value before an edit; null if the value begins there.
  private static @Nullable DatabaseKey sourceBefore(
      Edit edit, DatabaseKey key, Deque<Edit> history) {
    return switch (edit) {
      case Edit.Swap swap -> new DatabaseKey(swap.sourceOf(key.database()), key.key());
      case Edit.Flush flush ->
          flush.database() == key.database() && flush.covers(key.key()) ? null : key;
      case Edit.OfKey other
          when other.database() != key.database() || !other.key().equals(key.key()) ->
          key;
      case Edit.Copy earlier -> earlier.source();
      case Edit.Effect(_, _, EffectRecord.Delete _) -> null;
      case Edit.Put _, Edit.Effect(_, _, EffectRecord.PutCollection _) -> {
        history.addFirst(edit);
        yield null;
      }
      case Edit.Effect _ -> {
        history.addFirst(edit);
        yield key;
      }
    };
  }
}

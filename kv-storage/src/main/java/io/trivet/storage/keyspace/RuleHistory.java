package io.trivet.storage.keyspace;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.trivet.storage.key.PlacementRules;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/// The [PlacementRules] of a keyspace at each sequence since its last checkpoint (ADR 0131).
///
/// A frame names keys but not their slots, so it must be replayed under the rules of its time. A
/// key's entries in its old and its new slot are unrelated, as if they had different names.
///
/// Threads: any. The current rules change only under all slot locks.
public final class RuleHistory {
  /// By the end of the frame that set them.
  @GuardedBy("this")
  private final TreeMap<Long, PlacementRules> changes =
      new TreeMap<>(Map.of(0L, PlacementRules.NONE));

  private volatile PlacementRules current = PlacementRules.NONE;

  private volatile Runnable listener = () -> {};

  /// Sets what runs after each frame that changes the rules. It must not block.
  public void whenChanged(Runnable action) {
    listener = action;
  }

  /// The rules for the next frame.
  PlacementRules current() {
    return current;
  }

  /// Starts again from the rules of a checkpoint, before its WAL is replayed.
  public synchronized void restore(PlacementRules rules) {
    changes.clear();
    changes.put(0L, rules);
    current = rules;
  }

  /// The frame that ends at `sequence` has set the rules.
  public synchronized void apply(long sequence, PlacementRules rules) {
    boolean isChange = rules.changes() > 0 && !rules.equals(current);
    changes.put(sequence, rules);
    current = rules;
    if (isChange) {
      listener.run();
    }
  }

  /// The rules for the frame that starts at `sequence`.
  public synchronized PlacementRules at(long sequence) {
    return Objects.requireNonNull(changes.floorEntry(sequence)).getValue();
  }

  /// No frame before this redo sequence will be replayed any more.
  public synchronized void prune(long redoSequence) {
    changes.headMap(Objects.requireNonNull(changes.floorKey(redoSequence))).clear();
  }
}

package io.trivet.storage.replay;

import io.trivet.storage.effect.EffectRecord;
import io.trivet.storage.value.Bytes;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Where a frame first deletes or overwrites each key. The primary did not load the old values for
/// the effects after that, so together they may not fit in memory.
///
/// The frame is searched only at the first query, which most frames never get.
///
/// Threads: the replay's. Made for one frame.
final class Replacements {
  private record Name(int space, Bytes key) {}

  private final Iterable<EffectRecord> effects;
  private @Nullable Map<Name, Integer> firstIndexes;

  Replacements(Iterable<EffectRecord> effects) {
    this.effects = effects;
  }

  /// Whether an earlier effect replaces the value of the key that the effect at `index` changes.
  boolean precede(int index, EffectRecord effect) {
    if (firstIndexes == null) {
      firstIndexes = search();
    }
    return firstIndexes.getOrDefault(new Name(effect.space(), effect.key()), index) < index;
  }

  private Map<Name, Integer> search() {
    Map<Name, Integer> found = new HashMap<>();
    int index = 0;
    for (EffectRecord effect : effects) {
      if (EffectApplier.replacesValue(effect)) {
        found.putIfAbsent(new Name(effect.space(), effect.key()), index);
      }
      index++;
    }
    return found;
  }
}

package io.trivet.server.crossshard.protocol;

import io.trivet.raft.SlotRange;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The keyspace and the records that result from a shard's frames.
final class SimData {
  final Map<AttemptId, TransactionRecord> records = new LinkedHashMap<>();
  final Map<AttemptId, SimFrame.Batch> unfinished = new LinkedHashMap<>();

  private final SlotRange slots;
  private final List<SimFrame.Effect> effects = new ArrayList<>();

  /// By key, the sequence of the last frame that changed it.
  private final long[] versions = new long[SimKeys.COUNT];

  private long sequence;

  /// Keeps only the keys in `slots`, as after a split.
  SimData(SlotRange slots, List<SimFrame> frames) {
    this.slots = slots;
    frames.forEach(this::apply);
  }

  void apply(SimFrame frame) {
    sequence++;
    for (SimFrame.Effect effect : frame.effects()) {
      if (owns(effect.key())) {
        effects.add(effect);
        versions[effect.key()] = sequence;
      }
    }
    if (frame.stored() != null) {
      records.put(frame.stored().attempt(), frame.stored());
    }
    frame.deleted().forEach(records::remove);
    SimFrame.Batch batch = frame.batch();
    if (batch != null) {
      unfinished.compute(batch.draft().attempt(), (_, _) -> batch.position() > 0 ? batch : null);
    }
  }

  boolean owns(int key) {
    return slots.contains(SimKeys.slot(key));
  }

  long version(int key) {
    return versions[key];
  }

  /// All that were applied, in order.
  List<SimFrame.Effect> effects() {
    return effects;
  }

  /// The list at a key after some effects.
  static List<Long> list(List<SimFrame.Effect> effects, int key) {
    List<Long> values = new ArrayList<>();
    for (SimFrame.Effect effect : effects) {
      if (effect.key() == key) {
        values.add(effect.value());
      }
    }
    return values;
  }
}

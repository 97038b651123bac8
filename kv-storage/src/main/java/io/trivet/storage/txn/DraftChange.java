package io.trivet.storage.txn;

import io.trivet.storage.effect.EffectDecoder;
import io.trivet.storage.effect.EffectRecord;
import io.trivet.storage.value.Bytes;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The smallest unit in which a draft is applied: one effect, or the end of a part.
///
/// @param effect null for the end of the part, which raises its events
/// @param access the LRU or LFU value that the part leaves the effect's key with
public record DraftChange(DraftPart part, @Nullable EffectRecord effect, int access) {

  /// The changes of some parts in their order, decoded one at a time.
  public static Iterator<DraftChange> allOf(List<DraftPart> parts) {
    return new Reader(parts);
  }

  private static final class Reader implements Iterator<DraftChange> {
    private record LabelledKey(int label, Bytes key) {}

    private final List<DraftPart> parts;
    private Map<LabelledKey, Integer> accesses = new HashMap<>();
    private @Nullable EffectDecoder decoder;
    private int index;

    Reader(List<DraftPart> parts) {
      this.parts = parts;
    }

    @Override
    public boolean hasNext() {
      return index < parts.size();
    }

    @Override
    public DraftChange next() {
      DraftPart part = parts.get(index);
      if (decoder == null) {
        decoder = new EffectDecoder(ByteBuffer.wrap(part.effects().array()));
      }
      if (decoder.hasNext()) {
        EffectRecord effect = decoder.next();
        return new DraftChange(part, effect, access(part, effect));
      }
      index++;
      decoder = null;
      accesses = new HashMap<>();
      return new DraftChange(part, null, 0);
    }

    private int access(DraftPart part, EffectRecord effect) {
      return (effect instanceof EffectRecord.AssignSpace || part.setsRules())
          ? 0
          : accesses.computeIfAbsent(
              new LabelledKey(effect.space(), effect.key()),
              _ -> part.accesses().get(accesses.size()));
    }
  }
}

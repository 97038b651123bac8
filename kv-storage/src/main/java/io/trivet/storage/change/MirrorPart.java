package io.trivet.storage.change;

import io.trivet.storage.effect.CorruptEffectException;
import io.trivet.storage.effect.EffectDecoder;
import io.trivet.storage.effect.EffectRecord;
import io.trivet.storage.frame.FrameDescriptor;
import io.trivet.storage.txn.Libraries;
import io.trivet.storage.txn.MirrorEditor;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.HashValue;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/// The edits that one shard of a mirror gets in a batch, or a chunk of them.
///
/// ```
///  part:  length of the steps u32 | step* | effects
///  step:  0                        the next effect
///         1                        the end of a change
///         2 | database u32         a flush
///         3 | one u32 | other u32  a swap
/// ```
///
/// Effects are as in a frame. Their space is the number of their database, or [Libraries#SPACE].
///
/// Persistent, big-endian: never change. Any other step is refused, and so is an effect that
/// [PartEncoder] does not write.
///
/// @param changeEnds the indexes of the edits before which a change has ended
public record MirrorPart(List<Edit> edits, BitSet changeEnds) {
  static final int EFFECT = 0;
  static final int END = 1;
  static final int FLUSH = 2;
  static final int SWAP = 3;

  private static final int MAX_STRING_BYTES = FrameDescriptor.MAX_BYTES;

  /// Reads what a [PartEncoder] wrote.
  ///
  /// @throws CorruptEffectException if the bytes are not a part
  public static MirrorPart decode(Bytes encoded) {
    try {
      ByteBuffer in = ByteBuffer.wrap(encoded.array());
      ByteBuffer steps = in.slice(Integer.BYTES, in.getInt());
      EffectDecoder effects = new EffectDecoder(in.position(Integer.BYTES + steps.remaining()));
      MirrorPart part = new MirrorPart(new ArrayList<>(), new BitSet());
      while (steps.hasRemaining()) {
        switch (steps.get()) {
          case EFFECT -> part.edits.add(edit(effects.next()));
          case END -> part.changeEnds.set(part.edits.size());
          case FLUSH -> part.edits.add(new Edit.Flush(steps.getInt()));
          case SWAP -> part.edits.add(new Edit.Swap(steps.getInt(), steps.getInt()));
          default -> throw new CorruptEffectException("part with an unknown step");
        }
      }
      return part;
    } catch (BufferUnderflowException | IndexOutOfBoundsException _) {
      throw new CorruptEffectException("part ends after " + encoded.length() + " bytes");
    }
  }

  private static Edit edit(EffectRecord effect) {
    if (!isValid(effect) || (effect.space() == Libraries.SPACE && !isValidForLibraries(effect))) {
      throw new CorruptEffectException("part with an invalid " + effect.getClass().getSimpleName());
    }
    return new Edit.Effect(MirrorEditor.databaseOf(effect), effect.key(), effect);
  }

  /// A part comes from a client, and the editors trust these numbers.
  private static boolean isValid(EffectRecord effect) {
    return switch (effect) {
      case EffectRecord.PutCollection _,
          EffectRecord.Transfer _,
          EffectRecord.AppendChunk _,
          EffectRecord.HashWatermark _,
          EffectRecord.AssignSpace _,
          EffectRecord.KeepSlots _,
          EffectRecord.SetRules _,
          EffectRecord.OfNothing _ ->
          false;
      case EffectRecord.PutRange e ->
          e.offset() >= 0 && e.offset() <= MAX_STRING_BYTES - e.value().length();
      case EffectRecord.PutString e -> e.expiresAtMs() >= 0;
      case EffectRecord.SetExpiry e -> e.expiresAtMs() >= 0;
      case EffectRecord.HashSetExpiry e ->
          e.expiresAtMs() >= 0 && e.expiresAtMs() <= HashValue.LATEST_MS;
      case EffectRecord.ListRemoveAt e -> e.index() >= 0;
      default -> true;
    };
  }

  private static boolean isValidForLibraries(EffectRecord effect) {
    return effect.key().equals(Libraries.KEY)
        && (effect instanceof EffectRecord.Delete
            || (effect instanceof EffectRecord.PutString put
                && put.expiresAtMs() == 0
                && Libraries.isValid(put.value())));
  }

  /// Whether it only deletes keys.
  public boolean onlyDeletes() {
    return edits.stream()
        .allMatch(edit ->
            edit instanceof Edit.Flush || edit instanceof Edit.Effect(_, _, EffectRecord.Delete _));
  }

  /// Whether a frame may end before the edit at `index`, even within a change.
  public boolean mayEndBefore(int index) {
    return index == edits.size()
        || !(edits.get(index) instanceof Edit.Effect next
            && edits.get(index - 1) instanceof Edit.Effect previous
            && next.mayRefill(previous));
  }
}

package io.trivet.server.crossshard.protocol;

import io.trivet.storage.value.Bytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A frame in a simulated WAL.
///
/// @param timeNs when it was appended
record SimFrame(
    Kind kind,
    int epoch,
    long timeNs,
    List<Effect> effects,
    @Nullable TransactionRecord stored,
    List<AttemptId> deleted,
    List<LogPosition> dependencies,
    @Nullable Batch batch) {

  /// How far a frame has applied a draft.
  ///
  /// @param position 0 if the draft is now applied as a whole
  record Batch(TransactionRecord.Prepare draft, int position) {}

  enum Kind {
    /// Effects without a record.
    WRITE,
    PREPARE,
    DECISION,
    FINISH,
    /// Deletes the record of an abort, or decisions.
    DELETION,
    EMPTY;

    static Kind of(TransactionFrame frame) {
      if (frame.stored() != null) {
        return frame.stored() instanceof TransactionRecord.Prepare ? PREPARE : DECISION;
      }
      if (frame.applied() != null) {
        return frame.deleted().isEmpty() ? WRITE : FINISH;
      }
      return frame.deleted().isEmpty() ? EMPTY : DELETION;
    }
  }

  /// One appended element, with the number of the request that made it.
  record Effect(int key, long value, int request) {
    static Bytes encode(List<Effect> effects) {
      List<Long> numbers = new ArrayList<>();
      effects.forEach(
          each -> numbers.addAll(List.of((long) each.key, each.value, (long) each.request)));
      return SimKeys.pack(numbers);
    }

    static List<Effect> decode(Bytes draft) {
      List<Effect> effects = new ArrayList<>();
      for (ByteBuffer in = SimKeys.unpack(draft); in.hasRemaining(); ) {
        effects.add(new Effect((int) in.getLong(), in.getLong(), (int) in.getLong()));
      }
      return effects;
    }
  }
}

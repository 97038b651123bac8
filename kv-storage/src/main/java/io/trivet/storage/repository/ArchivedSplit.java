package io.trivet.storage.repository;

import io.trivet.storage.effect.ShardSplit;
import io.trivet.storage.effect.SlotSpan;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A split that a timeline's shard took part in, as parent or as child.
///
/// @param frame the shard's KEEP_SLOTS frame for it
/// @param base the parent's frame that ends at the split's sequence; null if the shard's WAL began
///   after that frame
public record ArchivedSplit(ShardSplit split, FrameMark frame, @Nullable FrameMark base) {

  /// Whether both record the same event. Numbers and sequences recur after a restore.
  boolean isSameAs(ArchivedSplit other) {
    return split.equals(other.split) && mayFollow(other.base);
  }

  /// Whether nothing shows that the parent's frame at the split is another.
  boolean mayFollow(@Nullable FrameMark other) {
    return base == null || other == null || base.equals(other);
  }

  /// `PARENT SLOTS CHILD SLOTS SEQUENCE FRAME [BASE]`. Persistent: never change.
  String text() {
    return "%s %s %s %s %s %s%s"
        .formatted(
            split.parent(),
            split.parentSlots(),
            split.child(),
            split.childSlots(),
            split.sequence(),
            frame.text(),
            base == null ? "" : " " + base.text());
  }

  /// Reads the words of [#text].
  static ArchivedSplit parse(List<String> words) {
    return new ArchivedSplit(
        new ShardSplit(
            Integer.parseInt(words.get(0)),
            SlotSpan.parse(words.get(1)),
            Integer.parseInt(words.get(2)),
            SlotSpan.parse(words.get(3)),
            Long.parseLong(words.get(4))),
        FrameMark.parse(words.get(5)),
        words.size() > 6 ? FrameMark.parse(words.get(6)) : null);
  }
}

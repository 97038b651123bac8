package io.trivet.server.link;

import io.trivet.raft.field.FieldReader;
import io.trivet.raft.field.FieldWriter;
import io.trivet.storage.effect.SlotSpan;
import io.trivet.storage.key.PlacementRules;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.Comparator;
import java.util.stream.Stream;

/// Which keys a shard has.
public record KeyOwnership(SlotSpan slots, PlacementRules rules) {
  /// Of a single node or a standalone group.
  public static final KeyOwnership ALL = new KeyOwnership(SlotSpan.ALL, PlacementRules.NONE);

  /// Whether the key belongs to the shard.
  public boolean owns(Bytes key) {
    return slots.equals(SlotSpan.ALL) || slots.contains(rules.slotOf(key));
  }

  /// Whether these ranges have each slot exactly once.
  public static boolean coverAllSlots(Stream<SlotSpan> ranges) {
    int next = 0;
    for (SlotSpan range : ranges.sorted(Comparator.comparingInt(SlotSpan::from)).toList()) {
      if (range.from() != next) {
        return false;
      }
      next = range.to();
    }
    return next == SlotSpan.ALL.to();
  }

  void write(FieldWriter out) {
    MirrorFields.text(out.u16(slots.from()).u16(slots.to()), rules.toString());
  }

  static KeyOwnership read(FieldReader<IOException> in) throws IOException {
    return new KeyOwnership(
        new SlotSpan(in.u16(), in.u16()), PlacementRules.parse(MirrorFields.text(in)));
  }
}

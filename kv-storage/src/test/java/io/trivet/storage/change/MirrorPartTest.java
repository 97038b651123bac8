package io.trivet.storage.change;

import static io.trivet.storage.value.Bytes.EMPTY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.storage.effect.CorruptEffectException;
import io.trivet.storage.effect.EffectRecord;
import io.trivet.storage.txn.Libraries;
import io.trivet.storage.txn.LinkRecords;
import io.trivet.storage.value.Bytes;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The bytes of a mirror's part, which come from a client.
final class MirrorPartTest {
  private static final Bytes KEY = Bytes.utf8("k");

  private static Bytes sample() {
    try (PartEncoder part = new PartEncoder()) {
      part.add(new Edit.Effect(3, KEY, new EffectRecord.ListPop(0, EMPTY, true, 1)));
      part.add(new Edit.Effect(3, KEY, new EffectRecord.ListPush(0, EMPTY, false, KEY)));
      part.endChange();
      part.flush(2);
      part.swap(new Edit.Swap(0, 1));
      return part.take();
    }
  }

  @Test
  void formatIsStable() {
    assertThat(HexFormat.of().formatHex(sample().array()))
        .isEqualTo(
            "00000011"
                + "000001"
                + "0200000002"
                + "030000000000000001"
                + "0d03016b0101"
                + "8c0000016b");
    MirrorPart part = MirrorPart.decode(sample());
    assertThat(part.edits())
        .endsWith(
            new Edit.Effect(3, KEY, new EffectRecord.ListPush(3, KEY, false, KEY)),
            new Edit.Flush(2),
            new Edit.Swap(0, 1));
    assertThat(part.changeEnds().stream()).containsExactly(2);
    assertThat(part.mayEndBefore(1)).isFalse();
  }

  @Test
  void refusesEveryTruncation() {
    for (int length = 0; length < sample().length(); length++) {
      Bytes truncated = sample().slice(0, length);
      assertThatThrownBy(() -> MirrorPart.decode(truncated))
          .isInstanceOf(CorruptEffectException.class);
    }
  }

  @Test
  void refusesWhatTheEditorsWouldTrust() {
    for (Edit.Effect edit :
        List.of(
            new Edit.Effect(0, KEY, new EffectRecord.PutRange(0, EMPTY, -1_000_000, KEY)),
            new Edit.Effect(
                0, KEY, new EffectRecord.PutRange(0, EMPTY, Integer.MAX_VALUE - 1, KEY)),
            new Edit.Effect(0, KEY, new EffectRecord.SetExpiry(0, EMPTY, -1)),
            new Edit.Effect(Edit.LIBRARIES, Libraries.KEY, ValueEffects.string(KEY, 0)),
            Edit.Effect.delete(Edit.LIBRARIES, LinkRecords.PIN_KEY.key()))) {
      try (PartEncoder part = new PartEncoder()) {
        part.add(edit);
        assertThatThrownBy(() -> MirrorPart.decode(part.take()))
            .as("%s", edit)
            .isInstanceOf(CorruptEffectException.class);
      }
    }
  }
}

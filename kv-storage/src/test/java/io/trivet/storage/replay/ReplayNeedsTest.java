package io.trivet.storage.replay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.storage.cold.ColdEntry;
import io.trivet.storage.cold.Residence;
import io.trivet.storage.effect.EffectRecord;
import io.trivet.storage.effect.Replaced;
import io.trivet.storage.key.RecordKind;
import io.trivet.storage.key.Slot;
import io.trivet.storage.key.StoredKeys;
import io.trivet.storage.keyspace.ColdMissException;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.table.RecordDescriptor;
import io.trivet.storage.table.SlotTable;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.Encoding;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// A standby replays over an image while its memory is so full that whatever is clean leaves it
/// between two frames. Memory and store must agree all the same on which keys the store has.
final class ReplayNeedsTest {
  private static final Bytes KEY = Bytes.utf8("{slot}key");
  private static final int SLOT = Slot.of(KEY.array());

  private final Keyspace keyspace = new Keyspace(1, 4711);
  private final Residence residence = new Residence(keyspace);
  private final EffectApplier applier = new EffectApplier(OwnedTxn.unlogged(keyspace));

  private static EffectRecord put(Replaced replaced) {
    return new EffectRecord.PutString(0, KEY, replaced, Encoding.RAW, 0, Bytes.utf8("y"));
  }

  /// Takes frames, and applies them together.
  ///
  /// @param isStored whether the store has the key
  private void replay(boolean isStored, EffectRecord... effects) {
    Map<Long, EffectRecord> frames = new TreeMap<>();
    try (ReplayNeeds needs = ReplayNeeds.atStart(keyspace, 1)) {
      for (EffectRecord effect : effects) {
        long sequence = 200 + frames.size();
        frames.put(sequence, effect);
        assertThat(needs.take(sequence, effect)).isTrue();
        residence.evictSome(new SplittableRandom(1), 1);
      }
    }
    frames.forEach((sequence, effect) -> {
      try {
        applier.apply(sequence, List.of(effect));
      } catch (ColdMissException miss) {
        miss.keys().forEach(key -> residence.install(key, isStored ? stored() : null, 1));
        applier.apply(sequence, List.of(effect));
      }
    });
  }

  private static ColdEntry stored() {
    return new ColdEntry(100, RecordKind.STRING_RAW, KeyspaceTxn.NEVER, Bytes.utf8("x"), null);
  }

  @Test
  void aNewKeyThatIsSetTwiceHidesNoOther() {
    residence.restoreTable(0, SLOT, new StoredKeys(1, 0), 100);
    replay(false, put(Replaced.NOTHING), put(Replaced.STRING));
    try (OwnedTxn txn = OwnedTxn.unlogged(keyspace)) {
      txn.begin(0, 1);
      txn.readOnly();
      txn.lock(SLOT);
      assertThatThrownBy(() -> txn.exists(Bytes.utf8("{slot}other")))
          .isInstanceOf(ColdMissException.class);
      txn.commit();
      txn.unlock();
    }
  }

  /// A frame may have many keys, and is decoded again for each miss.
  @Test
  void aFrameMissesAllItsKeysAtOnce() {
    residence.restoreTable(0, SLOT, new StoredKeys(9, 0), SlotTable.UNKNOWN);
    List<EffectRecord> deletes =
        Stream.of("{slot}1", "{slot}2", "{slot}3")
            .map(key -> (EffectRecord) new EffectRecord.Delete(0, Bytes.utf8(key)))
            .toList();
    assertThatThrownBy(() -> applier.apply(200, deletes))
        .isInstanceOfSatisfying(
            ColdMissException.class, miss -> assertThat(miss.keys()).hasSize(3));
  }

  @Test
  void aDeletedKeyIsDeletedInTheStoreToo() {
    residence.restoreTable(0, SLOT, new StoredKeys(2, 0), 100);
    EffectRecord delete = new EffectRecord.Delete(0, KEY);
    replay(true, put(Replaced.STRING), delete, put(Replaced.NOTHING), delete);
    SlotTable table = keyspace.tables(SLOT)[0];
    assertThat(table.used()).isOne();
    for (int cell = 0; cell < table.cellCount(); cell++) {
      long record = table.record(cell);
      if (record != 0) {
        assertThat(RecordDescriptor.isTombstone(record)).isTrue();
        assertThat(RecordDescriptor.isFlagged(record, RecordDescriptor.STORED)).isTrue();
      }
    }
  }
}

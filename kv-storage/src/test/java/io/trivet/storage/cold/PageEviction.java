package io.trivet.storage.cold;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.key.Slot;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.memory.Native;
import io.trivet.storage.table.RecordDescriptor;
import io.trivet.storage.table.SlotTable;
import io.trivet.storage.table.Space;
import io.trivet.storage.txn.PagedEdits;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.CollectionValue;
import io.trivet.storage.value.HashValue;
import io.trivet.storage.value.PagedForm;
import io.trivet.storage.value.ValueType;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;

/// Evicts the pages of the collections of [PagedEdits], and notes what a simulation has really had
/// of them: so it can assert that it has not passed for want of cold pages.
public final class PageEviction {
  /// A further key whose blocks it evicts.
  public static final Bytes STREAM = Bytes.utf8("staged stream");

  private final Set<ValueType> coldTypes = EnumSet.noneOf(ValueType.class);
  private final Set<Bytes> inFormerRows = new HashSet<>();
  private boolean hadColdTimes;
  private boolean hadConversion;

  /// Evicts every page that may go; the keys stay.
  public void evict(Keyspace keyspace) {
    BlockResidence blocks = new BlockResidence(keyspace);
    for (Bytes key : Stream.concat(PagedEdits.KEYS.stream(), Stream.of(STREAM)).toList()) {
      int slot = Slot.of(key.array());
      keyspace.locks().lock(slot);
      try {
        for (SlotTable table : keyspace.tables(slot)) {
          evict(blocks, table, key);
        }
      } finally {
        keyspace.locks().unlock(slot);
      }
    }
  }

  private void evict(BlockResidence blocks, SlotTable table, Bytes key) {
    for (int cell = 0; cell < table.cellCount(); cell++) {
      long record = table.record(cell);
      if (record != 0
          && RecordDescriptor.isExpanded(record)
          && (table.space().id() == Space.STAGING_ID
              || (RecordDescriptor.keyLength(record) == key.length()
                  && Native.equal(key.array(), RecordDescriptor.keyAddress(record))))) {
        while (blocks.canCool(table, record) && blocks.cool(table, record) > 0) {}
        note(key, table.expanded().get(Native.getInt(RecordDescriptor.valueAddress(record))));
      }
    }
  }

  private void note(Bytes key, CollectionValue value) {
    PagedForm form = value.paged();
    if (form == null || !value.hasStoredRows()) {
      return;
    }
    if (!form.isStoredInPages()) {
      inFormerRows.add(key);
      return;
    }
    hadConversion |= inFormerRows.contains(key);
    long fanout = form.pages().limits().fanout();
    boolean hasThreeLevels =
        form.pages().tree(0).bytes() > fanout * form.pages().limits().leafBytes();
    if (hasThreeLevels && form.pages().nativeBytes() < value.contentBytes() / 2) {
      coldTypes.add(value.type());
      hadColdTimes |= value instanceof HashValue hash && hash.hasTimes();
    }
  }

  /// Whether it has met deep trees of all types and with field times, most of whose pages were
  /// cold, and a key that went from the former rows to pages.
  public boolean hasMetAll() {
    return coldTypes.size() == PagedEdits.KEYS.size() && hadColdTimes && hadConversion;
  }

  /// Fails unless it [#hasMetAll].
  public void assertMetAll() {
    assertThat(hasMetAll())
        .as("cold: %s, with times: %s, converted: %s", coldTypes, hadColdTimes, hadConversion)
        .isTrue();
  }
}

package io.trivet.storage.keyspace;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.key.Slot;
import io.trivet.storage.memory.Native;
import io.trivet.storage.table.RecordDescriptor;
import io.trivet.storage.table.SlotTable;
import io.trivet.storage.value.CollectionValue;
import io.trivet.storage.value.PagedForm;
import java.util.HashMap;
import java.util.Map;

/// Counts the entries of a keyspace and compares with what its tables and spaces say of themselves.
public final class TableAudit {

  private final Keyspace keyspace;
  private final Map<Integer, long[]> spaces = new HashMap<>();
  private long nativeBytes;

  private TableAudit(Keyspace keyspace) {
    this.keyspace = keyspace;
  }

  /// Fails unless every counter is right, and no table claims to show a frame behind the log's end:
  /// the next ones get the same numbers, and a start would pass over them.
  public static void check(Keyspace keyspace, long logEnd) {
    check(keyspace, logEnd, false);
  }

  /// @param isCheckpointWriting whether a checkpoint may hold former copies of pages
  public static void check(Keyspace keyspace, long logEnd, boolean isCheckpointWriting) {
    checkCounters(keyspace, isCheckpointWriting);
    for (int slot = 0; slot < Slot.COUNT; slot++) {
      for (SlotTable table : keyspace.tables(slot)) {
        assertThat(table.lastSequence())
            .as("space %d, slot %d: last frame", table.space().id(), slot)
            .isLessThanOrEqualTo(logEnd);
      }
    }
  }

  /// Fails unless every counter is right. Threads: nobody else touches the keyspace.
  public static void check(Keyspace keyspace) {
    checkCounters(keyspace, false);
  }

  private static void checkCounters(Keyspace keyspace, boolean isCheckpointWriting) {
    keyspace.nativePages().freeDeferred();
    TableAudit audit = new TableAudit(keyspace);
    long heapBytes = 0;
    long sharedBytes = 0;
    for (int slot = 0; slot < Slot.COUNT; slot++) {
      for (SlotTable table : keyspace.tables(slot)) {
        audit.check(table);
        for (CollectionValue value : table.expanded().all()) {
          PagedForm form = value.paged();
          long nativeBytes = form == null ? 0 : form.pages().nativeBytes();
          audit.nativeBytes += nativeBytes;
          sharedBytes += form == null ? 0 : form.pages().sharedBytes();
          heapBytes += value.residentBytes() - nativeBytes;
        }
      }
    }
    assertThat(keyspace.heapBytes()).as("heap bytes").isEqualTo(heapBytes);
    assertThat(keyspace.nativeBytes())
        .as("native bytes")
        .isBetween(
            audit.nativeBytes - sharedBytes,
            isCheckpointWriting || keyspace.transfers().isBatchOpen()
                ? Long.MAX_VALUE
                : audit.nativeBytes);
    audit.checkDatabases();
  }

  private void check(SlotTable table) {
    int used = 0;
    int dirty = 0;
    int tombstones = 0;
    int expiring = 0;
    int timedHashes = 0;
    long resident = 0;
    long residentExpiring = 0;
    long live = 0;
    nativeBytes += (long) table.cellCount() * Long.BYTES;
    for (int cell = 0; cell < table.cellCount(); cell++) {
      long record = table.record(cell);
      if (record == 0) {
        continue;
      }
      used++;
      nativeBytes += Native.blockBytes(RecordDescriptor.allocationBytes(record));
      dirty += table.isDirty(cell) ? 1 : 0;
      boolean isLive = !RecordDescriptor.isTombstone(record);
      live += isLive ? 1 : 0;
      tombstones += isLive ? 0 : 1;
      expiring += RecordDescriptor.expires(record) ? 1 : 0;
      timedHashes += RecordDescriptor.kind(record).hasFieldTimes() ? 1 : 0;
      resident += RecordDescriptor.isFlagged(record, RecordDescriptor.STORED) ? 1 : 0;
      residentExpiring +=
          RecordDescriptor.isFlagged(record, RecordDescriptor.STORED_EXPIRING) ? 1 : 0;
    }
    String where = "space %d, slot %d: ".formatted(table.space().id(), table.slot());
    assertThat(table.used()).as(where + "used").isEqualTo(used);
    assertThat(table.dirty()).as(where + "dirty").isEqualTo(dirty);
    assertThat(table.tombstones()).as(where + "tombstones").isEqualTo(tombstones);
    assertThat(table.expiringKeys()).as(where + "expiring").isEqualTo(expiring);
    assertThat(table.timedHashes()).as(where + "hashes with times").isEqualTo(timedHashes);
    assertThat(table.isComplete())
        .as(where + "complete")
        .isEqualTo(table.storedKeys() == 0 || resident == table.storedKeys());
    assertThat(table.liveKeys()).as(where + "live").isEqualTo(live + table.storedKeys() - resident);
    boolean isDropped = keyspace.droppedSlots().has(table.space().id(), table.slot());
    long[] sums =
        isDropped ? new long[3] : spaces.computeIfAbsent(table.space().id(), id -> new long[3]);
    sums[0] += table.liveKeys();
    sums[1] += expiring + table.storedCount().expiring() - residentExpiring;
    sums[2] += table.storedKeys() - resident;
  }

  private void checkDatabases() {
    for (int database = 0; database < keyspace.databaseCount(); database++) {
      int space = keyspace.databases().space(database).id();
      long[] sums = spaces.getOrDefault(space, new long[3]);
      assertThat(keyspace.size(database)).as("size of db %d", database).isEqualTo(sums[0]);
      assertThat(keyspace.expiringKeys(database))
          .as("expiring keys of db %d", database)
          .isEqualTo(sums[1]);
      assertThat(keyspace.databases().space(database).coldKeys())
          .as("cold keys of db %d", database)
          .isEqualTo(sums[2]);
    }
  }
}

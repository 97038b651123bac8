package io.trivet.storage.txn;

import io.trivet.storage.effect.StringPutReader;
import io.trivet.storage.key.KeyHash;
import io.trivet.storage.key.RecordKind;
import io.trivet.storage.key.StringEncoding;
import io.trivet.storage.keyspace.ColdKey;
import io.trivet.storage.keyspace.ColdMissException;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.memory.Native;
import io.trivet.storage.table.ReplacedRecord;
import io.trivet.storage.table.SlotTable;
import org.jspecify.annotations.Nullable;

/// A standby's fast path for the most frequent frame, which puts a single string. The frame is
/// applied from native memory, without garbage and without a commit.
///
/// Memory and store together must be exactly what the frame was made for.
///
/// Threads: the transaction's; takes the slot's lock itself.
public final class StringPutApplier {

  private final Keyspace keyspace;
  private final OwnedTxn txn;
  private final StringPutReader put;
  private final HeldPages heldPages;
  private @Nullable Entry reused;

  /// Applies the frames that `put` reads, through `txn`, which logs nothing.
  public StringPutApplier(OwnedTxn txn, StringPutReader put) {
    this.keyspace = txn.keyspace();
    this.txn = txn;
    this.put = put;
    this.heldPages = new HeldPages(txn);
  }

  /// Applies the frame that was read last.
  ///
  /// @param wallTimeMs of the frame: when its key counts as used
  /// @throws ColdMissException if the entry must be loaded first; nothing was applied then
  public void apply(long sequence, long wallTimeMs) {
    int slot = keyspace.slotOf(put.keyAddress(), put.keyLength());
    txn.lock(slot);
    try {
      SlotTable table = keyspace.table(slot, keyspace.databases().known(put.space()));
      Entry entry = entry(table);
      if (entry.record() == 0 && !table.isComplete()) {
        meetCold(entry, table, wallTimeMs);
      }
      if (entry.version() < sequence) {
        overwrite(entry, sequence, wallTimeMs);
      }
    } finally {
      txn.unlock();
    }
  }

  /// Where nothing was before, nothing is there now: an absent key needs no stand-in.
  private void meetCold(Entry entry, SlotTable table, long wallTimeMs) {
    switch (put.replaced()) {
      case NOTHING -> {}
      case STRING, EXPIRING_STRING -> {
        int access = keyspace.accessClock().fresh(wallTimeMs);
        ReplacedRecord.insert(
            table, put.keyAddress(), put.keyLength(), entry.hash(), put.replaced(), access);
        bind(entry, table);
      }
      case ANYTHING -> {
        int departures = keyspace.departures().of(entry.hash());
        throw new ColdMissException(
            new ColdKey(put.space(), table.slot(), entry.key(), departures, false));
      }
    }
  }

  private void overwrite(Entry entry, long sequence, long wallTimeMs) {
    RecordKind kind = StringEncoding.kindOf(put.encoding());
    int length = put.valueLength();
    long target = txn.changes().prepareString(entry, kind, length, put.expiresAtMs());
    Native.copy(put.valueAddress(), target, length);
    entry.access(keyspace.accessClock().touched(entry.access(), wallTimeMs, txn.random()));
    entry.stamp(sequence);
    entry.release();
    heldPages.forget();
  }

  private Entry entry(SlotTable table) {
    Entry entry = reused;
    if (entry == null) {
      entry = new Entry(table, heldPages);
      reused = entry;
    }
    bind(entry, table);
    return entry;
  }

  private void bind(Entry entry, SlotTable table) {
    long hash = KeyHash.of(put.keyAddress(), put.keyLength(), keyspace.hashSeed());
    entry.bind(table, put.keyAddress(), put.keyLength(), hash);
  }
}

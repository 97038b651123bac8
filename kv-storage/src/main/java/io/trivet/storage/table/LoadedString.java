package io.trivet.storage.table;

import io.trivet.storage.key.RecordKind;
import io.trivet.storage.memory.Native;
import io.trivet.storage.value.Bytes;
import org.jspecify.annotations.Nullable;

/// A string on its way from the store into memory: it is read into the record that the keyspace
/// will have, piece by piece, so that no other copy of the whole is made.
///
/// Use: [#put] all bytes in order, hand it over with `Residence.install`, [#close] in any case.
///
/// Threads: one.
public final class LoadedString implements AutoCloseable {

  private long record;
  private int length;
  private @Nullable StringChunks chunks;

  /// Takes the memory for a string of `valueLength` bytes.
  ///
  /// @param expiresAtMs milliseconds since 1970; 0: never
  public LoadedString(Bytes key, long version, RecordKind kind, long expiresAtMs, int valueLength) {
    boolean expires = expiresAtMs != RecordDescriptor.NO_EXPIRY;
    record = Native.allocate(RecordDescriptor.allocationBytes(key.length(), valueLength, expires));
    RecordDescriptor.initialize(record, kind, key.length(), valueLength, expiresAtMs, expiresAtMs);
    Native.copyIn(key.array(), 0, key.length(), RecordDescriptor.keyAddress(record));
    RecordDescriptor.version(record, version);
  }

  /// Puts the next bytes, `source[from, to)`; returns false, without a change, if they are too
  /// many.
  public boolean put(byte[] source, int from, int to) {
    if (to - from > RecordDescriptor.valueLength(record) - length) {
      return false;
    }
    Native.copyIn(source, from, to - from, RecordDescriptor.valueAddress(record) + length);
    length += to - from;
    return true;
  }

  /// [#put] for the next chunk of a string whose chunks are stored under `version`. All but the
  /// last have the length of the first.
  public boolean putChunk(long version, byte[] chunk) {
    if (length == 0) {
      chunks = new StringChunks(version, chunk.length);
    }
    return put(chunk, 0, chunk.length);
  }

  /// Whether all bytes have been put.
  public boolean isWhole() {
    return length == RecordDescriptor.valueLength(record);
  }

  /// Gives the memory back, unless the keyspace has taken it.
  @Override
  public void close() {
    if (record != 0) {
      RecordDescriptor.free(take());
    }
  }

  /// The record, which is about to enter the table.
  public long takeFor(SlotTable table) {
    if (chunks != null) {
      table.chunkedStrings().add(record, chunks);
    }
    return take();
  }

  /// Takes the place of the [ColdString] in a cell.
  public void complete(SlotTable table, int cell) {
    if (!RecordDescriptor.isTimed(record)) {
      addTimes();
    }
    ColdString.replace(table, cell, record);
    RecordDescriptor.flag(takeFor(table), RecordDescriptor.VALUE_COLD, false);
  }

  /// Copies only a short string: see [RecordDescriptor#isAlwaysTimed].
  private void addTimes() {
    long old = record;
    int keyLength = RecordDescriptor.keyLength(old);
    record = RecordDescriptor.allocateTimed(RecordDescriptor.kind(old), keyLength, length);
    Native.copy(
        RecordDescriptor.keyAddress(old), RecordDescriptor.keyAddress(record), keyLength + length);
    RecordDescriptor.free(old);
  }

  private long take() {
    long taken = record;
    record = 0;
    return taken;
  }
}

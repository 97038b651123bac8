package io.trivet.storage.table;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/// Which chunks the store has of one string, and which of them have changed since (ADR 0078).
///
/// Threads: guarded by the slot's lock. Invariants: apart from the changed chunks, the rows named
/// by `version` hold the string, once the batches with its loans are written.
public final class StringChunks {

  /// A shorter string stays in one row, however it is changed.
  public static final int LEAST_STRING_BYTES = 32 << 10;

  private static final int USUAL_CHUNK_BYTES = 16 << 10;

  /// The key is part of each chunk's row key, and should be a small part of the row.
  private static final long CHUNK_BYTES_PER_KEY_BYTE = 16;

  private final List<Loan> loans = new ArrayList<>();
  private BitSet changed = new BitSet();
  private long version;

  /// 0 while the store has the string in one row, or not at all.
  private int chunkBytes;

  /// A string that has no chunks in the store yet.
  StringChunks() {}

  /// A string that the store has in chunks of this size, under this version.
  StringChunks(long version, int chunkBytes) {
    this.version = version;
    this.chunkBytes = chunkBytes;
  }

  /// The size of new chunks for a key: a multiple of 8, as digests need, and if possible no more
  /// than `mostBytes`.
  public static int chunkBytes(int keyLength, long mostBytes) {
    long wanted = Math.max(USUAL_CHUNK_BYTES, CHUNK_BYTES_PER_KEY_BYTE * keyLength);
    return (int) Math.max(Long.BYTES, Math.min(wanted, mostBytes) & -Long.BYTES);
  }

  long version() {
    return version;
  }

  int chunkBytes() {
    return chunkBytes;
  }

  /// Notes that the bytes `[from, to)` are about to be written.
  public void change(int from, int to) {
    if (chunkBytes == 0 || from == to) {
      return;
    }
    changed.set(from / chunkBytes, Math.ceilDiv(to, chunkBytes));
    for (Loan loan : loans) {
      loan.save(from, to);
    }
  }

  /// The string has another record now. The loans keep the old one, which no longer changes.
  void moved() {
    loans.clear();
  }

  /// Lends the chunks that the store lacks; they count as stored from now on.
  ///
  /// Changes beyond a batch are written twice, to make them atomic. So if more than half of a long
  /// string has changed, all of it is written under a new version.
  ///
  /// @param mayOverwrite whether stored chunks may be changed in place
  public Loan lend(int slot, long record, long lockBytes, boolean mayOverwrite) {
    int length = RecordDescriptor.valueLength(record);
    int wantedBytes = chunkBytes(RecordDescriptor.keyLength(record), lockBytes);
    int count = Math.ceilDiv(length, wantedBytes);
    BitSet wanted = changed.get(0, count); // a rollback may have left marks beyond the end
    long changedBytes = (long) wanted.cardinality() * wantedBytes;
    if (!mayOverwrite
        || chunkBytes != wantedBytes
        || changedBytes > Math.max(lockBytes, length / 2)) {
      version = RecordDescriptor.version(record);
      chunkBytes = wantedBytes;
      wanted.set(0, count);
    }
    changed = new BitSet();
    Loan loan = new Loan(slot, record, this, wanted);
    loans.add(loan);
    return loan;
  }

  void returned(Loan loan) {
    loans.remove(loan);
  }
}

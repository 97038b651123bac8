package io.trivet.storage.table;

import io.trivet.storage.memory.Native;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;

/// Chunks of a string that the checkpoint reads from the keyspace's own memory, without the slot's
/// lock.
///
/// Until `CheckpointSource.giveBack` it shows the string as it was when it was lent. A write first
/// saves the unread chunks that it overwrites. A record that is replaced, moved or deleted is left
/// to the loan.
///
/// Threads: the checkpoint's reads, and the holder of the slot's lock saves. The monitor is held
/// for copies in memory only.
public final class Loan {

  /// All chunks have been read.
  public static final int END = -1;

  private final int slot;
  private final long record;
  private final long address;
  private final int length;
  private final StringChunks chunks;
  private final int chunkBytes;
  private final long chunksVersion;

  /// A batch may show a key twice. The first loan answers for the record.
  private final boolean isFirst;

  private final BitSet unread; // guarded by this

  /// Native copies by chunk number; guarded by this.
  private final Map<Integer, Long> saved = new HashMap<>();

  /// Pins the record; under the slot's lock.
  ///
  /// @param wanted numbers of the chunks to read; the loan takes the set over
  Loan(int slot, long record, StringChunks chunks, BitSet wanted) {
    this.slot = slot;
    this.record = record;
    this.address = RecordDescriptor.valueAddress(record);
    this.length = RecordDescriptor.valueLength(record);
    this.chunks = chunks;
    this.chunkBytes = chunks.chunkBytes();
    this.chunksVersion = chunks.version();
    this.isFirst = !RecordDescriptor.isFlagged(record, RecordDescriptor.LENT);
    this.unread = wanted;
    RecordDescriptor.flag(record, RecordDescriptor.LENT, true);
  }

  /// The length of the whole string, in bytes.
  public int length() {
    return length;
  }

  /// The version in the row keys of the chunks. If it is the entry's version, all chunks are new
  /// rows. If it is older, they overwrite rows that the stored entry refers to.
  public long chunksVersion() {
    return chunksVersion;
  }

  /// The bytes left to read, rounded up to whole chunks.
  public synchronized long unreadBytes() {
    return (long) unread.cardinality() * chunkBytes;
  }

  /// The offset of the first unread chunk at or after `offset`, or [#END].
  public synchronized int nextOffset(int offset) {
    int chunk = unread.nextSetBit(Math.ceilDiv(offset, chunkBytes));
    return chunk < 0 ? END : chunk * chunkBytes;
  }

  /// The length of the chunk at an offset; only the last one is short.
  public int lengthAt(int offset) {
    return Math.min(chunkBytes, length - offset);
  }

  /// Copies the unread chunk at `offset` into `target`, from index `at`.
  public synchronized void read(int offset, byte[] target, int at) {
    int chunk = offset / chunkBytes;
    Long copy = saved.remove(chunk);
    Native.copyOut(copy == null ? address + offset : copy, target, at, lengthAt(offset));
    unread.clear(chunk);
    if (copy != null) {
      Native.free(copy, lengthAt(offset));
    }
  }

  public int slot() {
    return slot;
  }

  /// Saves the unread chunks of `[from, to)`, which is about to be overwritten.
  synchronized void save(int from, int to) {
    int end = Math.ceilDiv(to, chunkBytes);
    for (int chunk = from / chunkBytes; chunk < end; chunk++) {
      if (unread.get(chunk) && !saved.containsKey(chunk)) {
        int offset = chunk * chunkBytes;
        long copy = Native.allocate(lengthAt(offset));
        Native.copy(address + offset, copy, lengthAt(offset));
        saved.put(chunk, copy);
      }
    }
  }

  /// Unpins the record, or frees it if it has left its table; under the slot's lock. No other loan
  /// of the record may be read afterwards.
  public synchronized void end() {
    chunks.returned(this);
    saved.forEach((chunk, copy) -> Native.free(copy, lengthAt(chunk * chunkBytes)));
    saved.clear();
    if (!isFirst) {
      return;
    }
    if (RecordDescriptor.isFlagged(record, RecordDescriptor.LENT)) {
      RecordDescriptor.flag(record, RecordDescriptor.LENT, false);
    } else {
      RecordDescriptor.free(record);
    }
  }
}

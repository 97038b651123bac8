package io.trivet.storage.table;

import io.trivet.storage.value.Bytes;

/// The record of a string or packed collection whose content stays in its entry's row, so that a
/// request can look up or delete more of them than fit in memory (ADR 0102).
///
/// It has the layout of a [ColdString] without ranges, and -1 as the version of its chunks.
///
/// Threads: under the slot's lock. Invariants: the record is clean, because a checkpoint could not
/// write it; even a change of its expiry loads the row first.
public final class ColdRow {
  private static final long NO_CHUNKS = -1;

  private ColdRow() {}

  /// The value bytes for content of this length.
  public static Bytes encode(int length) {
    return ColdString.encode(length, NO_CHUNKS);
  }

  /// Whether a record has this layout.
  public static boolean is(long record) {
    return RecordDescriptor.isFlagged(record, RecordDescriptor.VALUE_COLD)
        && !RecordDescriptor.kind(record).isExpanded()
        && ColdString.chunksVersion(record) == NO_CHUNKS;
  }
}

package io.trivet.storage.table;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The [StringChunks] of one table's records.
///
/// Threads: guarded by the slot's lock. Invariants: a record of the table is listed here exactly if
/// it has the flag [RecordDescriptor#CHUNKED].
public final class ChunkedStrings {

  /// By record address. Most tables have none.
  private @Nullable Map<Long, StringChunks> byRecord;

  /// Whether the record is listed.
  public static boolean has(long record) {
    return RecordDescriptor.isFlagged(record, RecordDescriptor.CHUNKED);
  }

  /// The chunks of a string, which is listed from now on.
  public StringChunks of(long record) {
    if (!has(record)) {
      add(record, new StringChunks());
    }
    return Objects.requireNonNull(all().get(record));
  }

  void add(long record, StringChunks chunks) {
    RecordDescriptor.flag(record, RecordDescriptor.CHUNKED, true);
    all().put(record, chunks);
  }

  /// The string of a listed record has been moved to another one.
  public void move(long record, long fresh) {
    StringChunks chunks = Objects.requireNonNull(all().remove(record));
    chunks.moved();
    add(fresh, chunks);
  }

  /// The record loses its value, or leaves the table.
  public void forget(long record) {
    if (has(record)) {
      RecordDescriptor.flag(record, RecordDescriptor.CHUNKED, false);
      all().remove(record);
      if (all().isEmpty()) {
        byRecord = null;
      }
    }
  }

  private Map<Long, StringChunks> all() {
    if (byRecord == null) {
      byRecord = new HashMap<>();
    }
    return byRecord;
  }
}

package io.trivet.storage.keyspace;

import io.trivet.storage.value.Bytes;
import org.jspecify.annotations.Nullable;

/// Hears of the transaction records that a standby applies.
///
/// Threads: those that apply frames; must not block.
@FunctionalInterface
public interface RecordListener {
  /// Called after the record's whole frame is applied, and before it is reported as applied.
  ///
  /// @param record null if it was deleted
  void applied(Bytes key, @Nullable Bytes record);
}

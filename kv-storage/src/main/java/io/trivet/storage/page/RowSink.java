package io.trivet.storage.page;

import org.jspecify.annotations.Nullable;

/// Receives the changed rows of one collection.
@FunctionalInterface
public interface RowSink {
  /// What a row takes beside its value, roughly.
  int ROW_BYTES = 64;

  /// Receives a row and its value; null means that the row is to be deleted.
  void row(byte[] name, byte @Nullable [] value);
}

package io.trivet.storage.page;

import org.jspecify.annotations.Nullable;

/// The rows of one collection, in one state of the checkpoint store.
@FunctionalInterface
public interface RowSource<X extends Exception> {
  /// The value of a row, or null if there is none.
  byte @Nullable [] read(byte[] name) throws X;
}

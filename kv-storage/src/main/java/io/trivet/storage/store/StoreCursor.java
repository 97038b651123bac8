package io.trivet.storage.store;

import io.trivet.storage.value.Bytes;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// A walk over a range of rows in the order of their keys, as the store was when it began.
///
/// Threads: one.
public interface StoreCursor extends AutoCloseable {

  /// Moves to the next row, at first to the first one.
  ///
  /// @return false at the end
  /// @throws StoreException if a row cannot be read: never an early end (I35)
  boolean next() throws StoreException;

  /// Moves to the next row, or with a name to the first at or above that name behind `prefix`.
  default boolean next(byte[] prefix, @Nullable Bytes name) throws StoreException {
    if (name == null) {
      return next();
    }
    byte[] key = Arrays.copyOf(prefix, prefix.length + name.length());
    System.arraycopy(name.array(), 0, key, prefix.length, name.length());
    return seek(key);
  }

  /// Moves to the first row at or above `key`, also backwards.
  ///
  /// @return false if there is none in the range
  boolean seek(byte[] key) throws StoreException;

  /// The key of the row; the caller owns the array.
  byte[] key();

  /// The value of the row; the caller owns the array.
  byte[] value() throws StoreException;

  /// Whether [#value] needs the object store.
  default boolean isRemote() throws StoreException {
    return false;
  }

  /// The length of [#value], without fetching it.
  default int valueLength() throws StoreException {
    return value().length;
  }

  /// The value of the row, of a longer one the first `most` bytes; the caller owns the array.
  byte[] valueStart(int most);

  @Override
  void close();
}

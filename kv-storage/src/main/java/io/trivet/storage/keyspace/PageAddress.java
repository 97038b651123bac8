package io.trivet.storage.keyspace;

import io.trivet.storage.value.Bytes;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Where the cold pages of a collection in memory can be read. It must be closed once.
///
/// @param prefix of the keys of their rows
/// @param pinned has the rows, while a checkpoint moves them; null if the store has them
public record PageAddress(Bytes prefix, @Nullable PinnedRows pinned) implements AutoCloseable {

  /// The key of the row with this name.
  public byte[] row(byte[] name) {
    byte[] row = Arrays.copyOf(prefix.array(), prefix.length() + name.length);
    System.arraycopy(name, 0, row, prefix.length(), name.length);
    return row;
  }

  @Override
  public void close() {
    if (pinned != null) {
      pinned.release();
    }
  }
}

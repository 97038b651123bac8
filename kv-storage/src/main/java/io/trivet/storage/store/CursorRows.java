package io.trivet.storage.store;

import io.trivet.storage.page.RowSource;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Reads the rows of one collection from a cursor, and so from one state of the store. Many follow
/// one another, and a step costs far less than a seek.
///
/// Threads: one.
public final class CursorRows implements RowSource<StoreException> {
  private final StoreCursor rows;
  private final byte[] prefix;
  private boolean isAtRow;

  /// @param prefix of the collection's rows
  public CursorRows(StoreCursor rows, byte[] prefix) {
    this.rows = rows;
    this.prefix = prefix;
  }

  @Override
  public byte @Nullable [] read(byte[] name) throws StoreException {
    byte[] row = Arrays.copyOf(prefix, prefix.length + name.length);
    System.arraycopy(name, 0, row, prefix.length, name.length);
    boolean isNext = isAtRow && rows.next() && Arrays.equals(rows.key(), row);
    isAtRow = isNext || (rows.seek(row) && Arrays.equals(rows.key(), row));
    return isAtRow ? rows.value() : null;
  }
}

package io.trivet.storage.value;

import io.trivet.storage.page.CorruptPageException;
import io.trivet.storage.page.PageLimits;
import io.trivet.storage.page.RowSource;
import io.trivet.storage.page.TreeSnapshot;
import org.jspecify.annotations.Nullable;

/// A paged collection as it was at one moment, to be read once without the slot's lock and in
/// parts, however large it is. It must be closed.
///
/// Threads: one.
public final class CollectionSnapshot implements AutoCloseable {
  private static final int PART_BYTES = 64 << 10;

  private final ValueType type;
  private final boolean hasTimes;
  private final int size;
  private final TreeSnapshot cells;

  /// Takes it, under the slot's lock.
  public CollectionSnapshot(PagedForm form) {
    this.type = form.type();
    this.hasTimes = form.hasTimes();
    this.size = form.pages().tree(0).size();
    this.cells = new TreeSnapshot(form.pages().tree(0));
  }

  /// That of a collection which is stored in pages.
  ///
  /// @throws CorruptValueException if the rows are not those of such a collection
  public static <X extends Exception> CollectionSnapshot ofStored(
      ValueType type, boolean hasTimes, RowSource<X> rows) throws X {
    return new CollectionSnapshot(PagedForm.open(type, hasTimes, rows));
  }

  /// The number of elements.
  public int size() {
    return size;
  }

  /// The next elements as a collection of their own; null at the end. A list's come in order.
  ///
  /// @param rows as the store had them when the snapshot was taken
  /// @throws CorruptValueException if a row is missing or wrong
  public <X extends Exception> @Nullable CollectionValue nextPart(RowSource<X> rows) throws X {
    CollectionBuilder part = new CollectionBuilder(type, hasTimes, PageLimits.DEFAULT);
    try {
      boolean isMore = true;
      while (isMore && part.form().pages().contentBytes() < PART_BYTES) {
        isMore = cells.nextLeaf(rows, part::add);
      }
    } catch (CorruptPageException e) {
      throw new CorruptValueException(String.valueOf(e.getMessage()));
    }
    CollectionValue value = part.form().value();
    return value.size() == 0 ? null : value;
  }

  @Override
  public void close() {
    cells.close();
  }
}

package io.trivet.storage.value;

import io.trivet.storage.page.CorruptPageException;
import io.trivet.storage.page.OrderedLeafRows;
import io.trivet.storage.page.Page;
import io.trivet.storage.page.PageLimits;
import io.trivet.storage.page.PageMeter;
import io.trivet.storage.page.PageSet;
import io.trivet.storage.page.PageTree;
import io.trivet.storage.page.RowSink;
import io.trivet.storage.page.RowSource;
import org.jspecify.annotations.Nullable;

/// The pages of an expanded hash, set, sorted set or list, and how they are stored (ADR 0076).
///
/// ```
///  type   tree   sort key     name       payload   number         Persistent: never change.
///  hash   0      hash, u32    field      value     time, or 0
///         1      time         field                               from the first time on
///  set    0      hash, u32    member
///  zset   0      hash, u32    member               score          see PagedScores
///         1      score        member               1 for -0
///  list   0      none         element              or the element see PagedElements
/// ```
///
/// From peer version 3 on each page is a row. Before, and in what older releases have left, the
/// rows are those of [RowsDecoder], and the collection is in memory as a whole or not at all. It is
/// converted by the first checkpoint after a change.
///
/// Threads: confined to the holder of the slot's lock.
public final class PagedForm {
  private enum Layout {
    PAGES,
    ELEMENTS
  }

  private static final int OBJECTS_BYTES = 96;

  /// A collection of up to so many full leaves is read at one time.
  private static final int WHOLE_LEAVES = 8;

  private final ValueType type;
  private final PageSet pages;
  private Layout layout = Layout.PAGES;
  private boolean hasStoredRows;
  private int round;
  private @Nullable ElementRows elementRows;
  private @Nullable RowLocation location;

  private PagedForm(ValueType type, PageSet pages) {
    this.type = type;
    this.pages = pages;
  }

  /// No elements yet.
  static PagedForm create(ValueType type, PageLimits limits) {
    return create(type, limits, Bytes.HASH.seed());
  }

  /// The same for elements that another process has ordered.
  static PagedForm create(ValueType type, PageLimits limits, long seed) {
    PageSet pages = new PageSet(limits, seed);
    pages.addTree(keyBytes(type));
    if (type == ValueType.ZSET) {
      pages.addTree(Long.BYTES);
    }
    return new PagedForm(type, pages);
  }

  /// An empty hash, set, sorted set or list that is expanded from the start.
  public static CollectionValue createValue(ValueType type, PageLimits limits) {
    return create(type, limits).value();
  }

  /// Of the sort keys in the first tree.
  private static int keyBytes(ValueType type) {
    return type == ValueType.LIST ? 0 : Integer.BYTES;
  }

  /// A collection that is stored in pages. It reads their roots and the ends of a list, or all of
  /// them if they are few.
  ///
  /// @throws CorruptValueException if the rows are not those of such a collection
  public static <X extends Exception> CollectionValue read(
      ValueType type, boolean hasTimes, RowSource<X> rows) throws X {
    PagedForm form = open(type, hasTimes, rows);
    PageSet pages = form.pages;
    PageTree tree = pages.tree(0);
    try {
      pages.load(
          rows,
          () -> {
            if (pages.contentBytes() <= (long) WHOLE_LEAVES * pages.limits().leafBytes()) {
              pages.wantAll();
            } else if (type == ValueType.LIST) {
              tree.wantEdges();
            }
          });
    } catch (CorruptPageException e) {
      throw new CorruptValueException(String.valueOf(e.getMessage()));
    }
    return form.value();
  }

  /// The bytes of the elements of a collection that is stored in pages.
  ///
  /// @throws CorruptValueException if the rows are not those of such a collection
  public static <X extends Exception> long storedBytes(
      ValueType type, boolean hasTimes, RowSource<X> rows) throws X {
    return open(type, hasTimes, rows).pages.contentBytes();
  }

  /// [#read] without any page.
  static <X extends Exception> PagedForm open(ValueType type, boolean hasTimes, RowSource<X> rows)
      throws X {
    PageSet pages;
    try {
      pages = PageSet.open(rows);
    } catch (CorruptPageException e) {
      throw new CorruptValueException(String.valueOf(e.getMessage()));
    }
    if (pages.treeCount() != (type == ValueType.ZSET || hasTimes ? 2 : 1)
        || pages.tree(0).keyBytes() != keyBytes(type)) {
      throw new CorruptValueException("a header row that is not that of a " + type.wireName());
    }
    PagedForm form = new PagedForm(type, pages);
    form.hasStoredRows = true;
    return form;
  }

  /// A copy that shares its pages and its stored rows ([PageSet#fork]).
  public CollectionValue fork(PageMeter meter, int durableRound) {
    PagedForm fork = new PagedForm(type, pages.fork(meter, durableRound));
    fork.hasStoredRows = isStoredInPages();
    fork.location = location;
    if (!fork.hasStoredRows) {
      fork.forgetStoredRows();
    }
    return fork.value();
  }

  /// A new value over it.
  CollectionValue value() {
    return switch (type) {
      case HASH -> new HashValue(new PagedFields(this));
      case SET -> new SetValue(new PagedMembers(this));
      case ZSET -> new ZSetValue(new PagedScores(this));
      case LIST -> new ListValue(new PagedElements(this));
      case STRING, STREAM -> throw new IllegalStateException(type + " has no pages");
    };
  }

  ValueType type() {
    return type;
  }

  public PageSet pages() {
    return pages;
  }

  /// Whether it is a hash whose fields may expire.
  boolean hasTimes() {
    return type == ValueType.HASH && pages.treeCount() > 1;
  }

  long heapBytes() {
    return OBJECTS_BYTES
        + pages.unmeteredBytes()
        + (elementRows == null ? 0 : elementRows.heapBytes());
  }

  /// What evicts its pages and takes them back, if it [#isStoredInPages].
  ///
  /// @param durableRound as [PageSet#evict] has it
  public Paging paging(int durableRound) {
    return new Paging() {
      @Override
      public boolean lacks(Page page) {
        return pages.lacks(page);
      }

      @Override
      public void warm(Page page, byte[] value) {
        try {
          pages.load(page, value);
        } catch (CorruptPageException e) {
          throw new CorruptValueException(String.valueOf(e.getMessage()));
        }
      }

      @Override
      public boolean canCool() {
        return pages.canEvict(durableRound);
      }

      @Override
      public long cool(long bytes) {
        return pages.evict(bytes, durableRound);
      }
    };
  }

  // Rows

  /// Chooses the rows that the next [#takeChangedRows] shows; without a call they are pages.
  ///
  /// @param mayWritePages whether the store may get rows of peer version 3
  /// @param checkpointRound as [PageSet#takeRows] has it
  public void prepareRows(boolean mayWritePages, int checkpointRound) {
    round = checkpointRound;
    Layout wanted = mayWritePages || isStoredInPages() ? Layout.PAGES : Layout.ELEMENTS;
    if (wanted != layout && hasStoredRows) {
      forgetStoredRows();
    }
    layout = wanted;
    if (layout == Layout.ELEMENTS && type == ValueType.LIST && !OrderedLeafRows.assignIds(pages)) {
      forgetStoredRows();
      var _ = OrderedLeafRows.assignIds(pages);
    }
  }

  /// Where its stored rows are; null if they have always been under its own key.
  public @Nullable RowLocation location() {
    return location;
  }

  /// Sets [#location()].
  public void location(RowLocation next) {
    location = next;
  }

  /// Whether its rows, once taken, are pages.
  boolean hasPageRows() {
    return layout == Layout.PAGES;
  }

  /// Whether its pages can leave memory one by one.
  public boolean isStoredInPages() {
    return hasStoredRows && layout == Layout.PAGES;
  }

  boolean hasStoredRows() {
    return hasStoredRows;
  }

  boolean takeChangedRows(long bytes, RowSink sink) {
    hasStoredRows = true;
    if (layout == Layout.PAGES) {
      return pages.takeRows(bytes, round, sink);
    }
    if (type == ValueType.LIST) {
      return OrderedLeafRows.take(pages, bytes, PagedElements::chunkRow, sink);
    }
    elementRows = elementRows == null ? new ElementRows(this, false) : elementRows;
    return elementRows.take(bytes, sink);
  }

  int changedRowCount() {
    if (layout == Layout.PAGES || type == ValueType.LIST) {
      return pages.changedRowCount();
    }
    return elementRows == null ? pages.tree(0).size() : elementRows.changedCount();
  }

  void forgetStoredRows() {
    pages.forgetRows();
    hasStoredRows = false;
    elementRows = null;
    location = null;
  }

  /// Notes that it was built from one row for each element, which the store has.
  void markElementRowsStored() {
    layout = Layout.ELEMENTS;
    hasStoredRows = true;
    elementRows = new ElementRows(this, true);
  }

  /// A hash gets its first time, which changes the form of its element rows.
  void addTimes() {
    pages.addTree(Long.BYTES);
    if (layout == Layout.ELEMENTS) {
      forgetStoredRows();
    }
  }

  /// The cell with this name has changed in the first tree.
  void changed(byte[] name) {
    if (elementRows != null) {
      elementRows.changed(name);
    }
  }
}

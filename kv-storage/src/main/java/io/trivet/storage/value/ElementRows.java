package io.trivet.storage.value;

import io.trivet.storage.page.Cell;
import io.trivet.storage.page.Position;
import io.trivet.storage.page.RowSink;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;

/// Stores a hash, set or sorted set with one row for each element ([RowsDecoder]), for as long as
/// the group is below peer version 3.
///
/// It writes all elements once, in the order of their hashes, and then those that have changed.
final class ElementRows {
  private static final long END = 1L << Integer.SIZE;

  /// What a changed name takes beside its bytes, about.
  private static final int NAME_BYTES = 96;

  private final PagedForm form;
  private final PagedMembers members;
  private Set<Bytes> changed = new LinkedHashSet<>();
  private long changedBytes;

  /// Elements with this hash or a higher one have no row yet.
  private long unwrittenKey;

  /// @param areStored whether all elements have their rows
  ElementRows(PagedForm form, boolean areStored) {
    this.form = form;
    this.members = new PagedMembers(form);
    this.unwrittenKey = areStored ? END : 0;
  }

  /// The value of the row of a cell of the first tree.
  static byte[] value(ValueType type, boolean hasTimes, Cell cell) {
    if (type == ValueType.ZSET) {
      byte[] score = new byte[Double.BYTES];
      long bits = Double.doubleToRawLongBits(PagedScores.score(cell.number()));
      PackedElement.putLittleEndian(score, 0, bits, Double.BYTES);
      return score;
    }
    return hasTimes
        ? TimedFields.row(cell.number(), cell.array(), cell.nameTo(), cell.to())
        : cell.payload();
  }

  void changed(byte[] name) {
    if (changed.add(Bytes.of(name))) {
      changedBytes += NAME_BYTES + (long) name.length;
    }
  }

  int changedCount() {
    return changed.size() + (unwrittenKey == END ? 0 : members.size());
  }

  long heapBytes() {
    return changedBytes;
  }

  /// As [CollectionValue#takeChangedRows].
  boolean take(long bytes, RowSink sink) {
    long[] left = {Math.max(1, bytes)};
    Cell cell = new Cell();
    for (Iterator<Bytes> names = changed.iterator(); left[0] > 0 && names.hasNext(); ) {
      byte[] name = names.next().array();
      names.remove();
      changedBytes -= NAME_BYTES + (long) name.length;
      Position position = members.find(name);
      if (position.isFound()) {
        left[0] -= show(position.read(cell), sink);
      } else {
        sink.row(name, null);
        left[0] -= RowSink.ROW_BYTES + name.length;
      }
    }
    if (changed.isEmpty()) {
      changed = new LinkedHashSet<>(); // its table does not shrink
    }
    if (left[0] > 0 && unwrittenKey < END) {
      long next =
          members.walkFrom(
              unwrittenKey,
              0,
              each -> {
                left[0] -= show(each, sink);
                return left[0] > 0;
              });
      unwrittenKey = next == 0 ? END : next;
    }
    return changedCount() == 0;
  }

  private long show(Cell cell, RowSink sink) {
    sink.row(cell.name(), value(form.type(), form.hasTimes(), cell));
    return (long) RowSink.ROW_BYTES + cell.to() - cell.from();
  }
}

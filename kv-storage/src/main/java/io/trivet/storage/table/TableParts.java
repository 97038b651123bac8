package io.trivet.storage.table;

import io.trivet.storage.key.KeyHash;
import io.trivet.storage.memory.Native;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// The cells of a table that is too large to be moved at once, in parts by ascending hash order.
///
/// A slot may hold millions of keys under one hash tag. A part that is full becomes two of half its
/// range, and two halves with little left become one again: no change moves more than some thousand
/// entries, and none looks at other parts.
///
/// Cells are numbered through, [TablePart#CELLS] to a part, so a walk meets the entries in the
/// order of their hashes here as well.
///
/// Threads: guarded by the slot's lock. Invariants: the ranges of the parts follow one another and
/// cover all orders.
final class TableParts {

  private final SlotTable table;
  private TablePart[] parts;

  /// Two parts or more with the content of a table's only array.
  TableParts(SlotTable table, long cells, int cellCount) {
    this.table = table;
    List<TablePart> halves = new ArrayList<>(2);
    addHalves(halves, 0, Cell.WHOLE_SHIFT, words(cells, cellCount));
    this.parts = halves.toArray(TablePart[]::new);
  }

  int cellCount() {
    return parts.length << TablePart.CELL_SHIFT;
  }

  int capacity() {
    return cellCount() - TablePart.CELLS + TablePart.CAPACITY;
  }

  long address(int cell) {
    long cells = parts[cell >>> TablePart.CELL_SHIFT].cells();
    return cells + (long) (cell & TablePart.CELLS - 1) * Long.BYTES;
  }

  int tag(long order) {
    return parts[partOf(order)].tag(order);
  }

  int bucket(long order) {
    int part = partOf(order);
    return number(part, parts[part].bucket(order));
  }

  long orderOfBucket(int bucket) {
    return parts[bucket >>> TablePart.CELL_SHIFT].orderOfBucket(bucket & TablePart.CELLS - 1);
  }

  /// The cell itself, or the first of the next part if it lies behind the buckets of its own.
  int roundUp(int cell) {
    boolean isBehind = (cell & TablePart.CELLS - 1) > TablePart.CAPACITY;
    return isBehind ? (cell | TablePart.CELLS - 1) + 1 : cell;
  }

  /// Adds a word; returns its cell. May split parts, after which cells have other numbers.
  int insert(long order, long word) {
    int part = partOf(order);
    int cell = parts[part].isFull() ? SlotTable.ABSENT : parts[part].place(order, word);
    while (cell == SlotTable.ABSENT) {
      split(part);
      part = partOf(order);
      cell = parts[part].place(order, word);
    }
    return number(part, cell);
  }

  /// A cell was emptied. May join parts, after which cells have other numbers.
  void removed(int cell) {
    int part = cell >>> TablePart.CELL_SHIFT;
    parts[part].removed();
    if (parts[part].used() < TablePart.CAPACITY / 5) {
      join(part);
    }
  }

  /// The array of the only part, which the table takes back; 0 while there are several.
  long onlyCells() {
    return parts.length == 1 ? parts[0].cells() : 0;
  }

  void free() {
    for (TablePart part : parts) {
      part.free();
    }
  }

  /// Hashes are spread evenly, so the part is close to where it would be if all were of one size.
  private int partOf(long order) {
    int part = (int) ((order * parts.length) >>> Cell.WHOLE_SHIFT);
    while (parts[part].from() > order) {
      part--;
    }
    while (parts[part].to() <= order) {
      part++;
    }
    return part;
  }

  private static int number(int part, int cell) {
    return (part << TablePart.CELL_SHIFT) + cell;
  }

  private void split(int part) {
    TablePart full = parts[part];
    List<TablePart> halves = new ArrayList<>(2);
    addHalves(halves, full.from(), full.widthShift(), words(full.cells(), TablePart.CELLS));
    replace(part, part + 1, halves);
  }

  private void join(int part) {
    TablePart one = parts[part];
    boolean isFirst = ((one.from() >>> one.widthShift()) & 1) == 0;
    int first = isFirst ? part : part - 1;
    if (parts.length == 1 || parts[first].widthShift() != parts[first + 1].widthShift()) {
      return;
    }
    if (parts[first].used() + parts[first + 1].used() < TablePart.CAPACITY / 2) {
      long[] left = words(parts[first].cells(), TablePart.CELLS);
      long[] right = words(parts[first + 1].cells(), TablePart.CELLS);
      long[] both = Arrays.copyOf(left, left.length + right.length);
      System.arraycopy(right, 0, both, left.length, right.length);
      List<TablePart> joined = new ArrayList<>(1);
      add(joined, parts[first].from(), one.widthShift() + 1, both);
      replace(first, first + 2, joined);
    }
  }

  /// Puts words into one part, or into halves if there is no room behind some bucket.
  private void add(List<TablePart> target, long from, int widthShift, long[] words) {
    TablePart part = new TablePart(from, widthShift);
    for (long word : words) {
      if (part.place(order(word), word) == SlotTable.ABSENT) {
        part.free();
        addHalves(target, from, widthShift, words);
        return;
      }
    }
    target.add(part);
  }

  private void addHalves(List<TablePart> target, long from, int widthShift, long[] words) {
    long middle = from + (1L << (widthShift - 1));
    long[] left = new long[words.length];
    long[] right = new long[words.length];
    int lefts = 0;
    int rights = 0;
    for (long word : words) {
      if (order(word) < middle) {
        left[lefts++] = word;
      } else {
        right[rights++] = word;
      }
    }
    add(target, from, widthShift - 1, Arrays.copyOf(left, lefts));
    add(target, middle, widthShift - 1, Arrays.copyOf(right, rights));
  }

  private long order(long word) {
    return KeyHash.order(table.hashOf(Cell.record(word)));
  }

  private static long[] words(long cells, int cellCount) {
    long[] words = new long[cellCount];
    int count = 0;
    for (int cell = 0; cell < cellCount; cell++) {
      long word = Native.getLong(cells + (long) cell * Long.BYTES);
      if (word != 0) {
        words[count++] = word;
      }
    }
    return Arrays.copyOf(words, count);
  }

  /// Puts other parts into the place of those in `[first, behind)`, which are freed.
  private void replace(int first, int behind, List<TablePart> others) {
    List<TablePart> all = new ArrayList<>(Arrays.asList(parts));
    List<TablePart> old = all.subList(first, behind);
    old.forEach(TablePart::free);
    old.clear();
    all.addAll(first, others);
    parts = all.toArray(TablePart[]::new);
  }
}

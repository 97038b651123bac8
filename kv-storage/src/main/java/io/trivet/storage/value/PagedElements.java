package io.trivet.storage.value;

import io.trivet.storage.page.Cell;
import io.trivet.storage.page.PageTree;
import io.trivet.storage.page.PageTree.MatchVisitor;
import io.trivet.storage.page.Position;
import java.util.function.Consumer;

/// The tree of an expanded list.
///
/// An element is the name of its cell. One that is a 64-bit number other than 0, exactly as that is
/// written in decimal, has no name but that number, in zigzag encoding. Persistent: never change.
final class PagedElements {
  /// Queues are read from their ends, so a cold page there comes with this many elements more.
  private static final int POP_AHEAD = 256;

  /// A search may end at any element.
  private static final int SEARCH_AHEAD = 4096;

  private final PagedForm form;
  private final PageTree tree;

  PagedElements(PagedForm form) {
    this.form = form;
    this.tree = form.pages().tree(0);
  }

  /// The row of a leaf as [RowsDecoder] reads it.
  static byte[] chunkRow(Consumer<Consumer<Cell>> cells) {
    ListChunk chunk = new ListChunk(PackedBuffer.empty());
    ElementReader digits = new ElementReader();
    cells.accept(cell ->
        show(cell.array(), cell.from(), cell.nameTo(), cell.number(), digits, chunk::append));
    return chunk.buffer().packed();
  }

  private static void show(
      byte[] array, int from, int to, long number, ElementReader digits, BytesVisitor visitor) {
    if (number == 0) {
      visitor.visit(array, from, to);
    } else {
      readNumber(number, digits).show(visitor);
    }
  }

  private static ElementReader readNumber(long number, ElementReader digits) {
    digits.number((number >>> 1) ^ -(number & 1));
    return digits;
  }

  /// The number of the cell for an element; 0 if it has a name.
  private static long number(byte[] element) {
    if (!PackedElement.isNumber(element, 0, element.length)) {
      return 0;
    }
    long value = PackedElement.number(element, 0, element.length);
    return (value << 1) ^ (value >> 63);
  }

  private static byte[] name(byte[] element, long number) {
    return number == 0 ? element : Cell.NO_BYTES;
  }

  private static Bytes element(Position position) {
    byte[] name = position.name();
    return element(name, name.length > 0 ? 0 : position.number());
  }

  /// The cell of an element.
  static ChunkCell cell(Bytes element) {
    long number = number(element.array());
    return new ChunkCell(0, number == 0 ? element : Bytes.EMPTY, Bytes.EMPTY, number);
  }

  /// The element in a cell.
  static Bytes element(byte[] name, long number) {
    return number == 0 ? Bytes.of(name) : readNumber(number, new ElementReader()).copy();
  }

  PagedForm form() {
    return form;
  }

  PageTree tree() {
    return tree;
  }

  int size() {
    return tree.size();
  }

  /// The elements of a packed list take at least so much: two bytes each, and at most three less
  /// than their cells.
  long leastPackedBytes() {
    return Math.max(2L * size(), tree.bytes() - 3L * size());
  }

  Bytes get(int index) {
    return element(tree.at(index, 1));
  }

  void insert(int index, byte[] element) {
    long number = number(element);
    tree.insertAt(index, name(element, number), number);
  }

  void set(int index, byte[] element) {
    long number = number(element);
    tree.replace(tree.at(index, 1), name(element, number), Cell.NO_BYTES, number);
  }

  /// Removes an element and gives it.
  Bytes remove(int index) {
    Position position = tree.at(index, 1);
    Bytes element = element(position);
    tree.remove(position);
    return element;
  }

  /// Notes the cold pages that popping so many elements needs, and some more if there are any.
  void wantEnd(boolean isFirst, long count) {
    if (!tree.want(isFirst ? 0 : size() - count, isFirst ? count : size())) {
      long elementBytes = Math.max(1, tree.bytes() / size());
      long more =
          count + Math.min(POP_AHEAD, 8L * form.pages().limits().leafBytes() / elementBytes);
      tree.want(isFirst ? 0 : size() - more, isFirst ? more : size());
    }
  }

  /// Shows the elements `[from, to)`.
  void forEach(int from, int to, boolean isReverse, BytesVisitor visitor) {
    ElementReader digits = new ElementReader();
    tree.walkNames(
        from,
        to,
        isReverse,
        (array, start, end, number) -> show(array, start, end, number, digits, visitor));
  }

  /// Shows the indexes in `[from, to)` of the elements that equal this one.
  void search(int from, int to, boolean isReverse, byte[] element, MatchVisitor visitor) {
    long number = number(element);
    tree.search(from, to, isReverse, SEARCH_AHEAD, name(element, number), number, visitor);
  }
}

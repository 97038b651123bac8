package io.trivet.storage.page;

/// A place in a tree, valid until that tree changes or any page is read.
///
/// @param index of a cell in the leaf; or, if negative, the complement of the index at which the
///   cell that was searched for belongs
public record Position(Leaf leaf, int index) {
  /// Whether there is a cell.
  public boolean isFound() {
    return index >= 0;
  }

  /// The cell's sort key.
  public long key() {
    return leaf.cells().key(index);
  }

  /// A copy of the cell's name.
  public byte[] name() {
    return leaf.cells().name(index);
  }

  /// A copy of the cell's payload.
  public byte[] payload() {
    return leaf.cells().payload(index);
  }

  /// The length of the cell's payload.
  public int payloadLength() {
    return leaf.cells().payloadLength(index);
  }

  /// The cell's number.
  public long number() {
    return leaf.cells().number(index);
  }

  /// Copies the cell into a buffer, and returns that.
  public Cell read(Cell target) {
    leaf.cells().read(index, target);
    return target;
  }
}

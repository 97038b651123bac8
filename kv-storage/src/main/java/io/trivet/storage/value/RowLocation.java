package io.trivet.storage.value;

/// The key under whose name the rows of a collection are stored. After a RENAME, MOVE or COPY that
/// is not the collection's own key, until a checkpoint has copied them (ADR 0077).
///
/// Compared by identity: a reader notices by another object that the rows have moved meanwhile,
/// even if they have moved back.
public final class RowLocation {

  private final int space;
  private final int slot;
  private final Bytes key;

  /// The rows of this key.
  public RowLocation(int space, int slot, Bytes key) {
    this.space = space;
    this.slot = slot;
    this.key = key;
  }

  public int space() {
    return space;
  }

  public int slot() {
    return slot;
  }

  public Bytes key() {
    return key;
  }

  /// Whether it names this key.
  public boolean isAt(int otherSpace, Bytes otherKey) {
    return space == otherSpace && key.equals(otherKey);
  }
}

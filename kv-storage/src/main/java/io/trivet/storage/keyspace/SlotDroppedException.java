package io.trivet.storage.keyspace;

import java.io.Serial;

/// A transaction looked up a key of a slot that a split has given to another shard. The data here
/// says nothing about that key, not even that it is absent.
///
/// Like a [ColdMissException], it is thrown at the first lookup of the key.
public final class SlotDroppedException extends RuntimeException {

  @Serial private static final long serialVersionUID = 1;

  private final int slot;

  SlotDroppedException(int slot) {
    super("slot " + slot + " belongs to another shard", null, false, false);
    this.slot = slot;
  }

  public int slot() {
    return slot;
  }
}

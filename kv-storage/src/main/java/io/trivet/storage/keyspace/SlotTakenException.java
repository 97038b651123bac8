package io.trivet.storage.keyspace;

/// A transaction that must not wait for long needs a slot that a lasting one holds.
///
/// It holds no lock, and has changed nothing. Its owner begins anew when the other has ended.
public final class SlotTakenException extends RuntimeException {

  private static final long serialVersionUID = 1;

  SlotTakenException() {
    super("a slot is held by a lasting transaction", null, false, false);
  }
}

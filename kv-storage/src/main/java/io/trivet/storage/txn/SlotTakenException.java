package io.trivet.storage.txn;

/// A transaction that must not wait for long needs a slot that a lasting one holds.
///
/// It holds no lock, and has changed nothing. Its owner begins anew when the other has ended.
public final class SlotTakenException extends RuntimeException {

  private static final long serialVersionUID = 1;

  /// Also for those who know that they would meet such a slot.
  public SlotTakenException() {
    super("a slot is held by a lasting transaction", null, false, false);
  }
}

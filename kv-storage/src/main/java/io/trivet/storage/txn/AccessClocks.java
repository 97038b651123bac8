package io.trivet.storage.txn;

/// Lets the commands of one transaction differ in whether they update the LRU and LFU clocks.
public final class AccessClocks {
  private AccessClocks() {}

  /// Sets that for the next command.
  public static void update(OwnedTxn txn, boolean isTrue) {
    txn.touchesAccessClock = isTrue;
  }
}

package io.trivet.storage.txn;

/// A [KeyspaceScan#brief] scan would have to read the disk, wait for a lasting transaction, or
/// visit many entries. It holds no lock; its caller repeats it on a thread that may block.
public final class ScanLimitException extends RuntimeException {
  private static final long serialVersionUID = 1;

  ScanLimitException() {
    super("the scan is too long for an event loop", null, false, false);
  }
}

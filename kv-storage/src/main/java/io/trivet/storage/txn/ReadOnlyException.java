package io.trivet.storage.txn;

/// A read-only transaction was to change something. Nothing has changed.
public final class ReadOnlyException extends IllegalStateException {

  private static final long serialVersionUID = 1;

  ReadOnlyException() {
    super("a change in a read-only transaction");
  }
}

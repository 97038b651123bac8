package io.trivet.storage.txn;

/// A read-only transaction needs the primary: it was to change something, or to read while a draft
/// is partly applied (T14). Nothing has changed.
public final class ReadOnlyException extends IllegalStateException {

  private static final long serialVersionUID = 1;

  ReadOnlyException() {
    super("a change in a read-only transaction");
  }
}

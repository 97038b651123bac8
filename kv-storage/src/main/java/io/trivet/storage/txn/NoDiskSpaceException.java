package io.trivet.storage.txn;

/// The disk has no space for the copy of a collection's rows. Nothing was changed.
public final class NoDiskSpaceException extends RuntimeException {

  private static final long serialVersionUID = 1;

  NoDiskSpaceException() {
    super("no disk space for a copy of a collection", null, false, false);
  }
}

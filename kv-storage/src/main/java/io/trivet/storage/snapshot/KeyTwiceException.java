package io.trivet.storage.snapshot;

import java.io.IOException;

/// A [SnapshotBuilder] was given a key twice, or two keys whose hashes of 64 bits are equal.
public final class KeyTwiceException extends IOException {
  private static final long serialVersionUID = 1;

  KeyTwiceException() {
    super("a key has come twice");
  }
}

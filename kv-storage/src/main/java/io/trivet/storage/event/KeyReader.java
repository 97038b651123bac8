package io.trivet.storage.event;

import io.trivet.storage.value.Bytes;

/// A client that keeps what it reads, and has to be told when that changes.
public interface KeyReader {

  /// It has read a key, whose slot is still locked. Must neither wait nor throw.
  void remember(Bytes key);
}

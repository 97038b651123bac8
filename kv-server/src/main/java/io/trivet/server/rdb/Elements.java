package io.trivet.server.rdb;

import io.trivet.storage.value.Bytes;

/// The elements of one of Redis's compact containers, numbers as their digits. They are decoded as
/// they are asked for: as objects they would take twenty times their bytes.
///
/// Both methods throw a [io.trivet.server.reply.CommandError] at what is malformed.
public interface Elements {
  /// Whether there is another one. At the end it checks what the header has promised.
  boolean hasNext();

  /// The next one; to ask for one that is not there is to find the container malformed.
  Bytes next();
}

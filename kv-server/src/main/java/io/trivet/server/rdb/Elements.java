package io.trivet.server.rdb;

import static io.trivet.server.rdb.MalformedRdbException.require;

import io.trivet.server.bytes.Int64Text;
import io.trivet.storage.value.Bytes;

/// The elements of one of Redis's compact containers, numbers as their digits. They are decoded as
/// they are asked for: as objects they would take twenty times their bytes.
///
/// Both methods throw a [MalformedRdbException] at what is malformed.
interface Elements {
  /// Whether there is another one. At the end it checks what the header has promised.
  boolean hasNext();

  /// The next one; to ask for one that is not there is to find the container malformed.
  Bytes next();

  /// The next element, which must be a number.
  default long nextInteger() {
    Bytes digits = next();
    require(Int64Text.isInt64(digits));
    return Int64Text.parse(digits);
  }
}

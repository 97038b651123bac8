package io.trivet.server.receipt;

import io.trivet.storage.value.Bytes;

/// What became of a forwarded request whose primary has failed.
public sealed interface Outcome {
  Outcome NOT_APPLIED = new NotApplied();
  Outcome UNKNOWN = new Unknown();

  /// It was executed, and all that it wrote or read is committed.
  ///
  /// @param reply encoded for its connection
  record Replied(Bytes reply) implements Outcome {}

  /// It was executed without effect, and only a checksum of its reply is known.
  ///
  /// @param encoded as by [ReadReceipts#checksum]
  record Checksum(Bytes encoded) implements Outcome {}

  /// It has changed no data, and never will.
  record NotApplied() implements Outcome {}

  /// It may have been executed.
  record Unknown() implements Outcome {}
}

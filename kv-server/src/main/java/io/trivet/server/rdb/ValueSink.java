package io.trivet.server.rdb;

import io.trivet.storage.value.Bytes;
import java.io.IOException;

/// Receives the elements of one collection from [ValueReader], in stored order. Only the layout has
/// been checked: there may be duplicates, or no element at all.
public interface ValueSink {
  /// The next element of a list.
  void listElement(Bytes element) throws IOException;

  /// A member of a set.
  void setMember(Bytes member) throws IOException;

  /// A member of a sorted set. An invalid score is NaN.
  void scoredMember(Bytes member, double score) throws IOException;

  /// A hash field that does not expire.
  void field(Bytes name, Bytes value) throws IOException;

  /// A hash field with a Unix time, which may be past or out of range.
  void expiringField(Bytes name, Bytes value, long expiresAtMs) throws IOException;

  /// Begins a stream, and returns the receiver of its contents.
  StreamSink stream() throws IOException;
}

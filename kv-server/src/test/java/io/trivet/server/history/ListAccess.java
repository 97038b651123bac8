package io.trivet.server.history;

import java.util.List;

/// One command of a [RecordedTransaction].
public sealed interface ListAccess {
  /// The list's key. Every list is empty when the history begins.
  String key();

  /// RPUSH of an element that the history appends to this key only once.
  record Append(String key, String element) implements ListAccess {}

  /// LRANGE of the whole list.
  ///
  /// @param elements the reply, which must not change afterwards; ignored unless the transaction is
  ///   acknowledged
  record Read(String key, List<String> elements) implements ListAccess {}
}

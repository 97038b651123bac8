package io.trivet.storage.value;

import java.util.List;

/// An entry of a stream.
///
/// @param words fields and values in turn, one pair at least
public record StreamEntry(StreamId id, List<Bytes> words) {

  /// The bytes of all fields and values.
  public long contentBytes() {
    long bytes = 0;
    for (Bytes word : words) {
      bytes += word.length();
    }
    return bytes;
  }
}

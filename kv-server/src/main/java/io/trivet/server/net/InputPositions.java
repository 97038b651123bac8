package io.trivet.server.net;

import java.util.ArrayDeque;

/// Translates positions in one session's input into positions among all requests of a multiplexed
/// connection, of which the session gets only some.
///
/// Threads: the connection's event loop. Bounded by the parcels in the session's input.
final class InputPositions {
  /// The input's bytes after `start` are `distance` bytes further on in the connection.
  private record Run(long start, long distance) {}

  private final ArrayDeque<Run> later = new ArrayDeque<>(0);
  private long distance;

  /// The next bytes, which follow `inputEnd` in the input, follow `connectionEnd` on the
  /// connection.
  void add(long inputEnd, long connectionEnd) {
    long next = connectionEnd - inputEnd;
    if (next != (later.isEmpty() ? distance : later.getLast().distance())) {
      later.add(new Run(inputEnd, next));
    }
  }

  /// Translates the end of a request. Earlier positions cannot be translated afterwards.
  long translate(long inputPosition) {
    while (!later.isEmpty() && later.getFirst().start() < inputPosition) {
      distance = later.remove().distance();
    }
    return inputPosition + distance;
  }
}

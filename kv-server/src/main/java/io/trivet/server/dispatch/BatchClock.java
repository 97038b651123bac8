package io.trivet.server.dispatch;

import io.trivet.storage.time.Clock;

/// The time of one event loop's requests, at one reading of a clock for each.
///
/// Threads: the event loop's.
final class BatchClock {

  private final Clock clock;
  private long nowMs;
  private long startedNs;

  /// The time of the batch is not older than this.
  private long renewedNs;

  BatchClock(Clock clock) {
    this.clock = clock;
    this.renewedNs = clock.monotonicNs();
  }

  /// The requests that follow share one time of day, for a millisecond at most: by the time of long
  /// ago a key would expire as it is set.
  void beginBatch() {
    nowMs = clock.wallMs();
  }

  /// The next request begins; returns how long the one before it has taken.
  long nextRequest() {
    long beganNs = startedNs;
    startedNs = clock.monotonicNs();
    if (startedNs - renewedNs >= Clock.NS_PER_MS) {
      renewedNs = startedNs;
      beginBatch();
    }
    return startedNs - beganNs;
  }

  /// The time of day that requests go by.
  long nowMs() {
    return nowMs;
  }

  /// When the request under way began.
  long startedNs() {
    return startedNs;
  }
}

package io.trivet.server.session;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;

/// The largest value that was noted during the last few samples and since.
///
/// Threads: any.
final class RecentPeak {
  private static final int SAMPLES = 8;

  private final AtomicLong sinceSample = new AtomicLong();

  @GuardedBy("this")
  private final long[] samples = new long[SAMPLES];

  @GuardedBy("this")
  private int next;

  /// Only reads, unless the value is a new peak.
  void note(long value) {
    if (value > sinceSample.get()) {
      sinceSample.accumulateAndGet(value, Math::max);
    }
  }

  /// Replaces the oldest sample with the peak since the last call.
  synchronized void sample() {
    samples[next] = sinceSample.getAndSet(0);
    next = (next + 1) % SAMPLES;
  }

  synchronized long largest() {
    return Arrays.stream(samples).reduce(sinceSample.get(), Math::max);
  }
}

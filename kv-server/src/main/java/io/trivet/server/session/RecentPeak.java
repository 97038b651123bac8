package io.trivet.server.session;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.Arrays;

/// The largest of the last few samples.
///
/// Threads: any.
final class RecentPeak {
  private static final int SAMPLES = 8;

  @GuardedBy("this")
  private final long[] samples = new long[SAMPLES];

  @GuardedBy("this")
  private int next;

  synchronized void sample(long value) {
    samples[next] = value;
    next = (next + 1) % SAMPLES;
  }

  /// The largest of them and of the value of now.
  synchronized long with(long now) {
    return Arrays.stream(samples).reduce(now, Math::max);
  }
}

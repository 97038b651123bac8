package io.trivet.storage.time;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/// The clock of the machine.
///
/// Threads: any.
public final class SystemClock implements Clock {
  @Override
  public long wallMs() {
    return System.currentTimeMillis();
  }

  @Override
  public long wallUs() {
    return ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now());
  }

  @Override
  public long monotonicNs() {
    return System.nanoTime();
  }

  @Override
  public long threadCpuNs() {
    return Threads.BEAN.getCurrentThreadCpuTime();
  }

  /// Loaded at the first use, not at the start of every process.
  private static final class Threads {
    private static final ThreadMXBean BEAN = ManagementFactory.getThreadMXBean();
  }
}

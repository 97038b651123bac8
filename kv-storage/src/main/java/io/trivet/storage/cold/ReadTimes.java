package io.trivet.storage.cold;

/// Tells from recent reads whether reads wait for the disk, and how many threads that takes.
///
/// A read that was off the processor may only have been preempted, and more threads would make that
/// worse. Preemption hits few reads, so the disk counts as slow only if many have waited.
///
/// Threads: any; [#add] is synchronized.
final class ReadTimes {

  /// Shorter waits are not worth waking another thread.
  private static final long LEAST_WAIT_NS = 20_000;

  /// Of the last 32 reads.
  private static final int LEAST_WAITED = 4;

  /// After a read this long, the next [#MEASURED_READS] need their processor time.
  private static final long LONG_READ_NS = 60_000;

  private static final int MEASURED_READS = 16;

  private static final double MOST_RATIO = 64;
  private static final double WEIGHT = 1.0 / 16;

  private int waited; // one bit for each of the last 32 reads
  private double meanRatio;
  private int readsToMeasure;
  private volatile boolean needsCpuTime;
  private volatile int threadsPerProcessor = 1;

  /// Records a read that took `elapsedNs`, of which it was on a processor for `cpuNs`.
  synchronized void add(long elapsedNs, long cpuNs) {
    readsToMeasure = elapsedNs >= LONG_READ_NS ? MEASURED_READS : Math.max(0, readsToMeasure - 1);
    needsCpuTime = readsToMeasure > 0;
    long waitNs = elapsedNs - cpuNs;
    boolean hasWaited = waitNs >= Math.max(LEAST_WAIT_NS, cpuNs);
    waited = (waited << 1) | (hasWaited ? 1 : 0);
    double ratio = hasWaited ? Math.min(MOST_RATIO, (double) waitNs / Math.max(1, cpuNs)) : 0;
    meanRatio += WEIGHT * (ratio - meanRatio);
    threadsPerProcessor =
        Integer.bitCount(waited) >= LEAST_WAITED ? 1 + (int) Math.ceil(meanRatio) : 1;
  }

  /// Whether the next read's processor time is worth two system calls. If not, it may be recorded
  /// as if it had not waited.
  boolean needsCpuTime() {
    return needsCpuTime;
  }

  /// How many reading threads keep one processor busy: 1 + waiting time / processor time.
  int threadsPerProcessor() {
    return threadsPerProcessor;
  }

  /// Whether reads wait for the disk.
  boolean isSlow() {
    return threadsPerProcessor > 1;
  }
}

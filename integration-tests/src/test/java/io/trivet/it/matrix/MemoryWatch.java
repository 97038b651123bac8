package io.trivet.it.matrix;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Samples the anonymous resident memory of server processes, and keeps the peak.
final class MemoryWatch implements AutoCloseable {
  private static final long PERIOD_MS = 50;
  private static final Pattern RESIDENT = Pattern.compile("RssAnon:\\s+(\\d+) kB");

  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  private final Set<Long> pids = ConcurrentHashMap.newKeySet();
  private final AtomicLong peakBytes = new AtomicLong();

  MemoryWatch() {
    timer.scheduleWithFixedDelay(
        () -> pids.forEach(this::sample), 0, PERIOD_MS, TimeUnit.MILLISECONDS);
  }

  /// Watches a process until it exits.
  void add(long pid) {
    pids.add(pid);
    sample(pid);
  }

  /// The most that one process has used.
  long peakBytes() {
    return peakBytes.get();
  }

  private void sample(long pid) {
    try {
      Matcher resident = RESIDENT.matcher(Files.readString(Path.of("/proc", "" + pid, "status")));
      if (resident.find()) {
        peakBytes.accumulateAndGet(Long.parseLong(resident.group(1)) << 10, Math::max);
      }
    } catch (IOException exited) {
      pids.remove(pid);
    }
  }

  @Override
  public void close() {
    timer.shutdownNow();
  }
}

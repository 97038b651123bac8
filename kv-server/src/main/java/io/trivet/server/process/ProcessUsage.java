package io.trivet.server.process;

import com.sun.management.OperatingSystemMXBean;
import io.trivet.storage.memory.ProcessMemory;
import io.trivet.storage.platform.KernelFiles;
import io.trivet.storage.time.Clock;
import io.trivet.storage.time.SystemClock;
import java.lang.management.ManagementFactory;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The memory and CPU time of a process. Reading them from the kernel is the costliest part of
/// INFO, so a reading is reused for 10 ms, the unit in which the kernel reports CPU time.
///
/// Threads: any.
public final class ProcessUsage {
  /// This process.
  public static final ProcessUsage OWN = new ProcessUsage(new SystemClock(), ProcessUsage::read);

  private static final long REUSE_NS = 10 * Clock.NS_PER_MS;
  private static final double NS_PER_SECOND = 1e9;
  private static final double MS_PER_SECOND = 1e3;
  private static final OperatingSystemMXBean PROCESS =
      ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);

  /// What the kernel reported at one time.
  public record Reading(long residentBytes, double systemSeconds, double userSeconds) {}

  private record Timed(Reading reading, long atNs) {}

  private final Clock clock;
  private final Supplier<Reading> kernel;
  private volatile @Nullable Timed last;

  ProcessUsage(Clock clock, Supplier<Reading> kernel) {
    this.clock = clock;
    this.kernel = kernel;
  }

  /// A reading that is less than 10 ms old.
  public Reading recent() {
    long nowNs = clock.monotonicNs();
    Timed known = last;
    if (known == null || nowNs - known.atNs >= REUSE_NS) {
      known = new Timed(kernel.get(), nowNs);
      last = known;
    }
    return known.reading;
  }

  private static Reading read() {
    double systemSeconds = KernelFiles.SYSTEM.systemCpuMs() / MS_PER_SECOND;
    double userSeconds = Math.max(0, PROCESS.getProcessCpuTime() / NS_PER_SECOND - systemSeconds);
    return new Reading(ProcessMemory.residentBytes(), systemSeconds, userSeconds);
  }
}

package io.trivet.storage.platform;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.OperatingSystemMXBean;
import com.sun.management.VMOption;
import java.lang.management.ManagementFactory;
import java.util.List;

/// The memory that this process may plan with: the machine's or the container's, or a share of it.
///
/// A user sets the share with `-XX:MaxRAM`. JDK 26 deprecates that option and removes its default,
/// and later JDKs ignore it. So the system property `trivet.maxRam`, in bytes, carries the share
/// too: the launcher sets it on those JDKs, and `kv cluster start` on all.
///
/// Threads: any.
public final class MachineMemory {
  /// Below this size the JVM's own needs leave little for data. The launcher has the same limit.
  public static final long SMALL_BYTES = 768 << 20;

  private static final String SHARE = "trivet.maxRam";
  private static final String SHARE_OPTION = "-D" + SHARE + "=";
  private static final String MAX_RAM_OPTION = "-XX:MaxRAM=";
  private static final String HEAP_OPTION = "-XX:MaxRAMPercentage=";
  private static final double JVM_HEAP_PERCENT = 25;

  private MachineMemory() {}

  /// The smallest of the physical memory, the container's limit and this process's share.
  public static long bytes() {
    return limited(limited(totalBytes(), givenOption("MaxRAM")), Long.getLong(SHARE, 0));
  }

  /// The physical memory, or the container's limit if that is less.
  public static long totalBytes() {
    return ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize();
  }

  /// The JVM options that give a process an even share of the machine; none if the user has set a
  /// share. The heap shrinks by percentage, so that the user's `-Xmx` still wins.
  ///
  /// @param jvmOptions that the process gets before these
  public static List<String> shareOptions(int processes, long totalBytes, List<String> jvmOptions) {
    double heapPercent = JVM_HEAP_PERCENT;
    for (String option : jvmOptions) {
      if (option.startsWith(MAX_RAM_OPTION) || option.startsWith(SHARE_OPTION)) {
        return List.of();
      }
      if (option.startsWith(HEAP_OPTION)) {
        heapPercent = Double.parseDouble(option.substring(HEAP_OPTION.length()));
      }
    }
    String share = SHARE_OPTION + totalBytes / processes;
    String heap = HEAP_OPTION + heapPercent / processes;
    return totalBytes / processes < SMALL_BYTES
        ? List.of(share, heap, "-XX:-ShrinkHeapInSteps") // as in the launcher (ADR 0189)
        : List.of(share, heap);
  }

  /// @param limitBytes 0 or less for none
  static long limited(long bytes, long limitBytes) {
    return limitBytes > 0 ? Math.min(bytes, limitBytes) : bytes;
  }

  /// The value of a numeric JVM option; 0 if it has its default or this JVM lacks it.
  public static long givenOption(String name) {
    try {
      VMOption option =
          ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class).getVMOption(name);
      return option.getOrigin() == VMOption.Origin.DEFAULT ? 0 : Long.parseLong(option.getValue());
    } catch (IllegalArgumentException _) {
      return 0;
    }
  }
}

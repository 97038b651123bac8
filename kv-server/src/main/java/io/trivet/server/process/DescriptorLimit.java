package io.trivet.server.process;

import com.sun.management.UnixOperatingSystemMXBean;
import io.trivet.server.net.Listener;
import java.io.IOException;
import java.lang.management.ManagementFactory;

/// How many files and sockets the operating system lets this process have, and who gets them: a
/// client too many is refused, but a log or a store without a file would end the process.
///
/// @param files in all
/// @param storeFiles that the store may have open at one time
/// @param clients that may be connected at one time
public record DescriptorLimit(long files, int storeFiles, long clients) {

  /// The Java runtime, its libraries, event loops, listeners and the log.
  private static final int OWN = 112;

  /// Connections to the HTTP port.
  private static final int HTTP = 64;

  private static final int RESERVED = OWN + HTTP + Listener.MOST_REFUSED;
  private static final int FEWEST_STORE_FILES = 32;
  private static final int USUAL_STORE_FILES = 512;

  /// A file has about 32 MiB, and a store with more files than it may keep open reads slowly.
  private static final int MOST_STORE_FILES = 16_384;

  /// Of the descriptors beyond so many, the store gets an eighth.
  private static final int HIGH_LIMIT = 1 << 16;

  /// The logs and the port of a cluster's member, and the connections within its group.
  private static final int OF_MEMBER = 24;

  /// The fewest files with which a client can be served.
  static final int LEAST = RESERVED + FEWEST_STORE_FILES + 1;

  /// Makes sure that this process can serve somebody.
  ///
  /// @throws IOException if it cannot; the message says how many files are needed
  public static void requireEnough() throws IOException {
    var _ = ofProcess();
  }

  /// What this process has.
  ///
  /// @throws IOException as [#requireEnough] does
  public static DescriptorLimit ofProcess() throws IOException {
    return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean machine
        ? of(machine.getMaxFileDescriptorCount())
        : of(Integer.MAX_VALUE);
  }

  /// What becomes of so many files: up to a quarter of those that are free for the store, the rest
  /// for clients.
  static DescriptorLimit of(long files) throws IOException {
    if (files < LEAST) {
      throw new IOException(
          "ulimit -n of %d is not enough to serve clients: increase it to at least %d"
              .formatted(files, LEAST));
    }
    long free = files - RESERVED;
    int usual = Math.clamp(free / 4, FEWEST_STORE_FILES, USUAL_STORE_FILES);
    int storeFiles = Math.clamp(usual + (free - HIGH_LIMIT) / 8, usual, MOST_STORE_FILES);
    return new DescriptorLimit(files, storeFiles, free - storeFiles);
  }

  /// The files that each of so many stores may have open.
  public int filesOfEachStore(int copies) {
    return Math.max(FEWEST_STORE_FILES, storeFiles / copies);
  }

  /// What is left for the clients of all ports of a cluster node, and their forwarding connections.
  ///
  /// @param members on the node, at least one
  /// @param copies those of them that have a store, at least one
  public long filesOfConnections(int members, int copies) {
    long stores = (long) copies * filesOfEachStore(copies);
    long left = files - OWN - HTTP - stores - (long) members * (OF_MEMBER + Listener.MOST_REFUSED);
    return Math.max(0, left);
  }
}

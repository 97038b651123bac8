package io.trivet.raft.peer;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/// Loopback ports that no other test on this machine gets until the lease is closed.
///
/// A lock on byte N of one file stands for port N, so the kernel ends the leases of a killed JVM.
/// All ports are below the ephemeral range, so a restarted server finds its ports still free.
///
/// Threads: any.
public final class PortLease implements AutoCloseable {
  /// The number of client ports in a [#block].
  public static final int BLOCK_PORTS = 500;

  /// The distance from a client port to its default metrics port.
  public static final int METRICS_OFFSET = 3_000;

  /// The distance from a client port to its default peer port.
  public static final int PEER_OFFSET = 10_000;

  private static final int BLOCKS_FROM = 10_500;
  private static final int BLOCKS_TO = 17_000;

  /// Above the peer ports of all blocks, so that small leases do not fragment those.
  private static final int ROWS_FROM = BLOCKS_TO + PEER_OFFSET;

  private static final int ROWS_TO = 32_768 - METRICS_OFFSET;

  /// Never closed: closing any descriptor of a file releases all of a process's locks on it.
  private static final FileChannel FILE = open(Path.of("/tmp/trivet-test-ports.lock"));

  private static int nextRow = ROWS_FROM;

  private final int first;
  private final List<FileLock> locks = new ArrayList<>();

  private PortLease(int first) {
    this.first = first;
  }

  /// Leases the ports of a cluster: [#BLOCK_PORTS] for nodes and shards, and their default metrics
  /// and peer ports.
  public static PortLease block() {
    int blocks = (BLOCKS_TO - BLOCKS_FROM) / BLOCK_PORTS;
    int start = ThreadLocalRandom.current().nextInt(blocks);
    return firstFree(
        IntStream.range(start, start + blocks).map(i -> BLOCKS_FROM + i % blocks * BLOCK_PORTS),
        BLOCK_PORTS,
        List.of(0, METRICS_OFFSET, PEER_OFFSET));
  }

  /// Leases a few consecutive ports and their default metrics ports.
  static synchronized PortLease row(int count) {
    int starts = ROWS_TO - count - ROWS_FROM;
    int start = nextRow - ROWS_FROM;
    PortLease lease =
        firstFree(
            IntStream.range(start, start + starts).map(i -> ROWS_FROM + i % starts),
            count,
            List.of(0, METRICS_OFFSET));
    nextRow = lease.first + count;
    return lease;
  }

  private static PortLease firstFree(IntStream candidates, int count, List<Integer> offsets) {
    for (int first : candidates.toArray()) {
      PortLease lease = new PortLease(first);
      if (offsets.stream().allMatch(offset -> lease.tryLock(first + offset, count))
          && offsets.stream().allMatch(offset -> areFree(first + offset, count))) {
        return lease;
      }
      lease.close();
    }
    throw new IllegalStateException(
        "no " + count + " consecutive ports are free; close leases or run fewer suites at once");
  }

  private synchronized boolean tryLock(int port, int count) {
    try {
      FileLock lock = FILE.tryLock(port, count, false);
      return lock != null && locks.add(lock);
    } catch (OverlappingFileLockException heldByThisProcess) {
      return false;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Other programs take no lease.
  private static boolean areFree(int first, int count) {
    for (int port = first; port < first + count; port++) {
      try (ServerSocket socket = new ServerSocket()) {
        socket.setReuseAddress(true);
        socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
      } catch (IOException inUse) {
        return false;
      }
    }
    return true;
  }

  /// The lowest port.
  public int first() {
    return first;
  }

  @Override
  public synchronized void close() {
    try {
      while (!locks.isEmpty()) {
        locks.removeLast().release();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static FileChannel open(Path file) {
    try {
      try {
        Files.createFile(file);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-rw-rw-"));
      } catch (FileAlreadyExistsException _) {
        // All users share it, because some suites run as root.
      }
      return FileChannel.open(file, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

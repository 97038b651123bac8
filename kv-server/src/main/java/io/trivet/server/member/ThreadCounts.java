package io.trivet.server.member;

import io.trivet.server.process.Machine;
import io.trivet.storage.cold.ReaderThreads;

/// How many threads a copy gets for its background work, from the size of the machine (ADR 0082).
///
/// @param copies on the node, at least one
record ThreadCounts(int processors, long heapBytes, int copies) {

  /// A reader may hold a MiB of rows, several times that once decoded, before it is accounted for.
  private static final long HEAP_BYTES_PER_READER = 8 << 20;

  /// For so many copies on this machine.
  static ThreadCounts ofMachine(int copies) {
    return new ThreadCounts(
        Runtime.getRuntime().availableProcessors(), Machine.heapBytes(), copies);
  }

  /// Reads from a cache may take half of the processors. Reads that wait for the disk need a deep
  /// queue whatever the number of processors is.
  ReaderThreads coldReaders() {
    int usual = Math.clamp(processors / 2 / copies, 2, 32);
    long ofNode = Math.min(Math.max(64, 8L * processors), heapBytes / HEAP_BYTES_PER_READER);
    return new ReaderThreads(usual, Math.max(usual, Math.clamp(ofNode / copies, 8, 256)));
  }

  /// RocksDB's threads for flushes and compactions, which all copies share. A quarter of them
  /// flush, and a checkpoint waits for its flush: so four for each copy, if there are as many
  /// processors.
  int rocksJobs() {
    return Math.clamp(Math.max(processors / 2, Math.min(4 * copies, processors)), 2, 32);
  }

  /// Threads that share a backlog of a standby's applier, or of eviction and expiry (ADR 0084).
  int stageThreads() {
    return Math.clamp(processors / 4 / copies, 1, 8);
  }

  /// Threads for keyspace-wide commands and long scripts.
  int workers() {
    return Math.clamp(processors / 4 / copies, 2, 8);
  }
}

package io.trivet.server.member;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.trivet.server.config.ClusterOptions;
import io.trivet.server.config.Config;
import io.trivet.server.config.DurabilityOptions;
import io.trivet.server.config.Option;
import io.trivet.server.crossshard.protocol.RequestMemory;
import io.trivet.server.net.DescriptorPool;
import io.trivet.server.process.DescriptorLimit;
import io.trivet.server.process.Machine;
import io.trivet.storage.memory.MemoryBudget;
import io.trivet.storage.memory.ProcessMemory;
import io.trivet.storage.memory.RequestBudget;
import io.trivet.storage.platform.MachineMemory;
import io.trivet.storage.store.BlockCache;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// How the copies on one node divide its memory, file descriptors and volume, each as much as the
/// next (ADR 0017).
///
/// [#divide] comes before another copy opens. It lowers the limit for keys and values, and shrinks
/// the write buffers, open files and retained WAL of the running copies. A command cache cannot be
/// resized, nor can the block cache while it is in use: they are accounted at their real sizes.
///
/// Threads: any.
public final class Shares {
  private static final long LEAST_BYTES = 4 << 20;
  private static final long SINGLE_NODE_RING_BYTES = 8 << 20;

  private static final int CACHE_SHARE = 16;

  /// A cluster node's classes, code and threads take about 140 MB. On a machine below this size,
  /// they and a full heap leave room for only half of the usual caches.
  private static final long SMALL_MACHINE_BYTES = MachineMemory.SMALL_BYTES;

  private final Config config;
  private final DescriptorLimit descriptors;
  private final MemoryBudget memory;
  private final long machineBytes;

  /// The part of the machine that the command caches get by default, and so does the block cache.
  private final int cacheShare;

  private final AllCheckpoints checkpoints = new AllCheckpoints();
  private final DescriptorPool connections = new DescriptorPool();
  private final BlockCache cache = new BlockCache(LEAST_BYTES);
  private final RequestMemory requests = new RequestMemory(RequestBudget.NODE_BYTES);
  private volatile Share share;

  /// The share with which each running copy was opened.
  @GuardedBy("this")
  private final Map<Copy, Share> running = new HashMap<>();

  /// What one copy gets.
  ///
  /// @param copies among which the node is divided, at least one
  /// @param logRingBytes of its command cache, a power of two
  /// @param cache of the blocks of all stores
  /// @param cacheBytes the size of that
  /// @param writeBufferBytes of its store
  /// @param openFiles that its store may have open at one time
  record Share(
      int copies,
      long logRingBytes,
      BlockCache cache,
      long cacheBytes,
      long writeBufferBytes,
      int openFiles) {}

  /// A running copy.
  @FunctionalInterface
  interface Copy {
    /// Keeps to another share from now on.
    void resize(Share share);
  }

  /// Gives the whole machine to one copy.
  ///
  /// @throws IOException if the process has too few file descriptors
  public Shares(Config config) throws IOException {
    this(config, Machine.memoryBytes());
  }

  Shares(Config config, long machineBytes) throws IOException {
    boolean isTight =
        config.get(ClusterOptions.CLUSTER_ENABLED) && machineBytes < SMALL_MACHINE_BYTES;
    this.machineBytes = machineBytes;
    this.cacheShare = isTight ? 2 * CACHE_SHARE : CACHE_SHARE;
    this.config = config;
    this.descriptors = DescriptorLimit.ofProcess();
    this.memory = MemoryBudget.of(machineBytes, Machine.heapBytes(), 0, ProcessMemory.OWN);
    this.share = oneOf(1, null);
    reserve();
  }

  /// What a copy that opens now gets.
  Share share() {
    return share;
  }

  /// The memory for the requests of all members.
  public RequestMemory requests() {
    return requests;
  }

  /// The memory for keys and values: what one copy does not need, another may take.
  MemoryBudget memory() {
    return memory;
  }

  /// The file descriptors of the clients of all members.
  public DescriptorPool connections() {
    return connections;
  }

  /// Those of all copies that are open.
  AllCheckpoints checkpoints() {
    return checkpoints;
  }

  /// Divides the machine among so many copies, running or about to open. Waits for the disk.
  public synchronized void divide(int copies) {
    if (Math.max(1, copies) != share.copies()) {
      share = oneOf(Math.max(1, copies), running.isEmpty() ? null : share);
      reserve();
      running.keySet().forEach(copy -> copy.resize(share));
    }
  }

  /// A copy runs, and follows each new division until [#remove].
  ///
  /// @param opened the share that it was opened with
  synchronized void add(Copy copy, Share opened) {
    running.put(copy, opened);
    reserve();
    if (opened.copies() != share.copies()) {
      copy.resize(share);
    }
  }

  /// A copy is about to close; it is not resized after the return.
  synchronized void remove(Copy copy) {
    running.remove(copy);
    reserve();
  }

  /// The memory that is set aside for caches and write buffers.
  synchronized long reservedBytes() {
    int toOpen = Math.max(0, share.copies() - running.size());
    return running.values().stream().mapToLong(Share::logRingBytes).sum()
        + toOpen * share.logRingBytes()
        + share.cacheBytes()
        + (toOpen + running.size()) * share.writeBufferBytes();
  }

  /// How many copies leave half of the machine for keys and values, each with the least that it
  /// needs for its caches and write buffers.
  public int maxCopies() {
    long eachBytes =
        Stream.of(
                DurabilityOptions.LOG_RING_SIZE,
                DurabilityOptions.ROCKSDB_BLOCK_CACHE_SIZE,
                DurabilityOptions.ROCKSDB_WRITE_BUFFER_SIZE)
            .mapToLong(option -> part(option, 1, Integer.MAX_VALUE))
            .sum();
    return Math.clamp(machineBytes / 2 / eachBytes, 1, Short.MAX_VALUE);
  }

  private void reserve() {
    long savedBytes = 2 * (machineBytes / CACHE_SHARE - machineBytes / cacheShare);
    memory.reserve(reservedBytes() + savedBytes); // they are for the JVM, not for keys
  }

  /// @param before of the running copies; null if none runs. One that recovers uses the cache too
  private Share oneOf(int copies, @Nullable Share before) {
    long cacheBytes =
        before == null ? cache.resizeIfUnused(cacheBytes(copies)) : before.cacheBytes();
    return new Share(
        copies,
        logRingBytes(copies),
        cache,
        cacheBytes,
        part(DurabilityOptions.ROCKSDB_WRITE_BUFFER_SIZE, 32, copies),
        descriptors.filesOfEachStore(copies));
  }

  /// A single node feeds no standby, so by default its command cache only buffers WAL writes.
  private long logRingBytes(int copies) {
    Option<Long> option = DurabilityOptions.LOG_RING_SIZE;
    long bytes = Long.highestOneBit(part(option, cacheShare, copies));
    boolean isDefault = config.get(option).equals(option.defaultValue());
    return isDefault && !Settings.isMember(config)
        ? Math.min(bytes, SINGLE_NODE_RING_BYTES)
        : bytes;
  }

  /// On a large machine the default grows: it holds the filters and indexes of all data on disk.
  private long cacheBytes(int copies) {
    Option<Long> option = DurabilityOptions.ROCKSDB_BLOCK_CACHE_SIZE;
    long bytes = copies * part(option, cacheShare, copies);
    boolean isDefault = config.get(option).equals(option.defaultValue());
    return isDefault ? Math.max(bytes, machineBytes / 64) : bytes;
  }

  /// What is configured for each copy; if nothing is, an equal part of the default, and of no more
  /// than this part of the machine.
  private long part(Option<Long> option, int ofMachine, int copies) {
    long bytes = config.get(option);
    return bytes == option.defaultValue()
        ? Math.max(LEAST_BYTES, Math.min(machineBytes / ofMachine, bytes) / copies)
        : bytes;
  }
}

package io.trivet.storage.memory;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.ToLongFunction;

/// How the memory of a machine is divided, and what of it is for keys and values. The members of a
/// node have their shares of that: [MemoryShare].
///
/// ```
///  heap      what it takes, 2/5 of the machine at most (the launcher's MaxRAMPercentage)
///              32 MiB   classes, sessions, what commands leave behind
///              1/2      of the rest: large collections; above it they leave memory
///              1/2      of the rest: commands and checkpoints under way, room for the collector
///  others    log ring, RocksDB's cache and one write buffer: as configured
///              64 MiB   code, threads, what the allocators hold
///              more     if the process takes more
///  free      1/6 of the machine: buffers of clients, and what grows faster than others can go
///  rest      strings, small collections, keys
/// ```
///
/// A ninth of the rest is kept back, because eviction begins at the limit and writers wait an
/// eighth above it.
///
/// Nobody can plan what allocators, compilers and RocksDB really take. So [#look] holds the private
/// memory of the process against the machine: when less than 1/8 is free, freed memory is given
/// back to the system, and what the others take even so is taken from the rest.
///
/// Threads: any.
public final class MemoryBudget {

  private static final long MIB = 1 << 20;
  private static final long HEAP_BASE_BYTES = 32 * MIB;
  private static final long PROCESS_BYTES = 64 * MIB;

  /// The least that data gets, on machines that are too small for the rest.
  private static final long LEAST_BYTES = 8 * MIB;

  /// By so many times what stays in it the heap grows, until it has its greatest size. It does so
  /// in leaps, faster than keys could leave memory.
  private static final int HEAP_GROWTH = 3;

  private static final int FREE_SHARE = 6;
  private static final int LEAST_FREE_SHARE = 8;
  private static final int LEAST_DATA_SHARE = 16;

  /// Giving memory back takes time, in which nobody allocates: it must be worth it.
  private static final int WORTH_SHARE = 32;

  /// With less than this part of the machine free, a smaller growth is worth it.
  private static final int NEARLY_FULL_SHARE = 16;

  private static final int NEARLY_FULL_WORTH_SHARE = 256;

  /// Looks that one answer of the system serves while nothing changes and half of the machine is
  /// free. Asking it is most of what the storage does at rest.
  private static final int LOOKS_AT_REST = 16;

  /// The part of the machine that each arena may keep once the process has filled two thirds of it.
  /// Until then arenas keep more, which saves page faults.
  private static final int ARENA_SLACK_SHARE = 1024;

  /// Event loops take it, so it cannot be the lock that [#look] holds while it trims.
  final Object enlargementLock = new Object();

  private final long machineBytes;
  private final long collectionBytes;
  private final ProcessMemory process;
  private final List<MemoryShare> shares = new CopyOnWriteArrayList<>();
  private volatile long plannedBytes;
  private volatile long heapBytes;
  private volatile long otherBytes;
  private volatile boolean isTight;
  private long knownBytes;
  private long leastSinceTrimBytes;
  private int looksToSpare;
  private boolean areArenasLimited;

  private MemoryBudget(
      long machineBytes, long collectionBytes, long plannedBytes, ProcessMemory process) {
    this.machineBytes = machineBytes;
    this.collectionBytes = collectionBytes;
    this.plannedBytes = plannedBytes;
    this.process = process;
    this.otherBytes = plannedBytes;
  }

  /// For a node that nobody else limits.
  public static MemoryBudget unlimited() {
    return new MemoryBudget(Long.MAX_VALUE, Long.MAX_VALUE, 0, ProcessMemory.OWN);
  }

  /// The division of a machine.
  ///
  /// @param machineBytes its memory, or what a container may take of it
  /// @param heapBytes the most that the heap may take
  /// @param reservedBytes of log ring and RocksDB
  public static MemoryBudget of(
      long machineBytes, long heapBytes, long reservedBytes, ProcessMemory process) {
    return new MemoryBudget(
        machineBytes,
        Math.max(LEAST_BYTES, (heapBytes - HEAP_BASE_BYTES) / 2),
        PROCESS_BYTES + reservedBytes,
        process);
  }

  /// Sets aside another amount for log rings and RocksDB; keys and values give way at once.
  public synchronized void reserve(long reservedBytes) {
    long planned = PROCESS_BYTES + reservedBytes;
    otherBytes = otherBytes + planned - plannedBytes;
    plannedBytes = planned;
  }

  /// The part of one more member.
  public MemoryShare share() {
    MemoryShare share = new MemoryShare(this);
    shares.add(share);
    return share;
  }

  void remove(MemoryShare share) {
    shares.remove(share);
  }

  /// How many members there are; at least one.
  public int shares() {
    return Math.max(1, shares.size());
  }

  /// What a number of all members comes to.
  long sum(ToLongFunction<MemoryShare> number) {
    long sum = 0;
    for (MemoryShare share : shares) {
      sum += number.applyAsLong(share);
    }
    return sum;
  }

  /// What large collections may take of the heap.
  long collectionBytes() {
    return collectionBytes;
  }

  /// What the large collections of all members left of that at their last looks.
  public long freeCollectionBytes() {
    return Math.max(0, collectionBytes - sum(MemoryShare::presentCollectionBytes));
  }

  /// What all keys and values may take while so much of it is large collections.
  ///
  /// @param maxBytes what the operator allows; 0: no limit
  /// @return above 0
  long limitBytes(long maxBytes, long presentCollectionBytes) {
    long machine = isUnlimited() ? machineBytes : machineLimitBytes(presentCollectionBytes);
    return maxBytes > 0 ? Math.min(maxBytes, machine) : machine;
  }

  private long machineLimitBytes(long presentCollectionBytes) {
    long expected = Math.min(presentCollectionBytes * HEAP_GROWTH, collectionBytes * 2);
    long heap = Math.max(heapBytes, HEAP_BASE_BYTES + expected);
    long rest = machineBytes - machineBytes / FREE_SHARE - heap - otherBytes;
    return presentCollectionBytes + Math.max(leastBytes(), rest / 9 * 8);
  }

  /// A full heap can leave nothing of the rest. Requests would then fail, so data may use some of
  /// the free part, into which that heap can no longer grow.
  private long leastBytes() {
    return Math.max(LEAST_BYTES, machineBytes / LEAST_DATA_SHARE);
  }

  /// Looks at what the process really takes.
  ///
  /// @param nativeBytes of keys and values outside of the heap
  synchronized void look(long nativeBytes) {
    if (isUnlimited()) {
      return;
    }
    heapBytes = process.heapBytes();
    if (heapBytes + nativeBytes == knownBytes && --looksToSpare > 0) {
      return;
    }
    knownBytes = heapBytes + nativeBytes;
    long present = process.privateBytes();
    looksToSpare = present < machineBytes / 2 ? LOOKS_AT_REST : 1;
    if (!areArenasLimited && present > machineBytes / 3 * 2) {
      areArenasLimited = true;
      process.limitArenaSlack(machineBytes / ARENA_SLACK_SHARE);
    }
    long unknown = present - knownBytes;
    isTight = present > machineBytes - machineBytes / FREE_SHARE;
    leastSinceTrimBytes = Math.min(leastSinceTrimBytes, present);
    if (present <= machineBytes - machineBytes / LEAST_FREE_SHARE) {
      otherBytes = Math.max(plannedBytes, Math.min(unknown, otherBytes));
    } else if (Math.max(unknown - otherBytes, process.freedBytes()) > machineBytes / WORTH_SHARE
        || isNearlyFullAndGrowing(present)) {
      process.trim();
      leastSinceTrimBytes = process.privateBytes();
      unknown -= present - leastSinceTrimBytes;
      otherBytes = Math.max(plannedBytes, unknown);
    }
  }

  /// Memory that was in use at the last trim may be free by now, which nothing but a trim shows.
  private boolean isNearlyFullAndGrowing(long presentBytes) {
    return presentBytes > machineBytes - machineBytes / NEARLY_FULL_SHARE
        && presentBytes - leastSinceTrimBytes > machineBytes / NEARLY_FULL_WORTH_SHARE;
  }

  /// Whether less of the machine was free at the last look than is planned.
  boolean isTight() {
    return isTight;
  }

  private boolean isUnlimited() {
    return machineBytes == Long.MAX_VALUE;
  }
}

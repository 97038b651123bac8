package io.trivet.storage.tier;

import io.trivet.storage.pack.Pack;
import io.trivet.storage.pack.PackId;
import io.trivet.storage.pack.PackInfo;
import io.trivet.storage.pack.Stub;
import io.trivet.storage.pack.TieredRows;
import io.trivet.storage.store.StoreBatch;
import io.trivet.storage.store.StoreCursor;
import io.trivet.storage.store.StoreException;
import io.trivet.storage.store.StoreKey;
import io.trivet.storage.store.TierException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/// Counts the live bytes of a copy's packs, releases the unused ones, and brings values back to the
/// disk. Range deletions name no rows, so it has to scan.
///
/// Threads: the copy's tiering thread, which alone adds packs; [#garbageBytes] any.
final class PackCensus {
  private static final int ROWS_PER_PAUSE = 4096;

  private final TieredCopy copy;
  private final TieredRows rows;
  private final Transfers transfers;
  private final RowWalk recallWalk;
  private Set<PackId> sparse = Set.of();
  private volatile long garbageBytes;

  PackCensus(TieredCopy copy, Transfers transfers) {
    this.copy = copy;
    this.rows = copy.rows();
    this.transfers = transfers;
    this.recallWalk = new RowWalk(rows.local());
  }

  /// Returns whether it has released a pack. Any read error cancels it.
  boolean run() throws IOException {
    Map<PackId, Long> live = new HashMap<>();
    try (StoreCursor cursor = snapshot()) {
      for (long count = 0; cursor.next(); count++) {
        count(cursor.key(), cursor.value(), live);
        if (count % ROWS_PER_PAUSE == 0) {
          transfers.loop().pause(1);
        }
      }
    }
    List<PackInfo> unused =
        rows.catalog().packs().values().stream()
            .filter(pack -> !live.containsKey(pack.id()))
            .toList();
    if (!unused.isEmpty()) {
      copy.betweenSteps(() -> rows.remove(unused));
    }
    Collection<PackInfo> left = rows.catalog().packs().values();
    garbageBytes =
        left.stream()
            .mapToLong(pack ->
                Math.max(0, pack.bytes() - Integer.BYTES - live.getOrDefault(pack.id(), 0L)))
            .sum();
    sparse =
        left.stream()
            .filter(pack -> 2 * live.getOrDefault(pack.id(), 0L) < pack.bytes())
            .map(PackInfo::id)
            .collect(Collectors.toSet());
    return !unused.isEmpty();
  }

  /// If this thread stops waiting, the checkpointer's closes the cursor.
  private StoreCursor snapshot() throws IOException {
    CompletableFuture<StoreCursor> opened =
        copy.checkpoints()
            .between(() ->
                rows.local()
                    .cursor(new byte[] {StoreKey.ENTRY}, new byte[] {StoreKey.SPILLED + 1}));
    try {
      return TierLoop.await(opened);
    } catch (InterruptedIOException e) {
      var _ = opened.thenAccept(StoreCursor::close);
      throw e;
    }
  }

  /// A renamed collection's stubs may be only in a spilled batch.
  private void count(byte[] key, byte[] row, Map<PackId, Long> live) {
    Stub stub = rows.catalog().stubIn(row);
    if (key[0] == StoreKey.SPILLED && key.length > 1) {
      StoreBatch.of(row).forEachPut((target, value) -> count(target, value, live));
    } else if (stub != null) {
      live.merge(stub.pack(), (long) Pack.rowBytes(key.length, stub.length()), Long::sum);
    }
  }

  /// As of the last run.
  long garbageBytes() {
    return garbageBytes;
  }

  /// Whether the last run found packs that are less than half live, and [#recall] has not emptied
  /// them.
  boolean hasSparsePacks() {
    return !sparse.isEmpty();
  }

  /// Brings up to so many bytes back, from the sparse packs or from all. Returns whether more may
  /// be left.
  boolean recall(long maxBytes, boolean isLeaving) throws IOException {
    BooleanSupplier hasSeenAll = recallWalk.fullCircle();
    Set<PackId> corrupt = new HashSet<>();
    long[] bytes = {0};
    long startNs = transfers.tier().clock().monotonicNs();
    while (bytes[0] < maxBytes && !hasSeenAll.getAsBoolean()) {
      transfers.requireRunning();
      recallWalk.step((key, row) -> {
        Stub stub = rows.catalog().stubIn(row);
        if (stub == null || !(isLeaving || sparse.contains(stub.pack()))) {
          return true;
        }
        if (bytes[0] >= maxBytes) {
          return false;
        }
        bytes[0] += restore(key, row, stub, corrupt);
        transfers.pace(bytes[0], startNs);
        return true;
      });
    }
    if (bytes[0] > 0) {
      copy.betweenSteps(rows.local()::flush);
    }
    sparse = bytes[0] < maxBytes ? Set.of() : sparse;
    return bytes[0] >= maxBytes;
  }

  private long restore(byte[] key, byte[] row, Stub stub, Set<PackId> corrupt)
      throws StoreException {
    if (corrupt.contains(stub.pack()) && !stub.isCachedIn(row)) {
      return 0;
    }
    try {
      rows.replace(
          List.of(
              TieredRows.Replacement.of(
                  key,
                  row,
                  stub.isCachedIn(row)
                      ? Arrays.copyOf(row, stub.length())
                      : rows.reader().read(stub))));
      return stub.length();
    } catch (TierException e) {
      if (!e.isCorrupt()) {
        throw e;
      }
      corrupt.add(stub.pack());
      return 0;
    }
  }
}

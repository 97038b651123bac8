package io.trivet.storage.tier;

import io.trivet.storage.gc.Holdings;
import io.trivet.storage.gc.PackSet;
import io.trivet.storage.gc.ReferenceList;
import io.trivet.storage.pack.Pack;
import io.trivet.storage.pack.PackId;
import io.trivet.storage.store.StoreException;
import io.trivet.storage.time.Clock;
import java.io.IOException;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Points a copy's rows to the packs that the shard's other copies have uploaded, so that the store
/// has each value once.
///
/// Threads: the copy's tiering thread.
final class PackSharing {
  private static final long CHECKPOINT_WAIT_MS = 5_000;
  private static final long POLL_NS = 1_000 * Clock.NS_PER_MS;

  private final Tier tier;
  private final TieredCopy copy;
  private final RowChoice choice;
  private final References references;
  private final StubWriter stubs;
  private final Transfers transfers;

  /// The downloaded numbers of each series. Parallel uploads appear in any order.
  private final Map<Long, BitSet> downloaded = new HashMap<>();

  private long polledNs;

  PackSharing(
      TieredCopy copy,
      RowChoice choice,
      References references,
      StubWriter stubs,
      Transfers transfers) {
    this.tier = transfers.tier();
    this.copy = copy;
    this.choice = choice;
    this.references = references;
    this.stubs = stubs;
    this.transfers = transfers;
    this.polledNs = tier.clock().monotonicNs() - POLL_NS;
  }

  /// Uses new packs of up to so many bytes; returns whether there were any.
  boolean adopt(long maxBytes) throws IOException {
    Map<PackId, ReferenceList> offered = findPacks(Math.ceilDiv(maxBytes, Pack.USUAL_BYTES));
    if (!offered.isEmpty()) {
      awaitCheckpoint();
    }
    try (PackPipeline downloads = new PackPipeline(transfers, this::link)) {
      for (Map.Entry<PackId, ReferenceList> each : offered.entrySet()) {
        references.borrow(each.getKey(), each.getValue());
        downloads.download(each.getKey());
      }
      downloads.drain();
    }
    return !offered.isEmpty();
  }

  /// Whether another copy has uploaded packs to [#adopt]. False within a second of the last query.
  boolean pollNewPacks() throws IOException {
    return tier.clock().monotonicNs() - polledNs >= POLL_NS && !findPacks(1).isEmpty();
  }

  private void link(PackId pack, PackPipeline.@Nullable Content content) throws StoreException {
    if (content != null) {
      stubs.link(content, choice::ownKey, key -> choice.use(key) == RowChoice.Use.HOT);
    }
    downloadedOf(pack.series()).set(pack.number());
  }

  /// Searches the series in which the other copies upload, and the rest of their previous ones.
  private Map<PackId, ReferenceList> findPacks(long maxCount) throws IOException {
    List<ReferenceList> siblings =
        ReferenceList.current(tier.lists().all()).stream().filter(references::isOfSibling).toList();
    Set<Long> open =
        siblings.stream().map(list -> list.holdings().series()).collect(Collectors.toSet());
    open.forEach(this::downloadedOf);
    Map<PackId, ReferenceList> found = new LinkedHashMap<>();
    for (long series : List.copyOf(downloaded.keySet())) {
      Map<PackId, ReferenceList> offered = findInSeries(series, siblings);
      if (offered.isEmpty() && !open.contains(series)) {
        downloaded.remove(series);
      }
      offered.entrySet().stream()
          .limit(maxCount - found.size())
          .forEach(each -> found.put(each.getKey(), each.getValue()));
    }
    polledNs = tier.clock().monotonicNs();
    return found;
  }

  /// The new packs, each with a list that keeps it.
  private Map<PackId, ReferenceList> findInSeries(long series, List<ReferenceList> siblings)
      throws IOException {
    List<String> names = tier.client().list(PackId.FOLDER, HexFormat.of().toHexDigits(series));
    Map<PackId, ReferenceList> found = new LinkedHashMap<>();
    for (ReferenceList sibling : siblings) {
      Holdings holdings = sibling.holdings();
      PackSet held = holdings.series() == series ? holdings.all() : holdings.packs();
      for (String name : names) {
        PackId pack = PackId.parse(name);
        if (pack != null && held.contains(pack) && isNew(pack)) {
          found.putIfAbsent(pack, sibling);
        }
      }
    }
    return found;
  }

  private BitSet downloadedOf(long series) {
    return downloaded.computeIfAbsent(series, _ -> new BitSet());
  }

  private boolean isNew(PackId pack) {
    return pack.isShareable()
        && !downloadedOf(pack.series()).get(pack.number())
        && !copy.rows().catalog().packs().containsKey(pack);
  }

  /// The packs may have rows that this copy has only in memory.
  private void awaitCheckpoint() throws IOException {
    CompletableFuture<Boolean> done = copy.checkpointer().request().thenApply(_ -> true);
    copy.checkpoints().wake();
    TierLoop.await(done.completeOnTimeout(false, CHECKPOINT_WAIT_MS, TimeUnit.MILLISECONDS));
  }
}

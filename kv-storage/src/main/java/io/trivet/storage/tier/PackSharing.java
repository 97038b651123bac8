package io.trivet.storage.tier;

import io.trivet.storage.gc.PackSet;
import io.trivet.storage.gc.ReferenceList;
import io.trivet.storage.pack.Pack;
import io.trivet.storage.pack.PackId;
import java.io.IOException;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Points a copy's rows to the packs that the shard's other copies have uploaded, so that the store
/// has each value once.
///
/// Threads: the copy's tiering thread.
final class PackSharing {
  private static final long CHECKPOINT_WAIT_MS = 5_000;

  private final Tier tier;
  private final TieredCopy copy;
  private final RowChoice choice;
  private final References references;
  private final StubWriter stubs;
  private final Transfers transfers;

  /// The first number of each series that is still to be looked at.
  private final Map<Long, Integer> nextNumbers = new HashMap<>();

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
  }

  /// Uses new packs of up to so many bytes; returns whether there were any.
  boolean adopt(long maxBytes) throws IOException {
    Map<PackId, ReferenceList> offered = findPacks(Math.ceilDiv(maxBytes, Pack.USUAL_BYTES));
    if (!offered.isEmpty()) {
      awaitCheckpoint();
    }
    for (Map.Entry<PackId, ReferenceList> each : offered.entrySet()) {
      PackId pack = each.getKey();
      references.borrow(pack, each.getValue());
      byte[] content = transfers.download(pack);
      if (content != null) {
        stubs.link(pack, content, choice::ownKey, key -> choice.use(key) == RowChoice.Use.HOT);
      }
      nextNumbers.put(pack.series(), pack.number() + 1);
    }
    return !offered.isEmpty();
  }

  private Map<PackId, ReferenceList> findPacks(long maxCount) throws IOException {
    Map<Long, ReferenceList> sources = new TreeMap<>();
    ReferenceList.current(tier.lists().all()).stream()
        .filter(references::isOfSibling)
        .forEach(list -> sources.put(list.holdings().series(), list));
    nextNumbers.keySet().retainAll(sources.keySet());
    Map<PackId, ReferenceList> found = new LinkedHashMap<>();
    for (Map.Entry<Long, ReferenceList> source : sources.entrySet()) {
      PackSet held = source.getValue().holdings().all();
      for (String name :
          tier.client().list(PackId.FOLDER, HexFormat.of().toHexDigits(source.getKey()))) {
        PackId pack = PackId.parse(name);
        if (pack != null && found.size() < maxCount && held.contains(pack) && isNew(pack)) {
          found.put(pack, source.getValue());
        }
      }
    }
    return found;
  }

  private boolean isNew(PackId pack) {
    return pack.isShareable()
        && pack.number() >= nextNumbers.getOrDefault(pack.series(), 0)
        && !copy.rows().catalog().packs().containsKey(pack);
  }

  /// The packs may have rows that this copy has only in memory.
  private void awaitCheckpoint() throws IOException {
    CompletableFuture<Boolean> done = copy.checkpointer().request().thenApply(_ -> true);
    copy.checkpoints().wake();
    TierLoop.await(done.completeOnTimeout(false, CHECKPOINT_WAIT_MS, TimeUnit.MILLISECONDS));
  }
}

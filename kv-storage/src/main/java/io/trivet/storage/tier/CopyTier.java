package io.trivet.storage.tier;

import io.trivet.storage.cold.Residence;
import io.trivet.storage.pack.Pack;
import io.trivet.storage.pack.PackId;
import io.trivet.storage.pack.TieredRows;
import io.trivet.storage.store.CheckpointManifest;
import io.trivet.storage.time.Clock;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;

/// Keeps one copy's checkpoint within its share of the local size, and catches its deferred keys
/// up.
///
/// Threads: one of its own for each of the two; the figures are for any.
public final class CopyTier {
  private static final long POLL_MS = 100;
  private static final long MIN_REST_MS = 1_000;
  private static final long MAX_SIBLING_POLL_MS = 60_000;

  /// A scan is followed by a rest of so many times its duration.
  private static final int RESTS_PER_SCAN = 10;

  /// A sweep frees this part of the share beyond the excess, so that one compaction serves many
  /// values.
  private static final int HEADROOM_PARTS = 5;

  private static final long MAX_STEP_BYTES = 1L << 30;
  private static final int IDLE_PERIODS_PER_OVERFLOW = 3;

  /// For how long a standby expects its primary to upload more, at least.
  private static final long SHARING_WAIT_MS = 5_000;

  private final Tier tier;
  private final TieredCopy copy;
  private final TieredRows rows;
  private final TierLoop moving = new TierLoop();
  private final DeferredCatchUp catchingUp;
  private final References references;
  private final StubWriter stubs;
  private final Sweep sweep;
  private final PackSharing sharing;
  private final PackCensus census;
  private final AtomicReference<Set<PackId>> missingPacks = new AtomicReference<>(Set.of());

  /// Whether the last audit has found the store to be this copy's, and not an empty mount point.
  private final AtomicBoolean mayUpload = new AtomicBoolean();

  private volatile long localBytes;
  private volatile boolean isReady;

  /// When hot values last had to move, and the share then.
  private long overflowedMs;

  private long overflowedShare;
  private long rotatedMs;

  /// Until when a standby leaves the rows that copies share to its primary.
  private long sharingEndMs;

  /// Whether new packs have extended that time. Only then is a sweep for the other rows worth its
  /// scan, because they could otherwise wait without limit.
  private boolean isSharing;

  private long siblingPollMs = POLL_MS;
  private long nextSiblingPollMs;
  private Rest sweepRest = Rest.NONE;
  private Rest pageSweepRest = Rest.NONE;
  private Rest censusRest = Rest.NONE;
  private Rest recallRest = Rest.NONE;

  /// A scan that is worth repeating only after changes, and after a time.
  private record Rest(long endMs, long durationMs, long changes, long localBytes) {
    static final Rest NONE = new Rest(0, 0, -1, 0);
  }

  /// Makes no request, unless `tier-to` has changed.
  ///
  /// @throws IOException if it has, and the new location lacks packs
  public CopyTier(Tier tier, TieredCopy copy) throws IOException {
    this.tier = tier;
    this.copy = copy;
    this.rows = copy.rows();
    this.references = new References(tier, copy);
    this.stubs = new StubWriter(copy);
    RowChoice choice = new RowChoice(rows, new Residence(copy.keyspace()));
    Transfers transfers = new Transfers(tier, moving);
    this.sweep =
        new Sweep(choice, references, stubs, transfers, pack -> missingPacks.get().contains(pack));
    this.sharing = new PackSharing(copy, choice, references, stubs, transfers);
    this.census = new PackCensus(copy, transfers);
    this.catchingUp = new DeferredCatchUp(tier, copy);
    this.rotatedMs = nowMs();
    this.nextSiblingPollMs = rotatedMs;
    expectSharedPacks();
    requirePacksAtLocation();
  }

  private void requirePacksAtLocation() throws IOException {
    String known = rows.catalog().location();
    if (!packs().isEmpty()
        && !known.equals(tier.client().place())
        && !Set.copyOf(tier.client().list(PackId.FOLDER))
            .containsAll(packs().stream().map(PackId::toString).toList())) {
      String reason =
          "tier-to is %s, which lacks values that %s had in %s. Copy the objects from there, or set the former tier-to, or the --tier-to of its restore"
              .formatted(tier.client().place(), copy.directory(), known);
      tier.refused(copy.directory(), reason);
      throw new IOException(reason);
    }
    tier.refused(copy.directory(), "");
  }

  public void start(ThreadFactory threads) {
    tier.add(this);
    moving.start("tier-move", threads, this::move);
    catchingUp.start(threads);
  }

  private long move() throws IOException {
    localBytes = rows.local().usedBytes();
    long share = shareBytes();
    rows.mayCache(localBytes < share && copy.spareBytes().getAsLong() > 0);
    rows.holdsHotValues(
        share > overflowedShare
            || nowMs() - overflowedMs > IDLE_PERIODS_PER_OVERFLOW * tier.options().idleMs());
    if (nowMs() - rotatedMs >= tier.options().idleMs()) {
      rotatedMs = nowMs();
      rows.reads().rotate();
      rows.writes().rotate();
    }
    long startMs = nowMs();
    if (stubs.compact()) {
      if (startMs < sharingEndMs) { // the primary, too, compacts between its sweeps
        sharingEndMs += nowMs() - startMs;
      }
      return 0;
    }
    // After a failed compaction, the files overstate what is local. On a full disk, further stubs
    // let the next attempt need less space.
    if (stubs.hasStaleRows()) {
      moving.pause(MIN_REST_MS);
    }
    boolean isSizeKnown = !stubs.hasStaleRows() || copy.spareBytes().getAsLong() == 0;
    if (!tier.client().isAvailable() || !prepare()) {
      return POLL_MS;
    }
    references.update();
    if (share > 0 && localBytes > share && isSizeKnown && mayUpload.get() && shrink(share)) {
      return 0;
    }
    if (localBytes <= share) {
      expectSharedPacks();
      isSharing = false;
    }
    return tidy(share) ? 0 : POLL_MS;
  }

  /// The wait is random, so that one of two standbys uploads first.
  private void expectSharedPacks() {
    sharingEndMs = nowMs() + tier.random().nextLong(SHARING_WAIT_MS, 2 * SHARING_WAIT_MS);
  }

  /// Less than the configured share while the disk is full.
  private long shareBytes() {
    return copy.spareBytes().getAsLong() > 0
        ? tier.shareBytes()
        : Math.min(tier.shareBytes(), Math.max(1, localBytes - Pack.USUAL_BYTES));
  }

  /// Stubs need a finalized upgrade. A standby learns of that from its primary's list.
  private boolean prepare() throws IOException {
    if (!isReady
        && (copy.keyspace().allowsFormat4()
            || copy.checkpointer().manifest().rowVersion() >= CheckpointManifest.WITH_STAGING
            || hasSibling())) {
      copy.betweenSteps(
          () -> copy.checkpointer().requireRowVersion(CheckpointManifest.WITH_STAGING));
      boolean hasMoved =
          !packs().isEmpty() && !rows.catalog().location().equals(tier.client().place());
      rows.setLocation(tier.client().place());
      if (hasMoved) { // or the next start of an idle copy would need the store again
        copy.betweenSteps(rows.local()::flush);
      }
      isReady = true;
    }
    return isReady;
  }

  private boolean hasSibling() throws IOException {
    if (copy.isPrimary().getAsBoolean()
        || localBytes <= tier.shareBytes()
        || nowMs() < nextSiblingPollMs) {
      return false;
    }
    siblingPollMs = Math.min(MAX_SIBLING_POLL_MS, 2 * siblingPollMs);
    nextSiblingPollMs = nowMs() + siblingPollMs;
    return tier.lists().all().stream().anyMatch(references::isOfSibling);
  }

  /// Returns whether it is worth continuing at once.
  private boolean shrink(long share) throws IOException {
    boolean hasGrown =
        localBytes - sweepRest.localBytes
            > Pack.USUAL_BYTES + sweepRest.localBytes / RESTS_PER_SCAN;
    boolean mustUpload =
        copy.isPrimary().getAsBoolean() || copy.spareBytes().getAsLong() < share / HEADROOM_PARTS;
    boolean uploadsAll = mustUpload || nowMs() > sharingEndMs;
    if (!hasGrown && !isOver(sweepRest, 0)) {
      return false;
    }
    long freedBefore = stubs.freedBytes();
    long wanted = Math.min(MAX_STEP_BYTES, localBytes - share + share / HEADROOM_PARTS);
    if (sharing.adopt(MAX_STEP_BYTES)) {
      expectSharedPacks();
      isSharing = true;
      sweepRest = Rest.NONE;
      // A primary sweeps on, so that a few packs do not cost a compaction of their own.
      if (!copy.isPrimary().getAsBoolean() || stubs.freedBytes() - freedBefore >= wanted / 2) {
        return true;
      }
    }
    if (!uploadsAll && !(isSharing && hasRested(pageSweepRest, 0))) {
      moving.pause(MIN_REST_MS / 2);
      return true;
    }
    Sweep.Interruption duplicates = () -> uploadsAll && !mustUpload && sharing.pollNewPacks();
    long startMs = nowMs();
    long changes = rows.changes();
    for (RowChoice.Use use : RowChoice.Use.values()) {
      boolean mayMove =
          use != RowChoice.Use.HOT || (uploadsAll && stubs.freedBytes() - freedBefore < wanted / 2);
      if (mayMove && use == RowChoice.Use.HOT) {
        overflowedMs = nowMs();
        overflowedShare = share;
      }
      if (mayMove
          && sweep.free(wanted - (stubs.freedBytes() - freedBefore), use, uploadsAll, duplicates)) {
        sweepRest = Rest.NONE;
        return true;
      }
    }
    // Uploads take most of the time of a sweep that has moved something.
    Rest rest =
        restAfter(
            stubs.freedBytes() - freedBefore >= Pack.USUAL_BYTES ? nowMs() : startMs, changes);
    if (uploadsAll) {
      sweepRest = rest;
    } else {
      pageSweepRest = rest;
    }
    return !uploadsAll;
  }

  private boolean tidy(long share) throws IOException {
    boolean isLeaving = share == 0;
    long startMs = nowMs();
    long room =
        Math.min(
            copy.spareBytes().getAsLong() / 4,
            isLeaving
                ? MAX_STEP_BYTES / 16
                : Math.clamp(share / HEADROOM_PARTS, Pack.USUAL_BYTES, MAX_STEP_BYTES));
    if (room >= Pack.USUAL_BYTES
        && (isLeaving ? !packs().isEmpty() && hasRested(recallRest, 0) : census.hasSparsePacks())) {
      if (census.recall(room, isLeaving)) {
        return true;
      }
      recallRest = restAfter(startMs, 0);
    } else if (!packs().isEmpty() && isOver(censusRest, isLeaving ? 0 : tier.options().roundMs())) {
      long changes = rows.changes();
      try {
        if (census.run() || references.hasBorrowed()) {
          references.released();
          if (missingPacks() > 0) {
            tier.requestRound();
          }
        }
      } finally {
        censusRest = restAfter(startMs, changes);
      }
    }
    return false;
  }

  private Rest restAfter(long startMs, long changes) {
    return new Rest(nowMs(), nowMs() - startMs, changes, localBytes);
  }

  private boolean isOver(Rest rest, long minMs) {
    return rest.changes != rows.changes() && hasRested(rest, minMs);
  }

  private boolean hasRested(Rest rest, long minMs) {
    return rest.equals(Rest.NONE)
        || nowMs() - rest.endMs
            >= Math.max(Math.max(MIN_REST_MS, minMs), RESTS_PER_SCAN * rest.durationMs);
  }

  private long nowMs() {
    return tier.clock().monotonicNs() / Clock.NS_PER_MS;
  }

  CopyAudit beginAudit() {
    return new CopyAudit(
        copy, references, references.list(), List.copyOf(packs()), missingPacks, mayUpload);
  }

  List<String> lists() {
    return references.lists();
  }

  String problem() {
    return !isReady && tier.shareBytes() > 0 && localBytes > tier.shareBytes()
        ? "tiering waits for a finalized upgrade, and for a primary with tier-to"
        : moving.problem().isEmpty() ? catchingUp.problem() : moving.problem();
  }

  /// Whether another copy could take over the packs of an image now.
  public boolean canShareImage() {
    return packs().isEmpty() || (!references.list().isEmpty() && tier.client().isAvailable());
  }

  /// A live view.
  public Set<PackId> packs() {
    return rows.catalog().packs().keySet();
  }

  public long localBytes() {
    return localBytes;
  }

  /// Of all its packs, which other copies may share.
  public long remoteBytes() {
    return rows.catalog().bytes();
  }

  public long garbageBytes() {
    return census.garbageBytes();
  }

  public long missingPacks() {
    return missingPacks.get().size();
  }

  public long deferredKeys() {
    return copy.keyspace().deferred().names().size();
  }

  /// Lists the deferred keys. Waits for the store.
  ///
  /// @param deletes whether a primary deletes those that need a missing or corrupt pack
  public List<LostKey> lostKeys(boolean deletes) throws IOException {
    return catchingUp.lostKeys(deletes);
  }

  int shard() {
    return copy.shard();
  }

  /// Ends its threads, before those of the storage.
  public void stop() throws InterruptedException {
    tier.remove(this);
    moving.stop(true);
    catchingUp.stop();
  }
}

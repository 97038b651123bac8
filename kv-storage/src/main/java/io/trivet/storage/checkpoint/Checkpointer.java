package io.trivet.storage.checkpoint;

import io.trivet.storage.cold.Residence;
import io.trivet.storage.effect.SlotSpan;
import io.trivet.storage.key.DatabaseMap;
import io.trivet.storage.key.Slot;
import io.trivet.storage.keyspace.DeferredKeys;
import io.trivet.storage.keyspace.DroppedSlots;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.keyspace.PendingTransfers;
import io.trivet.storage.keyspace.PinnedRows;
import io.trivet.storage.keyspace.RuleHistory;
import io.trivet.storage.keyspace.StagingBacklog;
import io.trivet.storage.store.CheckpointManifest;
import io.trivet.storage.store.CheckpointStore;
import io.trivet.storage.store.CorruptStoreException;
import io.trivet.storage.store.HighestVersion;
import io.trivet.storage.store.RemoteReads;
import io.trivet.storage.store.SpilledBatch;
import io.trivet.storage.store.StoreBatch;
import io.trivet.storage.store.StoreException;
import io.trivet.storage.store.StoreFullException;
import io.trivet.storage.store.StoreKey;
import io.trivet.storage.time.Clock;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes what changed to the store, over and over.
///
/// One checkpoint: (1) note the stable sequence, the redo sequence to be; (2) note which database
/// has which space, and free the memory of spaces that died before (1); (3) walk the slots, copy
/// dirty entries into batches, and for each batch wait until the highest version in it is stable,
/// write it, its large strings first ([LargeStrings]), tell the keyspace; (4) clear the lists of
/// expiries and of large strings of what is stale; (5) wait until (2) is stable, write the
/// manifest, flush, and only then publish the redo sequence; (6) drop the rows of the dead spaces:
/// no frame behind the redo sequence knows them. Dropped slots go the same way, but their rows are
/// deleted in steps between checkpoints ([DroppedRows]).
///
/// The keys of [PendingTransfers] get a batch of their own: before (2), which may free their
/// sources, and after (3), which skips them.
///
/// Under `persistence none` (3) and (4) are left out: a checkpoint then only frees memory and
/// prunes the WAL (ADR 0080).
///
/// Why a fuzzy image is enough: an entry in the store may be newer than the redo sequence, never
/// older than its last change before it, and replay skips what an entry has already by its version
/// (I11). Why an entry that changes all the time does not hold anything up: its state was copied,
/// and the version of that copy becomes stable in the ordinary course.
///
/// Threads: [#step] by one, the only one that writes to the store; everything else by any. It waits
/// for nothing but space on the disk: a step that cannot go on else says so.
///
/// Invariants: nothing above the stable sequence is in the store (I9); the redo sequence is
/// published after the flush of everything below it (I10).
public final class Checkpointer {

  /// What a step did.
  public enum Step {
    /// Something; there is more.
    WORKED,
    /// Nothing: rows wait until their versions are stable.
    AWAITS_COMMIT,
    /// Nothing: no checkpoint is due.
    IDLE,
    /// Nothing, and there will be nothing until something is committed.
    UNCHANGED
  }

  private enum Phase {
    BETWEEN,
    SETTLE,
    COPY,
    DRAIN,
    WRITE,
    EXPIRIES,
    SPACES,
    PUBLISH,
    DROP
  }

  private static final Logger LOG = LoggerFactory.getLogger(Checkpointer.class);

  private static final int STRINGS_AT_ONCE = 4096;

  /// From the commit of a frame that drops slots to the checkpoint that frees them. A split's child
  /// starts on the same node meanwhile, and its clients would wait for the processor and the disk.
  private static final long SETTLE_DELAY_NS = 1_000 * Clock.NS_PER_MS;

  /// For so long after the disk was full, deletions start a compaction. An operator lowers the
  /// reserve to be able to delete.
  private static final long RECLAIM_NS = 600_000 * Clock.NS_PER_MS;

  private final CheckpointSource source;
  private final Residence residence;
  private final PatientStore store;
  private final StableSequence log;
  private final CheckpointListener listener;
  private final Clock clock;
  private final boolean isVolatile;
  private final DirtyBatch batch;
  private final SpilledBatch spilled;
  private final StaleExpiries staleExpiries;
  private final LargeStringWalk strings;
  private final DroppedSlots droppedSlots;
  private final RuleHistory ruleHistory;
  private final PendingTransfers transfers;
  private final StagingBacklog staging;
  private final DeferredKeys deferred;
  private final DroppedRows droppedRows;
  private final CheckpointRequests requests = new CheckpointRequests();
  private final CheckpointMeter meter;
  private final IdleCompaction idleCompaction;
  private final CheckpointPace pace = new CheckpointPace();

  private volatile CheckpointOptions options;
  private volatile CheckpointManifest manifest;
  private volatile CheckpointReport lastReport;
  private volatile long storedSequence;

  /// What the last checkpoint has written, apart from deferred keys.
  private volatile long writtenSequence;

  private volatile long spareDiskBytes = Long.MAX_VALUE;
  private volatile long reclaimUntilNs;
  private volatile boolean awaitsCommit;
  private volatile boolean isFlushing;
  private volatile boolean isMemoryShort;

  private volatile Phase phase = Phase.BETWEEN;

  /// What follows the batch of the transfers; null during all other batches.
  private @Nullable Phase afterTransfers;

  private long startedNs;
  private boolean isSettleAwaited;
  private long settleDueNs;
  private long nextRedo;
  private long nextWritten;
  private volatile long deferredProgress;
  private boolean keepsRedo;
  private SlotSpan nextSlots = SlotSpan.ALL;
  private DatabaseMap databases = new DatabaseMap(0, List.of(), List.of());
  private List<Integer> buried = List.of();
  private List<Integer> dying = List.of();
  private int slot;
  private long position;
  private boolean hasMetCorruption;

  /// Slots whose rows the store may lose until its next flush.
  private final Set<Integer> unflushed = new TreeSet<>();

  /// @param manifest of the last checkpoint
  public Checkpointer(
      Keyspace keyspace,
      CheckpointStore store,
      StableSequence log,
      CheckpointManifest manifest,
      CheckpointOptions options,
      Clock clock,
      CheckpointListener listener) {
    this.source = new CheckpointSource(keyspace);
    this.residence = new Residence(keyspace);
    this.store =
        new PatientStore(
            store,
            cause -> {
              requests.refuse(cause);
              listener.lacksSpace(cause);
            });
    this.log = log;
    this.manifest = manifest;
    this.lastReport = new CheckpointReport(manifest.redoSequence(), 0, 0, 0, 0, 0);
    this.options = options;
    this.clock = clock;
    this.isVolatile = keyspace.isVolatile();
    this.listener = listener;
    this.spilled = new SpilledBatch(this.store);
    this.batch = new DirtyBatch(spilled);
    this.staleExpiries = new StaleExpiries(this.store, residence);
    this.strings = new LargeStringWalk(this.store, residence);
    this.droppedSlots = keyspace.droppedSlots();
    this.ruleHistory = keyspace.ruleHistory();
    this.transfers = keyspace.transfers();
    this.deferred = keyspace.deferred();
    this.staging = keyspace.stagingBacklog();
    this.droppedRows = new DroppedRows(this.store);
    this.meter = new CheckpointMeter(clock);
    this.idleCompaction = new IdleCompaction(keyspace, clock);
    this.startedNs = clock.monotonicNs();
    this.reclaimUntilNs = startedNs;
    source.flushedUpTo(manifest.redoSequence());
  }

  /// Goes on with the checkpoint, or begins one if it is due.
  ///
  /// @throws IOException if store or log failed: no further step is allowed
  public Step step() throws IOException {
    if (isMemoryShort && !unflushed.isEmpty() && phase != Phase.PUBLISH) {
      flush();
      return Step.WORKED;
    }
    return switch (phase) {
      case BETWEEN -> between();
      case SETTLE -> settle();
      case COPY -> copyRows();
      case DRAIN -> drain();
      case WRITE -> isStable(batch.version()) ? write() : Step.AWAITS_COMMIT;
      case EXPIRIES -> dropStaleExpiries();
      case SPACES -> isStable(databases.version()) ? next(Phase.PUBLISH) : Step.AWAITS_COMMIT;
      case PUBLISH -> publish();
      case DROP -> drop();
    };
  }

  /// Asks for a checkpoint that begins from now on; the future gives its report. If nothing was
  /// committed since the last one, it is that one's.
  public CompletableFuture<CheckpointReport> request() {
    StoreFullException shortage = store.shortage();
    return shortage == null ? requests.add() : CompletableFuture.failedFuture(shortage);
  }

  /// Asks for one soon: memory needs clean entries.
  public void hurry() {
    requests.hurry();
  }

  /// [#hurry], and what was written is to leave memory at once: for that the store must have it for
  /// good.
  public void makeRoom() {
    isMemoryShort = true;
    hurry();
  }

  /// The disk has so much space left before writes are refused.
  public void spareDiskBytes(long bytes) {
    spareDiskBytes = bytes;
    if (bytes == 0) {
      reclaimUntilNs = clock.monotonicNs() + RECLAIM_NS;
    }
    transfers.spareDiskBytes(bytes);
  }

  /// Whether a checkpoint is in progress or has changes to write, and the disk has space for it.
  public boolean isWorking() {
    boolean canProceed = phase == Phase.BETWEEN ? unsavedBytes() > 0 : !awaitsCommit;
    return (canProceed || isFlushing || log.expectsCommit()) && store.shortage() == null;
  }

  /// Every frame up to here is in the store.
  public long redoSequence() {
    return manifest.redoSequence();
  }

  /// What the store says of itself, between two steps.
  public CheckpointManifest manifest() {
    return manifest;
  }

  /// The highest version in the store, as far as this process has written to it.
  public long storedSequence() {
    return storedSequence;
  }

  /// Gives up the checkpoint that is under way, if one is; not during a step. Nothing of a batch
  /// that waited is written.
  ///
  /// @return slots in which memory takes for stored what was in that batch
  public Set<Integer> giveUp() {
    Set<Integer> unwritten = new TreeSet<>(batch.slots());
    if (slot < Slot.COUNT) {
      source.stored(slot);
      unflushed.add(slot);
    }
    batch.slots().forEach(source::stored);
    unflushed.addAll(batch.slots());
    spilled.giveUp();
    transfers.abortBatch();
    afterTransfers = null;
    batch.endPages();
    giveBack();
    batch.clear();
    dying = List.of(); // some may have died in frames that are taken back
    buried = List.of();
    requests.startOver();
    phase = Phase.BETWEEN;
    return unwritten;
  }

  /// Gives back what the batch has of the keyspace's memory; nothing of the batch is written after.
  void giveBack() {
    batch.strings().takeLoans().forEach(source::giveBack);
  }

  /// The last complete checkpoint of this process.
  public CheckpointReport lastReport() {
    return lastReport;
  }

  public CheckpointOptions options() {
    return options;
  }

  public void options(CheckpointOptions changed) {
    options = changed;
  }

  /// How long until the next checkpoint is due; 0 if it is, though nothing may have changed.
  long idleNs() {
    long due = startedNs + options.intervalMs() * Clock.NS_PER_MS;
    return Math.max(0, due - clock.monotonicNs());
  }

  /// A step that waits for space on the disk ends, with a StoreFullException.
  void waitNoMore() {
    store.giveUp();
  }

  /// There will be no further step.
  void fail(Throwable cause) {
    requests.fail(cause);
    listener.failed(cause);
  }

  private Step between() throws IOException {
    Step step = isUnchanged() ? unchanged() : isDue() ? begin() : Step.IDLE;
    if (step == Step.UNCHANGED && !isVolatile && idleCompaction.isDue()) {
      return compact();
    }
    return step == Step.WORKED || droppedRows.step(manifest.slots()) ? Step.WORKED : step;
  }

  /// A checkpoint looks at only some large strings, so a whole pass over them comes first.
  private Step compact() throws StoreException {
    boolean isMore = findStaleRows(true);
    if (!batch.rows().isEmpty()) {
      store.write(batch.rows());
      batch.clear();
    }
    if (!isMore) {
      store.reclaim();
      idleCompaction.started();
    }
    return Step.WORKED;
  }

  private boolean isUnchanged() {
    return unsavedBytes() <= 0 && dying.isEmpty();
  }

  /// Who waits for a checkpoint has the last one, unless a commit has come before its question.
  private Step unchanged() {
    requests.begin();
    if (!isUnchanged()) {
      requests.startOver();
      return Step.WORKED;
    }
    requests.complete(lastReport);
    return Step.UNCHANGED;
  }

  private long unsavedBytes() {
    return log.committedSequence()
        - Math.max(redoSequence(), deferred.isEmpty() ? 0 : writtenSequence)
        + (deferred.isEmpty() ? 0 : deferred.progress() - deferredProgress);
  }

  private boolean isDue() {
    long unsaved = unsavedBytes();
    return requests.isWaiting()
        || isSettleDue()
        || staging.isCheckpointDue()
        || unsaved >= pace.dueBytes(options.redoBytes(), spareDiskBytes)
        || idleNs() == 0;
  }

  private boolean isSettleDue() {
    boolean isUnsettled = droppedSlots.isUnsettledAt(log.committedSequence());
    if (isUnsettled && !isSettleAwaited) {
      settleDueNs = clock.monotonicNs() + SETTLE_DELAY_NS;
    }
    isSettleAwaited = isUnsettled;
    return isUnsettled && clock.monotonicNs() - settleDueNs >= 0;
  }

  private Step begin() throws IOException {
    requests.begin();
    startedNs = clock.monotonicNs();
    meter.start();
    staging.checkpointBegins();
    slot = 0;
    position = 0;
    staleExpiries.begin();
    strings.changed();
    storedSequence = Math.max(storedSequence, HighestVersion.read(store));
    log.makeDurable();
    // Before the databases: every change of them below it must show.
    nextWritten = Math.max(redoSequence(), log.stableSequence());
    keepsRedo = !deferred.isEmpty();
    deferredProgress = deferred.progress();
    nextRedo = keepsRedo ? redoSequence() : nextWritten;
    return transfers.hasPending() ? drainTransfers(Phase.SETTLE) : settle();
  }

  private Step drainTransfers(Phase then) throws StoreException {
    byte[] rows = {StoreKey.ROW};
    PinnedRows pinned =
        new PinnedRows(store.with(RemoteReads.STUB).cursor(rows, StoreKey.behind(rows)));
    source.drainTransfers(pinned, options.lockBytes(), batch);
    afterTransfers = then;
    return next(Phase.COPY);
  }

  private Step copyRows() throws StoreException {
    if (!batch.copies().hasNextPart()) {
      addPages(options);
      batch.end();
      return next(Phase.WRITE);
    }
    StoreBatch part = batch.copies().nextPart(store, options.partBytes());
    spilled.add(part);
    meter.count(part);
    return Step.WORKED;
  }

  private Step settle() {
    settleDroppedSlots();
    databases = source.databases();
    buryDeadSpaces();
    return next(isVolatile ? Phase.SPACES : Phase.DRAIN);
  }

  /// The changes of freed slots are never written, so no manifest from now on may precede the frame
  /// that dropped them, and no cut brings them back.
  private void settleDroppedSlots() {
    DroppedSlots.Trim settled = droppedSlots.settle(nextRedo);
    isSettleAwaited = false;
    nextSlots = settled.slots();
    nextRedo = Math.max(nextRedo, settled.sequence());
    storedSequence = Math.max(storedSequence, settled.sequence());
  }

  /// Chooses the spaces whose end lies before the redo sequence: those of now, or, if a database
  /// was flushed this very moment, those of the checkpoint before, whose manifest had to be stable.
  private void buryDeadSpaces() {
    if (keepsRedo) {
      dying = List.of();
    }
    boolean isBeforeRedo = databases.version() <= nextRedo;
    buried = isBeforeRedo ? databases.deadSpaces() : dying;
    List<Integer> later = isBeforeRedo || keepsRedo ? List.of() : databases.deadSpaces();
    dying = later.stream().filter(space -> !buried.contains(space)).toList();
    if (isBeforeRedo && !buried.isEmpty()) {
      storedSequence = Math.max(storedSequence, databases.version()); // no cut brings them back
    }
    residence.freeDeadSpaces(buried);
  }

  private Step drain() throws StoreException {
    CheckpointOptions now = options;
    while (source.isInEntry() || (slot < Slot.COUNT && hasRoom(now))) {
      position = source.drain(slot, position, now.lockBytes(), batch);
      addPages(now);
      if (source.isInEntry() && batch.rows().size() + batch.parts().bytes() >= now.batchBytes()) {
        spillParts();
      }
      if (position == CheckpointSource.DONE) {
        slot++;
        position = 0;
      }
    }
    batch.end();
    return next(Phase.WRITE);
  }

  /// A spilled batch is written twice, so it takes no further entry.
  private boolean hasRoom(CheckpointOptions now) {
    return spilled.isEmpty() && batch.bytes() < now.batchBytes();
  }

  /// At once: the next drain may show the same key again, with newer rows.
  private void addPages(CheckpointOptions now) throws StoreException {
    try {
      for (StoreBatch pages = batch.shadowPages(now.partBytes());
          !pages.isEmpty();
          pages = batch.shadowPages(now.partBytes())) {
        store.write(pages);
        meter.count(pages);
      }
      while (!batch.addPages(spilled.isEmpty() ? 2L * now.batchBytes() : now.partBytes())) {
        spill();
      }
    } finally {
      batch.endPages();
    }
  }

  private void spillParts() throws StoreException {
    if (!batch.rows().isEmpty()) {
      spill();
    }
    meter.count(batch.parts().rows());
    batch.parts().spill();
  }

  /// Puts the rows so far aside: the entry that they belong to does not end soon.
  private void spill() throws StoreException {
    spilled.add(batch.rows());
    meter.count(batch.rows());
    batch.rows().clear();
  }

  private Step write() throws StoreException {
    requireRowVersion(batch.rowVersion());
    if (!writeStrings()) {
      return Step.WORKED;
    }
    if (!spilled.isEmpty() || !batch.rows().isEmpty()) {
      noteStored(batch.version());
    }
    if (!spilled.isEmpty() || !batch.copies().direct().isEmpty()) {
      spill();
      spilled.complete(batch.copies().direct(), options.partBytes(), meter::count);
    } else if (!batch.rows().isEmpty()) {
      store.write(batch.rows());
    }
    transfers.endBatch();
    batch.slots().forEach(source::stored);
    unflushed.addAll(batch.slots());
    meter.countEntries(batch);
    meter.count(batch.rows());
    giveBack();
    batch.clear();
    return afterBatch();
  }

  private Step afterBatch() throws StoreException {
    Phase then = afterTransfers;
    afterTransfers = null;
    if (then != null) {
      return next(then);
    }
    if (slot < Slot.COUNT) {
      return next(Phase.DRAIN);
    }
    return transfers.hasPending() ? drainTransfers(Phase.EXPIRIES) : next(Phase.EXPIRIES);
  }

  /// Raises the manifest's format if necessary; not during a step of another thread. It takes a
  /// batch of its own, because a start reads the manifest before it finishes a spilled batch.
  public void requireRowVersion(int version) throws StoreException {
    if (version <= manifest.rowVersion()) {
      return;
    }
    StoreBatch row = new StoreBatch();
    CheckpointManifest extended = manifest.withRowVersion(version);
    extended.write(row);
    store.write(row);
    manifest = extended;
  }

  /// Takes the next chunks of large strings; returns whether none is left. The batch may grow to
  /// twice its size, because a spilled batch is written twice.
  private boolean writeStrings() throws StoreException {
    if (batch.strings().hasWhole()) {
      StoreBatch pieces = batch.strings().nextOfWhole(options.partBytes());
      store.write(pieces);
      meter.count(pieces);
      return false;
    }
    boolean isAll = batch.strings().addChanged(batch.rows(), 2L * options.batchBytes());
    if (!isAll) {
      spill();
    }
    return isAll;
  }

  /// The batch that is written next shows the frame that ends there.
  private void noteStored(long version) {
    storedSequence = Math.max(storedSequence, version);
    HighestVersion.write(batch.rows(), storedSequence);
  }

  private Step dropStaleExpiries() throws StoreException {
    boolean isMore = findStaleRows(false);
    if (!batch.rows().isEmpty()) {
      store.write(batch.rows());
      meter.count(batch.rows());
      batch.clear();
    }
    return next(isMore ? Phase.EXPIRIES : Phase.SPACES);
  }

  /// Returns whether there are more. Stale rows only take space, so a corrupt block on the way must
  /// not stop the checkpoint: the last copy would meet it again after each start.
  ///
  /// @param isIdle whether to look only for chunks, but at all strings
  private boolean findStaleRows(boolean isIdle) throws StoreException {
    try {
      if (!isIdle && staleExpiries.step(clock.wallMs(), batch.rows())) {
        return true;
      }
      strings.step(STRINGS_AT_ONCE, batch.rows());
      return isIdle && !strings.hasSeenAll();
    } catch (CorruptStoreException e) {
      if (!hasMetCorruption) {
        hasMetCorruption = true;
        LOG.warn(
            "checkpoints continue, but leave some stale rows on disk reason={}", e.getMessage());
      }
    }
    return false;
  }

  private Step publish() throws IOException {
    CheckpointManifest next =
        keepsRedo
            ? manifest
            : new CheckpointManifest(
                manifest.hashSeed(),
                nextRedo,
                log.epochOf(nextRedo),
                log.lastEpoch(),
                databases.spaces(),
                nextSlots,
                manifest.rowVersion(),
                ruleHistory.at(nextRedo));
    nextRedo = next.redoSequence();
    next.write(batch.rows());
    noteStored(databases.version());
    store.write(batch.rows());
    batch.clear();
    flush();
    source.flushedUpTo(nextRedo);
    staging.checkpointCompleted();
    CheckpointReport report = meter.report(nextRedo);
    long lasting = Math.max(0, report.entries() - 2 * meter.deletions());
    pace.completed(
        nextWritten - Math.max(redoSequence(), Math.min(writtenSequence, nextWritten)),
        report.bytes(),
        source.takeChanges(),
        lasting);
    manifest = next;
    writtenSequence = nextWritten;
    ruleHistory.prune(nextRedo);
    lastReport = report;
    listener.completed(report);
    requests.complete(report);
    return next(Phase.DROP);
  }

  /// What was written may leave memory then.
  private void flush() throws StoreException {
    isMemoryShort = false;
    isFlushing = true;
    store.flush();
    unflushed.forEach(source::flushed);
    unflushed.clear();
    isFlushing = false;
  }

  /// The counts go last, and in order: while one is left, a restart knows the space and drops it.
  private Step drop() throws StoreException {
    for (int space : buried) {
      for (byte kind : new byte[] {StoreKey.ENTRY, StoreKey.ROW, StoreKey.PIECE}) {
        byte[] prefix = StoreKey.ofSpace(kind, space);
        store.dropRange(prefix, StoreKey.behind(prefix));
      }
      byte[] counts = StoreKey.ofSpace(StoreKey.COUNT, space);
      batch.rows().deleteRange(counts, StoreKey.behind(counts));
      store.write(batch.rows());
      batch.clear();
    }
    residence.forgetDeadSpaces(buried);
    idleCompaction.checkpointed(meter.deletions(), !buried.isEmpty());
    boolean wasDiskFull = clock.monotonicNs() - reclaimUntilNs < 0;
    if (wasDiskFull && (meter.mayHaveDeletedRows() || !buried.isEmpty())) {
      store.reclaim(); // while writes are refused, no later flush would start a compaction
    }
    droppedRows.step(manifest.slots()); // under load there is no other time between checkpoints
    return next(Phase.BETWEEN);
  }

  private Step next(Phase then) {
    phase = then;
    awaitsCommit = false;
    return Step.WORKED;
  }

  private boolean isStable(long version) throws IOException {
    awaitsCommit = log.committedSequence() < version;
    if (log.stableSequence() < version && !awaitsCommit) {
      log.makeDurable();
    }
    boolean isStable = log.stableSequence() >= version;
    meter.await(!isStable);
    return isStable;
  }
}

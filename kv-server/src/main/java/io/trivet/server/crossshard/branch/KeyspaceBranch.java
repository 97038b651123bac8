package io.trivet.server.crossshard.branch;

import io.trivet.server.command.ChunkLimits;
import io.trivet.server.crossshard.host.DraftBranch;
import io.trivet.server.crossshard.protocol.AttemptId;
import io.trivet.server.crossshard.protocol.Claim;
import io.trivet.server.crossshard.protocol.MalformedTransactionException;
import io.trivet.server.crossshard.protocol.Outcome;
import io.trivet.server.crossshard.protocol.Refusal;
import io.trivet.server.crossshard.protocol.Watch;
import io.trivet.server.crossshard.step.Operation;
import io.trivet.server.crossshard.step.StepCodec;
import io.trivet.server.execute.DrainRule;
import io.trivet.server.execute.ErrorReplies;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.thread.RootTask;
import io.trivet.storage.draft.Draft;
import io.trivet.storage.draft.DraftBatches;
import io.trivet.storage.memory.RequestBudget;
import io.trivet.storage.reservation.Claims;
import io.trivet.storage.reservation.DatabaseKey;
import io.trivet.storage.reservation.LockMode;
import io.trivet.storage.reservation.Reservation;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The reservation and the draft of one attempt on this primary (ADR 0094).
///
/// Threads: the shard's. While a [BranchTask] is on a worker, that has the draft and its count.
/// Invariants: the reservation lasts until that task has returned.
final class KeyspaceBranch implements DraftBranch {
  private static final long PAUSE_POLL_MS = 10;

  /// One call of [#reserve].
  private record Wanted(
      Claims claims,
      List<Watch> watches,
      boolean mayWait,
      Runnable granted,
      Consumer<Refusal> refused) {}

  private final KeyspaceBranches branches;
  private final AttemptId attempt;
  private final Draft draft;
  private final DrainRule draining = new DrainRule();
  private final BranchMemory memory;
  private final BranchClock clock;
  private final ChunkSteps chunks;
  private final StagingThrottle throttle;
  private @Nullable Reservation reservation;
  private @Nullable BranchTask task;
  private @Nullable DraftBatches batches;

  private long readSequence;
  private int savepoint;
  private long paddedBytes;
  private long checkedDraftBytes;
  private long diskBytes;
  private boolean hasLoaded;
  private boolean isPaced;
  private boolean isReleased;

  KeyspaceBranch(KeyspaceBranches branches, AttemptId attempt, Draft draft) {
    this.branches = branches;
    this.attempt = attempt;
    this.draft = draft;
    this.chunks = new ChunkSteps(branches, draft);
    this.throttle = new StagingThrottle(branches, () -> isReleased);
    this.memory = new BranchMemory(branches.budget, attempt, draft, chunks);
    this.clock = new BranchClock(branches.services.clock());
  }

  /// Holds the claims of its record again, and what its steps have extended those by.
  void restore(List<Claim> claims) {
    reservation = branches.reservations.restore(toClaims(claims).addAll(draft.changedClaims()));
    memory.holdRestored(reservation.claimBytes(BranchMemory.CLAIM_BYTES));
    var _ = setDiskAside(draft.bytes());
  }

  @Override
  public void reserve(
      List<Claim> claims,
      List<Watch> watches,
      boolean mayWait,
      Runnable granted,
      Consumer<Refusal> refused) {
    Wanted wanted = new Wanted(toClaims(claims), watches, mayWait, granted, refused);
    int databases = branches.server.storage().databases();
    boolean writes = false;
    for (Claim claim : claims) {
      if (claim instanceof Claim.Key key && key.database() >= databases) {
        refused.accept(KeyspaceBranches.rejected(ErrorText.DB_INDEX));
        return;
      }
      writes |= claim.isExclusive();
    }
    clock.reserving(mayWait, !watches.isEmpty());
    if (fits(memory.holdClaims(wanted.claims.bytes(BranchMemory.CLAIM_BYTES)), refused)) {
      request(wanted, writes);
    }
  }

  private static boolean fits(RequestBudget.Verdict verdict, Consumer<Refusal> refused) {
    Refusal refusal = BranchMemory.refusal(verdict);
    if (refusal != null) {
      refused.accept(refusal);
    }
    return refusal == null;
  }

  private static Claims toClaims(List<Claim> claims) {
    Claims all = new Claims();
    for (Claim claim : claims) {
      LockMode mode = claim.isExclusive() ? LockMode.EXCLUSIVE : LockMode.SHARED;
      switch (claim) {
        case Claim.Key key -> all.add(new DatabaseKey(key.database(), key.key()), mode);
        case Claim.Shard _ -> all.addAll(Claims.ofShard(mode));
      }
    }
    return all;
  }

  /// CLIENT PAUSE is awaited before the grant, because a reservation would hold reads too.
  private void request(Wanted wanted, boolean writes) {
    if (isReleased) {
      return;
    }
    boolean isPaused = branches.services.clientPause().isPausedByOperator(writes);
    if (!isPaused && tryGrant(wanted.claims)) {
      check(wanted);
    } else if (!wanted.mayWait) {
      wanted.refused.accept(new Refusal.Conflict());
    } else if (isPaused) {
      Runnable again = RootTask.of(() -> request(wanted, writes));
      var _ = branches.site.loop().schedule(again, PAUSE_POLL_MS, TimeUnit.MILLISECONDS);
    } else {
      reservation =
          branches.reservations.reserve(
              wanted.claims, ended -> branches.onLoop(() -> waited(ended, wanted)));
    }
  }

  private boolean tryGrant(Claims claims) {
    if (reservation != null) {
      return reservation.tryExtend(claims);
    }
    reservation = branches.reservations.tryReserve(claims);
    return reservation != null;
  }

  private void waited(Reservation ended, Wanted wanted) {
    if (isReleased) {
      return;
    }
    int shard = ended.unavailableShard();
    if (shard == Reservation.NO_SHARD) {
      check(wanted);
    } else {
      wanted.refused.accept(new Outcome.ShardDown(shard));
    }
  }

  /// Deletes the keys that are due, and checks the watches. A key that the draft changes must stay
  /// as the draft found it.
  private void check(Wanted wanted) {
    if (!fits(memory.holdClaims(holder().claimBytes(BranchMemory.CLAIM_BYTES)), wanted.refused)) {
      return;
    }
    List<DatabaseKey> keys = new ArrayList<>(wanted.claims.keys().keySet());
    if (draft.hasEffects()) {
      keys.removeIf(draft::changes);
    }
    GrantCheck check = new GrantCheck(holder(), keys, wanted.watches);
    start(
        check,
        () -> {
          if (!keys.isEmpty()) {
            clock.granted();
          }
          if (check.hasDeleted()) {
            branches.site.endBatch().run();
          }
          if (check.isWatchFailed()) {
            wanted.refused.accept(new Outcome.WatchFailed());
          } else {
            wanted.granted.run();
          }
        },
        refusal -> {
          branches.site.endBatch().run();
          checkFailed(wanted, refusal);
        });
  }

  /// A conflict means that a key is due here, and alive for another reader, whose clock froze
  /// earlier. Waiting for that reader while holding other keys would break T4.
  private void checkFailed(Wanted wanted, Refusal refusal) {
    Claims due = Objects.requireNonNull(task).conflict();
    if (due == null || !wanted.mayWait) {
      wanted.refused.accept(refusal);
      return;
    }
    holder().release();
    reservation = null;

    wanted.claims.addAll(due);
    request(wanted, true);
  }

  @Override
  public void execute(Bytes commands, Consumer<Bytes> result, Consumer<Refusal> refused) {
    if (!fits(memory.holdStep(commands.length(), 0), refused)) {
      return;
    }
    StepCodec.Content content;
    try {
      content = StepCodec.decode(commands);
    } catch (MalformedTransactionException e) {
      refused.accept(new Outcome.Rejected("ERR malformed step: " + e.getMessage()));
      return;
    }
    if (!fits(memory.holdStep(commands.length(), content.operations().size()), refused)) {
      return;
    }
    if (!content.operations().stream().allMatch(Operation.AdvanceClock.class::isInstance)) {
      clock.executing(); // TIME claims no key, so the branch's time may still be from before a wait
    }
    StepExecution step =
        new StepExecution(
            branches,
            draft,
            holder(),
            content,
            commands.length(),
            savepoint,
            memory,
            chunks,
            draining);
    if (chunks.stages(content.operations())) {
      Consumer<Bytes> written =
          bytes -> {
            branches.site.endBatch().run();
            result.accept(bytes);
          };
      throttle.await(() -> run(step, written, refused), refused);
    } else {
      run(step, result, refused);
    }
  }

  private void run(StepExecution step, Consumer<Bytes> result, Consumer<Refusal> refused) {
    start(
        step,
        () -> {
          savepoint = step.savepoint();
          if (fits(memory.holdResults(step.resultBytes()), refused)) {
            Runnable done = () -> result.accept(step.result());
            pace(step, () -> awaitRoom(step, () -> awaitPadding(step, done, refused), refused));
          }
        },
        refused);
  }

  private void start(BranchTask.Work work, Runnable done, Consumer<Refusal> refused) {

    task =
        new BranchTask(
            branches,
            work,
            attempt,
            clock,
            sequence -> {
              readSequence = Math.max(readSequence, sequence);
              hasLoaded |= Objects.requireNonNull(task).hasLoaded();
              done.run();
            },
            refused);
    task.start();
  }

  /// A branch that changes loaded values waits once for memory, as such a write on one shard does.
  /// Its grant has loaded them before the commands were known, but they stay clean until the
  /// finish.
  private void pace(StepExecution step, Runnable next) {
    if (isPaced || !hasLoaded || !step.changesValues() || holdsShard()) {
      next.run();
      return;
    }
    isPaced = true;
    if (!branches.services.delaysLoadingWrites()) {
      next.run();
      return;
    }
    Runnable unlessReleased =
        () -> {
          if (!isReleased) {
            next.run();
          }
        };
    branches.services.memoryRoom().awaitBeforeLoad(() -> branches.onLoop(unlessReleased));
  }

  private boolean holdsShard() {
    return holder().holds(Claims.ofShard(LockMode.SHARED));
  }

  /// Lets eviction make room for what the draft has grown by, as for a large request.
  private void awaitRoom(StepExecution step, Runnable done, Consumer<Refusal> refused) {
    long grownBytes = draft.bytes() - checkedDraftBytes;
    checkedDraftBytes = draft.bytes();
    if (grownBytes <= 0 || !waitsForRoom(step) || branches.hasRoom(grownBytes, draft.bytes())) {
      done.run();
    } else {
      branches
          .services
          .memoryRoom()
          .await(
              defersEviction() ? 2 * grownBytes : draftRoomBytes(),
              false,
              failure ->
                  branches.onLoop(
                      () -> roomAwaited(step.allowsOom() ? null : failure, done, refused)));
    }
  }

  /// Twice the draft, as a margin for the overhead of keys. Where data can move to disk, the margin
  /// must not halve the limit on what a request adds.
  private long draftRoomBytes() {
    boolean isNearLimit = 8 * draft.bytes() > ChunkLimits.memoryBytes(branches.server);
    return isNearLimit
            && !ChunkLimits.isCache(branches.server)
            && !branches.runner.txn().keyspace().isVolatile()
        ? draft.bytes()
        : 2 * draft.bytes();
  }

  /// A cache need not evict for a whole draft that may yet be refused, because each batch of its
  /// finish waits for memory (ADR 0129).
  private boolean defersEviction() {
    return branches.services.memoryRoom().evictsAnyKey()
        && ChunkLimits.of(branches.server) != null
        && 2 * draft.bytes() <= branches.server.storage().keyspaceLimitBytes();
  }

  /// As on one shard, a script that may exceed the limit does not wait once memory is full. Nor
  /// does a branch that holds the whole shard, of which a cache could evict nothing.
  private boolean waitsForRoom(StepExecution step) {
    return step.addsData()
        && !holdsShard()
        && !(step.allowsOom() && branches.server.storage().isMemoryFull());
  }

  private void roomAwaited(
      @Nullable IOException failure, Runnable done, Consumer<Refusal> refused) {
    if (isReleased) {
      return;
    }
    if (failure == null) {
      done.run();
    } else {
      refused.accept(KeyspaceBranches.rejected(ErrorReplies.outOfMemory(failure)));
    }
  }

  /// A step is rolled back, so the next one finds free what SETBIT or SETRANGE will take. The
  /// padding of all open branches must therefore fit together, even for a script that may exceed
  /// `maxmemory`, as on one shard.
  private void awaitPadding(StepExecution step, Runnable done, Consumer<Refusal> refused) {
    paddedBytes += step.paddedBytes();
    long allBytes = branches.addPadding(step.paddedBytes());
    if (step.paddedBytes() == 0
        || paddedBytes <= RequestBudget.SMALL_BYTES
        || branches.services.memoryRoom().isFor(allBytes, false)) {
      done.run();
      return;
    }
    Consumer<Refusal> failed =
        allBytes == paddedBytes ? refused : _ -> refused.accept(new Outcome.HeapShort());
    branches
        .services
        .memoryRoom()
        .await(
            allBytes, false, failure -> branches.onLoop(() -> roomAwaited(failure, done, failed)));
  }

  /// Home's branch may have no claims, and then holds an empty reservation.
  private Reservation holder() {
    if (reservation == null) {
      reservation = branches.reservations.restore(new Claims());
    }
    return reservation;
  }

  @Override
  public long draftBytes() {
    return draft.bytes();
  }

  @Override
  public Bytes draft() {
    return draft.encode();
  }

  @Override
  public long readSequence() {
    return readSequence;
  }

  @Override
  public void allowScans() {
    if (reservation != null) {
      reservation.allowScans(true);
    }
  }

  /// The steps have already waited for memory. Neither that nor a full WAL can refuse the finish.
  @Override
  public @Nullable Refusal secureRoom() {
    holder().allowScans(false);
    boolean isBeyondReserve = setDiskAside(2 * draft.bytes()); // the record and the finish
    Refusal refusal = branches.writeRefusal(draining.onlyDrains());
    if (refusal != null) {
      return refusal;
    }
    if ((!isBeyondReserve && !draining.onlyDrains())
        || branches.services.logRoom().refusesAdditions(draining)) {
      return KeyspaceBranches.rejected(ErrorText.DISK_RESERVE);
    }
    return draft.singleFrameBytes() > 0
            && draft.singleFrameBytes() > branches.server.storage().keyspaceLimitBytes()
        ? KeyspaceBranches.rejected(ErrorText.OUT_OF_MEMORY)
        : null;
  }

  private boolean setDiskAside(long bytes) {
    long addedBytes = bytes - diskBytes;
    diskBytes = bytes;
    return addedBytes == 0 || branches.services.logRoom().setAside(addedBytes);
  }

  @Override
  public void markFinishing() {
    holder().markFinishing();
  }

  @Override
  public void markOverdue(int shard) {
    holder().markOverdue(shard == NOT_OVERDUE ? Reservation.NO_SHARD : shard);
  }

  @Override
  public AttemptId attempt() {
    return attempt;
  }

  @Override
  public DraftBatches batches() {
    if (batches == null) {
      batches = draft.batches(holder());
    }
    return batches;
  }

  @Override
  public void release() {
    isReleased = true;
    if (task == null) {
      free();
    } else {
      task.cancel(this::free);
    }
  }

  private void free() {
    memory.release();
    var _ = branches.addPadding(-paddedBytes);
    paddedBytes = 0;
    draft.close();
    chunks.close();
    var _ = setDiskAside(0);
    if (reservation != null) {
      reservation.release();
    }
  }
}

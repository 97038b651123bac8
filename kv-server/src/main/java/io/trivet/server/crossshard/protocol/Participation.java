package io.trivet.server.crossshard.protocol;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.trivet.server.crossshard.protocol.TransactionMessage.Confirmed;
import io.trivet.server.crossshard.protocol.TransactionMessage.Delayed;
import io.trivet.server.crossshard.protocol.TransactionMessage.Ending;
import io.trivet.server.crossshard.protocol.TransactionMessage.Execute;
import io.trivet.server.crossshard.protocol.TransactionMessage.Executed;
import io.trivet.server.crossshard.protocol.TransactionMessage.Inquiry;
import io.trivet.server.crossshard.protocol.TransactionMessage.Prepared;
import io.trivet.server.crossshard.protocol.TransactionMessage.Refused;
import io.trivet.server.crossshard.protocol.TransactionMessage.Working;
import io.trivet.server.crossshard.protocol.TransactionRecord.Prepare;
import io.trivet.storage.key.PlacementRules;
import io.trivet.storage.value.Bytes;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One attempt on one of its shards, from the first request to the release.
///
/// ```
/// HOLDING -> RESERVING -> EXECUTING -+-> HOLDING
///                                    +-> CONFIRMING -> ENDED
///                                    +-> DECIDING (at home) -> [FINISHING] -> ENDED
///                                    +-> APPENDING -> SYNCING -> PREPARED -> FINISHING -> ENDED
/// ```
///
/// Threads: the shard's. Invariants: once it has voted, only home or an operator can end it (T7),
/// and the reservations last until the frame that deletes the record is appended.
final class Participation {
  private static final Logger LOG = LoggerFactory.getLogger(Participation.class);

  private static final long INQUIRY_INTERVAL_NS = MILLISECONDS.toNanos(100);

  /// Scans wait for about so long for an attempt that has not voted.
  private static final long SCAN_WAIT_NS = MILLISECONDS.toNanos(50);

  private enum State {
    HOLDING,
    RESERVING,
    EXECUTING,
    /// Before a reply that ends the step, with `read-from nearest` (T16).
    AWAITING_COMMIT,
    CONFIRMING,
    APPENDING,
    SYNCING,
    PREPARED,
    DECIDING,
    FINISHING,
    ENDED
  }

  private final ShardContext context;
  private final Participant participant;
  private final AttemptId id;
  private final LocalBranch branch;
  private final long openedNs;
  private final ClaimSet claims = new ClaimSet();
  private long claimBytes;
  private State state = State.HOLDING;
  private long stateSinceNs;

  /// Of the step or result that it keeps in this state, and that its branch does not count.
  private long waitingBytes;

  /// Of the latest request; the loopback if the attempt was restored from its record.
  private Transport.Connection connection;

  private long heardNs;

  /// When it drops its state or, if it has prepared, next asks home.
  private long silentAtNs;

  private long preparedAtMs;
  private int overdueShard = LocalBranch.NOT_OVERDUE;
  private boolean isAbortPending;
  private boolean hasAwaitedCommit;

  /// Whether its finish needs several frames.
  private boolean hasBatches;

  /// Whether it may be queued for its first grant, and has not told home of a long holder.
  private boolean mayReportDelay;

  /// Null before its first grant.
  private @Nullable Long grantedNs;

  Participation(ShardContext context, Participant participant, AttemptId id, LocalBranch branch) {
    this.context = context;
    this.participant = participant;
    this.id = id;
    this.branch = branch;
    this.openedNs = context.nowNs();
    this.connection = context.loopback;
  }

  /// Continues from a record of an earlier epoch.
  void resume(Prepare record, long position) {
    enter(State.PREPARED);
    claims.addLater(record.claims());
    preparedAtMs = record.preparedAtMs();
    heardNs = context.nowNs();
    grantedNs = heardNs;
    if (position == 0) {
      inquire();
    } else {
      branch.resumeAt(position);
      finish(List.of(), _ -> acknowledge());
    }
  }

  LocalBranch branch() {
    return branch;
  }

  /// Whether it accepts a further request.
  boolean isHolding() {
    return state == State.HOLDING;
  }

  /// Whether a prepare record exists or is about to.
  boolean hasRecord() {
    return switch (state) {
      case HOLDING, RESERVING, EXECUTING, AWAITING_COMMIT, CONFIRMING, DECIDING, ENDED -> false;
      case APPENDING, SYNCING, PREPARED, FINISHING -> true;
    };
  }

  long preparedAtMs() {
    return preparedAtMs;
  }

  boolean isOverdue() {
    return overdueShard != LocalBranch.NOT_OVERDUE;
  }

  PreparedTransaction describe() {
    long ageMs = Math.max(0, context.environment.wallMs().getAsLong() - preparedAtMs);
    return new PreparedTransaction(id, context.shard(), ageMs, isOverdue(), List.copyOf(claims()));
  }

  /// Starts on a request; it must be [holding][#isHolding].
  void execute(Transport.Connection from, Execute request) {
    connection = from;
    heard();
    enter(State.RESERVING);
    List<Claim> asked = request.step().claims();
    if (request.isFirst()) {
      claims.addLater(asked); // a step has no duplicates
    }
    for (Claim claim : asked) {
      claimBytes +=
          request.isFirst() || claims().add(claim) ? TransactionFields.claimBytes(claim) : 0;
    }
    if (asked.isEmpty()) {
      granted(request);
    } else if (!countWaiting(request.step().commands())) {
      refuse(new Outcome.HeapShort());
    } else {
      branch.reserve(
          asked,
          request.watches(),
          request.mayWait(),
          () -> ifStill(State.RESERVING, () -> granted(request)),
          refusal -> ifStill(State.RESERVING, () -> notGranted(refusal)));
      mayReportDelay = request.mayWait();
      reportDelay();
    }
  }

  private void reportDelay() {
    Participation holder =
        mayReportDelay && grantedNs == null ? participant.longHolders.blocking(claims()) : null;
    if (holder != null && context.environment.branches().hasPeerVersion4()) {
      mayReportDelay = false;
      connection.reply(new Delayed(id, NANOSECONDS.toMillis(context.nowNs() - holder.openedNs)));
    }
  }

  /// Whether it is one of the [LongHolders].
  boolean holdsLong() {
    boolean isWorking = isBeforeVote() || (state == State.FINISHING && hasBatches && !isOverdue());
    return grantedNs != null
        && isWorking
        && context.isDue(grantedNs + LongHolders.LONG_NS + context.allowanceNs());
  }

  /// All that it has asked for; read-only.
  Set<Claim> claims() {
    return claims.all();
  }

  private void granted(Execute request) {
    if (grantedNs == null) {
      grantedNs = context.nowNs();
    }
    enter(State.EXECUTING);
    Bytes commands = request.step().commands();
    if (commands.isEmpty()) {
      executed(request.ending(), Bytes.EMPTY);
    } else {
      branch.execute(
          commands,
          result -> ifStill(State.EXECUTING, () -> executed(request.ending(), result)),
          refusal -> ifStill(State.EXECUTING, () -> refuse(refusal)));
    }
  }

  private void executed(Ending ending, Bytes result) {
    long draftBytes = branch.draftBytes();
    if (Math.max(draftBytes + claimBytes, result.length()) > context.limits().bytes()) {
      refuse(new Outcome.TooLarge());
    } else if (ending == Ending.HOLD || (ending == Ending.PREPARE_OR_HOLD && draftBytes == 0)) {
      holdOnceVisible(result);
    } else if (ending == Ending.CONFIRM || (ending != Ending.PREPARE && draftBytes == 0)) {
      confirm(result);
    } else {
      prepare(result);
    }
  }

  /// A standby may lack what the step has read until that is committed (T16).
  private void holdOnceVisible(Bytes result) {
    if (context.environment.branches().hasLeasedReads()) {
      enter(State.AWAITING_COMMIT);
      var _ = countWaiting(result);
      whenReadsCommit(() -> hold(result));
    } else {
      hold(result);
    }
  }

  /// A read-only script may follow its client's uncommitted write at home, and appends no frame
  /// behind it.
  private void whenReadsCommit(Runnable next) {
    boolean awaitsAll =
        isAtHome() && !hasAwaitedCommit && claims().stream().noneMatch(Claim::isExclusive);
    hasAwaitedCommit = true;
    long sequence = awaitsAll ? context.environment.branches().endOfLog() : branch.readSequence();
    context.whenConfirmed(sequence, () -> ifStill(State.AWAITING_COMMIT, next));
  }

  /// A failed watch tells its client of a write, which a standby must then show too.
  private void notGranted(Refusal refusal) {
    if (refusal instanceof Outcome.WatchFailed && context.environment.branches().hasLeasedReads()) {
      enter(State.AWAITING_COMMIT);
      whenReadsCommit(() -> refuse(refusal));
    } else {
      refuse(refusal);
    }
  }

  private void hold(Bytes result) {
    enter(State.HOLDING);
    connection.reply(new Executed(id, context.shard(), result));
  }

  /// Releasing first is safe: the later confirmation shows that no other primary had served by now.
  private void confirm(Bytes result) {
    long readSequence = branch.readSequence();
    branch.release();
    enter(State.CONFIRMING);
    var _ = countWaiting(result);
    context.whenConfirmed(
        readSequence,
        () -> {
          if (state == State.CONFIRMING) {
            end();
            connection.reply(new Confirmed(id, context.shard(), result));
          }
        });
  }

  private void prepare(Bytes result) {
    Refusal refusal = branch.secureRoom();
    if (refusal != null) {
      refuse(refusal);
      return;
    }
    enter(State.APPENDING);
    preparedAtMs = Math.max(0, context.environment.wallMs().getAsLong());
    Prepare record = new Prepare(id, preparedAtMs, List.copyOf(claims()), branch.draft());
    context.append(
        new TransactionFrame(null, record, List.of(), List.of(LogPosition.startOf(id.home()))),
        position -> appended(position, result));
  }

  private void appended(LogPosition position, Bytes result) {
    enter(State.SYNCING);
    if (isAbortPending) {
      abort();
      return;
    }
    context.whenDurable(
        position,
        () -> {
          if (state == State.SYNCING) {
            enter(State.PREPARED);
            connection.reply(new Prepared(id, position, result));
          }
        });
  }

  /// Applies the draft, unless that has begun (T9).
  void commit(LogPosition decision) {
    if (state == State.PREPARED) {
      finish(List.of(decision), _ -> acknowledge());
    }
  }

  /// At home: appends the frame that commits the attempt (T6), and then any further batches.
  ///
  /// @param record null if no other shard writes
  /// @param decided gets the position of that first frame
  void decide(
      TransactionRecord.@Nullable Decision record,
      List<LogPosition> prepares,
      Consumer<LogPosition> decided) {
    enter(State.DECIDING);
    context.append(
        new TransactionFrame(branch, record, List.of(), prepares),
        position -> {
          if (branch.isPartlyApplied()) {
            finish(List.of(), _ -> {});
          } else {
            end();
          }
          decided.accept(position);
        });
  }

  /// Appends frames until the whole draft is applied, and ends. Only the first needs the
  /// dependencies, because a restore keeps a prefix of each WAL (T13).
  private void finish(List<LogPosition> dependencies, Consumer<LogPosition> finished) {
    enter(State.FINISHING);
    markOverdue(LocalBranch.NOT_OVERDUE);
    if (branch.isPartlyApplied()) {
      hasBatches = true;
      branch.markFinishing();
      // Its age is the time without progress.
      preparedAtMs = Math.max(0, context.environment.wallMs().getAsLong());
    }
    context.append(
        new TransactionFrame(branch, null, isAtHome() ? List.of() : List.of(id), dependencies),
        position -> {
          if (branch.isPartlyApplied()) {
            finish(List.of(), finished);
          } else {
            end();
            finished.accept(position);
          }
        });
  }

  private void acknowledge() {
    if (!isAtHome() && context.shard() != AttemptId.STANDALONE) {
      participant.acknowledge(id);
    }
  }

  /// A conversion to a cluster changes home's number, but not its records.
  private boolean isAtHome() {
    return id.home() == context.shard() || id.home() == AttemptId.STANDALONE;
  }

  /// Tells the operator where to look for half a transaction. Keys are never logged.
  void warnOfLostDecision() {
    if (state == State.PREPARED) {
      LOG.warn(
          "aborting a prepared transaction whose coordinator may have lost its decision in a"
              + " forced failover; other shards may have applied it. Check the keys in these slots"
              + " transaction={} shard={} coordinator={} preparedAt={} slots={}",
          id,
          context.shard(),
          id.home(),
          Instant.ofEpochMilli(preparedAtMs),
          writtenSlots());
    }
  }

  private List<String> writtenSlots() {
    PlacementRules rules = context.environment.branches().rules();
    return claims().stream()
        .filter(Claim::isExclusive)
        .map(claim -> claim instanceof Claim.Key key ? "" + rules.slotOf(key.key()) : "all")
        .distinct()
        .toList();
  }

  /// Discards the draft. The deletion of a record need not be durable: if the record returns, home
  /// answers the same again.
  void abort() {
    switch (state) {
      case HOLDING, RESERVING, EXECUTING, AWAITING_COMMIT, CONFIRMING -> end();
      case APPENDING -> isAbortPending = true;
      case SYNCING, PREPARED -> {
        enter(State.FINISHING);
        context.append(TransactionFrame.deleting(List.of(id), List.of()), _ -> end());
      }
      case DECIDING, FINISHING, ENDED -> {}
    }
  }

  /// See [ShardTransactions#resolve].
  void resolve(boolean commits, Runnable durable) {
    if (state != State.PREPARED || !isOverdue()) {
      return;
    }
    if (commits) {
      finish(List.of(), position -> context.whenDurable(position, durable));
      return;
    }
    enter(State.FINISHING);
    context.append(
        TransactionFrame.deleting(List.of(id), List.of()),
        position -> {
          end();
          context.whenDurable(position, durable);
        });
  }

  /// Answers only while a request is in progress, so that home notices a lost request or reply.
  void heartbeat(Transport.Connection from) {
    heard();
    if (state != State.HOLDING && state != State.PREPARED && state != State.FINISHING) {
      from.reply(new Working(id, context.shard()));
    }
  }

  private void heard() {
    heardNs = context.nowNs();
    silentAtNs = heardNs + ShardContext.SILENCE_NS;
    markOverdue(LocalBranch.NOT_OVERDUE);
  }

  void disconnected(Transport.Connection closed) {
    if (connection.equals(closed)) {
      homeIsSilent();
    }
  }

  /// Checks the timeouts. Home's own branch ends only with its attempt.
  void tick() {
    long timeoutNs =
        Math.max(ShardContext.SILENCE_NS, MILLISECONDS.toNanos(context.limits().timeoutMs()));
    Refusal late = lateness(timeoutNs);
    if (late != null) {
      refuse(late);
    }
    reportDelay();
    if (isBeforeVote() && context.isDue(openedNs + SCAN_WAIT_NS)) {
      branch.allowScans();
    }
    if (!hasRecord() && connection.isTransferring()) {
      heard();
    }
    if (!isAtHome() && (hasRecord() ? context.isDue(silentAtNs) : context.isSilent(silentAtNs))) {
      homeIsSilent();
    }
    if (state == State.DECIDING || state == State.FINISHING || isAbortPending) {
      // Only this shard's WAL is awaited, and each batch restarts the time.
      markOverdue(
          context.isDue(stateSinceNs + timeoutNs) ? context.shard() : LocalBranch.NOT_OVERDUE);
    } else if (hasRecord() && context.isDue(heardNs + timeoutNs)) {
      markOverdue(id.home());
    }
  }

  private boolean isBeforeVote() {
    return state == State.HOLDING
        || state == State.RESERVING
        || state == State.EXECUTING
        || state == State.AWAITING_COMMIT;
  }

  /// A wait for reservations has no limit of its own, because every holder has one.
  private @Nullable Refusal lateness(long timeoutNs) {
    long elapsedNs = context.nowNs() - stateSinceNs;
    return switch (state) {
      case HOLDING, RESERVING, PREPARED, DECIDING, FINISHING, ENDED -> null;
      case EXECUTING ->
          elapsedNs >= MILLISECONDS.toNanos(context.limits().executionMs())
              ? new Outcome.TimedOut()
              : null;
      case AWAITING_COMMIT, CONFIRMING, APPENDING, SYNCING ->
          elapsedNs >= timeoutNs && !isAbortPending ? new Outcome.ShardDown(context.shard()) : null;
    };
  }

  private void homeIsSilent() {
    if (!hasRecord()) {
      end();
    } else if (state != State.FINISHING) {
      inquire();
    }
  }

  private void inquire() {
    silentAtNs = context.nowNs() + INQUIRY_INTERVAL_NS;
    context.send(id.home(), new Inquiry(id));
  }

  private void markOverdue(int shard) {
    if (overdueShard != shard) {
      overdueShard = shard;
      branch.markOverdue(shard);
    }
  }

  /// It has not voted and now never will, so home cannot commit.
  private void refuse(Refusal refusal) {
    abort();
    connection.reply(new Refused(id, refusal));
  }

  /// Releases the branch and forgets the attempt. A record stays as it is.
  void end() {
    if (state != State.CONFIRMING && state != State.ENDED) {
      branch.release();
    }
    enter(State.ENDED);
    participant.remove(id);
  }

  /// Counts a message until the state changes; returns whether the node has room for it.
  private boolean countWaiting(Bytes message) {
    if (message.length() <= RequestMemory.SMALL_BYTES) {
      return true;
    }
    waitingBytes = message.length();
    return context.environment.branches().countWaiting(waitingBytes);
  }

  private void enter(State next) {
    if (waitingBytes != 0) {
      var _ = context.environment.branches().countWaiting(-waitingBytes);
      waitingBytes = 0;
    }
    state = next;
    stateSinceNs = context.nowNs();
  }

  /// Handles a callback of the branch, unless the attempt has moved on.
  private void ifStill(State expected, Runnable event) {
    context.run(() -> {
      if (state == expected) {
        event.run();
      }
    });
  }
}

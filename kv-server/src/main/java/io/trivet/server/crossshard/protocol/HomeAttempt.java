package io.trivet.server.crossshard.protocol;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.trivet.server.crossshard.protocol.TransactionMessage.Ending;
import io.trivet.server.crossshard.protocol.TransactionMessage.Execute;
import io.trivet.server.crossshard.protocol.TransactionRecord.Decision;
import io.trivet.storage.Invariant;
import io.trivet.storage.value.Bytes;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One attempt at its home: runs the rounds of steps, collects the votes and decides.
///
/// ```
/// IDLE <-> RUNNING
///   `-> VOTING -+-> CONFIRMING -> ENDED      nothing was written
///               +-> DECIDED    -> ENDED
/// ```
///
/// Threads: the shard's. Invariants: it decides only after every other shard has voted, and never
/// aborts afterwards (T6).
final class HomeAttempt implements Execution {
  private static final Step NO_STEP = new Step(List.of(), Bytes.EMPTY);

  /// Chunk rounds may add so much to the time limit, so that a script that loops over them ends.
  private static final long MAX_CHUNKS_NS = MILLISECONDS.toNanos(3_600_000);

  private enum State {
    IDLE,
    RUNNING,
    VOTING,
    CONFIRMING,
    DECIDED,
    ENDED
  }

  private final ShardContext context;
  private final Participant participant;
  private final Decisions decisions;
  private final RunningRequest request;
  private final AttemptId id;
  private final ShardRanges ranges;
  private final Votes votes;
  private State state = State.IDLE;
  private int rounds;
  private boolean isLastRound;
  private boolean isChunkRound;
  private boolean preparesReaders;
  private long chunksNs;
  private ArrayDeque<Map<Integer, Execute>> waves = new ArrayDeque<>();
  private Map<Integer, Bytes> results = new TreeMap<>();
  private Runnable afterWaves = () -> {};
  private long keptBytes;
  private long stepBytes;
  private long roundResultBytes;

  /// Set until the refusal, which is a later event, ends the attempt.
  private boolean lacksMemory;

  /// Whether the current round may wait for reservations, which does not count as execution time.
  private boolean mayWait;

  private long executingSinceNs;

  HomeAttempt(
      ShardContext context,
      Participant participant,
      Decisions decisions,
      RunningRequest request,
      AttemptId id) {
    this.context = context;
    this.participant = participant;
    this.decisions = decisions;
    this.request = request;
    this.id = id;
    ShardRanges known = context.environment.transport().ranges();
    this.ranges = request.changesRules() ? known.withAnyRules() : known;
    this.votes = new Votes(context, id);
    this.executingSinceNs = context.nowNs();
  }

  @Override
  public AttemptId id() {
    return id;
  }

  /// Whether it has gone beyond the round that reserves the known keys.
  boolean isPastFirstRound() {
    return rounds > 1;
  }

  /// Whether it is in a round that may wait for reservations.
  boolean mayWait() {
    return mayWait;
  }

  /// Whether its writes may commit without any further action.
  boolean isDecided() {
    return state == State.DECIDED;
  }

  @Override
  public ShardRanges ranges() {
    return ranges;
  }

  @Override
  public void run(Map<Integer, Step> steps, Consumer<Map<Integer, Bytes>> done) {
    whenIdle(() -> startRound(steps, false, done));
  }

  @Override
  public void runLast(Map<Integer, Step> steps, Consumer<Map<Integer, Bytes>> done) {
    whenIdle(() -> startRound(steps, true, done));
  }

  @Override
  public void runChunk(Map<Integer, Step> steps, Consumer<Map<Integer, Bytes>> done) {
    whenIdle(() -> {
      long startedNs = context.nowNs();
      isChunkRound = true;
      startRound(
          steps,
          false,
          chunk -> {
            isChunkRound = false;
            chunksNs = Math.min(MAX_CHUNKS_NS, chunksNs + context.nowNs() - startedNs);
            done.accept(chunk);
          });
    });
  }

  @Override
  public boolean hold(long bytes) {
    keptBytes += bytes;
    return state != State.ENDED && charge();
  }

  private boolean charge() {
    Runnable refusal = lacksMemory ? null : request.charge(stepBytes, keptBytes + roundResultBytes);
    if (refusal != null) {
      lacksMemory = true;
      context.run(() -> {
        if (state != State.ENDED) {
          refusal.run();
        }
      });
    }
    return !lacksMemory;
  }

  @Override
  public void commit() {
    whenIdle(() -> collectVotes(true));
  }

  @Override
  public void rollBack() {
    whenIdle(() -> collectVotes(false));
  }

  @Override
  public void restart() {
    whenIdle(request::restart);
  }

  @Override
  public void restartWithMemory() {
    whenIdle(() -> request.refused(new Outcome.HeapShort()));
  }

  private void whenIdle(Runnable call) {
    Runnable event =
        () -> {
          if (state != State.ENDED) {
            Invariant.check(state == State.IDLE, "one round at a time", id.home(), rounds);
            call.run();
          }
        };
    if (rounds == 0 || isLastRound) {
      context.run(event);
    } else {
      context.runOrYield(event); // rounds within home wait for no message, however many follow
    }
  }

  private void startRound(
      Map<Integer, Step> steps, boolean isLast, Consumer<Map<Integer, Bytes>> done) {
    Invariant.check(!isLastRound, "no round follows the last", id.home(), rounds);
    for (Step step : steps.values()) {
      if (step.commands().length() > context.limits().bytes()) {
        request.refused(new Outcome.TooLarge());
        return;
      }
    }
    if (!ranges.shards().contains(id.home())) { // the child of a split that the node has not seen
      request.refused(new Refusal.Unavailable(id.home()));
      return;
    }
    Round round = new Round(id, ranges, steps);
    if (rounds++ == 0) {
      round.reserve(request.claims(), request.watches());
      mayWait = request.isRetrying();
    }
    for (Step step : steps.values()) {
      request.learn(step.claims(), rounds == 1);
      stepBytes += step.commands().length();
    }
    if (!preparesReaders && context.environment.branches().hasLeasedReads()) {
      preparesReaders =
          mayWrite(request.claims())
              || steps.values().stream().anyMatch(step -> mayWrite(step.claims()));
    }
    state = State.RUNNING;
    if (!charge()) {
      return;
    }
    isLastRound = isLast;
    waves = round.waves(mayWait, isLast, votes::includes);
    afterWaves = () -> endRound(steps, done);
    sendNextWave();
  }

  private void sendNextWave() {
    Map<Integer, Execute> wave = waves.poll();
    if (wave == null) {
      afterWaves.run();
    } else {
      wave.forEach(this::ask);
    }
  }

  /// If a reader released its keys early, a client could write them, and then miss at a standby
  /// what this attempt has read or written (T16).
  private void ask(int shard, Execute step) {
    if (preparesReaders) {
      votes.ask(shard, step.insteadOfVote(Ending.PREPARE));
    } else if (state == State.RUNNING && context.environment.branches().hasLeasedReads()) {
      votes.ask(shard, step.insteadOfVote(Ending.HOLD));
    } else {
      votes.ask(shard, step);
    }
  }

  private static boolean mayWrite(Collection<Claim> claims) {
    return claims.stream().anyMatch(Claim::isExclusive);
  }

  /// Takes a shard's answer to its request; see [Votes#replied].
  void replied(int shard, boolean isVote, @Nullable LogPosition prepared, Bytes result) {
    if (votes.replied(shard, isVote, prepared) && keeps(result)) {
      results.put(shard, result);
      if (!votes.awaitsReply()) {
        sendNextWave();
      }
    }
  }

  /// Counts a result, or ends the attempt.
  private boolean keeps(Bytes result) {
    if (isChunkRound) {
      stepBytes += result.length();
    } else {
      roundResultBytes += result.length();
    }
    return charge();
  }

  private void endRound(Map<Integer, Step> steps, Consumer<Map<Integer, Bytes>> done) {
    state = State.IDLE;
    if (mayWait) {
      mayWait = false;
      executingSinceNs = context.nowNs();
    }
    Map<Integer, Bytes> complete = results;
    results = new TreeMap<>();
    roundResultBytes = 0;
    stepBytes = 0;
    complete.keySet().retainAll(steps.keySet());
    done.accept(complete);
  }

  /// All grants have been made, so a confirmation from now on covers the serialization point (T5).
  private void collectVotes(boolean keepsWrites) {
    if (rounds == 0) { // the watches must be checked even without a step
      startRound(Map.of(), true, _ -> collectVotes(keepsWrites));
      return;
    }
    state = State.VOTING;
    afterWaves = () -> decide(keepsWrites);
    Ending ending = keepsWrites ? Ending.PREPARE_OR_CONFIRM : Ending.CONFIRM;
    for (int shard : votes.missing()) {
      ask(
          shard,
          new Execute(
              id,
              false,
              false,
              ranges.slotsOf(shard),
              ranges.assumedRulesId(),
              List.of(),
              NO_STEP,
              ending));
    }
    if (!votes.awaitsReply()) {
      decide(keepsWrites);
    }
  }

  private void decide(boolean keepsWrites) {
    Participation own = participant.own(id);
    List<LogPosition> prepares = votes.prepares();
    if (!keepsWrites || (prepares.isEmpty() && own.branch().draftBytes() == 0)) {
      state = State.CONFIRMING;
      votes.abort();
      context.whenConfirmed(own.branch().readSequence(), this::complete);
      return;
    }
    Refusal refusal = own.branch().secureRoom();
    if (refusal != null) {
      request.refused(refusal);
      return;
    }
    state = State.DECIDED;
    List<Integer> writers = prepares.stream().map(LogPosition::shard).toList();
    Decision record = writers.isEmpty() ? null : new Decision(id, writers);
    request.deciding();
    own.decide(
        record,
        prepares,
        position -> {
          request.decided(position.sequence());

          awaitCommit(record, position);
        });
  }

  /// Without other writers the frame is an ordinary write, and commits by the shard's policy.
  private void awaitCommit(@Nullable Decision record, LogPosition position) {
    if (record == null) {
      context.whenConfirmed(position.sequence(), this::complete);
      return;
    }
    context.whenDurable(
        position,
        () -> {
          decisions.announce(record, position);
          complete();
        });
  }

  private void complete() {
    if (state != State.ENDED) {
      state = State.ENDED;
      request.completed(ranges);
    }
  }

  void working(int shard) {
    votes.working(shard);
  }

  /// See [TransactionMessage.Delayed].
  void delayed(long holderAgeMs) {
    if (mayWait) {
      request.delayed(holderAgeMs);
    }
  }

  /// Takes a shard's refusal of its request.
  void refused(Refusal refusal) {
    if (votes.awaitsReply()) {
      request.refused(refusal);
    }
  }

  /// A vote survives the loss of the connection; a branch that has not voted does not.
  void unreachable(int shard) {
    if (votes.missing().contains(shard)) {
      request.refused(new Refusal.Unavailable(shard));
    }
  }

  /// Heartbeats end with the decision, so that writers notice a home that cannot commit it.
  void tick() {
    if (state == State.CONFIRMING || state == State.DECIDED) {
      return;
    }
    Integer silent = votes.silentShard();
    long limitNs = MILLISECONDS.toNanos(context.limits().executionMs());
    if (silent != null) {
      request.refused(new Refusal.Unavailable(silent));
    } else if (!mayWait && context.isDue(executingSinceNs + chunksNs + limitNs)) {
      request.refused(new Outcome.TimedOut());
    } else {
      votes.sendHeartbeatsIfDue();
    }
  }

  /// Ends it without a result. A decision is left to the next primary.
  void abandon() {
    if (state != State.DECIDED) {
      votes.abort();
    }
    state = State.ENDED;
  }
}

package io.trivet.server.crossshard.protocol;

import static io.trivet.raft.agent.SimWorld.MS;
import static io.trivet.server.crossshard.protocol.SimChecks.check;

import io.trivet.storage.value.Bytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A client's request, and what the client has seen of it.
final class SimRequest implements CrossShardRequest {
  final int number;
  final SimPrimary home;
  final long startInstant;
  private final RequestMemory.Lease results = new RequestMemory(1 << 30).lease();

  /// The completed operations of the latest attempt, with their results.
  final List<SimOperation> operations = new ArrayList<>();

  /// Null while it runs. A broken connection counts as [Outcome.InDoubt].
  @Nullable Outcome outcome;

  long endInstant;
  int attempts;

  /// Whether the latest attempt has asked to commit.
  boolean commits;

  /// Whether the latest attempt writes on a shard other than its home.
  boolean hasRemoteWriter;

  /// How long a script pauses after each round, at least.
  long pauseNs;

  private final SimCluster cluster;
  private final SimProgram program;
  private final Consumer<SimRequest> done;
  private boolean isAttemptOpen;

  /// Of the last write that a single read has seen.
  private long readSequence;

  private SimRequest(SimPrimary home, SimProgram program, Consumer<SimRequest> done) {
    this.cluster = home.cluster;
    this.number = cluster.requests.size();
    this.home = home;
    this.program = program;
    this.done = done;
    this.startInstant = cluster.nextInstant();
    cluster.requests.add(this);
    home.accept(this);
  }

  /// Sends a request to its home.
  static SimRequest submit(SimPrimary home, SimProgram program, Consumer<SimRequest> done) {
    SimRequest request = new SimRequest(home, program, done);
    home.later(0, () -> home.transactions.submit(request));
    return request;
  }

  /// Sends a single-key command, which waits for reservations but does not use the protocol.
  static SimRequest single(SimPrimary primary, SimOperation operation, Consumer<SimRequest> done) {
    SimRequest request = new SimRequest(primary, SimProgram.batch(operation), done);
    primary.later(0, () -> request.reserveSingle(operation));
    return request;
  }

  private void reserveSingle(SimOperation operation) {
    SimBranch branch = new SimBranch(home, new AttemptId(0, 0, number));
    if (!home.data.owns(operation.key())) {
      ended(new Outcome.NotPrimary());
    } else if (cluster.has(TransactionPlant.SINGLE_KEY_COMMAND_IGNORES_RESERVATIONS)) {
      runSingle(branch, operation);
    } else {
      branch.reserve(
          claims(),
          List.of(),
          true,
          () -> runSingle(branch, operation),
          refusal -> refuseSingle(branch, refusal));
    }
  }

  private void runSingle(SimBranch branch, SimOperation operation) {
    operations.add(operation.withResult(branch.run(number, operation)));
    Refusal refusal = branch.secureRoom();
    commits = refusal == null;
    if (refusal != null) {
      refuseSingle(branch, refusal);
    } else if (operation.isAppend()) {
      TransactionFrame frame = new TransactionFrame(branch, null, List.of(), List.of());
      home.log.append(frame, end -> answerSingle(branch, end));
    } else {
      readSequence = branch.readSequence();
      answerSingle(branch, readSequence);
    }
  }

  private void refuseSingle(SimBranch branch, Refusal refusal) {
    branch.release();
    ended((Outcome) refusal);
  }

  private void answerSingle(SimBranch branch, long sequence) {
    branch.release();
    home.log.whenReplyMayLeave(sequence, () -> ended(new Outcome.Completed()));
  }

  @Override
  public List<Claim> claims() {
    return program.declared().stream().map(SimOperation::claim).toList();
  }

  @Override
  public List<Watch> watches() {
    return program.watches();
  }

  @Override
  public RequestMemory.Lease resultMemory() {
    return results;
  }

  @Override
  public void execute(Execution execution) {
    if (home.isRunning()) {
      check(outcome == null && !isAttemptOpen, "a request has two attempts at once");
      isAttemptOpen = true;
      attempts++;
      operations.clear();
      commits = false;
      hasRemoteWriter = false;
      runRound(execution, attempts, 0);
    }
  }

  /// An abandoned script goes on calling its [Execution], as one on another thread would.
  private void runRound(Execution execution, int attempt, int round) {
    if (!home.isRunning()) {
      return;
    }
    if (attempt != attempts || !isAttemptOpen) {
      execution.commit();
    } else if (round < program.rounds().size()) {
      List<SimOperation> next = program.rounds().get(round).apply(operations, execution.ranges());
      Consumer<Map<Integer, Bytes>> results =
          answers -> {
            takeResults(next, answers, execution.ranges());
            continueWith(() -> runRound(execution, attempt, round + 1));
          };
      if (round == program.rounds().size() - 1 && !program.isScript()) {
        execution.runLast(steps(next, execution.ranges()), results);
      } else {
        execution.run(steps(next, execution.ranges()), results);
      }
    } else if (program.commits()) {
      commits = true;
      execution.commit();
    } else {
      execution.rollBack();
    }
  }

  private void continueWith(Runnable next) {
    if (program.isScript()) {
      home.later(pauseNs + cluster.delayNs(MS / 2), next);
    } else {
      home.soon(next);
    }
  }

  private Map<Integer, Step> steps(List<SimOperation> round, ShardRanges ranges) {
    Map<Integer, List<SimOperation>> byShard = new TreeMap<>();
    for (SimOperation operation : round) {
      int shard = operation.shard(ranges);
      byShard.computeIfAbsent(shard, _ -> new ArrayList<>()).add(operation);
      hasRemoteWriter |= operation.isAppend() && shard != home.shard.number;
    }
    Map<Integer, Step> steps = new TreeMap<>();
    byShard.forEach((shard, part) ->
        steps.put(
            shard,
            new Step(
                part.stream().map(SimOperation::claim).toList(), SimBranch.encode(number, part))));
    return steps;
  }

  private void takeResults(
      List<SimOperation> round, Map<Integer, Bytes> answers, ShardRanges ranges) {
    Map<Integer, ByteBuffer> unread = new TreeMap<>();
    answers.forEach((shard, answer) -> unread.put(shard, SimKeys.unpack(answer)));
    for (SimOperation operation : round) {
      operations.add(
          operation.withResult(SimBranch.decodeResult(unread.get(operation.shard(ranges)))));
    }
  }

  @Override
  public void abandoned() {
    check(isAttemptOpen || !home.isRunning(), "an attempt is abandoned twice");
    isAttemptOpen = false;
  }

  @Override
  public void ended(Outcome result) {
    if (home.isRunning()) {
      check(outcome == null, "a request ends twice");
      check(!isAttemptOpen || result instanceof Outcome.Completed, "an attempt was not abandoned");
      end(result);
    }
  }

  /// The client's connection has broken.
  void disconnected() {
    if (outcome == null) {
      end(new Outcome.InDoubt());
    }
  }

  private void end(Outcome result) {
    outcome = result;
    endInstant = cluster.nextInstant();
    cluster.world.after(0, () -> done.accept(this));
  }

  boolean isCompleted() {
    return outcome instanceof Outcome.Completed;
  }

  /// The watch of a completed single-key read. Its state is the list's length, which can recur if a
  /// failover loses a write.
  Watch watch() {
    SimOperation read = operations.getFirst();
    Bytes state = SimKeys.pack(List.of((long) read.seen().size(), readSequence));
    return new Watch(0, SimKeys.name(read.key()), home.epoch, state);
  }

  @Override
  public String toString() {
    return "request %d at shard %d epoch %d, %s after %d attempts: %s"
        .formatted(number, home.shard.number, home.epoch, outcome, attempts, operations);
  }
}

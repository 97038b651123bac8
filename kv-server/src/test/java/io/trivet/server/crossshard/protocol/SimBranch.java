package io.trivet.server.crossshard.protocol;

import static io.trivet.server.crossshard.protocol.SimChecks.check;

import io.trivet.server.crossshard.protocol.SimFrame.Effect;
import io.trivet.storage.value.Bytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A branch on a simulated primary. It also checks that its caller keeps to [LocalBranch]'s
/// contract.
final class SimBranch implements LocalBranch {
  private static final List<SimOperation.Kind> KINDS = List.of(SimOperation.Kind.values());

  final AttemptId attempt;
  final List<Claim> claims = new ArrayList<>();
  int overdueShard = NOT_OVERDUE;

  /// How many effects are in frames.
  int position;

  private final SimPrimary primary;
  private final SimCluster cluster;
  private final List<Effect> effects = new ArrayList<>();
  private long readSequence;
  private boolean hasRoom;
  private boolean isReleased;

  SimBranch(SimPrimary primary, AttemptId attempt) {
    this.primary = primary;
    this.cluster = primary.cluster;
    this.attempt = attempt;
  }

  static SimBranch restore(SimPrimary primary, TransactionRecord.Prepare record) {
    SimBranch branch = new SimBranch(primary, record.attempt());
    if (!primary.cluster.has(TransactionPlant.RESERVATIONS_ARE_NOT_RESTORED)) {
      primary.reservations.hold(branch, record.claims());
    }
    branch.effects.addAll(Effect.decode(record.draft()));
    branch.hasRoom = true;
    return branch;
  }

  /// The commands of a step.
  static Bytes encode(int request, List<SimOperation> operations) {
    List<Long> numbers = new ArrayList<>(List.of((long) request));
    for (SimOperation each : operations) {
      numbers.addAll(List.of((long) KINDS.indexOf(each.kind()), (long) each.key(), each.value()));
    }
    return SimKeys.pack(numbers);
  }

  /// Reads the next operation's part of a step's result.
  static List<Long> decodeResult(ByteBuffer in) {
    List<Long> seen = new ArrayList<>();
    for (long left = in.getLong(); left > 0; left--) {
      seen.add(in.getLong());
    }
    return seen;
  }

  @Override
  public void reserve(
      List<Claim> asked,
      List<Watch> watches,
      boolean mayWait,
      Runnable granted,
      Consumer<Refusal> refused) {
    check(!isReleased, "reserves after its release");
    Runnable compared =
        () -> {
          if (watches.stream().allMatch(this::isUnchanged)) {
            granted.run();
          } else {
            refused.accept(new Outcome.WatchFailed());
          }
        };
    SimReservations.Request request =
        new SimReservations.Request(
            this, asked, () -> soon(compared), refusal -> soon(() -> refused.accept(refusal)));
    if (primary.reservations.reserve(request, mayWait)) {
      check(!cluster.holdsFrom(primary.shard.number, attempt), "T4: waits out of order");
    }
  }

  private boolean isUnchanged(Watch watch) {
    ByteBuffer state = SimKeys.unpack(watch.state());
    long size = state.getLong();
    return cluster.has(TransactionPlant.WATCHES_ARE_NOT_CHECKED)
        || (size == read(SimKeys.number(watch.key())).size()
            && isComparable(watch.epoch(), (int) state.getLong()));
  }

  /// As a real keyspace decides it (ADR 0145): the watch may have seen a write that was lost.
  private boolean isComparable(int epoch, int sequence) {
    List<SimFrame> frames = primary.log.frames;
    return epoch == primary.epoch
        || (epoch < primary.epoch
            && cluster.settings.policy() != SimLog.Policy.ASYNCHRONOUS
            && sequence <= frames.size()
            && (sequence == 0 || frames.get(sequence - 1).epoch() <= epoch));
  }

  private void soon(Runnable task) {
    primary.soon(() -> {
      if (!isReleased) {
        task.run();
      }
    });
  }

  @Override
  public void execute(Bytes commands, Consumer<Bytes> result, Consumer<Refusal> refused) {
    check(!isReleased, "executes after its release");
    if (primary.stepNs > 0) {
      primary.later(primary.stepNs, () -> soon(() -> result.accept(run(commands))));
    } else {
      soon(() -> result.accept(run(commands)));
    }
  }

  private Bytes run(Bytes commands) {
    ByteBuffer in = SimKeys.unpack(commands);
    int request = (int) in.getLong();
    List<Long> results = new ArrayList<>();
    while (in.hasRemaining()) {
      SimOperation operation =
          new SimOperation(
              KINDS.get((int) in.getLong()), (int) in.getLong(), in.getLong(), List.of());
      check(holds(operation.claim()), "T3: a step uses a key that is not reserved");
      List<Long> seen = run(request, operation);
      results.add((long) seen.size());
      results.addAll(seen);
    }
    return SimKeys.pack(results);
  }

  /// Adds a write to the draft, or returns what a read sees.
  List<Long> run(int request, SimOperation operation) {
    return switch (operation.kind()) {
      case READ, READ_FOR_UPDATE -> read(operation.key());
      case SUM -> List.of(sum());
      case APPEND -> {
        check(primary.data.owns(operation.key()), "E9: writes a key of another shard");
        effects.add(new Effect(operation.key(), operation.value(), request));
        yield List.of();
      }
    };
  }

  private boolean holds(Claim needed) {
    return claims.stream()
        .filter(held -> held.isExclusive() || !needed.isExclusive())
        .filter(held -> held instanceof Claim.Shard || needed instanceof Claim.Key)
        .anyMatch(held -> SimReservations.overlap(held, needed));
  }

  private List<Long> read(int key) {
    check(primary.data.owns(key), "E9: reads a key of another shard");
    readSequence = Math.max(readSequence, primary.data.version(key));
    List<Long> values = SimData.list(primary.data.effects(), key);
    values.addAll(SimData.list(effects, key));
    return values;
  }

  private long sum() {
    long sum = 0;
    for (int key = 1; key < SimKeys.COUNT; key += 2) {
      sum += primary.data.owns(key) ? SimOperation.read(key).withResult(read(key)).balance() : 0;
    }
    return sum;
  }

  /// The effects for a frame.
  List<Effect> apply() {
    check(!isReleased, "T3: applies a draft after releasing its keys");
    check(hasRoom, "T10: applies a draft without having set aside room");
    int from = position;
    position = cluster.appliesInBatches ? Math.min(from + 1, effects.size()) : effects.size();
    return List.copyOf(effects.subList(from, position));
  }

  @Override
  public boolean isPartlyApplied() {
    return position > 0 && position < effects.size();
  }

  @Override
  public void resumeAt(long applied) {
    cluster.count(SimEvent.FINISH_RESUMED);
    position = cluster.has(TransactionPlant.RESUMED_FINISH_STARTS_OVER) ? 0 : (int) applied;
  }

  @Override
  public long draftBytes() {
    return 3L * Long.BYTES * effects.size();
  }

  @Override
  public Bytes draft() {
    return Effect.encode(effects);
  }

  @Override
  public long readSequence() {
    boolean isSingleKey = attempt.home() == 0;
    return !isSingleKey && cluster.has(TransactionPlant.CONFIRMATION_IGNORES_THE_COMMIT)
        ? 0
        : readSequence;
  }

  @Override
  public @Nullable Refusal secureRoom() {
    hasRoom = primary.fullUntilNs <= cluster.world.nowNs();
    return hasRoom ? null : new Outcome.Rejected("OOM");
  }

  @Override
  public void allowScans() {
    check(!isReleased, "allows scans after its release");
  }

  @Override
  public void markFinishing() {
    check(!isReleased, "finishes after its release");
  }

  @Override
  public void markOverdue(int shard) {
    check(!isReleased, "is marked after its release");
    overdueShard = shard;
    primary.reservations.serveQueue();
  }

  @Override
  public void release() {
    check(!isReleased, "is released twice");
    isReleased = true;
    primary.reservations.release(this);
  }
}

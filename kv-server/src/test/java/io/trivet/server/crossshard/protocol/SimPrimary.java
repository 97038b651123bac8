package io.trivet.server.crossshard.protocol;

import static io.trivet.raft.agent.SimWorld.MS;

import io.trivet.raft.SlotRange;
import io.trivet.raft.agent.AgentScheduler;
import io.trivet.raft.agent.SimWorld;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.List;

/// The primary of a shard in one epoch: the real [ShardTransactions], on simulated storage and a
/// simulated thread. It may keep running after the shard has a newer one.
final class SimPrimary implements ShardBranches, AgentScheduler {
  final SimCluster cluster;
  final SimShard shard;
  final int epoch;
  final SlotRange slots;
  final SimLog log;
  final SimData data;
  final SimReservations reservations = new SimReservations();
  final TransactionMonitor monitor = new TransactionMonitor();
  final SimTransport transport;
  final ShardTransactions transactions;

  long leaseEndsNs = Long.MAX_VALUE;
  long pausedUntilNs;

  /// Until then it has no room for writes.
  long fullUntilNs;

  /// How long a step takes.
  long stepNs;

  /// Set by a planted bug.
  boolean omitsEmptyFrames;

  /// The protocol's timers that have not fired.
  int timers;

  private final SimWorld world;
  private final List<SimRequest> requests = new ArrayList<>();

  /// Monotonic clocks have any origin, and may wrap.
  private final long clockOffsetNs;

  private boolean isRunning = true;
  private boolean isServing = true;

  SimPrimary(SimCluster cluster, SimShard shard, int epoch) {
    this.cluster = cluster;
    this.world = cluster.world;
    this.shard = shard;
    this.epoch = epoch;
    this.slots = shard.slots;
    this.log = shard.log;
    this.data = new SimData(slots, log.frames);
    this.transport = new SimTransport(this);
    this.clockOffsetNs =
        world.chance(50) ? world.random.nextLong() : Long.MAX_VALUE - world.between(0, 4_000 * MS);
    log.ledBy(this);
    shard.primaries.add(this);
    this.transactions = start();
  }

  private ShardTransactions start() {
    try {
      return ShardTransactions.start(environment(log));
    } catch (MalformedTransactionException e) {
      throw new AssertionError(e);
    }
  }

  ShardEnvironment environment(ShardLog shardLog) {
    return new ShardEnvironment(
        shard.number,
        epoch,
        shard.forcedEpoch,
        slots,
        this,
        shardLog,
        transport,
        this,
        () -> world.nowNs() / MS,
        world.random.split(),
        () -> cluster.limits,
        monitor);
  }

  boolean isRunning() {
    return isRunning;
  }

  /// False once it has begun to step down.
  boolean isServing() {
    return isServing;
  }

  boolean hasLease() {
    return isServing && world.nowNs() < leaseEndsNs;
  }

  /// Runs a task after a delay, and after any pause, unless the process has ended by then.
  void later(long delayNs, Runnable task) {
    world.after(
        delayNs,
        () -> {
          if (isRunning && pausedUntilNs > world.nowNs()) {
            later(pausedUntilNs - world.nowNs() + world.between(0, MS), task);
          } else if (isRunning) {
            task.run();
          }
        });
  }

  /// Runs a callback within the call or shortly after; the interfaces allow both.
  void soon(Runnable task) {
    if (world.chance(25)) {
      later(world.between(0, MS / 10), task);
    } else if (isRunning) {
      task.run();
    }
  }

  /// Notes a client's request, whose connection breaks if the process ends.
  void accept(SimRequest request) {
    requests.add(request);
  }

  /// Ends the epoch as a primary does that learns of its successor.
  void stepDown() {
    isServing = false;
    transactions.close();
    kill(true);
  }

  /// @param closesConnections false if the peers are left to their timeouts
  void kill(boolean closesConnections) {
    isRunning = false;
    requests.forEach(SimRequest::disconnected);
    transport.closeAll(closesConnections);
  }

  @Override
  public LocalBranch open(AttemptId attempt) {
    return new SimBranch(this, attempt);
  }

  @Override
  public LocalBranch restore(TransactionRecord.Prepare record) {
    cluster.count(SimEvent.PREPARE_RESTORED);
    return SimBranch.restore(this, record);
  }

  @Override
  public long nowNs() {
    return world.nowNs() + clockOffsetNs;
  }

  @Override
  public void execute(Runnable task) {
    after(0, task);
  }

  @Override
  public void after(long delayNs, Runnable task) {
    timers++;
    later(
        delayNs,
        () -> {
          timers--;
          task.run();
        });
  }

  @Override
  public String toString() {
    return "shard %d epoch %d: %s, %d holders, %d records, %d timers"
        .formatted(
            shard.number,
            epoch,
            transactions.stats(),
            reservations.holders.size(),
            data.records.size(),
            timers);
  }

  @Override
  public boolean hasPeerVersion4() {
    return cluster.hasPeerVersion4;
  }

  @Override
  public boolean countWaiting(long bytes) {
    return true;
  }

  @Override
  public Runnable listen(int database, Bytes key, Runnable changed) {
    throw new AssertionError("the simulated clients never block");
  }
}

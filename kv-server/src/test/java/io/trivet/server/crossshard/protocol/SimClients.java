package io.trivet.server.crossshard.protocol;

import static io.trivet.raft.agent.SimWorld.MS;

import io.trivet.raft.agent.SimWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/// The random workload: list-append transactions, bank transfers, audits and single-key commands.
///
/// Clients come in bursts, so that they conflict and a fault finds transactions in progress.
final class SimClients {
  private static final int BURSTS = 6;
  private static final long BURST_INTERVAL_NS = 300 * MS;
  private static final int CLIENTS = 4;
  private static final int REQUESTS = 3;

  /// About as many points as a burst has.
  private static final int POINTS = 150;

  private final SimCluster cluster;
  private final SimWorld world;
  private long elements;
  private int active;

  SimClients(SimCluster cluster) {
    this.cluster = cluster;
    this.world = cluster.world;
  }

  /// Runs all bursts, with the faults of the cluster's settings.
  void run() {
    for (int burst = 0; burst < BURSTS; burst++) {
      scheduleFault();
      for (int client = 0; client < CLIENTS && active < 2 * CLIENTS; client++) {
        active++;
        world.after(world.between(0, 2 * MS), () -> send(REQUESTS));
      }
      cluster.pass(world.between(BURST_INTERVAL_NS / 10, 2 * BURST_INTERVAL_NS));
    }
  }

  boolean isIdle() {
    return active == 0;
  }

  /// One fault in three is closely followed by another, which then hits the recovery.
  private void scheduleFault() {
    if (!cluster.settings.faults().isEmpty() && world.chance(85)) {
      cluster.faults.schedule(world.random.nextInt(POINTS), this::injectFault);
    }
  }

  private void injectFault(SimPrimary primary) {
    List<SimFaults.Kind> kinds = cluster.settings.faults();
    SimFaults.Kind kind = kinds.get(world.random.nextInt(kinds.size()));
    if (kind != SimFaults.Kind.SPLIT || cluster.shards.size() < cluster.settings.shards() + 2) {
      cluster.faults.inject(kind, primary);
    }
    if (world.chance(33)) {
      cluster.faults.schedule(world.random.nextInt(POINTS / 5), this::injectFault);
    }
  }

  private void send(int left) {
    if (left == 0) {
      active--;
      return;
    }
    Runnable next = () -> world.after(world.between(0, MS), () -> send(left - 1));
    int choice = world.random.nextInt(100);
    if (choice < 20) {
      single(listOperation(), _ -> next.run(), next);
    } else if (choice < 30) {
      watchAndTransfer(next);
    } else if (choice < 38) {
      submit(SimProgram.audit(), next);
    } else if (choice < 52) {
      int from = key(1);
      submit(SimProgram.transfer(from, otherAccount(from), world.between(1, 9)), next);
    } else if (choice < 60) {
      submit(wanderingScript(), next);
    } else {
      submit(listTransaction(choice < 70), next);
    }
  }

  private void single(SimOperation operation, Consumer<SimRequest> done, Runnable unserved) {
    SimPrimary primary = primaryOf(operation);
    if (primary == null) {
      unserved.run();
    } else {
      SimRequest.single(primary, operation, done);
    }
  }

  private SimPrimary primaryOf(SimOperation operation) {
    return cluster.shard(operation.shard(cluster.rangesAt(world.nowNs()))).presumedPrimary();
  }

  /// Home usually has one of the keys.
  private void submit(SimProgram program, Runnable next) {
    List<SimOperation> declared = program.declared();
    boolean hasKey = !declared.isEmpty() && declared.getFirst().kind() != SimOperation.Kind.SUM;
    SimPrimary home =
        primaryOf(hasKey && world.chance(85) ? declared.getFirst() : SimOperation.read(key(0)));
    if (home == null) {
      next.run();
      return;
    }
    SimRequest request = SimRequest.submit(home, program, _ -> next.run());
    if (world.chance(3)) {
      home.later(world.between(1, 4 * MS), () -> home.transactions.cancel(request));
    }
  }

  private SimProgram listTransaction(boolean isScript) {
    List<SimOperation> operations = new ArrayList<>();
    boolean isReadOnly = world.chance(25);
    for (long left = world.between(2, 5); left > 0; left--) {
      operations.add(isReadOnly ? SimOperation.read(key(0)) : listOperation());
    }
    SimProgram program =
        isScript
            ? SimProgram.script(operations, world.random.nextInt(3))
            : SimProgram.batch(operations);
    return world.chance(10) ? program.rollingBack() : program;
  }

  /// Uses other keys in each attempt, so that it may need all shards in the end.
  private SimProgram wanderingScript() {
    List<BiFunction<List<SimOperation>, ShardRanges, List<SimOperation>>> rounds =
        new ArrayList<>();
    for (int round = 0; round < 4; round++) {
      rounds.add((_, _) -> List.of(listOperation()));
    }
    return new SimProgram(List.of(), List.of(), rounds, true, true);
  }

  /// WATCH and GET for two accounts, then EXEC with two blind writes.
  private void watchAndTransfer(Runnable next) {
    int from = key(1);
    watch(
        from,
        next,
        first ->
            watch(
                otherAccount(from),
                next,
                second -> {
                  List<SimOperation> reads =
                      List.of(first.operations.getFirst(), second.operations.getFirst());
                  SimProgram writes =
                      SimProgram.batch(SimProgram.moved(reads, world.between(1, 9)));
                  submit(writes.watching(List.of(first.watch(), second.watch())), next);
                }));
  }

  private void watch(int account, Runnable failed, Consumer<SimRequest> watched) {
    Consumer<SimRequest> done =
        request -> {
          if (request.isCompleted()) {
            watched.accept(request);
          } else {
            failed.run();
          }
        };
    single(SimOperation.read(account), done, failed);
  }

  private SimOperation listOperation() {
    return world.chance(50) ? SimOperation.read(key(0)) : SimOperation.append(key(0), ++elements);
  }

  private int otherAccount(int account) {
    int other = key(1);
    return other == account ? otherAccount(account) : other;
  }

  /// A list for 0, an account for 1.
  private int key(int parity) {
    int step = 2 * cluster.settings.keyStride();
    return step * world.random.nextInt(SimKeys.COUNT / step) + parity;
  }
}

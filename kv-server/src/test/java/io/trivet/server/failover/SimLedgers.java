package io.trivet.server.failover;

import static io.trivet.raft.agent.SimWorld.MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.CommitPolicy;
import io.trivet.raft.GroupConfig;
import io.trivet.raft.PeerVersions;
import io.trivet.raft.SlotRange;
import io.trivet.raft.agent.SimWorld;
import io.trivet.server.crossshard.protocol.Claim;
import io.trivet.server.crossshard.protocol.CrossShardRequest;
import io.trivet.server.crossshard.protocol.Execution;
import io.trivet.server.crossshard.protocol.Outcome;
import io.trivet.server.crossshard.protocol.RequestMemory;
import io.trivet.server.crossshard.protocol.ShardRanges;
import io.trivet.server.crossshard.protocol.Step;
import io.trivet.server.crossshard.protocol.Watch;
import io.trivet.server.replication.Transfers;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.txn.TransactionRecords;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Two simulated shards on the same two machines, with ledgers: lists that both shards have. Each
/// transaction appends its number to both halves of one ledger, so the halves must stay equal.
final class SimLedgers {
  static final ShardRanges RANGES =
      new ShardRanges(Map.of(1, new SlotRange(0, 8191), 2, new SlotRange(8192, 16_383)));

  private static final int LEDGERS = 3;

  final SimWorld world;
  final SimMachines machines;
  final List<SimulatedGroup> groups;
  final Simulation simulation;

  /// How many prepare records new primaries have found.
  int recoveredPrepares;

  private final List<Entry> entries = new ArrayList<>();
  private @Nullable Consumer<SimCopy> fault;
  private int framesBeforeFault;

  SimLedgers(long seed, SimPlant plant) {
    world = new SimWorld(seed);
    machines = new SimMachines(world, 2);
    groups = List.of(newGroup("s1", plant), newGroup("s2", plant));
    simulation = new Simulation(machines, groups, SimWay::straight, this::look);
  }

  private SimulatedGroup newGroup(String name, SimPlant plant) {
    List<Bytes> keys =
        IntStream.range(0, SimulatedGroup.KEYS).mapToObj(i -> Bytes.utf8("list:" + i)).toList();
    var group =
        new SimulatedGroup(
            name, Simulation.members(2), machines, machines.all(), keys, plant, null);
    group.ledgers = this;
    group.pruneLogs();
    group.transferImages(Transfers.UNLIMITED);
    group.quorum.keepPromises(MS);
    return group;
  }

  int shardOf(SimulatedGroup group) {
    return groups.indexOf(group) + 1;
  }

  /// A member that takes itself for the shard's primary, or null.
  @Nullable SimShardHost primary(int shard) {
    List<SimShardHost> found =
        hosts(groups.get(shard - 1)).filter(host -> host.running() != null).toList();
    return found.isEmpty() ? null : found.get(world.random.nextInt(found.size()));
  }

  private static Stream<SimShardHost> hosts(SimulatedGroup group) {
    return group.copies().stream()
        .map(SimCopy::server)
        .filter(Objects::nonNull)
        .map(SimServer::shardHost);
  }

  private void look() {
    groups.forEach(group -> hosts(group).forEach(SimShardHost::look));
  }

  /// Waits until both shards serve with all copies in sync, and under that policy.
  void settle(CommitPolicy policy) {
    for (SimulatedGroup group : groups) {
      await("all copies in sync", () -> isWhole(group));
      hosts(group)
          .filter(host -> host.server.isServing())
          .forEach(host -> host.server.changePolicy(policy));
      await("the policy", () -> group.quorum.newest().policy().equals(policy));
    }
  }

  private static boolean isWhole(SimulatedGroup group) {
    GroupConfig config = group.quorum.newest();
    return group.isServed()
        && config.peerVersion() >= PeerVersions.WITH_TRANSACTIONS
        && group.copies().stream()
            .allMatch(copy -> copy.server() != null && config.vouchesFor(copy.member()))
        && hosts(group).noneMatch(host -> host.server.isHandingOver());
  }

  void await(String what, BooleanSupplier isReached) {
    simulation.await(
        5 * MS, 40_000 * MS, isReached, () -> "waited in vain for " + what + ": " + groups);
  }

  /// Starts a transaction at a shard's primary, if there is one.
  void submit(int home) {
    SimShardHost primary = primary(home);
    if (primary != null) {
      Entry entry = new Entry(entries.size() + 1L, world.random.nextInt(LEDGERS));
      entries.add(entry);
      Objects.requireNonNull(primary.running()).execute(shard -> shard.submit(entry));
    }
  }

  /// Has a fault hit the copy that appends one of the protocol's next frames, counted from 0.
  void failAtFrame(int frame, Consumer<SimCopy> wanted) {
    framesBeforeFault = frame;
    fault = wanted;
  }

  void frameAppended(SimCopy copy) {
    Consumer<SimCopy> due = fault;
    if (due != null && framesBeforeFault-- == 0) {
      world.after(
          world.chance(30) ? 0 : world.between(0, 12 * MS),
          () -> {
            fault = null;
            due.accept(copy);
          });
    }
  }

  boolean isFaultPending() {
    return fault != null;
  }

  /// Whether no primary has a record or a reservation.
  boolean isResolved() {
    for (int shard : RANGES.shards()) {
      SimShardHost primary = primary(shard);
      Keyspace keyspace = primary == null ? null : primary.server.storage().keyspace();
      if (keyspace == null
          || TransactionRecords.count(keyspace) > 0
          || !keyspace.reservations().isEmpty()) {
        return false;
      }
    }
    return true;
  }

  long acknowledged() {
    return entries.stream().filter(entry -> entry.outcome instanceof Outcome.Completed).count();
  }

  /// Checks all copies, which must be idle and equal.
  void check() throws IOException {
    for (int ledger = 0; ledger < LEDGERS; ledger++) {
      List<Long> first = groups.getFirst().copy(0).server().service().look(key(1, ledger));
      assertThat(first).as("T9").doesNotHaveDuplicates();
      for (SimulatedGroup group : groups) {
        for (SimShardHost host : hosts(group).toList()) {
          assertThat(host.server.service().look(key(shardOf(group), ledger)))
              .as("both halves of a ledger")
              .isEqualTo(first);
          assertThat(TransactionRecords.count(host.server.storage().keyspace())).isZero();
        }
      }
      for (Entry entry : entries) {
        if (entry.ledger == ledger && entry.isKnown()) {
          assertThat(first.contains(entry.number))
              .as("transaction %d, which ended as %s", entry.number, entry.outcome)
              .isEqualTo(entry.outcome instanceof Outcome.Completed);
        }
      }
    }
  }

  private static Bytes key(int shard, int ledger) {
    return Bytes.utf8((shard == 1 ? "{b}" : "{a}") + ledger);
  }

  private static final class Entry implements CrossShardRequest {
    private final long number;
    private final int ledger;
    private final RequestMemory.Lease results = new RequestMemory(1 << 30).lease();
    private @Nullable Outcome outcome;

    Entry(long number, int ledger) {
      this.number = number;
      this.ledger = ledger;
    }

    boolean isKnown() {
      return outcome != null && !(outcome instanceof Outcome.InDoubt);
    }

    @Override
    public List<Claim> claims() {
      return List.of(claim(1), claim(2));
    }

    private Claim claim(int shard) {
      return new Claim.Key(0, key(shard, ledger), true);
    }

    @Override
    public List<Watch> watches() {
      return List.of();
    }

    @Override
    public RequestMemory.Lease resultMemory() {
      return results;
    }

    @Override
    public void execute(Execution execution) {
      Map<Integer, Step> steps = new HashMap<>();
      for (int shard : RANGES.shards()) {
        steps.put(shard, new Step(List.of(claim(shard)), Bytes.utf8(Long.toString(number))));
      }
      execution.runLast(steps, _ -> execution.commit());
    }

    @Override
    public void abandoned() {}

    @Override
    public void ended(Outcome ended) {
      outcome = ended;
    }
  }
}

package io.trivet.server.failover;

import static io.trivet.raft.agent.SimWorld.MS;

import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.agent.SimWorld;
import io.trivet.server.config.GroupMember;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// One history from one seed: machines with groups on them, clients, faults, and the quiet after
/// them.
final class Simulation {
  private static final int PORT = 7001;
  private static final long FAULTS_NS = 5_000 * MS;
  private static final long ANSWERS_WITHIN_NS = 15_000 * MS;

  private final SimWorld world;
  private final SimMachines machines;
  private final List<SimulatedGroup> groups;
  private final @Nullable SimulatedCluster cluster;
  private final List<SimClient> clients = new ArrayList<>();
  private long faultsEndNs = FAULTS_NS;

  /// @param cluster null for a standalone group
  Simulation(
      SimMachines machines, List<SimulatedGroup> groups, @Nullable SimulatedCluster cluster) {
    this.world = machines.world;
    this.machines = machines;
    this.groups = groups;
    this.cluster = cluster;
  }

  /// Two machines with one group, whose voter is only in its quorum.
  static Simulation ofGroup(long seed, SimPlant plant) {
    return ofGroup(seed, plant, 2);
  }

  /// The same with one to four copies.
  static Simulation ofGroup(long seed, SimPlant plant, int copies) {
    SimMachines machines = new SimMachines(new SimWorld(seed), copies);
    List<GroupMember> members = members(copies);
    List<Bytes> keys =
        IntStream.range(0, SimulatedGroup.KEYS).mapToObj(i -> Bytes.utf8("list:" + i)).toList();
    SimulatedGroup group =
        new SimulatedGroup("sim", members, machines, machines.all(), keys, plant, null);
    return new Simulation(machines, List.of(group), null);
  }

  /// Three members, or as many as there are copies; the first have the copies.
  static List<GroupMember> members(int copies) {
    List<GroupMember> members = new ArrayList<>();
    for (int i = 0; i < Math.max(3, copies); i++) {
      NodeAddress address = new NodeAddress("127.0.0.1", PORT + i);
      GroupMember.Kind kind = i < copies ? GroupMember.Kind.DATA : GroupMember.Kind.VOTER;
      members.add(new GroupMember(new NodeId("n" + (i + 1)), kind, address.above(1000), address));
    }
    return members;
  }

  /// The first group.
  SimulatedGroup group() {
    return groups.getFirst();
  }

  /// What was seen of it.
  SimWatch watch() {
    return group().watch;
  }

  /// Something in a history that may meet a disk.
  interface Chapter {
    void tell() throws IOException;
  }

  /// Runs the history to its end.
  ///
  /// @param quiet comes when all groups have recovered from the faults
  void run(Chapter quiet) throws IOException {
    run(this::breakAndHeal, quiet);
  }

  /// The same with something before the faults, and something between them and the recovery.
  void run(Chapter before, Chapter after, Chapter quiet) throws IOException {
    run(
        () -> {
          before.tell();
          faultsEndNs = world.nowNs() + FAULTS_NS;
          breakAndHeal();
          after.tell();
          faultsEndNs = world.nowNs();
        },
        quiet);
  }

  private void breakAndHeal() {
    machines.breakOften();
    world.runUntil(faultsEndNs, this::look);
    machines.heal();
  }

  /// Runs a history whose only faults are those of one chapter.
  void runWith(Chapter faults) throws IOException {
    runWith(faults, () -> {});
  }

  /// The same with something that comes when all groups have recovered.
  void runWith(Chapter faults, Chapter quiet) throws IOException {
    machines.heal();
    run(
        () -> {
          faults.tell();
          faultsEndNs = world.nowNs();
        },
        quiet);
  }

  private void run(Chapter faults, Chapter quiet) throws IOException {
    Thread thread = Thread.currentThread();
    thread.setUncaughtExceptionHandler((_, thrown) -> machines.thrown(thrown));
    try {
      begin();
      groups.forEach(this::startClients);
      faults.tell();
      recover();
      quiet.tell();
      end();
      machines.history.verify();
    } finally {
      thread.setUncaughtExceptionHandler(null);
    }
  }

  /// The first start: now and then one machine is late, has data of before, or both. A history with
  /// scripted faults has no late machine.
  private void begin() throws IOException {
    SimMachine machine = machines.any();
    boolean hasPast = machine.parts.size() == 1 && !group().isVolatile() && world.chance(15);
    if (hasPast) {
      SimPast.live(groups.getFirst(), machine.copies.getFirst());
    }
    long lateNs = 0;
    if (!machines.areFaultsOver() && world.chance(hasPast ? 60 : 20)) {
      lateNs = world.chance(50) ? world.between(MS, 2000 * MS) : world.between(MS, 13_000 * MS);
    }
    faultsEndNs += lateNs;
    world.after(lateNs, () -> machines.start(machine));
    machines.all().stream().filter(each -> !each.equals(machine)).forEach(machines::start);
  }

  private void startClients(SimulatedGroup group) {
    int count = 2 + world.random.nextInt(cluster == null ? 4 : 2);
    for (int i = 0; i < count; i++) {
      clients.add(
          new SimClient(group, cluster, cluster != null && i > 0 && (i == 1 || world.chance(50))));
      clients.getLast().run();
    }
  }

  /// Runs one more client.
  void start(SimClient client) {
    clients.add(client);
    client.run();
  }

  private void recover() throws IOException {
    machines.areClientsHeld = false;
    groups.stream().filter(SimulatedGroup::isHopeful).forEach(group -> group.recover(this));
    machines.areClientsHeld = true;
    await(
        ANSWERS_WITHIN_NS,
        () -> hasLostShard() || clients.stream().noneMatch(SimClient::awaitsNodePort),
        () -> "I37: a node port does not answer: " + clients + cluster);
    await(
        ANSWERS_WITHIN_NS,
        () -> hasLostShard() || groups.stream().allMatch(SimulatedGroup::isResolved),
        () -> "a transaction is never resolved: " + cluster);
    for (SimulatedGroup group : groups) {
      if (group.isHopeful()) {
        group.compareCopies(this);
      }
    }
  }

  /// Whether all copies of some shard may have lost what they acknowledged.
  boolean hasLostShard() {
    return groups.stream().anyMatch(group -> !group.isDormant() && !group.isHopeful());
  }

  private void end() {
    for (SimMachine machine : machines.all()) {
      machines.stop(machine, machine::killed);
    }
    world.runUntil(world.nowNs() + MS, () -> {});
  }

  /// Goes on until something is so, which must be soon after the last fault unless all copies of
  /// the group may have lost what they acknowledged.
  void runUntil(long limitNs, SimulatedGroup group, String what, BooleanSupplier isReached) {
    while (!isReached.getAsBoolean() && group.isHopeful()) {
      SimWatch.check(world.nowNs() < faultsEndNs + limitNs, "I37: %s: %s", what, group);
      pass(100 * MS);
    }
  }

  /// Goes on for so long at most, until something is so.
  void await(long limitNs, BooleanSupplier isReached, Supplier<String> what) {
    await(20 * MS, limitNs, isReached, what);
  }

  /// Likewise, with a look so often.
  void await(long lookNs, long limitNs, BooleanSupplier isReached, Supplier<String> what) {
    long endNs = world.nowNs() + limitNs;
    while (!isReached.getAsBoolean()) {
      if (world.nowNs() >= endNs) {
        throw new AssertionError(what.get());
      }
      pass(lookNs);
    }
  }

  void pass(long durationNs) {
    world.runUntil(world.nowNs() + durationNs, this::look);
  }

  private void look() {
    machines.look();
    groups.forEach(SimulatedGroup::look);
    if (cluster != null) {
      cluster.look();
    }
  }
}

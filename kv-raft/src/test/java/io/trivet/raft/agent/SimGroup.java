package io.trivet.raft.agent;

import static io.trivet.raft.agent.SimWorld.MS;

import io.trivet.raft.AckLevel;
import io.trivet.raft.CommitPolicy;
import io.trivet.raft.GroupConfig;
import io.trivet.raft.Member;
import io.trivet.raft.NodeId;
import io.trivet.raft.PeerVersions;
import io.trivet.raft.Proposal;
import io.trivet.raft.WritePolicy;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Nodes and a quorum, faults, and clients: one history from one seed. Its own histories have two
/// nodes with a copy; [SimShard] runs it with more nodes and changing members.
final class SimGroup {
  private static final long FAULTS_NS = 8_000 * MS;
  private static final long SERVES_WITHIN_NS = 10_000 * MS;
  private static final long IN_SYNC_WITHIN_NS = 20_000 * MS;
  private static final long WHOLE_WITHIN_NS = 20_000 * MS;
  private static final int HAND_OVERS = 5;

  final SimWorld world;
  final CommitPolicy policy;

  /// Whether answers wait for the quorum (I23) and not for a lease (I22).
  final boolean isConfirming;

  /// Whether a copy that has restarted compares its log with the other's before it stands.
  final boolean comparesLogs;

  final SimQuorum quorum;
  final SimObserver observer;
  final Plant plant;
  final List<SimNode> nodes;

  /// Those that may bootstrap the group.
  List<NodeId> founders;

  private final long[] cutUntilNs;
  private long number;
  private long looks;
  private long glances;
  private final boolean hasOperator;
  private final boolean resumes;
  private GroupConfig lastSeen = GroupConfig.NONE;
  private boolean areFaultsOver;

  SimGroup(long seed, Plant plant) {
    this(seed, plant, SimGroup::someLeaseMs);
  }

  /// @param leaseMs draws the lease that a node wants
  SimGroup(long seed, Plant plant, ToIntFunction<SimWorld> leaseMs) {
    this(new SimWorld(seed), seed, plant, leaseMs, 2, null);
  }

  /// @param inherited the policy of a split's parent; null draws one
  SimGroup(
      SimWorld world,
      long seed,
      Plant plant,
      ToIntFunction<SimWorld> leaseMs,
      int size,
      @Nullable CommitPolicy inherited) {
    this.world = world;
    this.plant = plant;
    this.hasOperator = seed % 3 == 0;
    this.comparesLogs = seed % 5 == 1;
    this.resumes = seed % 4 != 0;
    this.nodes = IntStream.range(0, size).mapToObj(index -> node(index, leaseMs)).toList();
    this.founders = nodes.stream().map(each -> each.id).toList();
    this.cutUntilNs = new long[size];
    this.observer = new SimObserver(nodes);
    this.quorum = new SimQuorum(world, this::sent).upgraded();
    AckLevel level = world.chance(50) ? AckLevel.SYNCED : AckLevel.WRITTEN;
    CommitPolicy drawn = new CommitPolicy(WritePolicy.IN_SYNC, level, world.chance(15) ? 2 : 1);
    this.policy = inherited == null ? drawn : inherited;
    this.isConfirming = world.chance(50);
  }

  SimNode node(NodeId id) {
    return nodes.stream().filter(node -> node.id.equals(id)).findAny().orElseThrow();
  }

  private SimNode node(int index, ToIntFunction<SimWorld> leaseMs) {
    return new SimNode(world, index, 0.01, leaseMs.applyAsInt(world));
  }

  static int someLeaseMs(SimWorld world) {
    return world.chance(60) ? GroupConfig.USUAL_LEASE_MS : (int) world.between(50, 2500);
  }

  AgentSettings settings(SimNode node) {
    int driftPercent = plant == Plant.NO_WAIT_FOR_THE_OLD_LEASE ? -50 : 1;
    AgentTimes times = times(node.leaseMs, driftPercent, AgentTimes.DEFAULT.promiseMs());
    return new AgentSettings(founders, policy, () -> times, () -> true, () -> resumes);
  }

  /// Any other node.
  SimNode peerOf(SimNode node) {
    int distance = nodes.size() == 2 ? 1 : world.random.nextInt(1, nodes.size());
    return nodes.get((node.index + distance) % nodes.size());
  }

  long nextNumber() {
    return ++number;
  }

  /// Runs the history to its end.
  ///
  /// @return how many answers clients got
  long run() {
    begin();
    world.runUntil(FAULTS_NS, this::look);
    heal();
    long before = observer.acknowledgements();
    if (isHopeful()) {
      runUntil(SERVES_WITHIN_NS, "nobody serves", () -> observer.acknowledgements() > before + 10);
      runUntil(
          IN_SYNC_WITHIN_NS,
          "the in-sync set is not full",
          () -> quorum.newest().inSync().size() == 2);
    }
    return observer.acknowledgements();
  }

  /// Starts the nodes, the clients, the operator, and the faults unless [#heal] has ended them.
  void begin() {
    nodes.forEach(this::start);
    writeOften();
    breakOften();
    operateOften();
  }

  /// The same as [#run], and now and then both copies lose their eligibility at about the same
  /// time.
  void runWithOutages() {
    world.after(world.between(500 * MS, 2500 * MS), this::cutAllOften);
    run();
  }

  private void cutAllOften() {
    if (areFaultsOver) {
      return;
    }
    boolean isCorruption = policy.ackLevel() == AckLevel.SYNCED;
    for (SimNode node : nodes) {
      Runnable fault = isCorruption ? node::corruptLog : node::cutPower;
      Runnable chosen = world.chance(5) ? () -> wipe(node) : fault;
      long durationNs = world.between(MS, 600 * MS);
      world.after(world.between(0, 5 * MS), () -> stop(node, durationNs, chosen));
    }
    world.after(world.between(300 * MS, 4000 * MS), this::cutAllOften);
  }

  /// Both processes die, and one disk is put back to an older state that nothing on it betrays. It
  /// starts first, and the other one a little later.
  void runWithRollback(boolean isPrimaryRolledBack) {
    areFaultsOver = true;
    quorum.keepPromises(MS);
    nodes.forEach(this::start);
    writeOften();
    SimNode primary = awaitWhole(1);
    world.runUntil(world.nowNs() + 500 * MS, this::look);
    SimNode older = isPrimaryRolledBack ? primary : peerOf(primary);
    int size = older.disk.size();
    world.runUntil(world.nowNs() + 500 * MS, this::look);
    stop(older, MS, older::kill);
    stop(peerOf(older), world.between(MS, 4000 * MS), peerOf(older)::kill);
    older.truncate(size);
    older.stored = Math.min(older.stored, size);
    observer.rolledBack(older);
    awaitWhole(2);
    SimObserver.check(observer.resumes() == 0, "an eligible copy has resumed: " + this);
  }

  /// Runs without faults, on disks that take so long to sync; the role is handed over again and
  /// again, and changes hands by that alone.
  void runCalmly(long syncNs) {
    areFaultsOver = true;
    quorum.keepPromises(syncNs);
    for (SimNode node : nodes) {
      node.syncNs = syncNs;
      start(node);
    }
    writeOften();
    for (int number = 0; number < HAND_OVERS; number++) {
      SimNode primary = awaitWhole(number + 1);
      SimProcess old = Objects.requireNonNull(primary.process());
      world.runUntil(world.nowNs() + world.between(0, 6000 * MS), this::look);
      old.later(0, old::handOver);
    }
    awaitWhole(HAND_OVERS + 1);
  }

  /// Runs without faults and without clients; the first primary stays.
  void runIdly() {
    areFaultsOver = true;
    quorum.keepPromises(MS);
    nodes.forEach(this::start);
    while (world.nowNs() < 30_000 * MS) {
      SimNode primary = awaitWhole(1);
      GroupAgent agent = Objects.requireNonNull(primary.process()).agent();
      SimObserver.check(agent.beaconsAt(primary.clockNs()), "it says that it is ill: " + this);
      world.runUntil(world.nowNs() + 100 * MS, this::look);
    }
  }

  /// The node that serves in that epoch, with both copies in sync.
  private SimNode awaitWhole(int epoch) {
    long limitNs = world.nowNs() + WHOLE_WITHIN_NS;
    while (true) {
      SimObserver.check(
          quorum.newest().epoch() <= epoch, "a primary that lives is deposed: " + this);
      SimObserver.check(world.nowNs() < limitNs, "I37: epoch " + epoch + " is not whole: " + this);
      for (SimNode node : nodes) {
        SimProcess process = node.process();
        if (process != null
            && process.isServing()
            && process.reignEpoch() == epoch
            && quorum.newest().inSync().size() == 2) {
          return node;
        }
      }
      world.runUntil(world.nowNs() + 10 * MS, this::look);
    }
  }

  private void runUntil(long limitNs, String broken, BooleanSupplier isReached) {
    while (!isReached.getAsBoolean() && isHopeful()) {
      SimObserver.check(world.nowNs() < FAULTS_NS + limitNs, "I37: " + broken + ": " + this);
      world.runUntil(world.nowNs() + 100 * MS, this::look);
    }
  }

  /// Whether any node is left that could be primary: both may have lost what they acknowledged, and
  /// then an operator must help.
  boolean isHopeful() {
    GroupConfig config = quorum.newest();
    boolean canBeForced =
        hasOperator && nodes.stream().anyMatch(node -> !node.isDead && config.mayHoldCopy(node.id));
    return canBeForced || isVouched() || isResumable();
  }

  /// I38: every in-sync member has its disk, and synced writes are not known to be gone.
  private boolean isResumable() {
    GroupConfig config = quorum.newest();
    List<SimNode> inSync =
        nodes.stream().filter(node -> config.inSync().contains(node.id)).toList();
    return resumes
        && (config.peerVersion() >= PeerVersions.WITH_RECOVERY || !config.isReleased())
        && inSync.stream().allMatch(node -> !node.isDead && hasItsDisk(config, node))
        && (config.ackLevel() == AckLevel.WRITTEN
            || inSync.stream().anyMatch(node -> node.disk.lineage().has(config.floor())));
  }

  private static boolean hasItsDisk(GroupConfig config, SimNode node) {
    Member entry = Objects.requireNonNull(config.inSync().find(node.id));
    return node.member().incarnation().isOnDiskOf(entry.incarnation());
  }

  private boolean isVouched() {
    return nodes.stream()
        .anyMatch(node -> !node.isDead && quorum.newest().vouchesFor(node.member()));
  }

  /// Sends outside a session: refused by a machine without the process, lost by one without power.
  void send(SimProcess from, SimProcess to, Consumer<SimProcess> message, Runnable refused) {
    world.after(
        arrivalNs(from.node) - world.nowNs(),
        () -> {
          if (to.isRunning()) {
            to.later(0, () -> message.accept(to));
          } else if (to.node.isPowered) {
            from.later(MS, refused);
          }
        });
  }

  /// When something that leaves that node now arrives at the other: a cut holds it up.
  long arrivalNs(SimNode from) {
    return Math.max(world.nowNs(), cutUntilNs[from.index]) + world.delayNs(MS, 20 * MS);
  }

  /// A proposal leaves a node: now and then the worst moment to die.
  private void sent(int index, Proposal proposal) {
    observer.sent(index, proposal);
    SimNode node = nodes.get(index);
    if (!areFaultsOver && world.chance(deathPercent(proposal))) {
      world.after(
          world.between(0, 8 * MS), () -> stop(node, world.between(MS, 600 * MS), node::kill));
    }
  }

  private int deathPercent(Proposal proposal) {
    if (proposal.beginsEpoch()) {
      return plant == Plant.FENCE_IS_NOT_DURABLE ? 70 : 20;
    }
    return 5;
  }

  /// Looks after each commit, and otherwise after one event in twenty; every answer is checked
  /// anyway.
  void glance() {
    if (!quorum.newest().at().equals(lastSeen.at()) || glances++ % 20 == 0) {
      look();
    }
  }

  private void look() {
    if (quorum.newest().forcedEpoch() > observer.forcedEpoch()) {
      observer.forced(lastSeen, quorum.newest());
    }
    lastSeen = quorum.newest();
    observer.look(quorum.newest(), looks++ % 8 == 0);
  }

  /// Starts the node's server, and its copy if it has one.
  void start(SimNode node) {
    if (node.isDead) {
      return;
    }
    SimProcess process = node.hasCopy() ? new SimProcess(this, node) : null;
    node.start(process);
    if (process != null) {
      process.start();
    }
  }

  private void writeOften() {
    for (SimNode node : nodes) {
      SimProcess process = node.process();
      if (process != null && world.chance(70)) {
        process.later(0, process::write);
      }
    }
    world.after(world.between(2 * MS, 16 * MS), this::writeOften);
  }

  private void breakOften() {
    if (!areFaultsOver) {
      breakSomething(nodes.get(world.random.nextInt(nodes.size())));
      world.after(world.between(20 * MS, 1500 * MS), this::breakOften);
    }
  }

  /// An operator who is too quick: most of what he asks for is refused.
  private void operateOften() {
    if (hasOperator) {
      SimProcess process = nodes.get(world.random.nextInt(nodes.size())).process();
      if (process != null && (!areFaultsOver || !isVouched())) {
        process.later(0, process::force);
      }
      world.after(world.between(100 * MS, 1000 * MS), this::operateOften);
    }
  }

  private void breakSomething(SimNode node) {
    long durationNs = world.chance(50) ? world.between(MS, 300 * MS) : world.between(MS, 2500 * MS);
    switch (world.random.nextInt(12)) {
      case 0, 1 -> stop(node, durationNs, node::kill);
      case 2 -> stop(node, durationNs, node::cutPower);
      case 3 -> stop(node, durationNs, world.chance(15) ? () -> wipe(node) : node::cutPower);
      case 4 -> node.pause(durationNs);
      case 5 -> {
        cut(node, durationNs);
        cut(peerOf(node), world.chance(70) ? durationNs : 0);
      }
      case 6 -> quorum.cut(node.index, durationNs);
      case 7 -> nodes.forEach(each -> quorum.cut(each.index, durationNs));
      case 8 -> node.stalledUntilNs = world.nowNs() + durationNs;
      case 9 -> {
        cut(node, durationNs);
        cut(peerOf(node), durationNs);
        quorum.cut(node.index, durationNs);
      }
      case 10 -> node.pause(world.between(500 * MS, 1500 * MS));
      default -> {
        SimProcess process = node.process();
        if (process != null) {
          process.later(0, process::handOver);
        }
      }
    }
  }

  private void wipe(SimNode node) {
    observer.wiping(node);
    node.wipe(plant != Plant.WIPED_DISK_COUNTS_AS_BACK);
  }

  private void cut(SimNode from, long durationNs) {
    cutUntilNs[from.index] = Math.max(cutUntilNs[from.index], world.nowNs() + durationNs);
  }

  void stop(SimNode node, long durationNs, Runnable how) {
    if (node.isUp) {
      end(node, how);
      world.after(durationNs, () -> start(node));
    }
  }

  /// Ends the process of a node's copy; the others notice unless its machine has lost power.
  void end(SimNode node, Runnable how) {
    SimProcess stopped = node.process();
    how.run();
    for (SimNode other : nodes) {
      SimProcess peer = other.process();
      if (stopped != null && peer != null && node.isPowered) {
        peer.later(2 * MS, () -> peer.reset(stopped));
      }
    }
  }

  /// Ends the faults.
  void heal() {
    areFaultsOver = true;
    quorum.heal();
    for (SimNode node : nodes) {
      cutUntilNs[node.index] = 0;
      node.stalledUntilNs = 0;
    }
  }

  static AgentTimes times(int leaseMs, int driftPercent, int promiseMs) {
    AgentTimes t = AgentTimes.DEFAULT;
    return new AgentTimes(
        leaseMs,
        t.renewMs(),
        driftPercent,
        t.marginMs(),
        promiseMs,
        t.lostPromiseMs(),
        t.greetMs(),
        t.ackTimeoutMs(),
        t.stallMs(),
        t.firstWaitMs(),
        t.floorMs(),
        t.retryMs(),
        t.retryLimitMs(),
        t.handOverMs(),
        t.beaconMs(),
        t.tickMs(),
        t.restTickMs());
  }

  @Override
  public String toString() {
    GroupConfig config = quorum.newest();
    StringBuilder text = new StringBuilder(config.toString());
    for (SimNode node : nodes) {
      SimProcess process = node.process();
      text.append('\n').append(node).append(' ').append(node.member()).append(' ');
      text.append(node.disk.lineage()).append(" synced ").append(node.disk.synced).append(' ');
      text.append(process == null ? "down" : process.agent().status().toString());
    }
    return text.toString();
  }
}

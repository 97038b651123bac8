package io.trivet.server.failover;

import static io.trivet.raft.agent.SimWorld.MS;

import io.trivet.raft.AckLevel;
import io.trivet.raft.CommitPolicy;
import io.trivet.raft.GroupConfig;
import io.trivet.raft.Proposal;
import io.trivet.raft.Roster;
import io.trivet.raft.ShardState;
import io.trivet.raft.WritePolicy;
import io.trivet.raft.agent.SimQuorum;
import io.trivet.raft.agent.SimWorld;
import io.trivet.server.config.GroupMember;
import io.trivet.server.config.GroupSettings;
import io.trivet.storage.checkpoint.CheckpointOptions;
import io.trivet.storage.disk.SimCrash;
import io.trivet.storage.key.Slot;
import io.trivet.storage.log.LogOptions;
import io.trivet.storage.log.SyncPolicy;
import io.trivet.storage.member.SimStorage.ImageWanted;
import io.trivet.storage.member.SimStore;
import io.trivet.storage.member.StorageOptions;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// One to four copies of a group with the real data path of a member, their quorum, and clients.
final class SimulatedGroup {
  static final int KEYS = 5;

  /// The first has the clients' lists.
  static final int DATABASES = 3;

  private static final long SERVES_WITHIN_NS = 10_000 * MS;
  private static final long IN_SYNC_WITHIN_NS = 20_000 * MS;
  private static final long RESTS_WITHIN_NS = 30_000 * MS;

  final String name;
  final SimWorld world;
  final SimMachines machines;
  final SimNetwork network;
  final SimQuorum quorum;
  final SimWatch watch;
  final SimPlant plant;

  /// The rows of every image that was made for a transfer, by its id.
  final Map<Long, SimStore> imageRows = new HashMap<>();

  /// Set before it starts, if it takes part in transactions across shards.
  @Nullable SimLedgers ledgers;

  private final List<GroupMember> members;
  private final List<Bytes> keys;
  private final CommitPolicy policy;
  private final List<SimCopy> copies;
  private final List<SimClient> clients;
  private final boolean isPolicyChanged;
  private final Set<AckLevel> levels = EnumSet.noneOf(AckLevel.class);
  private StorageOptions options;
  private long number;
  private int images;
  private boolean hasAllTypes;
  private boolean transfersImages;
  private boolean isVolatile;
  private boolean isDormant;
  private long transferRate;

  /// @param members those that begin with data have its kind
  /// @param hosts the machines of the first of them, which have data or may get some
  /// @param keys of the lists that clients ask for
  /// @param parent of a split's child, whose clients and lists it shares; else null
  SimulatedGroup(
      String name,
      List<GroupMember> members,
      SimMachines machines,
      List<SimMachine> hosts,
      List<Bytes> keys,
      SimPlant plant,
      @Nullable SimulatedGroup parent) {
    this.name = name;
    this.members = members;
    this.world = machines.world;
    this.machines = machines;
    this.network = machines.network;
    this.keys = keys;
    this.plant = plant;
    this.copies =
        IntStream.range(0, hosts.size()).mapToObj(i -> new SimCopy(this, hosts.get(i), i)).toList();
    this.clients = parent == null ? new ArrayList<>() : parent.clients;
    this.isDormant = parent != null;
    this.watch = new SimWatch(this, parent == null ? null : parent.watch);
    this.quorum = new SimQuorum(world, this::sent);
    AckLevel level = world.chance(50) ? AckLevel.SYNCED : AckLevel.WRITTEN;
    this.policy = new CommitPolicy(WritePolicy.IN_SYNC, level, minInSync(15));
    this.options = chooseOptions(level);
    this.isPolicyChanged = world.chance(30);
    for (int i = 0; i < copies.size(); i++) {
      network.assign(members.get(i).peer().port(), hosts.get(i));
    }
  }

  /// It also holds streams, fields that expire and libraries. Not every group does: the seeds that
  /// convict rare bugs ([SimPlant#firstSeed]) are those of histories without. Before they start.
  void useAllTypes() {
    hasAllTypes = true;
  }

  boolean hasAllTypes() {
    return hasAllTypes;
  }

  /// Its copies keep little log, or none, that a checkpoint covers. Before they start.
  void pruneLogs() {
    long retainedBytes = world.chance(70) ? 0 : world.between(1, 20_000);
    options =
        options.withLog(options.log().withSegmentBytes(1 << 13).withRetainedBytes(retainedBytes));
  }

  /// Its images go over the link at this rate, at the newest peer version; the rate may change
  /// later.
  void transferImages(long bytesPerSecond) {
    quorum.upgraded();
    transfersImages = true;
    transferRate = bytesPerSecond;
  }

  /// Its members run with `persistence none`, have the smallest ring, and hold all types. Before
  /// they start.
  void dropPersistence() {
    isVolatile = true;
    options = options.withLog(options.log().withRingBytes(1 << 13));
    useAllTypes();
  }

  boolean isVolatile() {
    return isVolatile;
  }

  boolean transfersImages() {
    return transfersImages;
  }

  long transferRate() {
    return transferRate;
  }

  /// Whether it is the child of a split that is not decided, and may never be.
  boolean isDormant() {
    return isDormant;
  }

  /// The split is decided: this group continues the parent's history from that sequence.
  void splitFrom(SimulatedGroup parent, long endSequence) {
    isDormant = false;
    watch.inherit(parent.watch, endSequence);
  }

  /// The lists that are in its slots now.
  private List<Bytes> ownKeys() {
    ShardState shard = quorum.newest().shard();
    return keys.stream()
        .filter(key -> shard == null || shard.range().contains(Slot.of(key.array())))
        .toList();
  }

  /// How many were taken.
  int images() {
    return images;
  }

  /// Some clients come.
  ///
  /// @param way makes the way of one to who executes its requests
  void serve(Supplier<SimWay> way) {
    for (int i = 2 + world.random.nextInt(4); i > 0; i--) {
      SimClient client = new SimClient(this, way.get(), world.between(4 * MS, 24 * MS));
      clients.add(client);
      client.ask();
    }
  }

  /// The clients ask nothing, or go on.
  void holdClients(boolean areHeld) {
    clients.forEach(client -> client.hold(areHeld));
  }

  /// I37: when the faults are over it serves again, and all copies are equal.
  void recover(Simulation simulation) throws IOException {
    holdClients(false); // a group that shares them may have recovered before
    long before = watch.answers();
    simulation.runUntil(
        SERVES_WITHIN_NS, this, "nobody serves", () -> watch.answers() > before + 10);
    simulation.runUntil(
        IN_SYNC_WITHIN_NS,
        this,
        "the in-sync set is not full",
        () -> quorum.newest().inSync().size() == holders().size());
    holdClients(true);
    simulation.runUntil(RESTS_WITHIN_NS, this, "the standby does not catch up", this::isAtRest);
    if (isHopeful()) {
      for (SimCopy copy : holders()) {
        watch.finished(running(holders().getFirst().index), running(copy.index), ownKeys());
      }
    }
  }

  /// Whether any node is left that could be primary: all may have lost what they acknowledged.
  boolean isHopeful() {
    GroupConfig newest = quorum.newest();
    return !isDormant
        && (newest.epoch() == 0 || holders().stream().anyMatch(copy -> copy.isVouchedFor(newest)));
  }

  /// Whether another copy has all that is committed, so that this one may be lost.
  boolean isHeldBeside(SimCopy copy) {
    return copies.stream()
        .filter(other -> !other.equals(copy) && other.isRunning())
        .map(SimCopy::member)
        .anyMatch(other -> other != null && quorum.newest().vouchesFor(other));
  }

  /// Whether a primary answers.
  boolean isServed() {
    return copies.stream().anyMatch(copy -> copy.server() != null && copy.server().mayAnswer());
  }

  /// A request for a list that misses nothing acknowledged before.
  SimRequest read(int index) {
    Bytes key = ownKeys().get(index);
    return new SimRequest(key, 0, Set.copyOf(watch.acknowledged(key)));
  }

  /// All run, keep their roles, and have applied the same.
  private boolean isAtRest() {
    List<SimServer> all = copies.stream().map(SimCopy::server).filter(Objects::nonNull).toList();
    return all.size() == holders().size()
        && all.stream().filter(SimServer::isServing).count() == 1
        && all.stream()
            .allMatch(each ->
                !each.isHandingOver()
                    && each.shows() == all.getFirst().shows()
                    && each.shows() == each.storage().log().appendedSequence());
  }

  private int minInSync(int percentOfTwo) {
    return world.chance(percentOfTwo)
        ? Math.min(2, (int) members.stream().filter(each -> !each.isVoter()).count())
        : 1;
  }

  GroupSettings settings(SimCopy self) {
    return settings(self.index);
  }

  /// As the member at that place has them.
  GroupSettings settings(int place) {
    long copyVersion = place < copies.size() ? copies.get(place).copyVersion : 0;
    return settings(members.get(place), members, GroupSettings.Bootstrap.GROUP, copyVersion);
  }

  /// As a host has them.
  GroupSettings settings(
      GroupMember self,
      List<GroupMember> all,
      GroupSettings.Bootstrap bootstrap,
      long copyVersion) {
    return new GroupSettings(name, self, all, policy, 250, 500, 300, bootstrap, copyVersion);
  }

  CommitPolicy policy() {
    return policy;
  }

  /// Sizes the WALs for megabytes per second. Before the group starts.
  void enlargeLogs() {
    options = options.withLog(options.log().withRingBytes(1 << 20).withSegmentBytes(1 << 20));
  }

  StorageOptions storageOptions() {
    return options;
  }

  SimCopy copy(int index) {
    return copies.get(index);
  }

  List<SimCopy> copies() {
    return copies;
  }

  /// The copies that the group has now: those of its roster, or those that it began with.
  List<SimCopy> holders() {
    Roster roster = quorum.newest().roster();
    return copies.stream()
        .filter(
            copy -> roster == null ? !members.get(copy.index).isVoter() : roster.hasCopy(copy.id))
        .toList();
  }

  SimCopy copyOn(SimMachine machine) {
    return copies.stream().filter(copy -> copy.machine.equals(machine)).findFirst().orElseThrow();
  }

  /// The next copy; with two, the other one.
  SimCopy peerOf(SimCopy copy) {
    List<SimCopy> holders = holders();
    return holders.get((holders.indexOf(copy) + 1) % holders.size());
  }

  Bytes key(int index) {
    return keys.get(index);
  }

  long nextNumber() {
    return ++number;
  }

  /// A copy wants the image of another. Where logs are pruned, or the other could not read its own,
  /// it starts anew with one, if the other is primary still. Elsewhere one may be wanted only
  /// because the checkpoint shows what a primary had committed alone, and an empty copy takes its
  /// place.
  void wantsImage(SimServer server, ImageWanted cause) {
    SimCopy peer = peerOf(server.copy());
    boolean isPruned = options.log().retainedBytes() < LogOptions.defaults().retainedBytes();
    if (isPruned || peer.hasFailed() || peer.isCorrupted || server.copy().isCorrupted) {
      machines.died(server.machine());
      SimServer primary = peer.server();
      if (primary != null && primary.hasBegunItsEpoch() && !peer.store.isRotten()) {
        server.copy().takeImage(primary);
        images++;
      }
    } else if (watch.mayBeAstray(server)) {
      machines.replace(server.copy());
    } else {
      throw cause;
    }
  }

  /// Looks at all that can be seen of it.
  void look() {
    List<SimServer> running = new ArrayList<>(2);
    for (SimCopy copy : copies) {
      SimServer server = copy.server();
      if (server != null) {
        lookAt(server, running);
      }
    }
    watch.only(running);
  }

  private void lookAt(SimServer server, List<SimServer> running) {
    try {
      watch.look(server);
      running.add(server);
    } catch (SimCrash e) {
      machines.died(server.machine()); // in a call of the disk that was made for the observer
    }
  }

  private SimServer running(int index) {
    return Objects.requireNonNull(copies.get(index).server(), "server");
  }

  /// A proposal leaves a node: now and then the worst moment to die.
  private void sent(int index, Proposal proposal) {
    SimCopy copy = copies.get(index);
    if (proposal.beginsEpoch()) {
      watch.nominated(copy, proposal.expected());
    }
    if (!machines.areFaultsOver() && world.chance(proposal instanceof Proposal.Appoint ? 20 : 5)) {
      long durationNs = world.between(MS, 600 * MS);
      SimMachine machine = copy.machine;
      world.after(
          world.between(0, 8 * MS), () -> machines.stopFor(machine, durationNs, machine::killed));
    }
  }

  /// An operator has its primary hand over, if there is one; not after the faults.
  void handOver() {
    for (SimCopy copy : copies) {
      SimServer server = copy.server();
      if (!machines.areFaultsOver() && server != null && server.isServing()) {
        copy.handOver();
      }
    }
  }

  /// An operator changes the policy, in some histories.
  void changePolicy() {
    WritePolicy writes = world.chance(50) ? WritePolicy.PRIMARY : WritePolicy.IN_SYNC;
    int minInSync = minInSync(20);
    for (SimCopy copy : copies) {
      SimServer server = copy.server();
      if (isPolicyChanged && server != null && server.isServing()) {
        server.changePolicy(new CommitPolicy(writes, policy.ackLevel(), minInSync));
        if (writes == WritePolicy.PRIMARY) {
          world.after(
              world.between(50 * MS, 300 * MS), () -> machines.isolate(copy.machine, 1500 * MS));
        }
      }
    }
  }

  /// An operator turns `appendfsync always` on and off, again and again.
  void changeLevels() {
    for (SimCopy copy : copies) {
      SimServer server = copy.server();
      if (server != null && server.isServing()) {
        CommitPolicy now = quorum.newest().policy();
        AckLevel other = now.ackLevel() == AckLevel.SYNCED ? AckLevel.WRITTEN : AckLevel.SYNCED;
        levels.add(now.ackLevel());
        server.changePolicy(new CommitPolicy(now.writePolicy(), other, now.minInSync()));
      }
    }
    world.after(world.between(100 * MS, 1500 * MS), this::changeLevels);
  }

  /// Whether that has come about.
  boolean hadBothLevels() {
    return levels.size() > 1;
  }

  private StorageOptions chooseOptions(AckLevel level) {
    SyncPolicy lax = world.chance(50) ? SyncPolicy.EVERYSEC : SyncPolicy.NO;
    return StorageOptions.defaults()
        .withDatabases(DATABASES)
        .withLog(
            LogOptions.defaults()
                .withRingBytes(1 << (13 + world.random.nextInt(4)))
                .withSegmentBytes(1 << (14 + world.random.nextInt(3)))
                .withBypassBytes(1 << 16)
                .withSyncPolicy(level == AckLevel.SYNCED ? SyncPolicy.ALWAYS : lax))
        .withCheckpoint(
            new CheckpointOptions(world.between(40, 400), world.between(3000, 30_000), 700, 200));
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder(name).append(' ').append(quorum.newest());
    for (SimCopy copy : copies) {
      SimServer server = copy.server();
      text.append('\n').append(copy).append(' ').append(copy.member()).append(' ');
      text.append(server == null ? "down" : server.toString());
    }
    return text.toString();
  }
}

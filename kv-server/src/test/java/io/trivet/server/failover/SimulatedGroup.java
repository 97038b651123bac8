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
import io.trivet.raft.map.MemberRole;
import io.trivet.server.cluster.host.MemberSpec;
import io.trivet.server.config.Config;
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
import io.trivet.storage.txn.TransactionRecords;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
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

  /// Told when a primary has appended a frame of the commit protocol.
  Consumer<SimCopy> onTransactionFrame = _ -> {};

  /// How many prepare records its new primaries have found.
  int recoveredPrepares;

  private final List<GroupMember> members;
  private final List<Bytes> keys;
  private final CommitPolicy policy;
  private final List<SimCopy> copies;

  private final boolean isPolicyChanged;
  private final Set<AckLevel> levels = EnumSet.noneOf(AckLevel.class);
  private StorageOptions options;

  private int images;
  private boolean hasAllTypes;
  private boolean transfersImages;
  private boolean isVolatile;
  private boolean isDormant;
  private long transferRate;

  /// @param members those that begin with data have its kind
  /// @param hosts the machines of the first of them, which have data or may get some
  /// @param keys of the lists that clients ask for
  /// @param parent of a split's child, whose lists it shares; else null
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

    this.isDormant = parent != null;
    this.watch = new SimWatch(this);
    this.quorum = new SimQuorum(world, this::sent);
    AckLevel level = world.chance(50) ? AckLevel.SYNCED : AckLevel.WRITTEN;
    this.policy = new CommitPolicy(WritePolicy.IN_SYNC, level, minInSync(15));
    this.options = chooseOptions(level);
    this.isPolicyChanged = world.chance(30);
    for (int i = 0; i < copies.size(); i++) {
      network.assign(members.get(i).peer().port(), hosts.get(i));
    }
  }

  /// It also holds streams, fields that expire and libraries. Before they start.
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
  List<Bytes> ownKeys() {
    ShardState shard = quorum.newest().shard();
    return keys.stream()
        .filter(key -> shard == null || shard.range().contains(Slot.of(key.array())))
        .toList();
  }

  /// How many were taken.
  int images() {
    return images;
  }

  /// The clients of all groups ask nothing, or go on.
  void holdClients(boolean areHeld) {
    machines.areClientsHeld = areHeld;
  }

  /// I37: when the faults are over it serves again, with all copies in sync.
  void recover(Simulation simulation) {
    long before = watch.answers();
    simulation.runUntil(
        SERVES_WITHIN_NS, this, "nobody serves", () -> watch.answers() > before + 10);
    simulation.runUntil(
        IN_SYNC_WITHIN_NS,
        this,
        "the in-sync set is not full",
        () -> quorum.newest().inSync().size() == holders().size());
  }

  /// Once the clients are held, all copies become equal. Their lists end the history.
  void compareCopies(Simulation simulation) throws IOException {
    simulation.runUntil(RESTS_WITHIN_NS, this, "the standby does not catch up", this::isAtRest);
    if (isHopeful()) {
      // A transaction with a shard that is lost for good keeps its keys reserved.
      boolean mayBeReserved = !isResolved() && simulation.hasLostShard();
      for (SimCopy copy : holders()) {
        watch.finished(
            running(holders().getFirst().index), running(copy.index), ownKeys(), mayBeReserved);
      }
      // A transaction with a shard that is lost for good may keep an append from its list.
      for (Bytes key : isResolved() ? ownKeys() : List.<Bytes>of()) {
        machines.history.addFinal(key, running(holders().getFirst().index).keyspace().look(key));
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

  /// What a member of a standalone group is made from.
  MemberSpec specOf(SimCopy copy) {
    return new MemberSpec(
        0,
        name,
        0,
        members.get(copy.index),
        members,
        GroupSettings.Bootstrap.GROUP,
        copy.copyVersion,
        Map.of(),
        null,
        MemberRole.COPY,
        false);
  }

  /// The configuration of a member, with the policy that the group begins with.
  Config configOf(SimProcess process, MemberSpec spec) {
    return process.config.ofMember(
        SimProcess.DIRECTORY,
        spec.portOffset(),
        spec.groupId(),
        spec.members(),
        Map.of(
            "appendfsync",
            policy.ackLevel() == AckLevel.SYNCED ? "always" : "everysec",
            "min-in-sync",
            Integer.toString(policy.minInSync())));
  }

  /// Has the primary make up to so many changes that no client reads.
  void changeAside(int count) {
    for (SimCopy copy : copies) {
      SimServer server = copy.server();
      if (server != null && server.isServing()) {
        server.laterOnLoop(
            world.delayNs(MS, 20 * MS),
            () -> {
              for (int i = world.random.nextInt(count); i >= 0 && !server.isGone(); i--) {
                server.keyspace().changeAside();
              }
            });
      }
    }
  }

  /// Whether no copy has a record or a reservation of a transaction across shards.
  boolean isResolved() {
    return copies.stream()
        .map(SimCopy::server)
        .filter(Objects::nonNull)
        .map(server -> server.storage().keyspace())
        .allMatch(keyspace ->
            TransactionRecords.count(keyspace) == 0 && keyspace.reservations().isEmpty());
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

  /// A copy wants the image of another. Where logs are pruned, or the other could not read its own
  /// or has only a later part since its own image, it starts anew with one, if the other is primary
  /// still. Elsewhere one may be wanted only because the checkpoint shows what a primary had
  /// committed alone, and an empty copy takes its place.
  void wantsImage(SimServer server, ImageWanted cause) {
    SimCopy peer = peerOf(server.copy());
    boolean isPruned =
        options.log().retainedBytes() < LogOptions.defaults().retainedBytes()
            || server.storage().log().appendedSequence() < peer.imageRedoSequence;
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

  /// Looks at each member that may have changed since the last look.
  void look() {
    int answering = 0;
    for (SimCopy copy : copies) {
      SimServer server = copy.server();
      long version = copy.machine.steps + watch.losses();
      try {
        if (server != null && version != copy.observedVersion) {
          copy.observedVersion = version;
          watch.look(server);
        }
        answering += server != null && server.mayAnswer() ? 1 : 0;
      } catch (SimCrash e) {
        machines.died(copy.machine); // in a call of the disk that was made for the observer
      }
    }
    watch.only(answering);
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

package io.trivet.server.failover;

import io.trivet.raft.ConfigQuorum;
import io.trivet.raft.GroupConfig;
import io.trivet.raft.Incarnation;
import io.trivet.raft.LogPosition;
import io.trivet.raft.Member;
import io.trivet.raft.NodeId;
import io.trivet.raft.agent.SimWorld;
import io.trivet.server.cluster.host.MemberSpec;
import io.trivet.server.member.ClientPorts;
import io.trivet.server.member.MemberPlan;
import io.trivet.storage.checkpoint.CheckpointCopy;
import io.trivet.storage.disk.SimDisk;
import io.trivet.storage.disk.SimFault;
import io.trivet.storage.log.EpochTable;
import io.trivet.storage.log.LogBeginning;
import io.trivet.storage.member.ImageOutcome;
import io.trivet.storage.member.SimStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A machine's copy of a group's data: its disks, its store, and the member that works on them, if
/// one runs.
final class SimCopy implements SimPart {

  private static final long IMAGE_KEPT_NS = 2_000 * SimWorld.MS;

  final SimulatedGroup group;
  final SimMachine machine;

  /// Its place among the copies of the group.
  final int index;

  final NodeId id;
  final SimImages images;
  SimDisk log;
  SimDisk promises;
  SimDisk directory;
  SimStore store;

  /// Until then nothing is applied: what is to be applied takes its time.
  long appliesFromNs;

  /// How fast the WAL is applied; 0 for no limit.
  long appliedBytesPerSecond;

  /// What a task that uses the disk usually takes.
  final long diskNs;

  /// Up to where the last process knew the log to be committed.
  long lastCommitMark;

  /// What its process knows about corruption of it.
  CopyHealth health = new CopyHealth("");

  /// Whether a test has corrupted its files.
  boolean isCorrupted;

  /// Where its log begins since [#takeImage]; 0 if it has taken none.
  long imageRedoSequence;

  /// Where its log ended before a rollback across a reboot that it may not detect; null if none.
  @Nullable LogPosition endBeforeRollback;

  /// The version of the roster for which it was created.
  long copyVersion;

  /// How often its data was set aside.
  int setAside;

  /// See [SimulatedGroup#look].
  long observedVersion = -1;

  private final SimWorld world;
  private long crashAtCall = -1;
  private long errorAtCall = -1;
  private final List<Incarnation> names = new ArrayList<>(); // under which it has what it has
  private final List<Runnable> whenClosed = new ArrayList<>(); // for those who have it stop
  private boolean hasLostPower;
  private boolean isClean;
  private boolean isHosted;
  private @Nullable SimMember host;
  private @Nullable SimServer server;
  private @Nullable SimServer voting; // while its data is closed
  private @Nullable SimDisk forgotten;

  SimCopy(SimulatedGroup group, SimMachine machine, int index) {
    this.group = group;
    this.machine = machine;
    this.index = index;
    this.id = machine.id;
    this.world = machine.world;
    this.log = new SimDisk(world.random.split());
    this.promises = new SimDisk(world.random.split());
    this.directory = new SimDisk(world.random.split());
    this.store = new SimStore(world.random.split());
    this.diskNs = world.between(SimWorld.MS, 16 * SimWorld.MS);
    this.images = new SimImages(this);
    machine.parts.add(this);
    machine.copies.add(this);
  }

  /// The copy as it last called itself; null before the first start.
  @Nullable Member member() {
    return names.isEmpty() ? null : new Member(id, names.getLast());
  }

  /// Whether it has all that it had under a name that this configuration vouches for, or has never
  /// been started. It has not if its machine lost power, but if all stopped in good order.
  boolean isVouchedFor(GroupConfig config) {
    return names.isEmpty()
        || names.stream().anyMatch(name -> config.vouchesFor(new Member(id, name)));
  }

  @Nullable SimServer server() {
    return server;
  }

  /// It belongs to a cluster, and runs only as the data of this member; not at all for null.
  void host(@Nullable SimMember member) {
    isHosted = true;
    host = member;
  }

  /// Whether it is to run while its machine does.
  boolean isWanted() {
    return !isHosted || host != null;
  }

  /// The quorum for a run of its data.
  ConfigQuorum quorum(SimRun run) {
    return host == null ? group.quorum.port(run::later, index) : host.quorum();
  }

  @Override
  public boolean isRunning() {
    return server != null || voting != null;
  }

  @Override
  public void start() throws IOException {
    if (!isWanted()) {
      return;
    }
    MemberPlan plan = host == null ? standalonePlan() : host.plan();
    SimServer started = new SimServer(this, Objects.requireNonNull(machine.process));
    if (started.start(plan)) {
      server = started;
    } else {
      voting = started;
    }
    if (host != null) {
      started.follow(host.spec());
    }
  }

  /// Starts the process if necessary. A configuration could name only groups of two copies.
  private MemberPlan standalonePlan() throws IOException {
    MemberSpec spec = group.specOf(this);
    if (machine.process == null) {
      machine.process = new SimProcess(group.machines, machine, spec.self().client().port(), false);
      machine.process.openPeerPort(spec.self().peer().port());
    }
    SimProcess process = machine.process;
    ClientPorts ports = new ClientPorts(process.config, null);
    return new MemberPlan(
        0,
        () -> group.configOf(process, spec),
        () -> spec,
        null,
        (listener, config, _) -> process.runBlocking(() -> ports.openForShard(listener, config)),
        () -> {},
        () -> {});
  }

  @Override
  public void halt() {
    if (server != null) {
      server.halt();
    }
  }

  @Override
  public void shutDown(Runnable whenDone) {
    SimServer running = server == null ? voting : server;
    if (running == null) {
      whenDone.run();
      return;
    }
    whenClosed.add(whenDone);
    if (whenClosed.size() == 1) {
      running.shutDown();
    }
  }

  /// An operator has it hand over, if it runs.
  void handOver() {
    SimServer running = server;
    if (running != null) {
      running.laterOnLoop(0, running::handOver);
    }
  }

  /// A process has begun.
  void started(Incarnation is) {
    SimWatch.check(
        !hasLostPower || is.bootId().equals(machine.bootId()),
        "I6: %s is what it was before it lost power",
        id);
    hasLostPower = false;
    isClean = false;

    names.removeIf(name -> name.equals(is) || group.isVolatile());
    names.add(is);
  }

  /// An empty copy takes its place.
  void replace() {
    gone();
    directory = new SimDisk(world.random.split());
    log = new SimDisk(world.random.split());
    promises = new SimDisk(world.random.split());
    store = new SimStore(world.random.split());
    images.forgetAll();
    imageRedoSequence = 0;
    names.clear();
  }

  /// An image of a primary's data takes the place of this copy's; no member runs here.
  void takeImage(SimServer primary) {
    try {
      SimStore source = primary.copy().store;
      CheckpointCopy image = source.image(primary.storage().log(), primary.committed());
      store = source.copy(world.random.split());
      log = new SimDisk(world.random.split());
      if (promises.list().contains(LogEndMark.NAME)) {
        promises.delete(LogEndMark.NAME); // a real start knows that it has installed an image
        promises.syncDirectory();
      }
      new LogBeginning(image.redoSequence(), image.endSequence()).replaceLog(log, image.epochs());
      imageRedoSequence = image.redoSequence();
      world.after(IMAGE_KEPT_NS, image.pin()::close);
    } catch (IOException e) {
      throw new AssertionError("no image of " + primary, e);
    }
  }

  /// The clone on its disks becomes this copy, as [ClonedCopy#adopt] has it.
  void adopt(Incarnation clone, long endSequence) throws IOException {
    int epoch = EpochTable.storedIn(log).epochOf(endSequence);
    MemberFiles.inherit(promises, clone, new LogPosition(epoch, endSequence));
    names.add(clone);
    isClean = true;
  }

  /// Null unless it belongs to a cluster.
  @Nullable CloneSource clones() {
    return host;
  }

  /// What is promised from now on will be forgotten when the process ends: a bug.
  void forgetPromises() {
    forgotten = promises.copy(world.random.split());
  }

  /// The process will die in one of the next calls of the log's disk.
  void crashSoon() {
    crashAtCall = log.calls() + world.random.nextInt(40);
    log.failAt(crashAtCall, SimFault.CRASH);
    errorAtCall = -1;
  }

  /// One of the next calls of the log's disk will fail.
  void failSoon() {
    errorAtCall = log.calls() + world.random.nextInt(40);
    log.failAt(errorAtCall, SimFault.EIO);
    crashAtCall = -1;
  }

  /// No call will fail that has not.
  void heal() {
    appliesFromNs = 0;
    appliedBytesPerSecond = 0;
    if (!hasCrashed() && !hasFailed()) {
      crashAtCall = -1;
      errorAtCall = -1;
      log.failAt(-1, SimFault.EIO);
    }
  }

  /// Whether the process died in a call of the log's disk.
  boolean hasCrashed() {
    return crashAtCall >= 0 && log.calls() > crashAtCall;
  }

  /// Whether a call of the log's disk failed.
  boolean hasFailed() {
    return errorAtCall >= 0 && log.calls() > errorAtCall;
  }

  /// The process is gone; what it had written stays.
  void killed() {
    gone();
    health = new CopyHealth("");
    log.crashProcess();
    promises.crashProcess();
    images.killed();
    store.crash(world.random);
  }

  /// The machine is without power: what was not synced is lost.
  void losePower() {
    gone();
    health = new CopyHealth("");
    log.losePower(world.random.split());
    promises.losePower(world.random.split());
    images.losePower();
    store.crash(world.random);
  }

  /// Nobody can tell whether anything was lost, if it had not stopped in good order.
  void vouchesForNothing() {
    if (!names.isEmpty() && !isClean) {
      Incarnation last = names.getLast();
      names.clear();
      names.add(new Incarnation(last.storageId(), machine.bootId()));
      hasLostPower = true;
    }
  }

  /// The member has stopped in good order; its process may go on.
  void closed() {
    List<Runnable> waiting = List.copyOf(whenClosed);
    isClean |= server != null;
    gone();
    log.failAt(-1, SimFault.EIO);
    waiting.forEach(Runnable::run);
  }

  private void gone() {
    voting = null;
    server = null;
    whenClosed.clear();
    SimDisk older = forgotten;
    if (older != null) {
      promises = older;
    }
    crashAtCall = -1;
    errorAtCall = -1;
  }

  /// Puts a complete image in the place of the data, as a start does.
  ImageOutcome installImage() throws IOException {
    ImageOutcome image = images.install();
    if (image == ImageOutcome.INSTALLED) {
      crashAtCall = -1; // they were those of the former disk
      errorAtCall = -1;
    }
    return image;
  }

  /// See [CopyHealth.Data#setAside].
  void setAside() throws IOException {
    SimWatch.check(
        !group.quorum.newest().isPrimary(id), "%s is set aside and is the last copy", id);
    MemberFiles.forgetCopy(promises, world.random.split());
    log = new SimDisk(world.random.split());
    store = new SimStore(world.random.split());
    images.forgetAll();
    imageRedoSequence = 0;
    names.clear();
    crashAtCall = -1;
    setAside++;
  }

  @Override
  public String toString() {
    return machine.toString();
  }
}

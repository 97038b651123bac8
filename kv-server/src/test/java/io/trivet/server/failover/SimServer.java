package io.trivet.server.failover;

import static io.trivet.raft.agent.SimWorld.MS;

import io.trivet.raft.AckLevel;
import io.trivet.raft.CommitPolicy;
import io.trivet.raft.NodeId;
import io.trivet.raft.agent.AgentScheduler;
import io.trivet.raft.agent.RosterStatus;
import io.trivet.raft.agent.SimWorld;
import io.trivet.raft.peer.PeerDialer;
import io.trivet.raft.peer.PeerNames;
import io.trivet.server.cluster.host.MemberSpec;
import io.trivet.server.cluster.host.SplitCopy;
import io.trivet.server.commit.CommitWatermark;
import io.trivet.server.commit.ReleasePermit;
import io.trivet.server.config.GroupSettings;
import io.trivet.server.replication.LinkListener;
import io.trivet.server.replication.LinkPort;
import io.trivet.server.replication.LinkSettings;
import io.trivet.server.replication.PrimaryLink;
import io.trivet.server.replication.SessionProgress;
import io.trivet.server.replication.StandbyCopy;
import io.trivet.server.replication.StandbySessions;
import io.trivet.server.view.FailoverControl;
import io.trivet.server.view.GroupAccess;
import io.trivet.server.view.GroupFacts;
import io.trivet.storage.checkpoint.CheckpointReport;
import io.trivet.storage.disk.Disk;
import io.trivet.storage.disk.SimCrash;
import io.trivet.storage.log.LogFailedException;
import io.trivet.storage.log.SyncPolicy;
import io.trivet.storage.member.ImageOutcome;
import io.trivet.storage.member.Scrub;
import io.trivet.storage.member.SimStorage;
import io.trivet.storage.member.Storage;
import io.trivet.storage.member.StorageListener;
import io.trivet.storage.member.StorageOptions;
import io.trivet.storage.member.StorageSteps;
import io.trivet.storage.store.CorruptStoreException;
import io.trivet.storage.store.StoreException;
import io.trivet.storage.txn.KeyspaceTxn;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// One run of a server that keeps data: everything of it between the clients' commands and the
/// disk, wired as [GroupNode] does, on threads that the simulation steps.
final class SimServer implements StorageListener, AgentScheduler {
  private final SimulatedGroup group;
  private final SimWorld world;
  private final SimMachine machine;
  private final SimCopy copy;
  private final SimRun run;
  private final SimThread groupThread;
  private final SimThread diskThread;
  private final SimThread catchUpThread;
  private final SimLoop loop;
  private final Storage storage;
  private final SimStorage background;
  private final CommitWatermark watermark;
  private final RoleGate gate;
  private final SimService service;
  private final @Nullable SimShardHost shardHost;
  private final LinkPort links = new LinkPort();
  private final StandbySessions sessions;
  private final GroupView view;
  private final DataMember member;
  private @Nullable StandbyCopy linked;
  private boolean isAlways;
  private boolean isWired;
  private boolean isClosed;

  SimServer(SimulatedGroup group, SimCopy copy, SimRun run, ImageOutcome image) throws IOException {
    this.group = group;
    this.world = group.world;
    this.copy = copy;
    this.machine = copy.machine;
    this.run = run;
    this.isAlways = group.policy().ackLevel() == AckLevel.SYNCED;
    this.groupThread = new SimThread(run, false, MS / 10, 5 * MS);
    this.diskThread = new SimThread(run, true, copy.diskNs, 200 * MS);
    this.catchUpThread = new SimThread(run, true, copy.diskNs, 200 * MS);
    this.loop = new SimLoop(run, group.network, group.name);
    Random random = new Random(world.random.nextLong());
    storage = recover(random, image);
    cutAtStart();
    gate = new RoleGate(machine::monotonicNs, () -> false);
    boolean isLeaseIgnored = group.plant == SimPlant.ANSWERS_WITHOUT_A_LEASE;
    watermark =
        new CommitWatermark(
            storage.startReport().redoSequence(), isLeaseIgnored ? ReleasePermit.ALWAYS : gate);
    service = new SimService(this, storage, watermark, this::cutsClients);
    shardHost = group.ledgers == null ? null : new SimShardHost(group.ledgers, this);
    GroupSettings settings = copy.settings();
    links.transfers().limit(group::transferRate);
    sessions =
        new StandbySessions(
            LinkSettings.of(group.name),
            GroupNode.otherCopies(settings),
            links.transfers(),
            machine,
            catchUpThread,
            null,
            null);

    links.open(sessions);
    group.network.listen(settings.self().peer().port(), loop, links::accept);
    view =
        new GroupView(
            settings,
            service,
            FailoverCall.plain(List.of()),
            this::followPolicy,
            machine,
            Thread::new);
    MemberFiles files = openFiles(random, image);
    member =
        new DataMember(
            settings,
            data(random),
            files,
            copy.quorum(run),
            machine.pulse,
            new MemberThreads(this, diskThread, this::applier),
            view,
            sessions,
            this::way,
            surroundings(random));
    background = SimStorage.start(storage, committedSequence(), member::isServing);
    isWired = true;
    view.roles().listen(() -> machine.roleChanged.run());
    service.begin(view);
    if (group.plant == SimPlant.EMPTY_COPY_MAY_FOUND) {
      sessions.withoutData(() -> true);
    }
    copy.log.onCall((operation, name) -> lookMeanwhile(name));
  }

  private MemberData data(Random random) {
    return new MemberData(
        storage,
        watermark,
        gate,
        copy.images,
        () -> MemberData.NO_ARCHIVE,
        copy.clones(),
        shardHost == null ? null : shardHost.host(watermark, random));
  }

  private Storage recover(Random random, ImageOutcome image) throws IOException {
    StorageOptions options = group.storageOptions();
    Runnable forget = copy.images::forgetIncoming;
    if (group.isVolatile()) {
      Disk dump = image == ImageOutcome.INSTALLED ? copy.images.installed() : null;
      return SimStorage.startVolatile(copy.log, dump, options, machine, random, this, forget);
    }
    return SimStorage.recover(copy.log, copy.store, options, machine, random, this, image, forget);
  }

  private MemberFiles openFiles(Random random, ImageOutcome image) throws IOException {
    if (group.isVolatile()) {
      MemberFiles files =
          MemberFiles.startVolatile(copy.promises, random, storage.log(), image, machine.bootId());
      copy.started(this, files.incarnation());
      return files;
    }
    byte[] boot =
        group.plant == SimPlant.CLEAN_STOP_HOLDS_FOR_EVER && copy.promises.list().contains("boot")
            ? copy.promises.bytes("boot")
            : null;
    MemberFiles files =
        group.plant == SimPlant.CORRUPTION_GOES_UNNOTICED
            ? MemberFiles.open(copy.promises, random, storage.log().lineage(), machine.bootId())
            : MemberFiles.start(copy.promises, random, storage.log(), image, machine.bootId());
    copy.started(this, files.incarnation());
    if (boot != null) {
      copy.promises.put("boot", boot);
    }
    if (group.plant == SimPlant.PROMISE_IS_NOT_DURABLE) {
      copy.forgetPromises();
    }
    return files;
  }

  void start() {
    member.start();
    syncOften();
    checkpointOften();
    keepHouseOften();
    if (copy.isCorrupted) {
      scrubOften();
    }
  }

  /// Checks all its files now and then, from now on.
  void scrubOften() {
    copy.health.scrubIsOn(true);
    scrubLater(new Scrub(storage));
  }

  private void scrubLater(Scrub scrub) {
    later(
        world.between(300 * MS, 1500 * MS),
        () -> {
          step(() -> {
            long reports = copy.health.beginScrub();
            scrub.begin();
            while (scrub.hasNext()) {
              long _ = scrub.checkNext();
            }
            if (scrub.isCheckpointSound()) {
              copy.health.scrubbedClean(reports);
            }
          });
          scrubLater(scrub);
        });
  }

  SimulatedGroup group() {
    return group;
  }

  SimMachine machine() {
    return machine;
  }

  SimCopy copy() {
    return copy;
  }

  /// What it shows of its group.
  GroupAccess access() {
    return view;
  }

  SimLoop loop() {
    return loop;
  }

  Storage storage() {
    return storage;
  }

  SimShardHost shardHost() {
    return Objects.requireNonNull(shardHost);
  }

  SimService service() {
    return service;
  }

  /// Up to where its keyspace shows the log.
  long shows() {
    return Objects.requireNonNull(view.facts()).log().applied();
  }

  long committed() {
    return watermark.committedSequence();
  }

  /// Up to where it would acknowledge its log to a primary now.
  long acknowledges() {
    StandbyCopy standby = Objects.requireNonNull(linked);
    return Math.max(standby.writtenSequence(), standby.durableSequence());
  }

  /// Up to where it has sent its log to the standby.
  long sent() {
    return sessions.progress().stream().mapToLong(SessionProgress::sentSequence).max().orElse(0);
  }

  boolean isServing() {
    return member.isServing();
  }

  /// Whether it decides what is committed.
  boolean isPrimary() {
    return Objects.requireNonNull(view.facts()).role() == GroupFacts.Role.PRIMARY;
  }

  /// Whether it does so for the epoch that its log is in.
  boolean hasBegunItsEpoch() {
    GroupFacts facts = Objects.requireNonNull(view.facts());
    return facts.role() == GroupFacts.Role.PRIMARY && facts.epoch() == storage.log().lastEpoch();
  }

  /// Whether answers may leave as those of a primary.
  boolean mayAnswer() {
    return isServing() && gate.isGiven(0);
  }

  /// Whether a standby has come whose place in the log is still looked for.
  boolean isGreeting() {
    return Objects.requireNonNull(view.facts()).standbys().stream()
        .anyMatch(standby -> standby.state() == GroupFacts.StandbyState.JOINING);
  }

  boolean isGone() {
    return run.isGone();
  }

  /// Does something after a true delay, if it is still there.
  void later(long delayNs, Runnable task) {
    run.later(delayNs, task);
  }

  /// Likewise, on the event loop.
  void laterOnLoop(long delayNs, Runnable task) {
    loop.later(delayNs, task);
  }

  @Override
  public long nowNs() {
    return machine.monotonicNs();
  }

  @Override
  public void execute(Runnable task) {
    groupThread.execute(task);
  }

  @Override
  public void after(long delayNs, Runnable task) {
    run.laterByOwnClock(delayNs, () -> groupThread.execute(task));
  }

  // What others ask of it.

  /// Executes a request, on the event loop.
  void execute(SimRequest request) {
    try {
      service.execute(request);
    } catch (CorruptStoreException e) {
      request.refused();
    } catch (IOException e) {
      failed(e);
    }
  }

  /// An answer leaves.
  void answers(SimRequest.Answer answer, long neededSequence) {
    if (!run.isGone()) {
      group.watch.answered(this, answer, neededSequence);
    }
  }

  /// What other threads see while one waits for the disk.
  private void lookMeanwhile(String file) {
    if (!run.isGone()) {
      var _ = Lineages.of(storage.log());
      boolean isCut = file.startsWith("diverged");
      SimWatch.check(!isCut || !service.isReadable(), "I21: %s is read while its log is cut", this);
    }
  }

  /// Its host has other addresses or another intent for it.
  void follow(MemberSpec spec) {
    execute(() -> view.moved(spec.members()));
    if (spec.intent() != null) {
      member.intend(spec.intent());
    }
  }

  @Nullable RosterStatus rosterStatus() {
    return member.rosterStatus();
  }

  SplitCopy splitCopy() {
    return member.splitCopy();
  }

  /// An operator asks for another policy.
  void changePolicy(CommitPolicy wanted) {
    view.policies().change(wanted, _ -> {});
  }

  /// Puts the group's `appendfsync` in force, as a node does.
  private void followPolicy(CommitPolicy policy) {
    boolean isSynced = policy.ackLevel() == AckLevel.SYNCED;
    if (isSynced != isAlways) {
      isAlways = isSynced;
      SyncPolicy lax = world.chance(50) ? SyncPolicy.EVERYSEC : SyncPolicy.NO;
      storage.log().setSyncPolicy(isSynced ? SyncPolicy.ALWAYS : lax);
    }
  }

  /// An operator asks for a hand-over, and may think better of it.
  void handOver() {
    FailoverControl failovers = view.failovers();
    var _ = failovers.begin(new FailoverControl.Request(null, 2_000, false));
    if (world.chance(20)) {
      var _ = failovers.abort();
    }
  }

  /// It is to end its epoch with that step.
  FailoverControl.Answer endEpochWith(FinalStep step, long timeoutMs) {
    return member.endEpochWith(step, timeoutMs);
  }

  /// A standby that stops asks to be removed from the in-sync set.
  void remove(NodeId standby) {
    member.removal().request(standby);
  }

  /// Whether writes wait for that.
  boolean isRemovingStandby() {
    return member.removal().pausesWrites();
  }

  /// Whether a hand-over is going on.
  boolean isHandingOver() {
    return Objects.requireNonNull(view.facts()).failover() != GroupFacts.Failover.NONE;
  }

  // What storage tells.

  @Override
  public void written(long sequence) {
    if (isWired) {
      member.written(sequence);
      if (group.plant == SimPlant.PRIMARY_COUNTS_WHAT_IT_HAS_NOT_SYNCED) {
        member.durable(sequence);
      }
      storage.committed();
    }
  }

  @Override
  public void durable(long sequence) {
    if (isWired) {
      member.durable(sequence);
      storage.committed();
    }
  }

  @Override
  public void roomAvailable() {
    if (isWired) {
      member.roomAvailable();
    }
  }

  @Override
  public void checkpointed(CheckpointReport report) {
    group.watch.checkpointed(this, report);
  }

  @Override
  public void failed(LogFailedException cause) {
    failed((Throwable) cause);
  }

  @Override
  public void storageFailed(Throwable cause) {
    failed(cause);
  }

  @Override
  public void checkpointCorrupt(IOException cause) {
    copy.health.found(cause);
  }

  @Override
  public boolean mayCompact() {
    return copy.health.mayCompact();
  }

  /// The process cannot go on. That is right after a disk that failed, and else a bug.
  private void failed(Throwable cause) {
    if (run.isGone() || cause instanceof SimCrash) {
      return; // it is dying already
    }
    if (!copy.hasFailed()) {
      group.machines.broken(machine + " ends by itself: " + cause, cause);
    }
    group.machines.died(machine);
  }

  // Its background work.

  private void syncOften() {
    boolean isIdle = storage.log().durableSequence() == storage.log().appendedSequence();
    long waitNs = world.delayNs(isIdle ? 4 * MS : MS, 30 * MS);
    long stalledNs = machine.stalledUntilNs - world.nowNs();
    later(
        Math.max(waitNs, stalledNs),
        () -> {
          if (machine.stalledUntilNs <= world.nowNs()) {
            step(() -> background.steps().sync(machine.monotonicNs()));
          }
          syncOften();
        });
  }

  private void checkpointOften() {
    later(
        world.delayNs(16 * MS, 100 * MS),
        () -> {
          StorageSteps steps = background.steps();
          int most = 1 + world.random.nextInt(12);
          try {
            for (int i = 0; i < most && steps.checkpoint(); i++) {}
          } catch (CorruptStoreException e) {
            copy.health.stoppedCheckpoints(e);
            return;
          } catch (IOException e) {
            failed(e);
          }
          checkpointOften();
        });
  }

  private void keepHouseOften() {
    later(
        world.delayNs(100 * MS, 300 * MS),
        () -> {
          rememberAnOlderWord();
          step(() -> background.steps().keepHouse());
          background.evictSome(world.random.split(), machine.wallMs());
          keepHouseOften();
        });
  }

  /// The primary that it followed before its own tenure may have committed more, alone, and said
  /// so: what stands there now is not committed by that.
  private void rememberAnOlderWord() {
    if (hasBegunItsEpoch()) {
      watermark.advance(storage.log().lastEpoch() - 1, storage.log().appendedSequence());
    }
  }

  private void step(Step step) {
    try {
      step.run();
    } catch (IOException e) {
      failed(e);
    }
  }

  /// Something that the disk may refuse.
  private interface Step {
    void run() throws IOException;
  }

  // The end.

  /// Stops in good order; this takes a while.
  void shutDown() {
    service.stop();
    member.end();
    shutDownWhenQuiet();
  }

  private void shutDownWhenQuiet() {
    later(
        MS,
        () -> {
          if (groupThread.isIdle() && diskThread.isIdle() && loop.isIdle()) {
            step(this::close);
          } else {
            shutDownWhenQuiet();
          }
        });
  }

  private void close() throws IOException {
    try {
      member.finish(true);
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
    if (group.plant == SimPlant.CLEAN_STOP_IS_FORGOTTEN) {
      copy.promises.delete("boot");
      copy.promises.syncDirectory();
    }
    group.watch.look(this);
    loop.hangUp();
    leaveLoop();
    isClosed = true;
    storage.close();
    run.end();
    copy.closed();
  }

  /// Nothing of it happens any more; what is on the way to its peer arrives.
  ///
  /// @return what remains to be done when its machine has lost what it loses
  Runnable halt() {
    try {
      group.watch.look(this);
    } catch (SimCrash e) {
      run.end(); // its disk tells nothing more
    }
    copy.lastCommitMark = Math.min(watermark.committedSequence(), storage.log().writtenSequence());
    run.end();
    return () -> {
      loop.hangUp();
      world.after(0, this::bury);
    };
  }

  private void leaveLoop() {
    if (!loop.isTerminated()) {
      loop.terminate();
      service.end();
      if (shardHost != null) {
        shardHost.end();
      }
    }
  }

  private void bury() {
    leaveLoop();
    if (isClosed) {
      return; // it died in its last calls of the disk
    }
    try {
      background.abandon();
    } catch (IOException e) {
      throw new AssertionError("memory not given back", e);
    }
  }

  // Its parts.

  private Applying.Worker applier(Applying.Work work) {
    return new SimApplier(this, work, group.plant != SimPlant.PROMOTED_BEFORE_ALL_IS_APPLIED);
  }

  private boolean cutsClients() {
    return switch (group.plant) {
      case HELD_ANSWERS_SURVIVE_THE_TENURE -> false;
      case READERS_STAY_WHILE_FRAMES_ARE_TAKEN_BACK -> !run.isOn(diskThread);
      default -> true;
    };
  }

  private LongSupplier committedSequence() {
    return group.plant == SimPlant.STANDBY_CHECKPOINTS_WHAT_IS_NOT_COMMITTED
        ? storage.log()::writtenSequence
        : watermark::committedSequence;
  }

  private PrimaryLink way(StandbyCopy standby, LinkListener listener, Executor blocking) {
    linked = standby;
    PlantedCopy planted = new PlantedCopy(this, standby, listener);
    // As in a node, lookups do not wait for the disk, and the last good address ends a slow one.
    Executor lookups = new SimThread(run, false, MS, 50 * MS);
    return new PrimaryLink(
        LinkSettings.of(group.name),
        links.transfers(),
        loop,
        new PeerDialer(SimChannel.class, null, new PeerNames(lookups)),
        planted,
        planted,
        blocking,
        machine,
        new Random(world.random.nextLong()));
  }

  private NodeSurroundings surroundings(Random random) {
    return new NodeSurroundings(
        null,
        loop,
        service,
        FailoverCall.plain(List.of()),
        () -> true,
        () -> true,
        policy -> {},
        machine,
        random,
        Thread::new,
        copy.health,
        this::restart,
        () -> {},
        this::failed,
        Interceptor.NONE);
  }

  private void restart() {
    if (copy.health.state() == CopyHealth.State.SOUND && !group.transfersImages()) {
      group.machines.broken(machine + " wants to start over from an image", null);
    } else {
      group.machines.restart(copy);
    }
  }

  private void cutAtStart() throws IOException {
    long mark = copy.lastCommitMark;
    if (group.plant == SimPlant.START_CUTS_TO_THE_OWN_COMMIT_MARK
        && mark > KeyspaceTxn.INITIAL_STATE
        && mark < storage.log().appendedSequence()) {
      try {
        String _ = storage.truncateAfter(mark);
      } catch (StoreException e) {
        // the checkpoint shows more than that
        copy.lastCommitMark = 0;
      }
    }
  }

  @Override
  public String toString() {
    return machine + " at " + storage.log().writtenSequence();
  }
}

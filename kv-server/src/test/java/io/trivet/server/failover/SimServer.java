package io.trivet.server.failover;

import io.trivet.raft.CommitPolicy;
import io.trivet.raft.NodeId;
import io.trivet.raft.agent.AgentScheduler;
import io.trivet.raft.agent.RosterStatus;
import io.trivet.raft.agent.SimWorld;
import io.trivet.server.cluster.host.MemberSpec;
import io.trivet.server.cluster.host.SplitCopy;
import io.trivet.server.commit.CommitWatermark;
import io.trivet.server.commit.ReleasePermit;
import io.trivet.server.config.NetworkOptions;
import io.trivet.server.member.MemberPlan;
import io.trivet.server.member.MemberRun;
import io.trivet.server.replication.SessionProgress;
import io.trivet.server.replication.StandbyCopy;
import io.trivet.server.replication.StandbySessions;
import io.trivet.server.session.ClientPause;
import io.trivet.server.view.FailoverControl;
import io.trivet.server.view.GroupAccess;
import io.trivet.server.view.GroupFacts;
import io.trivet.server.view.ServingState;
import io.trivet.storage.disk.SimCrash;
import io.trivet.storage.member.Storage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One run of a member with a copy, as tests and the observer see it. The product's [MemberRun]
/// assembles it; this class picks up the parts, and plants bugs in them.
final class SimServer implements AgentScheduler {
  /// Those that clients have opened to its port.
  final List<SimConnection> connections = new ArrayList<>();

  final SimTransactionWatch transactions = new SimTransactionWatch(this);

  private final SimulatedGroup group;
  private final SimWorld world;
  private final SimMachine machine;
  private final SimCopy copy;
  private final SimProcess process;
  private final SimRun run;
  private final SimRuntime runtime;

  // Set during the start.
  private MemberRun running;
  private Storage storage;
  private CommitWatermark watermark;
  private RoleGate gate;
  private StandbySessions sessions;
  private GroupAccess view;
  private DataMember member;
  private ClientPause pause;
  private SimKeyspace keyspace;
  private int port;

  private @Nullable StandbyCopy linked;
  private @Nullable SimConnection writer;
  private boolean isStopping;
  private boolean isClosed;

  SimServer(SimCopy copy, SimProcess process) {
    this.group = copy.group;
    this.world = group.world;
    this.copy = copy;
    this.machine = copy.machine;
    this.process = process;
    this.run =
        new SimRun(
            machine, () -> group.machines.died(machine), cause -> group.wantsImage(this, cause));
    this.runtime = new SimRuntime(process, run, copy, this);
  }

  /// Starts the member; returns false if its data stays closed, so that it only votes.
  boolean start(MemberPlan plan) throws IOException {
    MemberPlan.Doors doors =
        (listener, config, services) -> {
          pause = services.pause();
          port = config.get(NetworkOptions.PORT);
          plan.doors().open(listener, config, services);
        };
    running =
        runtime.startMember(
            new MemberPlan(
                plan.shard(),
                plan.configuration(),
                plan.spec(),
                plan.cluster(),
                doors,
                plan.waiting(),
                plan.roleChanged()),
            new SimVote(process.peers, () -> copy.quorum(run)),
            copy.health,
            this::restart);
    if (storage == null) {
      return false;
    }
    keyspace = new SimKeyspace(this);
    storage.log().retainedBytes(group.storageOptions().log().retainedBytes());
    storage.checkpointOptions(group.storageOptions().checkpoint());
    if (group.plant == SimPlant.EMPTY_COPY_MAY_FOUND) {
      sessions.withoutData(() -> true);
    }
    copy.log.onCall((operation, name) -> lookMeanwhile(name));
    return true;
  }

  /// See [Interceptor].
  Object intercept(Object part) {
    switch (part) {
      case MemberData data -> {
        storage = data.storage();
        watermark = data.watermark();
        gate = data.gate();
      }
      case StandbySessions made -> sessions = made;
      case DataMember made -> member = made;
      case GroupNode made -> view = made.access();
      default -> {}
    }
    return switch (part) {
      case ReleasePermit _ when group.plant == SimPlant.ANSWERS_WITHOUT_A_LEASE ->
          ReleasePermit.ALWAYS;
      case GroupNode.FilesOpener real -> (GroupNode.FilesOpener) () -> openFiles(real);
      case PrimaryWay real -> watched(real);
      case GroupClients real -> watched(real);
      default -> transactions.intercept(part);
    };
  }

  private MemberFiles openFiles(GroupNode.FilesOpener real) throws IOException {
    byte[] boot =
        group.plant == SimPlant.CLEAN_STOP_HOLDS_FOR_EVER && copy.promises.list().contains("boot")
            ? copy.promises.bytes("boot")
            : null;
    MemberFiles files =
        group.plant == SimPlant.CORRUPTION_GOES_UNNOTICED
            ? MemberFiles.open(
                copy.promises, runtime.random(), storage.log().lineage(), machine.bootId())
            : real.open();
    copy.started(files.incarnation());
    if (boot != null) {
      copy.promises.put("boot", boot);
    }
    if (group.plant == SimPlant.PROMISE_IS_NOT_DURABLE) {
      copy.forgetPromises();
    }
    return files;
  }

  private PrimaryWay watched(PrimaryWay real) {
    return (standby, listener, blocking) -> {
      linked = standby;
      return real.open(watched(standby), listener, blocking);
    };
  }

  /// Tells the observer in which epoch the copy acknowledges.
  @SuppressWarnings("unchecked") // the last argument of `meet`
  private StandbyCopy watched(StandbyCopy real) {
    AtomicInteger metEpoch = new AtomicInteger();
    StandbyCopy met =
        Spy.on(
            StandbyCopy.class,
            real,
            "meet",
            (meet, arguments) -> {
              Consumer<Object> note =
                  meeting -> {
                    if (meeting instanceof StandbyCopy.Follow) {
                      metEpoch.set((int) arguments[0]);
                    }
                  };
              arguments[3] = note.andThen((Consumer<Object>) arguments[3]);
              return meet.get();
            });
    boolean isPlanted = group.plant == SimPlant.STANDBY_ACKNOWLEDGES_BEFORE_ITS_SYNC;
    StandbyCopy acknowledging =
        Spy.on(
            StandbyCopy.class,
            met,
            "writtenSequence",
            (written, _) -> {
              group.watch.acknowledging(copy, metEpoch.get());
              return isPlanted ? storage.log().appendedSequence() : written.get();
            });
    return isPlanted
        ? Spy.on(
            StandbyCopy.class,
            acknowledging,
            "durableSequence",
            (_, _) -> storage.log().appendedSequence())
        : acknowledging;
  }

  /// A former primary disconnects its clients once more when it learns of its successor, which
  /// would hide the planted bug.
  private GroupClients watched(GroupClients real) {
    GroupClients clients =
        group.plant == SimPlant.HELD_ANSWERS_SURVIVE_THE_TENURE
            ? Spy.on(GroupClients.class, real, "primaryChanged", (_, _) -> null)
            : real;
    return Spy.on(GroupClients.class, clients, "cut", (cut, _) -> disconnectClients(cut));
  }

  /// A planned failover leaves no client without a reply: commands are held, and the earlier ones
  /// are answered.
  private Object disconnectClients(Supplier<Object> real) {
    boolean isPlanned =
        isPaused()
            && Objects.requireNonNull(view.facts()).failover() == GroupFacts.Failover.HANDING_OVER;
    SimWatch.check(!isPlanned || !holdsAnswers(), "%s hands over with answers held", this);
    boolean isSkipped =
        switch (group.plant) {
          case HELD_ANSWERS_SURVIVE_THE_TENURE -> true;
          case READERS_STAY_WHILE_FRAMES_ARE_TAKEN_BACK -> run.isOn(runtime.diskThread);
          default -> false;
        };
    return isSkipped
        ? CompletableFuture.completedFuture(this)
        : runtime.awaitedByDisk((CompletionStage<?>) real.get());
  }

  /// Checks all its files now and then, from now on.
  void scrubOften() {
    runtime.disks(process.config).scrubOften();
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
    return process.loop();
  }

  Storage storage() {
    return storage;
  }

  SimKeyspace keyspace() {
    return keyspace;
  }

  /// The port of its clients.
  int port() {
    return port;
  }

  /// Whether writes are held back.
  boolean isPaused() {
    return pause.holdsWrites();
  }

  /// Whether reads are held back too.
  boolean holdsReads() {
    return pause.holdsAnswers();
  }

  /// Whether a client of its port has a reply that may not leave yet.
  boolean holdsAnswers() {
    return connections.stream().anyMatch(SimConnection::hasHeldReply);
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
    loop()
        .later(
            delayNs,
            () -> {
              if (!isStopping) {
                task.run();
              }
            });
  }

  @Override
  public long nowNs() {
    return machine.monotonicNs();
  }

  @Override
  public void execute(Runnable task) {
    runtime.execute(task);
  }

  @Override
  public void after(long delayNs, Runnable task) {
    runtime.after(delayNs, task);
  }

  // What others ask of it.

  /// A client of its port appends to the first list.
  void append() {
    if (writer == null || !writer.isOpen()) {
      writer = new SimConnection(group.machines, port, false);
    }
    writer.send(List.of(new SimRequest(group.machines.history.newAppend(group.key(0)))));
  }

  /// What other threads see while one waits for the disk.
  private void lookMeanwhile(String file) {
    if (!run.isGone()) {
      var _ = Lineages.of(storage.log());
      boolean isCut = file.startsWith("diverged");
      SimWatch.check(
          !isCut || !(view.serving() instanceof ServingState.Standby),
          "I21: %s is read while its log is cut",
          this);
    }
  }

  /// Its host has other addresses or another intent for it.
  void follow(MemberSpec spec) {
    running.follow(spec);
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

  /// The primary that it followed before its own tenure may have committed more, alone, and said
  /// so: what stands there now is not committed by that.
  void rememberAnOlderWord() {
    if (hasBegunItsEpoch()) {
      watermark.advance(storage.log().lastEpoch() - 1, storage.log().appendedSequence());
    }
  }

  // The end.

  /// Stops in good order; this takes a while.
  void shutDown() {
    isStopping = true;
    runtime.stopMember(running::leave, this::close, copy::closed);
  }

  private void close() throws IOException {
    if (group.plant == SimPlant.CLEAN_STOP_IS_FORGOTTEN) {
      copy.promises.delete("boot");
      copy.promises.syncDirectory();
    }
    if (storage != null) {
      group.watch.look(this);
      keyspace.close();
    }
    isClosed = true;
    running.close(false);
  }

  /// Its process is about to die.
  void halt() {
    if (!isClosed) {
      isClosed = true;
      try {
        group.watch.look(this);
      } catch (SimCrash e) {
        run.end(); // its disk tells nothing more
      }
      copy.lastCommitMark =
          Math.min(watermark.committedSequence(), storage.log().writtenSequence());
      world.after(0, keyspace::close);
    }
    run.end();
  }

  // Its parts.

  Applying.Worker applier(Applying.Work work) {
    return new SimApplier(this, work, group.plant != SimPlant.PROMOTED_BEFORE_ALL_IS_APPLIED);
  }

  private void restart() {
    if (copy.health.state() == CopyHealth.State.SOUND && !group.transfersImages()) {
      group.machines.broken(machine + " wants to start over from an image", null);
    } else {
      group.machines.restart(copy);
    }
  }

  @Override
  public String toString() {
    return machine + (storage == null ? " without data" : " at " + storage.log().writtenSequence());
  }
}

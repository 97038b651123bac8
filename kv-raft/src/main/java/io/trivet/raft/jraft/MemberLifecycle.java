package io.trivet.raft.jraft;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.trivet.raft.group.LogEndTally;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// This node's member of one Raft group, through all its generations (I6, ADR 0040).
///
/// A member whose directory is corrupt, rolled back or replaced may have forgotten a vote or an
/// entry. It stops its Raft node, sets the directory aside, and asks to be taken in under a new
/// generation, like a member with an empty disk. The quorum's users only see that it has no
/// majority for a while.
///
/// Threads: any; the start, a rejoin and the end exclude each other.
final class MemberLifecycle<S, O> implements ProgressExchange.Local, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MemberLifecycle.class);

  private final QuorumSettings settings;
  private final KnownMembers known;
  private final RaftPort port;
  private final int stateKind;
  private final Starter<S, O> starter;
  private final Consumer<Throwable> onFailure;
  private final RandomGenerator random = new SecureRandom();
  private volatile RaftStorage storage;
  private volatile @Nullable Running<S, O> running;
  private volatile @Nullable RaftStorage confirmed;
  private volatile boolean isStopped = true;

  @GuardedBy("this")
  private boolean isClosed;

  /// What runs for one generation.
  record Running<S, O>(
      PeerAddress self,
      boolean wasNew,
      QuorumStateMachine<S, O> machine,
      RaftMember member,
      ProposalSender sender,
      Admission admission,
      ElectionPace pace,
      Consumer<byte[]> proposer) {

    /// The version that enlisted its node, by the state that is applied here.
    long enlistedVersion() {
      return machine.decider().enlistedVersion(machine.state(), self);
    }

    /// Whether the committed membership has it as a voter, as far as it has seen.
    boolean isMember() {
      return member.committed().members().isVoter(self);
    }

    /// Whether the committed membership has it as a voter or a learner, as far as it has seen.
    boolean isListed() {
      return member.committed().members().contains(self);
    }
  }

  /// Starts the Raft node of a generation.
  @FunctionalInterface
  interface Starter<S, O> {
    Running<S, O> start(QuorumSettings settings, RaftStorage storage) throws IOException;
  }

  /// Opens the directory, or a new one in place of a corrupt one.
  ///
  /// @param onFailure told when a later rejoin fails: the node must stop
  /// @throws CorruptRaftFileException if there is no directory, or it is of another member
  /// @throws IOException if the directory is in use
  MemberLifecycle(
      QuorumSettings settings,
      KnownMembers known,
      RaftPort port,
      int stateKind,
      Starter<S, O> starter,
      Consumer<Throwable> onFailure)
      throws IOException {
    this.settings = settings;
    this.known = known;
    this.port = port;
    this.stateKind = stateKind;
    this.starter = starter;
    this.onFailure = onFailure;
    this.storage = open();
    port.votes().watch(settings.groupId(), this::hasVote);
  }

  private RaftStorage open() throws IOException {
    try {
      return RaftStorage.open(settings, stateKind);
    } catch (CorruptRaftFileException e) {
      if (e.isForeign() || !Files.isDirectory(settings.directory())) {
        throw e;
      }
      return renew(RejoinCause.CORRUPT, String.valueOf(e.getMessage()));
    }
  }

  /// Starts the Raft node.
  synchronized void start() throws IOException {
    if (isClosed) {
      throw new IOException("the Raft directory could not be set aside: " + settings.directory());
    }
    running = starter.start(settings.as(storage.self()), storage);
    isStopped = false;
    port.lostQuorums().add(new LostQuorums.Local<>(settings, this));
  }

  /// The newest generation that was started; it may have stopped. Null before [#start].
  @Nullable Running<S, O> running() {
    return running;
  }

  @Override
  public RaftStorage storage() {
    return storage;
  }

  @Override
  public @Nullable RaftMember member() {
    Running<S, O> present = running;
    return present == null ? null : present.member();
  }

  /// {@inheritDoc} Either a majority lists it, or a leader has sent it entries: a leader does that
  /// only for members, and for a new generation that catches up. A learner counts while the roster
  /// gives it no vote.
  @Override
  public boolean hasVote() {
    Running<S, O> present = isStopped ? null : running;
    if (present == null) {
      return false;
    }
    return storage.equals(confirmed)
        || (present.machine().hasHadLeader()
            && (present.self().generation() == 0
                || present.isMember()
                || (known.isWantedAsLearner() && present.isListed())));
  }

  /// The last index of the log, if that generation runs here; otherwise [LogEndTally#UNKNOWN]. Does
  /// not block.
  long lastIndexOf(int generation) {
    Running<S, O> present = running;
    if (present == null || present.self().generation() != generation) {
      return LogEndTally.UNKNOWN;
    }
    long lastIndex = present.member().storage().lastIndex();
    return !isStopped && present.member().equals(member()) && present.machine().hasHadLeader()
        ? lastIndex
        : LogEndTally.UNKNOWN;
  }

  @Override
  public void confirm(RaftStorage listed) {
    confirmed = listed;
  }

  @Override
  public synchronized void rejoin(RejoinCause cause, String evidence) {
    if (isClosed) {
      return;
    }
    Running<S, O> former = running;
    try {
      stop();
      storage = renew(cause, evidence);
      if (former != null) {
        start();
        former.admission().stop();
      }
    } catch (IOException e) {
      isClosed = true;
      onFailure.accept(e);
    }
  }

  /// Continues as the only member of a new quorum, with the newest state in this member's files.
  ///
  /// @param continuation makes the new quorum's first state of that one
  /// @throws IOException if the files could not be rewritten; the member runs again all the same
  synchronized void rebuild(UnaryOperator<S> continuation) throws IOException {
    Running<S, O> former = running;
    if (isClosed || former == null) {
      throw new IOException("this member is not running");
    }
    Decider<S, O> decider = former.machine().decider();
    Salvage<S> salvage = Salvage.read(storage, decider);
    S rebuilt = continuation.apply(salvage.state());
    try {
      stop();
      PeerAddress next = settings.self().withNewGeneration(random);
      Path aside = salvage.rebuild(settings.as(storage.self()), next, decider, rebuilt);
      LOG.warn(
          "lost quorum rebuilt by an operator from this member alone; changes that it never"
              + " received are lost group={} version={} keptAs={}",
          settings.groupId(),
          decider.version(salvage.state()),
          aside);
    } finally {
      restart(former);
    }
  }

  /// Restarts the Raft node on the same directory if it needs that to become a candidate
  /// ([RaftMember#lacksElectionTimer]).
  synchronized void restartIfPromoted() {
    Running<S, O> former = running;
    if (isClosed || former == null || !former.member().lacksElectionTimer()) {
      return;
    }
    LOG.info("restarting the Raft node after its promotion group={}", settings.groupId());
    try {
      stop();
      restart(former);
    } catch (IOException e) {
      isClosed = true;
      onFailure.accept(e);
    }
  }

  @GuardedBy("this")
  private void restart(Running<S, O> former) {
    try {
      PeerAddress self =
          RaftDirectory.identity(settings.directory(), settings.groupId(), settings.self());
      storage = RaftStorage.open(settings.as(self), stateKind);
      start();
      former.admission().stop();
    } catch (IOException e) {
      isClosed = true;
      onFailure.accept(e);
    }
  }

  @Override
  public synchronized void close() throws IOException {
    isClosed = true;
    port.votes().forget(settings.groupId());
    port.lostQuorums().remove(settings.groupId());
    stop();
  }

  @GuardedBy("this")
  private void stop() throws IOException {
    Running<S, O> present = isStopped ? null : running;
    isStopped = true;
    if (present != null) {
      present.member().close();
    }
    storage.close();
  }

  private RaftStorage renew(RejoinCause cause, String evidence) throws IOException {
    PeerAddress next = settings.self().withNewGeneration(random);
    Path aside = RaftDirectory.renew(settings.directory(), settings.groupId(), next, random);
    port.votes().count(cause);
    LOG.warn(
        "Raft directory set aside; this member has no vote until a majority of the group admits it"
            + " again, and keeps its data. Check the disk group={} cause={} keptAs={} evidence={}",
        settings.groupId(),
        cause.label(),
        aside,
        evidence);
    return RaftStorage.open(settings.as(next), stateKind);
  }
}

package io.trivet.raft.jraft;

import com.alipay.sofa.jraft.entity.PeerId;
import com.google.protobuf.ByteString;
import io.trivet.raft.group.LogEndTally;
import io.trivet.raft.jraft.MemberLifecycle.Running;
import io.trivet.raft.peer.PeerPulse;
import io.trivet.raft.peer.PeerTransport;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.IntToLongFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A quorum on SOFAJRaft: this member's part of it. What it decides about is the matter of its
/// [Decider].
///
/// A proposal goes to the log of the leader, or of the next one if that does not answer, as soon as
/// a majority was heard. It is answered when it is applied here; so the watchers have seen what it
/// made. The time limit and a snapshot that may hold it make it "unknown".
///
/// A read asks a majority through the leader (ReadOnlySafe), never a lease of the library (H9).
/// After a snapshot from the leader the watchers see the newest state without those before it.
///
/// Threads: any; callbacks come from one thread of this object, to which its fields are confined.
final class RaftQuorum<S, O> implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(RaftQuorum.class);
  private static final int RESEND_MS = 20;
  private static final long PING_NS = TimeUnit.SECONDS.toNanos(5);

  /// The delays after a commit at which the followers are told of it again.
  private static final List<Integer> TELL_AGAIN_MS = List.of(3, 8, 15, 25, 50, 100, 200, 300, 400);

  /// A lease needs a confirmed Raft read at least this often, so that a primary which could not
  /// propose any more loses its role.
  private static final long RAFT_READ_NS = TimeUnit.SECONDS.toNanos(5);

  /// That read begins so much earlier, so that an election does not make the lease lapse.
  private static final long RAFT_READ_LEAD_NS = TimeUnit.SECONDS.toNanos(2);

  private final String groupId;
  private final Decider<S, O> decider;
  private final RaftPort port;
  private final Consumer<Throwable> onFailure;
  private final CallbackThread callbacks = new CallbackThread();
  private final OpenProposals<O> proposals;
  private final List<Consumer<S>> watchers = new ArrayList<>();
  private S shown;
  private final int answerTimeoutMs;
  private final MemberLifecycle<S, O> lifecycle;
  private final KnownMembers known;
  private final ProgressExchange exchange;
  private final Reconciler reconciler;
  private final NettyRpcClient peers;
  private final LeaderWatchdog watchdog;
  private final LeaderReach reach;
  private final Predicate<S> isNeeded;
  private final PeerPulse pulse;
  private final Runnable pulseWatcher = this::keepPace;
  private final int watchEveryMs;
  private final Executor waiting;
  private final IntToLongFunction lastIndex;
  private volatile long raftReadDueNs = System.nanoTime();
  private volatile boolean isClosed;
  private long pingDueNs = System.nanoTime();

  private RaftQuorum(
      QuorumSettings settings,
      RaftPort port,
      Decider<S, O> decider,
      Predicate<S> isNeeded,
      Consumer<Throwable> onFailure)
      throws IOException {
    this.groupId = settings.groupId();
    this.decider = decider;
    this.port = port;
    this.isNeeded = isNeeded;
    this.onFailure = onFailure;
    shown = decider.first();
    proposals = new OpenProposals<>(decider.unknown(), this::send);
    PeerTransport transport = port.transport();
    answerTimeoutMs = settings.answerTimeoutMs();
    waiting = transport.events();
    pulse = port.pulse();
    peers = new NettyRpcClient(transport);
    peers.init(new PeerNodeOptions(transport, settings.electionTimeoutMs(), 1));
    known = new KnownMembers(settings);
    lifecycle =
        new MemberLifecycle<>(settings, known, port, decider.fileKind(), this::run, onFailure);
    lastIndex = lifecycle::lastIndexOf;
    exchange = new ProgressExchange(settings.groupId(), known, port, peers, lifecycle);
    reconciler = new Reconciler(settings.groupId(), port, peers, lifecycle, this::announceCommit);
    watchdog = new LeaderWatchdog(settings.electionTimeoutMs());
    watchEveryMs = settings.electionTimeoutMs() * LeaderWatchdog.CONTENT_TIMEOUTS;
    AskedContacts asked = new AskedContacts(settings.groupId(), peers);
    reach =
        new LeaderReach(other -> pulse.isKept() ? pulse.contact(other.node()) : asked.ask(other));
  }

  /// Takes part in a group.
  ///
  /// @param port stays the caller's, who closes it after the quorum
  /// @param isNeeded whether in that state a leader here must stay one although the others cannot
  ///   ask it
  /// @param onFailure told when this member cannot go on: the node must stop
  /// @throws CorruptRaftFileException if there is no directory, or it is of another member
  /// @throws IOException if the directory is in use
  static <S, O> RaftQuorum<S, O> start(
      QuorumSettings settings,
      RaftPort port,
      Decider<S, O> decider,
      Predicate<S> isNeeded,
      Consumer<Throwable> onFailure)
      throws IOException {
    PeerNodeOptions.setThreads();
    RaftQuorum<S, O> quorum = new RaftQuorum<>(settings, port, decider, isNeeded, onFailure);
    try {
      quorum.begin();
      return quorum;
    } catch (IOException | RuntimeException e) {
      quorum.close();
      throw e;
    }
  }

  private void begin() throws IOException {
    exchange.start();
    lifecycle.start();
    reconciler.start();
    port.logEnds().open(groupId, lastIndex);
    callbacks.execute(this::reconcile);
    var _ = callbacks.after(watchEveryMs, this::watchLeader);
    pulse.watch(pulseWatcher);
    keepPace();
  }

  private Running<S, O> run(QuorumSettings settings, RaftStorage storage) throws IOException {
    QuorumStateMachine<S, O> machine =
        new QuorumStateMachine<>(
            decider, new Decisions(), port.transport().events(), storage.memberships());
    RaftMember member = RaftMember.start(settings, port, machine, storage);
    Admission admission = new Admission(settings, member, known, peers, callbacks);
    // A request for admission says that this member has lost its state (LostQuorums).
    if (settings.self().generation() > 0 && !storage.memberships().hasAdmitted(settings.self())) {
      callbacks.execute(admission::ask);
    }
    return new Running<>(
        settings.self(),
        storage.isNew(),
        machine,
        member,
        new ProposalSender(settings, machine, member, peers, callbacks),
        admission,
        new ElectionPace(
            settings.electionTimeoutMs(),
            settings.retryTimeoutMs(),
            pulse,
            member::electionTimeout),
        proposal -> propose(proposal, _ -> {}));
  }

  private Running<S, O> running() {
    return Objects.requireNonNull(lifecycle.running());
  }

  /// How far this member's directory has durably come.
  RaftProgress progress() {
    return lifecycle.storage().progress();
  }

  /// This member under its present generation.
  PeerAddress self() {
    return running().self();
  }

  /// The connections to the other members.
  NettyRpcClient peers() {
    return peers;
  }

  /// The other members.
  KnownMembers known() {
    return known;
  }

  /// What makes Raft's membership follow the state.
  Reconciler reconciler() {
    return reconciler;
  }

  /// See [Reconciler#report].
  @Nullable MembershipReport membershipReport() {
    return known.hasRoster() ? reconciler.report() : null;
  }

  /// The newest state that is applied here.
  S state() {
    return running().machine().state();
  }

  /// This member's Raft node.
  RaftMember member() {
    return running().member();
  }

  /// Where it calls back.
  CallbackThread callbacks() {
    return callbacks;
  }

  /// Asks for a change.
  ///
  /// @param proposal as the decider reads it
  /// @param decided told once
  void propose(byte[] proposal, Consumer<O> decided) {
    UUID id = UUID.randomUUID();
    callbacks.execute(() -> proposals.add(id, ByteString.copyFrom(proposal), decided));
    var _ = callbacks.after(answerTimeoutMs(), () -> proposals.giveUp(id));
  }

  /// Shows the newest state that is applied here, and each one after it.
  void watch(Consumer<S> watcher) {
    callbacks.execute(() -> {
      watchers.add(watcher);
      watcher.accept(shown);
    });
  }

  /// Asks a majority for the newest state.
  ///
  /// @param answered told once: a state with all that was committed before the call, or null if no
  ///   majority answered in time
  void read(Consumer<@Nullable S> answered) {
    AtomicBoolean isAnswered = new AtomicBoolean();
    Consumer<@Nullable S> answer =
        state -> {
          if (isAnswered.compareAndSet(false, true)) {
            answered.accept(state);
          }
        };
    Future<?> limit = callbacks.after(answerTimeoutMs(), () -> answer.accept(null));
    Running<S, O> running = running();
    running
        .member()
        .readIndex(status -> {
          S state = status.isOk() ? running.machine().state() : null;
          limit.cancel(false);
          callbacks.execute(() -> {
            if (state != null) {
              watchdog.proved(System.nanoTime());
              raftReadDueNs = System.nanoTime() + RAFT_READ_NS;
            }
            answer.accept(state);
          });
        });
  }

  /// Like [#read], but on a cluster node it first tries a [LogEndRead]. A standalone group has a
  /// shorter election timeout, and relies on the heartbeats that reads cause.
  void readForLease(Consumer<@Nullable S> answered) {
    Running<S, O> running = running();
    long leftNs = raftReadDueNs - System.nanoTime();
    if (!pulse.isKept()
        || leftNs <= 0
        || lifecycle.lastIndexOf(running.self().generation()) == LogEndTally.UNKNOWN) {
      read(answered);
      return;
    }
    if (leftNs < RAFT_READ_LEAD_NS) {
      read(_ -> {});
    }
    LogEndRead.begin(
        groupId,
        running.member(),
        port.logEnds(),
        peers,
        isConfirmed -> {
          S state = running.machine().state();
          callbacks.execute(isConfirmed ? () -> answered.accept(state) : () -> read(answered));
        });
  }

  /// Whether this member leads the Raft group, as far as it knows. That makes no primary.
  boolean isLeader() {
    return running().machine().isLeader();
  }

  /// Whether another member is known to lead.
  boolean isFollower() {
    return running().machine().followed() != null;
  }

  /// Begins to transfer the leadership to the most advanced other member, if this one has it.
  void transferLeadership() {
    if (isLeader()) {
      whenUnlocked(running().member()::handOver);
    }
  }

  /// Whether the committed membership has this member as a voter, as far as this member has seen.
  boolean isMember() {
    return running().isMember();
  }

  /// Whether the group has accepted this member's generation since it started. That stays so when
  /// other members fail.
  boolean hasVote() {
    return lifecycle.hasVote();
  }

  /// Whether [#awaitAdmission] would return at once.
  boolean isAdmitted() {
    Running<S, O> running = running();
    return !running.wasNew() || running.admission().hasJoined() || running.isListed();
  }

  /// Waits, as long as it takes, until a member that was never in a membership is taken in. So what
  /// this node says of itself while it waits, and after, shows whether another one can be spared.
  void awaitAdmission() throws InterruptedException {
    while (!isAdmitted()) {
      running().admission().await();
    }
  }

  /// Writes a snapshot now; one is written every ten minutes anyway. The one after it prunes the
  /// log.
  ///
  /// @param written told once whether it was
  void snapshot(Consumer<Boolean> written) {
    running().member().snapshot(status -> callbacks.execute(() -> written.accept(status.isOk())));
  }

  @Override
  public void close() {
    isClosed = true;
    pulse.unwatch(pulseWatcher);
    port.logEnds().close(groupId, lastIndex);
    exchange.close();
    reconciler.close();
    try {
      peers.shutdown();
      lifecycle.close();
    } catch (IOException e) {
      LOG.warn("cannot close the Raft directory", e);
    }
    callbacks.execute(proposals::giveUpAll);
    callbacks.close();
  }

  private void watchLeader() {
    if (isClosed) {
      return;
    }
    QuorumStateMachine<S, O> machine = running().machine();
    RaftMember member = running().member();
    switch (watchdog.look(machine.isLeader(), System.nanoTime())) {
      case PROBE -> read(state -> proved(state != null));
      case HAND_OVER -> {
        LOG.warn(
            "transferring Raft leadership because reads are not being confirmed version={}",
            decider.version(shown));
        whenUnlocked(member::handOver);
      }
      case FAIL -> onFailure.accept(new IllegalStateException("the Raft leader is stuck"));
      case NOTHING -> {}
    }
    MembershipHistory.Entry committed = member.committed();
    if (machine.isLeader()
        && reach.isOver(
            committed.members().without(self()).voters(), isNeeded.test(machine.state()))) {
      LOG.warn(
          "transferring Raft leadership because the other members cannot reach this peer"
              + " port. Check the firewall and the configured port self={}",
          self().peerId());
      whenUnlocked(member::handOver);
    }
    if (!reconciler.isSettledAt(committed.index()) || member.lacksElectionTimer()) {
      reconcile();
    }
    connectIfDistant(member);
    var _ = callbacks.after(watchEveryMs, this::watchLeader);
  }

  /// A new connection takes up to four round trips, for which a vote or a proposal must not wait.
  private void connectIfDistant(RaftMember member) {
    if (port.transport().roundTrip().ms() > 0 && System.nanoTime() - pingDueNs >= 0) {
      pingDueNs = System.nanoTime() + PING_NS;
      for (PeerAddress other : member.committed().members().without(self()).voters()) {
        member.connectTo(other);
        peers.keepConnected(other.endpoint());
      }
    }
  }

  /// A member that has applied nothing since its start may have been promoted all the same.
  private void reconcile() {
    RaftMember member = lifecycle.member();
    if (known.hasRoster() || (member != null && member.lacksElectionTimer())) {
      reconciler.wake();
    }
  }

  /// Waits for the leader as the beats of the nodes allow it.
  private void keepPace() {
    Running<S, O> running = lifecycle.running();
    if (running == null) {
      return;
    }
    whenUnlocked(() -> {
      PeerId leader = running.machine().followed();
      if (running.machine().isLeader()) {
        running.pace().leads();
      } else {
        running.pace().follows(leader == null ? null : PeerAddress.node(leader));
      }
    });
  }

  /// Does on another thread what may wait for the library's node lock.
  private void whenUnlocked(Runnable task) {
    try {
      waiting.execute(task);
    } catch (RejectedExecutionException e) {
      LOG.debug("the peer port is closed", e);
    }
  }

  private void proved(boolean isConfirmed) {
    watchdog.probed(isConfirmed, System.nanoTime());
  }

  /// Only who hears a majority has anything changed. Else what it asks for would come into force
  /// and it would not know: a primary that does not serve, a standby that nobody vouches for any
  /// more.
  private void send(ProposalEntry entry) {
    running()
        .member()
        .readIndex(status ->
            callbacks.execute(() -> {
              if (!status.isOk()) {
                sendLater(entry);
              } else if (proposals.isOpen(entry)) {
                running().sender().send(entry.encode(), () -> sendLater(entry));
              }
            }));
  }

  private void sendLater(ProposalEntry entry) {
    var _ = callbacks.after(RESEND_MS, () -> proposals.sendAgain(entry));
  }

  /// The library tells the others what is committed with its next heartbeat. A read sends one now,
  /// which tells nothing to a member whose own copy of the entry is not acknowledged yet: so they
  /// are told again, soon at first. Writes are paused until a standby learns of a planned failover.
  private void announceCommit() {
    tellFollowers();
    for (int delayMs : TELL_AGAIN_MS) {
      var _ = callbacks.after(delayMs, this::tellFollowers);
    }
  }

  private void tellFollowers() {
    Running<S, O> running = lifecycle.running();
    if (running != null && running.machine().isLeader()) {
      running
          .member()
          .readIndex(status -> LOG.debug("notified the Raft followers ok={}", status.isOk()));
    }
  }

  /// A new generation applies the log from its beginning; the watchers have seen that part.
  private void show(S state) {
    if (decider.version(state) >= decider.version(shown)) {
      shown = state;
      if (known.follow(decider.target(state))) {
        reconcile();
      }
      watchers.forEach(watcher -> watcher.accept(state));
    }
  }

  /// Brings what the apply thread tells over to the callback thread.
  private final class Decisions implements QuorumStateMachine.Listener<S, O> {

    @Override
    public void decided(UUID proposalId, O outcome) {
      exchange.changed();
      callbacks.execute(() -> {
        S made = decider.made(outcome);
        if (made != null) {
          show(made);
        }
        proposals.decided(proposalId, outcome);
        announceCommit();
      });
    }

    @Override
    public void restored(S state) {
      callbacks.execute(() -> {
        show(state);
        proposals.giveUpAll();
      });
    }

    @Override
    public void leaderFound() {
      exchange.changed();
      callbacks.execute(proposals::leaderFound);
      // A new leader commits an entry of its own; a follower's reads and proposals wait for it.
      callbacks.execute(RaftQuorum.this::announceCommit);
      callbacks.execute(RaftQuorum.this::reconcile);
      keepPace();
    }

    @Override
    public void leaderLost() {
      keepPace();
    }

    @Override
    public void failed(Throwable cause) {
      callbacks.execute(() -> onFailure.accept(cause));
    }
  }

  private int answerTimeoutMs() {
    return answerTimeoutMs + port.transport().roundTrip().allowanceMs();
  }
}

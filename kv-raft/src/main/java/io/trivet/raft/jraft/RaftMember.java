package io.trivet.raft.jraft;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.JRaftUtils;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.closure.ReadIndexClosure;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.impl.AbstractClientService;
import com.alipay.sofa.jraft.util.timer.Timer;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The library's node of one member.
///
/// Threads: started and closed by one thread; the rest from any.
final class RaftMember implements ProposeProcessor.LocalLog, AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(RaftMember.class);
  private static final byte[] NO_CONTEXT = {};
  private static final long NO_LIMIT = -1;

  private final RaftPort port;
  private final String groupId;
  private final QuorumStateMachine<?, ?> machine;
  private final GuardedNode node;
  private final RaftStorage storage;
  private final boolean startedAsLearner;
  private final AdmissionRequests requests;
  private final Timer elections = JRaftUtils.raftTimerFactory().getElectionTimer(true, "");

  private RaftMember(
      RaftPort port,
      String groupId,
      QuorumStateMachine<?, ?> machine,
      GuardedNode node,
      RaftStorage storage,
      boolean startedAsLearner,
      AdmissionRequests requests) {
    this.storage = storage;
    this.startedAsLearner = startedAsLearner;
    this.port = port;
    this.groupId = groupId;
    this.machine = machine;
    this.node = node;
    this.requests = requests;
  }

  /// Joins the group.
  ///
  /// @param storage stays the caller's, who closes it after the member
  static RaftMember start(
      QuorumSettings settings, RaftPort port, QuorumStateMachine<?, ?> machine, RaftStorage storage)
      throws IOException {
    PeerNodeOptions options = options(settings, port, machine, storage);
    MemberSet stored = storage.memberships().newest().members();
    boolean isLearner = stored.contains(settings.self()) && !stored.isVoter(settings.self());
    GuardedNode node = node(settings.groupId(), storage, options);
    AdmissionRequests requests = new AdmissionRequests(settings);
    RaftMember member =
        new RaftMember(port, settings.groupId(), machine, node, storage, isLearner, requests);
    port.take(settings.groupId(), member);
    port.enter(settings.groupId(), new MemberDoor(storage, machine, member, requests));
    return member;
  }

  /// The newest membership in this member's log, committed or not. May wait for the node's lock.
  MemberSet members() {
    return node.members();
  }

  /// The newest membership that this member knows to be committed. Does not block.
  MembershipHistory.Entry committed() {
    return storage.memberships().at(node.appliedIndex());
  }

  /// The committed membership if it is the newest one and not joint; otherwise null. Does not
  /// block.
  @Nullable MemberSet settled() {
    MembershipHistory.Entry committed = committed();
    boolean isNewest = committed.index() == storage.memberships().newest().index();
    return committed.index() > 0 && isNewest && !committed.isJoint() ? committed.members() : null;
  }

  /// See [GuardedNode#appliedIndex].
  long appliedIndex() {
    return node.appliedIndex();
  }

  /// See [GuardedNode#hasVoters].
  boolean hasVoters(MemberSet expected) {
    return node.hasVoters(expected);
  }

  /// Its directory.
  RaftStorage storage() {
    return storage;
  }

  /// How far this member has come. Does not block.
  MemberProgress progress() {
    return new MemberProgress(
        storage.self().generation(),
        storage.progress().term(),
        node.appliedIndex(),
        storage.lastIndex());
  }

  /// Whether it was a learner at its start and votes now. The library starts no election timer for
  /// a learner and none at its promotion, so such a member could not become a candidate.
  boolean lacksElectionTimer() {
    return startedAsLearner && storage.memberships().newest().members().isVoter(storage.self());
  }

  /// See [GuardedNode#setPriority].
  void setPriority(int priority) {
    node.setPriority(priority);
  }

  /// The priority with which it stands in elections.
  int priority() {
    return node.getServerId().getPriority();
  }

  /// The members that ask this one for admission now.
  List<PeerAddress> applicants() {
    return requests.fresh(System.nanoTime());
  }

  /// Whether this member leads, as far as it knows, and the directory of `other` can never count
  /// again. With a roster, one that is merely absent may be a learner on its way to a vote.
  ///
  /// @param term the newest that `other` has seen
  boolean hasReplaced(PeerAddress other, long term) {
    MemberSet members = members();
    return machine.isLeader()
        && !members.contains(other)
        && (machine.target() == null
            || members.at(other) != null
            || Salvage.isRebuiltBetween(term, storage.progress().term()));
  }

  @Override
  public boolean isLeader() {
    return machine.isLeader();
  }

  @Override
  public boolean isProposal(ByteString entry) {
    return machine.isProposal(entry.asReadOnlyByteBuffer());
  }

  @Override
  public void append(byte[] entry, Consumer<Status> done) {
    AtomicBoolean isTold = new AtomicBoolean();
    Closure once =
        status -> {
          if (isTold.compareAndSet(false, true)) {
            done.accept(status);
          }
        };
    try {
      node.apply(new Task(ByteBuffer.wrap(entry), once));
    } catch (RuntimeException e) { // a node that ends throws and tells, one that has ended throws
      once.run(new Status(RaftError.ESHUTDOWN, "%s", e.getMessage()));
    }
  }

  /// Tells whether a majority still followed the leader after the call, and all that was committed
  /// before it is applied here.
  ///
  /// @param done told when that is known, which may be never: the library's own limit is a thread
  ///   that wakes a thousand times a second
  void readIndex(Consumer<Status> done) {
    ReadIndexClosure closure =
        new ReadIndexClosure(NO_LIMIT) {
          @Override
          public void run(Status status, long index, byte[] context) {
            done.accept(status);
          }
        };
    try {
      node.readIndex(NO_CONTEXT, closure);
    } catch (IllegalStateException | RejectedExecutionException e) {
      closure.run(new Status(RaftError.ESHUTDOWN, "%s", e.getMessage()));
    }
  }

  /// See [GuardedNode#change].
  void change(MemberSet expected, MemberSet next, Consumer<Status> done) {
    node.change(expected, next, done);
  }

  /// Begins to let a voter lead; refused during a change. May wait for the library's node lock.
  Status handOver(PeerAddress to) {
    return node.transferLeadershipTo(to.peerId());
  }

  /// See [NettyRpcClient#keepConnected].
  void connectTo(PeerAddress other) {
    if (node.getRpcService() instanceof AbstractClientService service
        && service.getRpcClient() instanceof NettyRpcClient client) { // null once it has stopped
      client.keepConnected(other.endpoint());
    }
  }

  /// Whether it can ask that member for a vote at once.
  boolean isConnectedTo(PeerAddress other) {
    return node.getRpcService().isConnected(other.endpoint());
  }

  /// Lets the most advanced other member lead. May wait for the library's node lock.
  void handOver() {
    node.transferLeadershipTo(PeerId.ANY_PEER);
  }

  /// Wants another leader from now on when there was silence for so long. Set on the one thread of
  /// the library's timer: a timeout that is set while it runs out runs out twice as often from then
  /// on.
  void electionTimeout(int timeoutMs) {
    try {
      elections.newTimeout(_ -> node.resetElectionTimeoutMs(timeoutMs), 0, TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException e) {
      LOG.debug("election timeout not updated; the member has stopped", e);
    }
  }

  /// Writes a snapshot and prunes the log.
  void snapshot(Consumer<Status> done) {
    node.snapshot(done::accept);
  }

  /// Leaves; waits until the files are closed.
  @Override
  public void close() {
    port.leave(groupId);
    node.shutdown();
    try {
      node.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    elections.stop();
  }

  private static GuardedNode node(String groupId, RaftStorage storage, PeerNodeOptions options)
      throws IOException {
    String failure = "the Raft node does not start: " + storage.self();
    GuardedNode node = new GuardedNode(groupId, storage, options.answerLock());
    try {
      if (!node.init(options)) {
        throw new IOException(failure);
      }
    } catch (IllegalStateException e) {
      throw new IOException(failure, e);
    }
    options.nodeStarted();
    return node;
  }

  private static PeerNodeOptions options(
      QuorumSettings settings, RaftPort port, QuorumStateMachine<?, ?> machine, RaftStorage storage)
      throws IOException {
    PeerNodeOptions options =
        new PeerNodeOptions(
            port.transport(), settings.electionTimeoutMs(), settings.self().priority());
    options.setElectionTimeoutMs(ElectionPace.calmMs(settings.electionTimeoutMs(), port.pulse()));
    if (settings.self().generation() == 0) {
      options.setInitialConf(PeerAddress.configuration(settings.members()));
    }
    options.setServiceFactory(storage.services(options::voteWritten));
    options.setLogUri("log");
    options.setRaftMetaUri("votes");
    options.setSnapshotUri(storage.snapshots().toString());
    options.setFsm(machine);
    return options;
  }
}

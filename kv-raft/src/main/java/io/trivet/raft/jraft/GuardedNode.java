package io.trivet.raft.jraft;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.core.State;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import com.alipay.sofa.jraft.rpc.RpcResponseClosure;
import com.alipay.sofa.jraft.rpc.impl.AbstractClientService;
import com.google.protobuf.Message;
import java.util.function.Consumer;

/// The library's Raft node, with the guards that a changing membership needs (ADR 0060).
///
/// Threads: any; all methods but [#appliedIndex] and [#hasVoters] may wait for the node's lock.
final class GuardedNode extends NodeImpl {
  private final RaftStorage storage;
  private final Object answerLock;
  private volatile long appliedIndex;

  /// @param answerLock see [PeerNodeOptions#answerLock]
  GuardedNode(String groupId, RaftStorage storage, Object answerLock) {
    super(groupId, storage.self().peerId());
    this.storage = storage;
    this.answerLock = answerLock;
  }

  /// Takes local and forwarded reads. The library counts the leader towards the majority even if
  /// its newest membership has dropped it, so such a leader confirms nothing (E4).
  @Override
  public void handleReadIndexRequest(
      ReadIndexRequest request, RpcResponseClosure<ReadIndexResponse> done) {
    readLock.lock();
    try {
      if (isLeader(false) && !getCurrentConf().contains(getServerId())) {
        done.run(new Status(RaftError.EPERM, "the leader is leaving the group"));
      } else {
        super.handleReadIndexRequest(request, done);
        notifyLearners();
      }
    } finally {
      readLock.unlock();
    }
  }

  /// The heartbeats of a read tell only the voters what is committed. A learner may be an in-sync
  /// copy, and writes stay paused after a planned failover until it follows the new primary.
  private void notifyLearners() {
    if (isLeader(false)
        && getRpcService() instanceof AbstractClientService service
        && service.getRpcClient() instanceof NettyRpcClient client) {
      getCurrentConf().getLearners().forEach(client::sendHeartbeat);
    }
  }

  /// A leader grants no pre-vote; it steps down if it loses its majority. The library judges it by
  /// the slowest follower that still counts as alive, so a follower could depose it after a pause.
  ///
  /// The library refuses the pre-vote of a candidate that it does not know, so a member that missed
  /// an addition and the added member could never elect a leader together. A candidate with a
  /// longer log may know better. A pre-vote promises nothing, and the vote itself has no such
  /// check.
  @Override
  public Message handlePreVoteRequest(RequestVoteRequest request) {
    Message answer = super.handlePreVoteRequest(request);
    if (answer instanceof RequestVoteResponse grant && grant.getGranted() && isLeader()) {
      return grant.toBuilder().setGranted(false).build();
    }
    LogId theirs = new LogId(request.getLastLogIndex(), request.getLastLogTerm());
    if (answer instanceof RequestVoteResponse refusal
        && !refusal.hasErrorResponse()
        && request.getTerm() > refusal.getTerm()
        && getLeaderId() == null
        && !getCurrentConf().contains(PeerId.parsePeer(request.getServerId()))
        && theirs.compareTo(new LogId(storage.lastIndex(), storage.lastTerm())) > 0) {
      return refusal.toBuilder().setGranted(true).build();
    }
    return answer;
  }

  /// The newest membership in the log, committed or not; of a joint one, its new side.
  MemberSet members() {
    return MemberSet.of(getCurrentConf());
  }

  /// Whether the newest membership in memory has exactly these voters; false while the node is
  /// locked.
  boolean hasVoters(MemberSet expected) {
    if (!readLock.tryLock()) {
      return false;
    }
    try {
      return getCurrentConf().getPeerSet().equals(expected.configuration().getPeerSet());
    } finally {
      readLock.unlock();
    }
  }

  /// Changes the membership if this node leads and the newest one is still `expected`.
  ///
  /// The library starts to replicate to a new voter before it listens for its catching up, and
  /// would miss an answer that comes between the two. So the answers wait meanwhile.
  ///
  /// @param done told once; success means that the final entry is committed
  void change(MemberSet expected, MemberSet next, Consumer<Status> done) {
    synchronized (answerLock) {
      writeLock.lock();
      try {
        if (getCurrentConf().equals(expected.configuration())) {
          changePeers(next.configuration(), done::accept);
          return;
        }
      } finally {
        writeLock.unlock();
      }
    }
    done.accept(new Status(RaftError.EBUSY, "the membership has changed meanwhile"));
  }

  /// Sets this member's own election priority, unless it leads: a leader's replicators read its id
  /// without the lock.
  void setPriority(int priority) {
    writeLock.lock();
    try {
      if (getNodeState() == State.STATE_FOLLOWER && getServerId().getPriority() != priority) {
        getServerId().setPriority(priority);
      }
    } finally {
      writeLock.unlock();
    }
  }

  /// The index of the last applied entry; an earlier one while the node is locked or stopped.
  long appliedIndex() {
    if (readLock.tryLock()) {
      try {
        if (getNodeState().isActive()) {
          appliedIndex = getLastAppliedLogIndex();
        }
      } finally {
        readLock.unlock();
      }
    }
    return appliedIndex;
  }
}

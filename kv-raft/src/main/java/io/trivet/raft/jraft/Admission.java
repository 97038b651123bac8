package io.trivet.raft.jraft;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Asks the group to take this member in, again and again until a committed membership names it as
/// a voter or a learner. A member that was taken in before finds that in its log.
///
/// To ask twice does no harm: the leader knows whom it has, and can take in only who runs.
///
/// Threads: the callback thread; the answers come from any.
final class Admission {

  private static final Logger LOG = LoggerFactory.getLogger(Admission.class);
  private static final int TRIES_PER_LINE = 20;
  private static final int LOOK_MS = 20;

  private final QuorumSettings settings;
  private final RaftMember member;
  private final NettyRpcClient peers;
  private final CallbackThread callbacks;
  private final KnownMembers known;
  private volatile String lastAnswer = "none";
  private final CountDownLatch done = new CountDownLatch(1);
  private volatile boolean hasJoined;
  private int tries;

  Admission(
      QuorumSettings settings,
      RaftMember member,
      KnownMembers known,
      NettyRpcClient peers,
      CallbackThread callbacks) {
    this.settings = settings;
    this.member = member;
    this.peers = peers;
    this.callbacks = callbacks;
    this.known = known;
  }

  /// Asks until it is done; ends with the callback thread.
  void ask() {
    if (done.getCount() == 0) {
      return;
    }
    PeerAddress self = settings.self();
    MemberSet committed = member.committed().members();
    if (committed.contains(self)) {
      LOG.info("joined the Raft group as {}", self.peerId());
      hasJoined = true;
      done.countDown();
      return;
    }
    List<PeerAddress> others = known.candidates(committed, false);
    if (tries++ % TRIES_PER_LINE == 0) {
      LOG.info(
          "waiting for the Raft leader to admit this member; start a majority of the"
              + " others, or run kv cluster recover as={} members={} answer={}",
          self.peerId(),
          others,
          lastAnswer);
    }
    for (PeerAddress other : others) {
      send(other, new JoinRequest.Admit(settings.groupId(), self));
    }
    var _ = callbacks.after(settings.electionTimeoutMs(), this::ask);
  }

  /// Whether a committed membership has named it. That stays so while a learner is between two.
  boolean hasJoined() {
    return hasJoined;
  }

  /// This generation is given up: asks no more, and lets go who waits.
  void stop() {
    done.countDown();
  }

  /// Waits until this member was taken in, or until [#stop], but only for a moment: the library
  /// reports no change of learners, so the caller has to look at the membership.
  void await() throws InterruptedException {
    boolean _ = done.await(LOOK_MS, TimeUnit.MILLISECONDS);
  }

  private void send(PeerAddress other, JoinRequest request) {
    InvokeCallback heard =
        (answer, cause) -> {
          if (answer instanceof ErrorResponse response && !response.getErrorMsg().isEmpty()) {
            lastAnswer = response.getErrorMsg();
          }
        };
    try {
      peers.invokeAsync(
          other.endpoint(), request.encode(), null, heard, settings.answerTimeoutMs());
    } catch (RemotingException e) {
      LOG.debug("cannot send a join request to {}", other, e);
    }
  }
}

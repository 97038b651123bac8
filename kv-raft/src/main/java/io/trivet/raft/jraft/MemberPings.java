package io.trivet.raft.jraft;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.RpcRequests.PingRequest;
import io.trivet.raft.NodeAddress;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Which other members answer on their peer ports, where no talk of the nodes tells it.
///
/// Raft does not know: its followers say nothing to each other until the leader is gone. Every peer
/// version answers a ping.
///
/// Threads: any.
final class MemberPings implements AutoCloseable {

  private static final PingRequest PING = PingRequest.newBuilder().setSendTimestamp(0).build();
  private static final int ANSWER_MS = 2_000;
  private static final int AFTER_ANSWER_MS = 1_000;
  private static final int AFTER_SILENCE_MS = 200;

  private final QuorumSettings settings;
  private final NettyRpcClient peers;
  private final CallbackThread callbacks;
  private final Set<NodeAddress> answering = ConcurrentHashMap.newKeySet();
  private volatile boolean isClosed;

  MemberPings(QuorumSettings settings, NettyRpcClient peers, CallbackThread callbacks) {
    this.settings = settings;
    this.peers = peers;
    this.callbacks = callbacks;
  }

  /// Pings each other member from now on, until [#close].
  void start() {
    settings.members().stream().filter(other -> !other.isAt(settings.self())).forEach(this::ping);
  }

  private void ping(PeerAddress other) {
    if (isClosed) {
      return;
    }
    try {
      peers.invokeAsync(
          other.endpoint(), PING, null, (answer, _) -> ended(other, answer != null), ANSWER_MS);
    } catch (RemotingException e) {
      ended(other, false);
    }
  }

  private void ended(PeerAddress other, boolean isAnswered) {
    if (isAnswered) {
      answering.add(other.node());
    } else {
      answering.remove(other.node());
    }
    var _ = callbacks.after(isAnswered ? AFTER_ANSWER_MS : AFTER_SILENCE_MS, () -> ping(other));
  }

  /// Whether the member with this peer port answered the last ping that has ended.
  boolean answers(NodeAddress member) {
    return answering.contains(member);
  }

  @Override
  public void close() {
    isClosed = true;
  }
}

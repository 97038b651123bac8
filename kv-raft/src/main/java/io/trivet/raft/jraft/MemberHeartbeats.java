package io.trivet.raft.jraft;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.PingRequest;
import com.google.protobuf.Message;
import io.trivet.raft.MemberStatus;
import io.trivet.raft.NodeAddress;
import io.trivet.raft.PeerVersions;
import io.trivet.raft.Presence;
import io.trivet.raft.peer.PeerPulse;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Heartbeats between the members of one group. Request and response each carry a [MemberStatus].
///
/// Raft cannot tell whether a member runs: its followers do not talk to each other. The replication
/// link cannot either: it shares an event loop with commands, so a busy primary is silent on it.
/// Heartbeats use only the threads of the peer port.
///
/// A standalone group sends them all the time ([#monitor]). The nodes of a cluster have their own
/// gossip, so a member sends them only while it stops ([#announceStop]). A member of a peer version
/// before 3 is pinged instead.
///
/// Threads: any; all state changes on the callback thread of the quorum.
public final class MemberHeartbeats implements AutoCloseable {
  private static final PingRequest PING = PingRequest.newBuilder().setSendTimestamp(0).build();
  private static final int LEAST_TIMEOUT_MS = 2_000;
  private static final int MOST_TICK_MS = 125;

  /// Between heartbeats to or from a voter: no failover depends on them.
  private static final int VOTER_INTERVAL_MS = 1_000;

  private static final int STOPPING_INTERVAL_MS = 20;

  /// Silence is counted in ticks of this member, so that its own pause is not blamed on another.
  private static final int SILENT_TICKS = 4;

  /// Failed requests in a row after which a member is down; one may only have lost its connection.
  private static final int FAILURES = 3;

  /// This member, as its heartbeats see it. Called on threads of the peer port; must not block.
  public interface Local {
    /// What to tell the others now.
    MemberStatus status();

    /// The member with this peer port has told its status.
    void heard(NodeAddress member, MemberStatus status);
  }

  private final QuorumSettings settings;
  private final NettyRpcClient peers;
  private final CallbackThread callbacks;
  private final RaftPort port;
  private final Local local;
  private final int tickMs;
  private final int timeoutMs;
  private final KnownMembers known;
  private final Map<NodeAddress, Other> others = new ConcurrentHashMap<>();
  private volatile boolean isMonitoring;
  private volatile boolean isClosed;

  /// Answers heartbeats from now on.
  ///
  /// @param promiseMs the silence after which the group gives a member up
  MemberHeartbeats(
      QuorumSettings settings,
      KnownMembers known,
      NettyRpcClient peers,
      CallbackThread callbacks,
      RaftPort port,
      Local local,
      int promiseMs) {
    this.settings = settings;
    this.peers = peers;
    this.callbacks = callbacks;
    this.port = port;
    this.local = local;
    this.tickMs = Math.min(MOST_TICK_MS, promiseMs / SILENT_TICKS);
    this.timeoutMs = Math.max(LEAST_TIMEOUT_MS, SILENT_TICKS * promiseMs);
    this.known = known;
    port.joins().openHeartbeats(settings.groupId(), this);
  }

  /// Sends heartbeats from now on, and tells the port's [PeerPulse] whether the other data member
  /// is alive. Called once at most.
  public void monitor() {
    isMonitoring = true;
    callbacks.execute(this::tick);
  }

  /// Sends heartbeats in quick succession from now on. Every other member is [Presence#UNKNOWN]
  /// until it has answered again. Called once at most.
  public void announceStop() {
    others().values().forEach(other -> other.presence = Presence.UNKNOWN);
    callbacks.execute(this::repeatStop);
  }

  /// Whether the node with this peer port answered the last request that has ended.
  public boolean answers(NodeAddress member) {
    Other other = others().get(member);
    return other != null && other.isAnswering;
  }

  /// Whether the member with this peer port is running.
  public Presence presence(NodeAddress member) {
    Other other = others().get(member);
    return other == null ? Presence.DOWN : other.presence;
  }

  /// Whether the member with this peer port last said that it serves, and still answers.
  public boolean isServing(NodeAddress member) {
    Other other = others().get(member);
    return other != null && other.isServing;
  }

  @Override
  public void close() {
    isClosed = true;
    port.joins().closeHeartbeats(settings.groupId(), this);
  }

  /// Takes the heartbeat of another member, and returns the response.
  ErrorResponse respond(JoinRequest.Heartbeat heartbeat) {
    Other other = others().get(heartbeat.member());
    if (other != null) {
      callbacks.execute(() -> other.requested(heartbeat.status()));
    }
    return ErrorResponse.newBuilder().setErrorCode(0).setErrorMsg(local.status().encode()).build();
  }

  /// The other members; those of a group with a roster come and go.
  private Map<NodeAddress, Other> others() {
    List<PeerAddress> members = known.others();
    members.forEach(member -> others.computeIfAbsent(member.node(), _ -> new Other(member)));
    if (others.size() > members.size()) {
      others.keySet().retainAll(members.stream().map(PeerAddress::node).toList());
    }
    return others;
  }

  private void tick() {
    if (!isClosed) {
      others().values().forEach(Other::tick);
      var _ = callbacks.after(tickMs, this::tick);
    }
  }

  private void repeatStop() {
    if (!isClosed) {
      others().values().forEach(Other::send);
      var _ = callbacks.after(STOPPING_INTERVAL_MS, this::repeatStop);
    }
  }

  private static @Nullable MemberStatus statusIn(Object response) {
    try {
      return response instanceof ErrorResponse told && told.getErrorCode() == 0
          ? MemberStatus.decode(told.getErrorMsg())
          : null;
    } catch (IllegalArgumentException malformed) {
      return null;
    }
  }

  /// One other member.
  private final class Other {
    private final PeerAddress address;
    private final boolean isBetweenCopies;
    private volatile Presence presence = Presence.UNKNOWN;
    private volatile boolean isAnswering;
    private volatile boolean isServing;
    private boolean isRequestOpen;
    private int ticksUntilRequest;
    private int silentTicks;
    private int failures;

    Other(PeerAddress address) {
      this.address = address;
      this.isBetweenCopies =
          address.priority() != PeerAddress.VOTER_PRIORITY
              && settings.self().priority() != PeerAddress.VOTER_PRIORITY;
    }

    void tick() {
      if (++silentTicks == SILENT_TICKS) {
        pulse(PeerPulse.State.GONE);
      }
      if (--ticksUntilRequest <= 0) {
        ticksUntilRequest = isBetweenCopies || !isAnswering ? 1 : VOTER_INTERVAL_MS / tickMs;
        send();
      }
    }

    void send() {
      if (isRequestOpen) {
        return;
      }
      isRequestOpen = true;
      boolean isHeartbeat = takesHeartbeats();
      Message request =
          isHeartbeat
              ? new JoinRequest.Heartbeat(
                      settings.groupId(), settings.self().node(), local.status())
                  .encode()
              : PING;
      long sentNs = System.nanoTime();
      try {
        peers.invokeAsync(
            address.endpoint(),
            request,
            null,
            (response, _) -> callbacks.execute(() -> ended(isHeartbeat, response, sentNs)),
            timeoutMs);
      } catch (RemotingException e) {
        ended(isHeartbeat, null, sentNs);
      }
    }

    /// One exchange informs both members, so this one saves its next request.
    void requested(MemberStatus status) {
      if (isBetweenCopies && isAnswering) {
        ticksUntilRequest = 2;
      }
      heard(status);
    }

    private boolean takesHeartbeats() {
      return peers.settled(address.endpoint()) >= PeerVersions.WITH_RECOVERY;
    }

    private void ended(boolean isHeartbeat, @Nullable Object response, long sentNs) {
      isRequestOpen = false;
      isAnswering = response != null;
      MemberStatus status = isHeartbeat && response != null ? statusIn(response) : null;
      if (status != null) {
        heard(status);
      } else if (isHeartbeat || response == null) {
        failed(System.nanoTime() - sentNs >= TimeUnit.MILLISECONDS.toNanos(timeoutMs));
      } else if (takesHeartbeats()) {
        send(); // the ping has made the connection, and settled its version
      } else {
        failures = 0;
        presence = Presence.OLDER_VERSION;
      }
    }

    private void heard(MemberStatus status) {
      failures = 0;
      isServing = status.isServing();
      presence =
          status.phase() == MemberStatus.Phase.RUNNING ? Presence.RUNNING : Presence.STOPPING;
      if (status.isDiskWell()) {
        silentTicks = 0;
        pulse(PeerPulse.State.BEATS);
      }
      local.heard(address.node(), status);
    }

    private void failed(boolean isTimeout) {
      isServing = false;
      pulse(PeerPulse.State.GONE);
      if (isTimeout || ++failures >= FAILURES) {
        presence = Presence.DOWN;
      }
    }

    private void pulse(PeerPulse.State state) {
      if (isMonitoring && isBetweenCopies) {
        port.pulse().set(address.node(), state);
      }
    }
  }
}

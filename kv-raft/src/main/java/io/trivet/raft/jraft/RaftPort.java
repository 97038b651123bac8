package io.trivet.raft.jraft;

import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import com.alipay.sofa.jraft.rpc.impl.ConnectionClosedEventListener;
import com.alipay.sofa.jraft.rpc.impl.PingRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.AppendEntriesRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.GetFileRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.InstallSnapshotRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.ReadIndexRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.RequestVoteRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.TimeoutNowRequestProcessor;
import com.alipay.sofa.jraft.util.Endpoint;
import io.netty.channel.Channel;
import io.netty.handler.timeout.ReadTimeoutHandler;
import io.trivet.raft.NodeId;
import io.trivet.raft.QuorumRecovery;
import io.trivet.raft.jraft.JoinProcessor.Door;
import io.trivet.raft.jraft.ProposeProcessor.LocalLog;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.peer.PeerProtocol;
import io.trivet.raft.peer.PeerPulse;
import io.trivet.raft.peer.PeerTransport;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Raft on a node's peer port, for all groups in which the node takes part.
///
/// It takes the requests of `RpcMessageType`; a processor for anything else is not registered. The
/// library finds the group of its own requests by itself, ours are told apart by [#enter]. Silent
/// connections and those that send what is no message are closed.
///
/// Threads: made and closed by one thread; the rest by any.
public final class RaftPort implements AutoCloseable {

  private static final int SILENT_SECONDS = 60;

  private final PeerTransport transport;
  private final Endpoint endpoint;
  private final PeerPulse pulse;
  private final VoteHealth votes = new VoteHealth();
  private final LostQuorums lostQuorums = new LostQuorums();
  private final Tombstones tombstones;
  private final JoinProcessor joins;
  private final LogEndExchange logEnds;
  private final ProposeProcessor proposals = new ProposeProcessor();
  private final List<ConnectionClosedEventListener> closedListeners;
  private final Map<RpcMessageType, RpcProcessor<?>> processors =
      new EnumMap<>(RpcMessageType.class);

  /// @param host by which the members of the groups know this node
  /// @param port that the peer port will have
  public RaftPort(PeerTransport transport, String host, int port) {
    this(transport, host, port, Tombstones.inMemory());
  }

  /// A port whose members can retire.
  public RaftPort(PeerTransport transport, String host, int port, Tombstones tombstones) {
    this.tombstones = tombstones;
    this.joins = new JoinProcessor(tombstones);
    this.transport = transport;
    this.pulse = new PeerPulse(transport.roundTrip());
    this.logEnds = new LogEndExchange(transport);
    this.endpoint = new PeerAddress(host, port, 0, 1).endpoint();
    Executor requests = transport.requests();
    AppendEntriesRequestProcessor entries = new AppendEntriesRequestProcessor(requests);
    closedListeners = List.of(entries);
    register(entries);
    register(new RequestVoteRequestProcessor(requests));
    register(new PingRequestProcessor(requests));
    register(new InstallSnapshotRequestProcessor(requests));
    register(new GetFileRequestProcessor(requests));
    register(new TimeoutNowRequestProcessor(requests));
    register(new ReadIndexRequestProcessor(requests));
    register(joins);
    register(proposals);
    NodeManager.getInstance().addAddress(endpoint);
  }

  void register(RpcProcessor<?> processor) {
    RpcMessageType type = RpcMessageType.request(processor.interest());
    if (type == null) {
      throw new IllegalArgumentException(processor.interest() + " is not for the peer port");
    }
    processors.put(type, processor);
  }

  /// What the peer port speaks with the Raft members of other nodes: a connection begins with the
  /// length of a message.
  public PeerProtocol protocol() {
    return new PeerProtocol(RpcFrame.SPEC::allows, this::accept);
  }

  /// What the members go by in waiting for each other; nothing is known until somebody sets it.
  public PeerPulse pulse() {
    return pulse;
  }

  /// How the members on this port stand.
  public VoteHealth votes() {
    return votes;
  }

  /// What an operator can ask of the members on this port when a quorum may be lost.
  public QuorumRecovery recovery() {
    return lostQuorums;
  }

  /// The same on a cluster node.
  ///
  /// @param maps the newest that the node has
  /// @param propose sends the next map to the metadata voters; must not block
  public QuorumRecovery recovery(
      NodeId self, Supplier<ClusterMap> maps, Consumer<ClusterMap> propose) {
    return new ClusterRecovery(lostQuorums, self, maps, propose);
  }

  /// The groups from which this node has retired a member.
  public Tombstones tombstones() {
    return tombstones;
  }

  LostQuorums lostQuorums() {
    return lostQuorums;
  }

  LogEndExchange logEnds() {
    return logEnds;
  }

  JoinProcessor joins() {
    return joins;
  }

  PeerTransport transport() {
    return transport;
  }

  /// A member answers those that join its group; in the place of whoever did before.
  void enter(String groupId, Door door) {
    joins.open(groupId, door);
  }

  /// A member takes proposals for its group's log.
  void take(String groupId, LocalLog log) {
    proposals.open(groupId, log);
  }

  /// The member answers no more; returns when it has said its last word to those that join.
  void leave(String groupId) {
    proposals.close(groupId);
    joins.close(groupId);
  }

  /// The members have left.
  @Override
  public void close() {
    NodeManager.getInstance().removeAddress(endpoint);
  }

  private void accept(Channel channel) {
    channel
        .pipeline()
        .addLast(
            new ReadTimeoutHandler(SILENT_SECONDS),
            RpcFrame.decoder(),
            new RpcFrameEncoder(),
            new RpcServerHandler(channel, processors, closedListeners, transport, logEnds));
  }
}

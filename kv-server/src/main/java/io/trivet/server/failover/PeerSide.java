package io.trivet.server.failover;

import io.trivet.raft.GroupConfig;
import io.trivet.raft.NodeAddress;
import io.trivet.raft.PeerVersions;
import io.trivet.raft.jraft.RaftPort;
import io.trivet.raft.jraft.Tombstones;
import io.trivet.raft.peer.PeerGuard;
import io.trivet.raft.peer.PeerIo;
import io.trivet.raft.peer.PeerPort;
import io.trivet.raft.peer.PeerProtocol;
import io.trivet.raft.peer.PeerTls;
import io.trivet.raft.peer.PeerTransport;
import io.trivet.server.cluster.TalkPort;
import io.trivet.server.replication.LinkPort;
import io.trivet.server.replication.Transfers;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/// The side that a node shows to the others: one port for all its groups, with Raft, the
/// replication link and the talk of the nodes on it.
///
/// Threads: opened by one thread, and closed after the groups.
public final class PeerSide implements AutoCloseable {

  private final PeerTransport transport;
  private final RaftPort raft;
  private final LinkPort links;
  private final TalkPort talks;
  private final PeerPort port;
  private volatile IntConsumer peerVersions = _ -> {};

  private PeerSide(
      PeerTransport transport, RaftPort raft, LinkPort links, TalkPort talks, PeerPort port) {
    this.transport = transport;
    this.raft = raft;
    this.links = links;
    this.talks = talks;
    this.port = port;
  }

  /// Opens the port.
  ///
  /// @param address by which the others know this node
  /// @param parties how many groups and other nodes there are to speak with
  /// @param bound where it listens, one address at least
  /// @param io how the sockets are driven
  /// @param tls of all connections; null for plain text
  /// @param guard of all connections; null if they begin without the handshake
  /// @param versions that the node offers
  /// @param tombstones of the members that this node has retired
  /// @param others that are spoken on the port beside those of groups and cluster
  /// @throws IOException if an address cannot be bound
  public static PeerSide open(
      NodeAddress address,
      int parties,
      List<InetSocketAddress> bound,
      PeerIo io,
      @Nullable PeerTls tls,
      @Nullable PeerGuard guard,
      PeerVersions versions,
      Tombstones tombstones,
      PeerProtocol... others)
      throws IOException {
    PeerTransport transport = new PeerTransport(io, tls, guard, versions);
    RaftPort raft = new RaftPort(transport, address.host(), address.port(), tombstones);
    if (guard != null) {
      guard.locations().watch(raft.pulse());
    }
    LinkPort links = new LinkPort();
    TalkPort talks = new TalkPort();
    try {
      List<PeerProtocol> protocols = new ArrayList<>(List.of(others));
      protocols.addAll(
          List.of(raft.protocol(), links.protocol(), talks.protocol(), talks.seedProtocol()));
      PeerPort port = PeerPort.open(transport, bound.getFirst(), protocols, parties);
      for (InetSocketAddress other : bound.subList(1, bound.size())) {
        port.listen(other);
      }
      return new PeerSide(transport, raft, links, talks, port);
    } catch (IOException e) {
      raft.close();
      transport.close();
      throw e;
    }
  }

  /// Where the groups take part in Raft.
  public RaftPort raft() {
    return raft;
  }

  /// What the full resyncs of the node's groups share.
  public Transfers transfers() {
    return links.transfers();
  }

  LinkPort links() {
    return links;
  }

  /// Has a listener told the peer version of each configuration that a group on this port commits;
  /// it must not block.
  public void watchPeerVersion(IntConsumer listener) {
    peerVersions = listener;
  }

  void committed(GroupConfig config) {
    peerVersions.accept(config.peerVersion());
  }

  /// There are now so many groups and other nodes to speak with.
  public void expect(int parties) {
    port.expect(parties);
  }

  /// Where nodes of a cluster hear each other.
  public TalkPort talks() {
    return talks;
  }

  /// What all connections of the port share.
  public PeerTransport transport() {
    return transport;
  }

  @Override
  public void close() {
    port.close();
    raft.close();
    transport.close();
  }
}

package io.trivet.raft.jraft;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.util.Endpoint;
import io.trivet.raft.NodeAddress;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// One member of a Raft group.
///
/// @param host of its peer address, which stays its id when the node moves (ADR 0061)
/// @param port of the peer port
/// @param generation 0 of a member that formed the group; drawn at random each time a member comes
///   back without its directory, so that the group takes it for somebody new (I6)
/// @param priority in elections: the highest stands first, others after it has failed to
public record PeerAddress(String host, int port, int generation, int priority) {

  /// Of a node that keeps data and may become primary.
  public static final int DATA_PRIORITY = 100;

  /// Of the voter, which leads only if no data node can.
  public static final int VOTER_PRIORITY = 1;

  /// In an IPv6 address, where the library cannot read a colon ([Snapshots]).
  static final char FOR_COLON = '-';

  public PeerAddress {
    if (port < 1 || port > 0xFFFF || generation < 0 || priority < 1) {
      throw new IllegalArgumentException(
          "peer %s:%d generation %d priority %d".formatted(host, port, generation, priority));
    }
  }

  /// The same member under another generation.
  public PeerAddress withGeneration(int other) {
    return new PeerAddress(host, port, other, priority);
  }

  /// The same member under a generation that nobody had (ADR 0010).
  PeerAddress withNewGeneration(RandomGenerator random) {
    return withGeneration(random.nextInt(1, Integer.MAX_VALUE));
  }

  /// Whether both are bound to the same port.
  boolean isAt(PeerAddress other) {
    return host.equals(other.host) && port == other.port;
  }

  /// Whether both are the same generation of one member, whatever their priorities.
  boolean isSame(PeerAddress other) {
    return isAt(other) && generation == other.generation;
  }

  /// A member of generation 0 at a node's peer address.
  public static PeerAddress of(NodeAddress node, boolean hasCopy) {
    return new PeerAddress(node.host(), node.port(), 0, hasCopy ? DATA_PRIORITY : VOTER_PRIORITY);
  }

  /// The library's members; it has null for none.
  static List<PeerAddress> of(@Nullable List<PeerId> peers) {
    return peers == null ? List.of() : peers.stream().map(PeerAddress::of).toList();
  }

  private static PeerAddress of(PeerId peer) {
    NodeAddress node = node(peer);
    return new PeerAddress(
        node.host(), node.port(), peer.getIdx(), Math.max(1, peer.getPriority()));
  }

  /// Where its peer port is.
  NodeAddress node() {
    return new NodeAddress(host, port);
  }

  /// The same of a member as the library knows it: an IPv6 address without its brackets, which is
  /// what a certificate has.
  static NodeAddress node(PeerId peer) {
    String ip = peer.getIp();
    String host =
        ip.startsWith("[") ? ip.substring(1, ip.length() - 1).replace(FOR_COLON, ':') : ip;
    return new NodeAddress(host, peer.getPort());
  }

  /// As the library knows it. It writes peers as text and reads them again, an IPv6 address in
  /// brackets.
  PeerId peerId() {
    return new PeerId(host.contains(":") ? "[" + host + "]" : host, port, generation, priority);
  }

  Endpoint endpoint() {
    return peerId().getEndpoint();
  }

  static Configuration configuration(List<PeerAddress> members) {
    return new Configuration(members.stream().map(PeerAddress::peerId).toList());
  }

  @Override
  public String toString() {
    return peerId().toString();
  }
}

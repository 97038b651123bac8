package io.trivet.server.node;

import io.netty.util.NetUtil;
import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.PeerVersions;
import io.trivet.raft.jraft.KnownPeersFile;
import io.trivet.raft.jraft.Tombstones;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.peer.Discovery;
import io.trivet.raft.peer.KnownPeers;
import io.trivet.raft.peer.PeerGuard;
import io.trivet.raft.peer.PeerProtocol;
import io.trivet.raft.peer.PeerRefusal;
import io.trivet.server.config.Config;
import io.trivet.server.config.DurabilityOptions;
import io.trivet.server.config.GroupMember;
import io.trivet.server.config.GroupOptions;
import io.trivet.server.failover.PeerSide;
import io.trivet.server.member.GroupMetrics;
import io.trivet.server.member.Node;
import io.trivet.server.metrics.MetricSpecs;
import io.trivet.server.tls.GroupTls;
import io.trivet.server.tls.TrustedNodes;
import io.trivet.server.view.UpgradeGate;
import io.trivet.storage.platform.KernelFiles;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What there is between this node and the others: the peer port, and how they are told from
/// strangers.
///
/// @param tls null if they speak plain text
/// @param guard null if max-peer-version holds the node before the handshake
record Peering(@Nullable GroupTls tls, @Nullable PeerGuard guard, KnownPeers known, PeerSide side)
    implements AutoCloseable {

  /// The file in `dir` with this node's key and those of its peers.
  static final String KNOWN_PEERS = "peers";

  /// The file in `dir` with the groups from which this node has retired a member.
  private static final String TOMBSTONES = "retired";

  /// @param self by what the others know this node
  /// @param all of them
  /// @param groups in which this node has a part
  /// @param bound where the port is
  /// @param others that are spoken on it beside those of groups and cluster
  /// @throws IOException if a certificate or the port is not to be had
  static Peering open(
      Config config,
      Node node,
      Membership membership,
      GroupMember self,
      List<GroupMember> all,
      int groups,
      List<InetSocketAddress> bound,
      PeerProtocol... others)
      throws IOException {
    PeerVersions versions = GroupOptions.peerVersions(config);
    SecureRandom random = new SecureRandom();
    Path directory = config.get(DurabilityOptions.DIR);
    Tombstones tombstones = Tombstones.open(directory.resolve(TOMBSTONES));
    var file = knownPeersFile(directory);
    KnownPeers known =
        KnownPeers.open(file, membership.cluster(), membership.stage(versions), random);
    Discovery discovery = membership.discovery();
    TrustedNodes trusted =
        discovery == null
            ? TrustedNodes.of(all)
            : new ClusterTrust(self.id(), membership, discovery, known);
    GroupTls tls = GroupTls.of(config, self.id(), trusted, node.clock());
    GroupMetrics.bindTls(node.metrics(), tls);
    PeerGuard guard =
        versions.has(PeerVersions.WITH_RECOVERY)
            ? new PeerGuard(
                self.id(),
                membership.members(),
                NodeSecrets.of(config, node.access()),
                known,
                discovery,
                random,
                node.clock()::monotonicNs)
            : null;
    if (guard != null && membership.stage() == KnownPeers.Stage.UPGRADED) {
      guard.agreedOn(PeerVersions.WITH_RECOVERY); // the map may be ahead of the file
    }
    bindFailures(node, guard);
    try {
      PeerSide side =
          PeerSide.open(
              self.peer(),
              groups + all.size(),
              bound.stream().map(address -> orLastGood(address, known)).toList(),
              node.transport().peerIo(),
              tls,
              guard,
              versions,
              tombstones,
              others);
      side.transport().roundTrip().follow(() -> config.get(GroupOptions.ROUND_TRIP_MS));
      all.forEach(member -> lookUp(side, guard, member));
      side.transfers().limit(() -> config.get(GroupOptions.TRANSFER_RATE));
      GroupMetrics.bindVotes(node.metrics(), side.raft().votes());
      return new Peering(tls, guard, known, side);
    } catch (IOException e) {
      known.close();
      if (tls != null) {
        tls.close();
      }
      throw e;
    }
  }

  /// A member of a standalone group listens at its own name, which DNS may not know just now.
  private static InetSocketAddress orLastGood(InetSocketAddress address, KnownPeers known) {
    InetAddress last = address.isUnresolved() ? known.recall(address.getHostString()) : null;
    return last == null ? address : new InetSocketAddress(last, address.getPort());
  }

  private static void bindFailures(Node node, @Nullable PeerGuard guard) {
    for (PeerRefusal refusal : PeerRefusal.values()) {
      node.metrics()
          .bind(
              MetricSpecs.PEER_HANDSHAKE_FAILURES,
              refusal.label(),
              () -> guard == null ? 0 : guard.failures(refusal));
    }
  }

  private static void lookUp(PeerSide side, @Nullable PeerGuard guard, GroupMember member) {
    NodeAddress current = guard == null ? null : guard.locations().of(member.id());
    lookUp(side, current == null ? member.peer() : current);
    lookUp(side, member.client());
  }

  /// A name may first be needed during a DNS outage, for a failover; its address is kept from now
  /// on.
  private static void lookUp(PeerSide side, NodeAddress address) {
    var named = InetSocketAddress.createUnresolved(address.host(), address.port());
    var _ = side.transport().names().resolve(named);
  }

  /// Follows a map that the node has adopted: peer version, removed nodes, and the port's limit.
  ///
  /// @param groups in which this node has a part
  void follow(ClusterMap map, int groups) {
    agreedOn(map.peerVersion());
    if (guard != null) {
      guard.followMembers();
    }
    side.expect(groups + map.nodes().size());
    map.nodes().stream()
        .flatMap(each -> Stream.of(each.peerAddress(), each.client()))
        .filter(address -> !NetUtil.isValidIpV4Address(address.host()))
        .filter(address -> known.recall(address.host()) == null)
        .forEach(address -> lookUp(side, address));
  }

  /// Follows the peer version of a standalone group, and lets the gate limit it. A new group begins
  /// at the first version, and has no release to roll back to.
  void followGroup(UpgradeGate gate) {
    gate.follow(PeerVersions.FIRST);
    side.watchPeerVersion(version -> {
      agreedOn(version);
      gate.follow(version);
    });
    side.transport()
        .greetings()
        .limitGroups((agreed, shared) ->
            agreed == PeerVersions.FIRST ? shared : gate.permit(agreed, shared));
  }

  /// See [io.trivet.raft.peer.PeerLocations#introduce].
  void introduce(Map<NodeId, NodeAddress> moved) {
    if (guard != null) {
      guard.locations().introduce(moved);
    }
  }

  /// Where the other nodes reach a node now; null if that is not known.
  @Nullable NodeAddress addressOf(NodeId id) {
    return guard == null ? null : guard.locations().of(id);
  }

  /// The whole cluster, or the standalone group, has committed this peer version.
  private void agreedOn(int peerVersion) {
    if (guard != null) {
      guard.agreedOn(peerVersion);
    }
  }

  @Override
  public void close() {
    side.close();
    known.close();
    if (tls != null) {
      tls.close();
    }
  }

  /// The file in a node's data directory.
  static KnownPeersFile knownPeersFile(Path directory) {
    return new KnownPeersFile(directory.resolve(KNOWN_PEERS), KernelFiles.SYSTEM::volumeId);
  }
}

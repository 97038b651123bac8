package io.trivet.raft.peer;

import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Where each node is now, and what this node announces about itself (ADR 0061).
///
/// All protocols name a node by its configured peer address, which never changes. The dialer looks
/// its current address up here. Another node's address changes only in [InboundHandshake] or with
/// the first map, and this node's own when a peer has connected to it.
///
/// Threads: any; nothing blocks.
public final class PeerLocations {
  private static final Logger LOG = LoggerFactory.getLogger(PeerLocations.class);

  private final NodeId self;
  private final Supplier<Map<NodeId, NodeAddress>> members;
  private final KnownPeers known;
  private final @Nullable Discovery discovery;
  private volatile Predicate<NodeAddress> isBeating = _ -> false;
  private volatile boolean wasReachedAtFirstAddress;

  /// @param discovery null if no node ever moves
  PeerLocations(
      NodeId self,
      Supplier<Map<NodeId, NodeAddress>> members,
      KnownPeers known,
      @Nullable Discovery discovery) {
    this.self = self;
    this.members = members;
    this.known = known;
    this.discovery = discovery;
  }

  /// From now on a node whose heartbeats arrive counts as running, even if it cannot be reached.
  public void watch(PeerPulse pulse) {
    isBeating = peer -> pulse.of(peer) == PeerPulse.State.BEATS;
  }

  /// Where the others reach a node now; null if it is no member.
  public @Nullable NodeAddress of(NodeId node) {
    NodeAddress first = firstOf(node);
    return first == null ? null : known.locations().getOrDefault(node, first);
  }

  /// Takes the addresses that came with this node's first map. It has no key yet by which to accept
  /// a moved node whose certificate names only its new host.
  public void introduce(Map<NodeId, NodeAddress> moved) {
    moved.forEach((node, address) -> {
      if (!node.equals(self) && known.keyOf(node) == null) {
        move(node, address);
      }
    });
  }

  /// Where a node listened when it was added; null if it is no member.
  @Nullable NodeAddress firstOf(NodeId node) {
    return (discovery == null ? members : discovery.firstAddresses()).get().get(node);
  }

  /// Where this node connects to a node, which may be itself; null if it is no member.
  @Nullable NodeAddress routeTo(NodeId node) {
    return discovery != null && node.equals(self) ? discovery.local() : of(node);
  }

  /// The address of each node that has moved.
  Map<NodeId, NodeAddress> moved() {
    return known.locations();
  }

  /// Whether nodes may move: in a cluster, once every node authenticates its peers.
  boolean allowsMoves() {
    return discovery != null && known.isUpgraded();
  }

  /// Whether the heartbeats of a node arrive now.
  boolean isRunning(NodeId node) {
    NodeAddress peer = members.get().get(node);
    return peer != null && isBeating.test(peer);
  }

  /// What this node says in a `hello`. A directory that was restored from a backup, or is a copy of
  /// another, announces no new address: it would take over whenever the original is down.
  Announcement announcement(@Nullable NodeAddress dialed) {
    if (discovery == null) {
      return Announcement.NONE;
    }
    long version = discovery.mapVersion().getAsLong();
    if (allowsMoves() && known.hasPeers() && !known.isDuplicate()) {
      return new Announcement(version, dialed, discovery.announced(), discovery.sourcePort());
    }
    NodeAddress own = moved().get(self);
    return new Announcement(version, dialed, own == null ? List.of() : List.of(own), 0);
  }

  /// Whether a connector looked for this node where it was before, and not at a mere candidate.
  boolean isOwn(@Nullable NodeAddress dialed) {
    return dialed == null || dialed.equals(of(self)) || dialed.equals(firstOf(self));
  }

  /// An authenticated peer has connected to this node at an address. Peers may use different ones;
  /// the first address wins, because clients know it.
  void reachedAt(NodeAddress dialed) {
    known.setDuplicate(false);
    boolean isFirst = dialed.equals(firstOf(self));
    if (isFirst) {
      wasReachedAtFirstAddress = true;
    }
    if (allowsMoves() && (isFirst || !wasReachedAtFirstAddress)) {
      move(self, dialed);
    }
  }

  /// A node is at this address from now on.
  void move(NodeId node, NodeAddress address) {
    NodeAddress before = of(node);
    if (before != null && !before.equals(address)) {
      LOG.info("node has a new peer address node={} address={} before={}", node, address, before);
      known.locate(node, address.equals(firstOf(node)) ? null : address);
    }
  }
}

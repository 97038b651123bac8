package io.trivet.raft.peer;

import io.netty.channel.Channel;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.concurrent.GlobalEventExecutor;
import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.PeerVersions;
import io.trivet.raft.peer.HandshakeMessage.Claim;
import io.trivet.raft.peer.KnownPeers.Stage;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import javax.crypto.SecretKey;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Who this node is and whom it accepts as a peer: the state that all its handshakes share
/// (ADR-0043, ADR-0044, ADR 0061).
///
/// Threads: any.
public final class PeerGuard {
  private static final Logger LOG = LoggerFactory.getLogger(PeerGuard.class);

  /// For how long a new node may take to fetch the map.
  private static final long JOINING_NS = TimeUnit.SECONDS.toNanos(15);

  private final NodeId self;
  private final Supplier<Map<NodeId, NodeAddress>> members;
  private final Supplier<PeerSecrets> secrets;
  private final KnownPeers known;
  private final @Nullable Discovery discovery;
  private final PeerLocations locations;
  private final AcceptedConnections connections = new AcceptedConnections();
  private final AtomicBoolean isRemoved = new AtomicBoolean();
  private final SecureRandom random;
  private final RefusalLog refusals;
  private final PasswordAttempts attempts;
  private final String process;
  private final SecretKey sharedWithSelf;

  /// The process that was last accepted as each node.
  private final Map<NodeId, String> processes = new ConcurrentHashMap<>();

  private final Map<NodeId, Long> joiningSinceNs = new ConcurrentHashMap<>();
  private final LongSupplier clockNs;

  private final ChannelGroup oldConnections = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
  private volatile boolean wasReached;
  private volatile int agreedVersion;

  /// The guard of one start of a node.
  ///
  /// @param members the configured peer address of each node that is a member now; must not block
  /// @param secrets as they are now; must not block
  /// @param known stays the caller's to close
  /// @param discovery null if no node ever moves or leaves
  public PeerGuard(
      NodeId self,
      Supplier<Map<NodeId, NodeAddress>> members,
      Supplier<PeerSecrets> secrets,
      KnownPeers known,
      @Nullable Discovery discovery,
      SecureRandom random,
      LongSupplier clockNs) {
    this.self = self;
    this.members = members;
    this.secrets = secrets;
    this.known = known;
    this.discovery = discovery;
    this.locations = new PeerLocations(self, members, known, discovery);
    this.random = random;
    this.clockNs = clockNs;
    this.refusals = new RefusalLog(clockNs);
    this.attempts = new PasswordAttempts(clockNs);
    this.process = Transcript.nonce(random);
    this.sharedWithSelf = warmUp(known);
    processes.put(self, process);
    if (discovery != null) {
      known.checkOrigin();
    }
    known.recordIfUnknown();
  }

  /// Also loads the JDK's cryptography, so that the first handshake does not stall an event loop.
  private static SecretKey warmUp(KnownPeers known) {
    try {
      SecretKey shared = known.sharedWith(known.ownKey());
      var _ = new Transcript(shared, "", "").prove(Transcript.Role.CONNECTOR, List.of());
      return shared;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this node's own key is unusable", e);
    }
  }

  /// The whole cluster or group has committed this peer version. From version 3 on the old
  /// handshake is refused for good, and connections that were made with it are closed.
  public synchronized void agreedOn(int peerVersion) {
    agreedVersion = Math.max(agreedVersion, peerVersion);
    if (peerVersion >= PeerVersions.WITH_RECOVERY && known.stage() != Stage.UPGRADED) {
      known.upgraded();
      LOG.info("the old peer handshake is refused from now on peerVersion={}", peerVersion);
      var _ = oldConnections.close();
    }
  }

  /// The highest version given to [#agreedOn]; 0 before the first.
  int agreedVersion() {
    return agreedVersion;
  }

  /// The map has changed: cuts off the nodes that it no longer has.
  public void followMembers() {
    if (discovery != null) {
      Set<NodeId> nodes = members.get().keySet();
      known.retainOnly(nodes, discovery.mapVersion().getAsLong());
      processes.keySet().removeIf(node -> !nodes.contains(node) && !node.equals(self));
      connections.retainOnly(nodes);
      joiningSinceNs.keySet().retainAll(nodes);
    }
  }

  /// Whether a node that closes connections is probably new, and has not fetched the map yet.
  boolean mayBeJoining(NodeId node) {
    long nowNs = clockNs.getAsLong();
    return locations.allowsMoves()
        && keyOf(node) == null
        && nowNs - joiningSinceNs.computeIfAbsent(node, _ -> nowNs) < JOINING_NS;
  }

  /// Where the nodes are now.
  public PeerLocations locations() {
    return locations;
  }

  /// How many handshakes have failed for this reason, in either direction.
  public long failures(PeerRefusal refusal) {
    return refusals.count(refusal);
  }

  /// Whether connections of peer versions 1 and 2, which have no handshake, are made and accepted.
  boolean allowsOldHandshake() {
    return switch (known.stage()) {
      case UPGRADING -> true;
      case UNKNOWN -> !secrets.get().areRequired();
      case UPGRADED -> false;
    };
  }

  /// Registers a connection without a handshake; false if there may be none.
  synchronized boolean admitOld(Channel channel) {
    boolean isAllowed = allowsOldHandshake();
    if (isAllowed) {
      oldConnections.add(channel);
    }
    return isAllowed;
  }

  /// The secrets in force. None is required while the port is open to older nodes anyway: the keys
  /// recorded meanwhile carry nodes with different passwords through the upgrade.
  PeerSecrets secrets() {
    PeerSecrets now = secrets.get();
    return known.stage() == Stage.UPGRADING ? new PeerSecrets(now.values(), false) : now;
  }

  /// The secret that this node shares with the owner of a public key.
  SecretKey sharedWith(String key) throws PeerRefusedException {
    try {
      return key.equals(known.ownKey()) ? sharedWithSelf : known.sharedWith(key);
    } catch (GeneralSecurityException e) {
      throw new PeerRefusedException(PeerRefusal.MALFORMED);
    }
  }

  /// What this node says of itself to another.
  ///
  /// @param other null for whichever node answers
  /// @param dialed where it looks for that node
  Claim claimTo(@Nullable NodeId other, @Nullable NodeAddress dialed) {
    return new Claim(
        known.cluster(),
        self,
        other,
        process,
        wasReached && !known.isDuplicate(),
        locations.announcement(other == null ? null : dialed));
  }

  /// Checks that a connector wants this node, and is or was a member of the same cluster. That may
  /// be this node itself: it forwards to its other shards over the peer port.
  ///
  /// @return whether it was removed, and is to be told so once it has authenticated
  boolean check(Claim claim, String key) throws PeerRefusedException {
    if (!claim.cluster().equals(known.cluster())) {
      throw new PeerRefusedException(PeerRefusal.OTHER_CLUSTER);
    }
    if (claim.to() != null && !self.equals(claim.to())) {
      throw new PeerRefusedException(PeerRefusal.OTHER_NODE);
    }
    long itsVersion = claim.announcement().mapVersion();
    boolean isBehind = discovery != null && itsVersion < discovery.mapVersion().getAsLong();
    if (addressOf(claim.from()) == null) {
      if (!isBehind) {
        throw new PeerRefusedException(PeerRefusal.NOT_A_MEMBER);
      }
      return true;
    }
    if (self.equals(claim.to())
        && !claim.from().equals(self)
        && locations.isOwn(claim.announcement().dialed())) {
      reached();
    }
    return known.wasRemoved(claim.from(), key, itsVersion); // and its name was given to a new node
  }

  /// Whether a connector's key is the one recorded for it, as a member or before its removal.
  boolean knowsKey(Claim claim, String key) {
    return key.equals(keyOf(claim.from()))
        || known.wasRemoved(claim.from(), key, claim.announcement().mapVersion());
  }

  /// An authenticated peer says that this node was removed from the cluster.
  void removed() {
    if (discovery != null && isRemoved.compareAndSet(false, true)) {
      discovery.onRemoved().run();
    }
  }

  /// A peer has found another process running as this node.
  void duplicated() {
    if (locations.allowsMoves()) {
      known.setDuplicate(true);
    }
  }

  /// A peer has looked for this node at its address and found this process.
  void reached() {
    wasReached = true;
  }

  boolean wasReached() {
    return wasReached;
  }

  /// The public key with which a node last authenticated; null if it never has.
  @Nullable String keyOf(NodeId node) {
    return node.equals(self) ? known.ownKey() : known.keyOf(node);
  }

  /// Whether this is the process that was last accepted as a node.
  boolean isCurrent(NodeId node, String itsProcess) {
    return itsProcess.equals(processes.get(node));
  }

  /// The process that was last accepted as a node; null if none was since this one started.
  @Nullable String processOf(NodeId node) {
    return processes.get(node);
  }

  /// This process, with this key, is the node from now on.
  void accept(
      NodeId node,
      String itsProcess,
      String key,
      SecretKey shared,
      Channel channel,
      boolean isOutbound) {
    if (node.equals(self)) {
      return;
    }
    known.trust(node, key, shared);
    connections.add(channel, node, itsProcess, isOutbound);
    if (!itsProcess.equals(processes.put(node, itsProcess))) {
      connections.closeOtherProcesses(node, itsProcess);
    }
    if (addressOf(node) == null) {
      followMembers(); // it was removed during the handshake
    }
  }

  /// The other members to which this node has no connection of its own, by name.
  List<NodeId> unreached() {
    Set<NodeId> reached = connections.reached();
    return others().stream().filter(node -> !reached.contains(node)).toList();
  }

  /// The other members, by name.
  List<NodeId> others() {
    return members.get().keySet().stream().filter(node -> !node.equals(self)).sorted().toList();
  }

  NodeId self() {
    return self;
  }

  @Nullable Discovery discovery() {
    return discovery;
  }

  @Nullable NodeAddress addressOf(NodeId node) {
    return members.get().get(node);
  }

  /// The member with a peer address; null if there is none.
  @Nullable NodeId memberAt(NodeAddress address) {
    for (Map.Entry<NodeId, NodeAddress> member : members.get().entrySet()) {
      if (member.getValue().equals(address)) {
        return member.getKey();
      }
    }
    return null;
  }

  String process() {
    return process;
  }

  String nonce() {
    return Transcript.nonce(random);
  }

  String ownKey() {
    return known.ownKey();
  }

  PeerNames.Memory addresses() {
    return known;
  }

  PasswordAttempts attempts() {
    return attempts;
  }

  RefusalLog refusals() {
    return refusals;
  }
}

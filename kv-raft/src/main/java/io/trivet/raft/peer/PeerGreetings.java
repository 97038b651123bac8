package io.trivet.raft.peer;

import io.netty.channel.Channel;
import io.trivet.raft.NodeAddress;
import io.trivet.raft.PeerVersions;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntBinaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Settles the peer version of a node's connections, and says why where there is none.
///
/// Threads: any. Bounded: by the nodes of the map.
public final class PeerGreetings {
  private static final Logger LOG = LoggerFactory.getLogger(PeerGreetings.class);

  private final PeerVersions own;
  private final Map<NodeAddress, Integer> talked = new ConcurrentHashMap<>();
  private final AtomicReference<PeerVersions> lastRefused;
  private volatile IntBinaryOperator groupLimit = (_, shared) -> shared;

  /// @param own that this node offers
  public PeerGreetings(PeerVersions own) {
    this.own = own;
    this.lastRefused = new AtomicReference<>(own);
  }

  /// What this node offers.
  public PeerVersions own() {
    return own;
  }

  /// Sets the function behind [#permittedInGroup], before any group starts. It must not block.
  public void limitGroups(IntBinaryOperator limit) {
    groupLimit = limit;
  }

  /// The version that a group at `agreed` may activate if all its members offer `shared`.
  public int permittedInGroup(int agreed, int shared) {
    return Math.max(agreed, groupLimit.applyAsInt(agreed, shared));
  }

  /// The version of a connection whose other end knows these. If it is [PeerVersions#NONE] the
  /// caller closes the connection; that is logged once, for the other node will come again.
  public int settle(Channel channel, PeerVersions told) {
    int version = own.settle(told);
    if (version == PeerVersions.NONE && !told.equals(lastRefused.getAndSet(told))) {
      LOG.error(
          "peer refused remote={} reason={}",
          SocketText.of(channel.remoteAddress()),
          own.refusal(told));
    }
    return version;
  }

  /// The talk with the node of that peer port has settled on a version.
  public void talks(NodeAddress node, int version) {
    talked.put(node, version);
  }

  /// What a connection names that goes to a node beside their talk: the version of that.
  public int with(NodeAddress node) {
    return talked.getOrDefault(node, own.oldest());
  }
}

package io.trivet.raft.jraft;

import io.trivet.raft.PeerVersions;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/// Which peer version all members of a group know, by the greetings of the connections that are up
/// now: a member that is away may come back with any.
///
/// Threads: any.
final class MemberVersions {

  private static final int CONNECT_AGAIN_MS = 500;

  private final PeerVersions own;
  private final NettyRpcClient peers;
  private final CallbackThread callbacks;
  private final KnownMembers known;
  private final AtomicBoolean isConnecting = new AtomicBoolean();

  MemberVersions(
      KnownMembers known, PeerVersions own, NettyRpcClient peers, CallbackThread callbacks) {
    this.own = own;
    this.peers = peers;
    this.callbacks = callbacks;
    this.known = known;
  }

  /// The highest that all know, and at least `agreed`. While there could be a higher one, the
  /// connections that are missing are made.
  int shared(int agreed) {
    int shared = own.newest();
    if (shared <= agreed) {
      return agreed;
    }
    List<PeerAddress> others = known.others();
    if (isConnecting.compareAndSet(false, true)) {
      others.forEach(other -> peers.checkConnection(other.endpoint(), true));
      var _ = callbacks.after(CONNECT_AGAIN_MS, () -> isConnecting.set(false));
    }
    for (PeerAddress other : others) {
      shared = Math.min(shared, peers.settled(other.endpoint()));
    }
    return Math.max(agreed, shared);
  }
}

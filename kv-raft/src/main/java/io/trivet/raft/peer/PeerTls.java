package io.trivet.raft.peer;

import io.netty.channel.Channel;
import io.trivet.raft.NodeId;
import java.net.InetSocketAddress;

/// TLS on the peer port, with a certificate on each side.
///
/// The methods that secure a connection add handlers to the end of a new connection's pipeline, a
/// SslHandler first. Whoever does not show the certificate of a member is cut off in the handshake:
/// the handlers behind see nothing of it but the end of the connection.
///
/// Threads: any.
public interface PeerTls {
  /// The record type with which a TLS connection starts, and no peer protocol does.
  int FIRST_BYTE = 0x16;

  /// Whether peers without TLS are still served. [#accepting] then lets plain text through.
  default boolean allowsPlainText() {
    return false;
  }

  /// Reports that plain text is no longer needed. May wait for the disk.
  default void allPeersUseTls() {}

  /// Secures a connection that was accepted: any member may be at the other end.
  void accepting(Channel channel);

  /// Secures a connection to a member: nobody else may be at the other end.
  ///
  /// @param peer the member's peer address as it is configured, also if the member has moved
  void connecting(Channel channel, InetSocketAddress peer);

  /// Secures a connection to an address at which any member may be.
  default void connectingToAny(Channel channel, InetSocketAddress address) {
    connecting(channel, address);
  }

  /// Whether the other end of a connection whose handshake is over may speak as this member.
  boolean isOf(Channel channel, NodeId member);
}

package io.trivet.server.net;

import io.netty.channel.Channel;
import io.trivet.server.forward.ForwardPort;
import io.trivet.server.forward.LostRequests;
import io.trivet.server.forward.Welcome;
import io.trivet.server.receipt.ConnectionReceipts;
import io.trivet.server.receipt.PrimaryReceipts;
import io.trivet.server.receipt.SessionReceipts;
import io.trivet.server.reply.Reply;
import io.trivet.server.session.Session;
import org.jspecify.annotations.Nullable;

/// Answers the handshake of a forwarding connection, and sets its sessions up as that has settled.
///
/// Threads: the connection's event loop.
final class PeerHandshake {
  private final Channel channel;
  private final int protocol;

  /// Null unless the member is a primary and the other node can use receipts (ADR 0101).
  private @Nullable ConnectionReceipts receipts;

  /// @param protocol of the replies, 2 or 3
  PeerHandshake(Channel channel, int protocol) {
    this.channel = channel;
    this.protocol = protocol;
  }

  /// Tells the other node, through the first session, that its requests are taken from now on.
  void answer(Connection first) {
    Session session = first.session();
    PrimaryReceipts primary = session.server().group().receipts();
    LostRequests lost = ForwardPort.lostRequests(channel);
    Reply reply = Reply.integer(session.id());
    if (primary != null && lost != null) {
      ConnectionReceipts opened = primary.open();
      receipts = opened;
      channel.closeFuture().addListener(_ -> opened.close());
      reply =
          new Welcome(opened.id(), primary.outcomes(lost.connection(), lost.afterPosition()))
              .reply();
    }
    setUp(first);
    session.reply(reply, 0);
    first.touch();
  }

  /// Sets a further session up.
  void setUp(Connection connection) {
    connection.session().useProtocol(protocol);
    if (receipts != null) {
      connection
          .outbox()
          .recordReceipts(
              new SessionReceipts(
                  receipts, connection::requestPosition, ForwardPort.peerVersion(channel)));
    }
  }
}

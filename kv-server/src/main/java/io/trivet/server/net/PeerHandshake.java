package io.trivet.server.net;

import io.netty.channel.Channel;
import io.trivet.raft.PeerVersions;
import io.trivet.server.forward.ForwardPort;
import io.trivet.server.forward.LostRequests;
import io.trivet.server.forward.Welcome;
import io.trivet.server.receipt.ConnectionReceipts;
import io.trivet.server.receipt.Outcomes;
import io.trivet.server.receipt.PrimaryReceipts;
import io.trivet.server.receipt.SessionReceipts;
import io.trivet.server.reply.Reply;
import io.trivet.server.session.Session;
import io.trivet.server.thread.RootTask;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Answers the handshake of a forwarding connection, and sets its sessions up as that has settled.
///
/// Threads: the connection's event loop.
final class PeerHandshake {
  /// How long the requests of a broken connection may take to end. The other node waits longer.
  private static final int FENCE_MS = 1_000;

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
    if (primary == null || lost == null) {
      setUp(first);
      reply(first, Reply.integer(session.id()), 0);
      return;
    }
    ConnectionReceipts opened = primary.open();
    opened.attach(channel);
    receipts = opened;
    setUp(first);
    // A node of an earlier version would resend without a bound.
    CompletionStage<Outcomes> fenced =
        ForwardPort.peerVersion(channel) >= PeerVersions.WITH_LARGE_REQUESTS
            ? primary.own().fence(lost.connection(), lost.afterPosition())
            : null;
    if (fenced == null) {
      Outcomes inherited = primary.outcomes(lost.connection(), lost.afterPosition());
      reply(first, new Welcome(opened.id(), inherited).reply(), 0);
      return;
    }
    Runnable giveUp = () -> reply(first, new Welcome(opened.id(), Outcomes.UNKNOWN).reply(), 0);
    Future<?> timeout = first.loop().schedule(RootTask.of(giveUp), FENCE_MS, TimeUnit.MILLISECONDS);
    Consumer<Outcomes> report =
        outcomes -> {
          if (timeout.cancel(false)) {
            reply(
                first,
                new Welcome(opened.id(), outcomes).reply(),
                primary.own().nextSequence() - 1);
          }
        };
    var _ = fenced.thenAccept(outcomes -> first.onLoop(RootTask.of(() -> report.accept(outcomes))));
  }

  private static void reply(Connection first, Reply reply, long sequence) {
    if (!first.isEnding()) {
      first.session().reply(reply, sequence);
      first.touch();
    }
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

package io.trivet.raft.peer;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.PeerVersions;
import io.trivet.raft.peer.OutboundHandshake.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds out when a node that prefers TLS can refuse plain text (ADR 0147).
///
/// Each round authenticates to every member over TLS. That proves only one direction, so a node
/// whose probe fails also connects in plain text, which makes the other end wait too.
///
/// Threads: the event loop of the peer port.
final class TlsRollout {
  /// Between two rounds.
  static final int ROUND_MS = 2_000;

  private static final Logger LOG = LoggerFactory.getLogger(TlsRollout.class);
  private static final int CONNECT_MS = 1_000;

  /// Enough for every other node to have run a round meanwhile.
  private static final int CLEAN_ROUNDS = 3;

  /// While older releases may run, which log every probe.
  private static final int ROUNDS_PER_EARLY_PROBE = 15;

  private final PeerTransport transport;
  private final PeerGuard guard;
  private final PeerTls tls;
  private final PlainTextPeers plain;
  private final EventLoop loop;
  private List<NodeId> awaited = List.of();
  private boolean isProbing;
  private long rounds;
  private int cleanRounds;

  TlsRollout(PeerTransport transport, PeerGuard guard, PeerTls tls, EventLoop loop) {
    this.transport = transport;
    this.guard = guard;
    this.tls = tls;
    this.plain = transport.dialer().plainTextPeers();
    this.loop = loop;
  }

  /// Probes all members. That includes this node, which forwards to its own shards.
  void round() {
    rounds++;
    if (!tls.allowsPlainText()) {
      cleanRounds = 0;
      plain.closeAll(); // any that raced with the decision
      return;
    }
    if (isProbing || (!mayEnforce() && rounds % ROUNDS_PER_EARLY_PROBE != 0)) {
      return;
    }
    isProbing = true;
    List<NodeId> members = new ArrayList<>(guard.others());
    members.add(guard.self());
    plain.retainOnly(
        members.stream()
            .flatMap(node -> Stream.ofNullable(guard.locations().routeTo(node)))
            .toList());
    List<NodeId> missing = new ArrayList<>(members);
    var _ =
        CompletableFuture.allOf(
                members.stream()
                    .map(node -> probe(node, () -> missing.remove(node)))
                    .toArray(CompletableFuture[]::new))
            .whenCompleteAsync((_, _) -> conclude(missing), loop);
  }

  private boolean mayEnforce() {
    return guard.agreedVersion() >= PeerVersions.WITH_TLS_CLUSTER;
  }

  private CompletableFuture<?> probe(NodeId node, Runnable onSuccess) {
    NodeAddress peer = guard.addressOf(node);
    NodeAddress at = guard.locations().routeTo(node);
    if (peer == null || at == null) {
      return CompletableFuture.completedFuture(false);
    }
    CompletableFuture<Channel> opened = new CompletableFuture<>();
    CompletableFuture<Outcome> outcome =
        opened.thenCompose(channel -> authenticate(node, at, channel));
    transport.dialer().openWithTls(loop, peer, at, CONNECT_MS, opened);
    return outcome.whenCompleteAsync(
        (ended, _) -> {
          if (ended instanceof OutboundHandshake.Accepted) {
            plain.upgrade(at);
            onSuccess.run();
          } else {
            showNeedForPlainText(peer);
          }
        },
        loop);
  }

  private CompletableFuture<Outcome> authenticate(NodeId node, NodeAddress at, Channel channel) {
    CompletableFuture<Outcome> outcome = new CompletableFuture<>();
    OutboundHandshake.begin(guard, node, at, channel, outcome);
    return outcome.whenComplete((_, _) -> PeerDialer.close(channel));
  }

  private void showNeedForPlainText(NodeAddress peer) {
    CompletableFuture<Channel> dialed = new CompletableFuture<>();
    var _ = dialed.thenAccept(PeerDialer::close);
    transport.dialer().dial(loop, PeerDialer.unresolved(peer), CONNECT_MS, dialed);
  }

  private void conclude(List<NodeId> missing) {
    isProbing = false;
    if (!missing.isEmpty() && !missing.equals(awaited)) {
      LOG.warn(
          "plain text stays allowed until all nodes run with tls-cluster and trusted certificates"
              + " waitingFor={}",
          missing);
    }
    awaited = missing;
    boolean isClean = !plain.pollInboundUse() && missing.isEmpty() && mayEnforce();
    cleanRounds = isClean ? cleanRounds + 1 : 0;
    if (cleanRounds == CLEAN_ROUNDS) {
      cleanRounds = 0;
      transport.requests().execute(tls::allPeersUseTls);
    }
  }
}

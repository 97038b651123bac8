package io.trivet.raft.peer;

import io.netty.channel.Channel;
import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.peer.HandshakeMessage.Challenge;
import io.trivet.raft.peer.HandshakeMessage.Claim;
import io.trivet.raft.peer.HandshakeMessage.Hello;
import io.trivet.raft.peer.HandshakeMessage.Proof;
import io.trivet.raft.peer.Transcript.Role;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.Consumer;
import javax.crypto.SecretKey;
import org.jspecify.annotations.Nullable;

/// The handshake of a connection that this node has accepted.
///
/// 1. The connector must want this node, and be a member of its cluster, or a removed one.
/// 2. It must prove the key that is known for it, or else a secret. Until then nothing that depends
///    on a secret is sent.
/// 3. A process that was not seen before must be the one that answers at the member's address
///    (ADR-0044). A restored or cloned node has the name and the password, but not the address. If
///    nobody answers there, a node with its own disk may have moved ([PeerProbes#locate]).
/// 4. A removed node gets the proof, so that it can trust the news, and nothing else.
///
/// Threads: the event loop of its channel.
final class InboundHandshake {
  private static final int TIMEOUT_MS = 5_000;

  private final PeerGuard guard;
  private final PeerProbes probes;
  private final @Nullable PeerTls tls;
  private final Channel channel;
  private final InetAddress source;
  private final Consumer<Boolean> onAccepted;
  private final HandshakeChannel messages;
  private @Nullable Claim claim;
  private boolean isRemoved;

  private InboundHandshake(
      PeerGuard guard,
      PeerProbes probes,
      @Nullable PeerTls tls,
      Channel channel,
      Consumer<Boolean> onAccepted) {
    this.guard = guard;
    this.probes = probes;
    this.tls = tls;
    this.channel = channel;
    this.source = ((InetSocketAddress) channel.remoteAddress()).getAddress();
    this.onAccepted = onAccepted;
    this.messages = new HandshakeChannel(channel, Integer.BYTES, TIMEOUT_MS, this::failed);
  }

  /// Takes a connection whose first bytes are the magic number, unread.
  ///
  /// @param onAccepted adds the handlers for what follows; told true for a member, and false for a
  ///   node that only asks for the map
  static void begin(
      PeerGuard guard,
      PeerProbes probes,
      @Nullable PeerTls tls,
      Channel channel,
      Consumer<Boolean> onAccepted) {
    InboundHandshake handshake = new InboundHandshake(guard, probes, tls, channel, onAccepted);
    handshake.messages.expect(handshake::greeted);
  }

  private void greeted(String text) throws PeerRefusedException {
    Hello hello = HandshakeMessage.read(text, Hello.class);
    Claim claimed = hello.claim();
    claim = claimed;
    isRemoved = claimed != null && guard.check(claimed, hello.key());
    NodeId node = claimed != null && claimed.to() == null ? guard.self() : null;
    String challenge =
        new Challenge(guard.ownKey(), guard.nonce(), guard.process(), node, isRemoved).text();
    messages.expect(
        answer -> verify(hello, text, challenge, HandshakeMessage.read(answer, Proof.class)));
    messages.send(challenge);
  }

  private void verify(Hello hello, String helloText, String challenge, Proof proof)
      throws PeerRefusedException {
    Claim claimed = hello.claim();
    PeerSecrets secrets = guard.secrets();
    boolean isKnown = claimed != null && guard.knowsKey(claimed, hello.key());
    // TLS lets in the certificate of a node that has moved or was removed, on the strength of its
    // key.
    if (claimed != null && !isKnown && tls != null && !tls.isOf(channel, claimed.from())) {
      throw new PeerRefusedException(PeerRefusal.NOT_A_MEMBER);
    }
    boolean needsPassword = !isKnown && secrets.areRequired();
    if (needsPassword && !guard.attempts().allows(source)) {
      throw new PeerRefusedException(PeerRefusal.PASSWORD);
    }
    SecretKey shared;
    Transcript transcript;
    List<String> proved = List.of();
    try {
      shared = guard.sharedWith(hello.key());
      transcript = new Transcript(shared, helloText, challenge);
      proved = transcript.verify(Role.CONNECTOR, proof, secrets.values());
    } finally {
      if (needsPassword && proved.isEmpty()) { // also if the key or its proof is invalid
        guard.attempts().failed(source, proof.secretCount());
      }
    }
    if (needsPassword && proved.isEmpty()) {
      throw new PeerRefusedException(PeerRefusal.PASSWORD);
    }
    Proof answer = transcript.prove(Role.ACCEPTOR, proved);
    if (claimed == null) {
      messages.succeed();
      messages.send(answer.text());
      channel.pipeline().addLast(new SeedCipher(transcript).encoder());
      onAccepted.accept(false);
      return;
    }
    if (isRemoved) {
      messages.finish(answer.text(), PeerRefusal.REMOVED);
    } else {
      identify(hello, claimed, isKnown, () -> accept(hello, claimed, shared, answer));
    }
  }

  /// Admits an authenticated connector if it is the member's one process.
  private void identify(Hello hello, Claim claimed, boolean isKnown, Runnable admit) {
    NodeId node = claimed.from();
    List<NodeAddress> candidates =
        isKnown || guard.keyOf(node) == null
            ? claimed.announcement().candidates(source)
            : List.of();
    if (isKnown && guard.isCurrent(node, claimed.process())) {
      admit.run();
      if (guard.locations().allowsMoves() && guard.unreached().contains(node)) {
        var _ = probes.locate(claimed, hello.key(), candidates); // its address may have changed
      }
      return;
    }
    var _ =
        probes
            .locate(claimed, hello.key(), candidates)
            .thenAcceptAsync(
                found -> probed(objection(claimed, isKnown, found), admit), channel.eventLoop());
  }

  /// Why the connector is not the member, given who answered as the member; null if it is. Where
  /// only this node cannot reach the address, a known key that others reach is enough.
  private static @Nullable PeerRefusal objection(
      Claim claimed, boolean isKnown, PeerProbes.Found found) {
    return switch (found) {
      case CONNECTOR -> null;
      case OTHER -> PeerRefusal.DUPLICATE;
      case NOBODY -> isKnown && claimed.wasReached() ? null : PeerRefusal.UNREACHABLE;
    };
  }

  private void probed(@Nullable PeerRefusal objection, Runnable admit) {
    if (objection != null) {
      messages.fail(objection);
    } else if (!messages.isOver()) {
      admit.run();
    }
  }

  private void accept(Hello hello, Claim claimed, SecretKey shared, Proof answer) {
    guard.accept(claimed.from(), claimed.process(), hello.key(), shared, channel, false);
    NodeAddress dialed = claimed.announcement().dialed();
    if (dialed != null && !claimed.from().equals(guard.self())) {
      guard.locations().reachedAt(dialed);
    }
    messages.succeed();
    onAccepted.accept(true);
    messages.send(answer.text());
  }

  /// A connector that only closes is a probe, or has lost interest.
  private void failed(PeerRefusal refusal) {
    Claim claimed = claim;
    if (refusal != PeerRefusal.CLOSED) {
      String from = claimed == null ? "unknown" : claimed.from().text();
      guard.refusals().failed("from=" + from, channel.remoteAddress(), refusal);
    }
  }
}

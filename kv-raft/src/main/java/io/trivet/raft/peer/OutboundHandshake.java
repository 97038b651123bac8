package io.trivet.raft.peer;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.peer.HandshakeMessage.Challenge;
import io.trivet.raft.peer.HandshakeMessage.Hello;
import io.trivet.raft.peer.HandshakeMessage.Proof;
import io.trivet.raft.peer.Transcript.Role;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import javax.crypto.SecretKey;
import org.jspecify.annotations.Nullable;

/// The handshake of a connection that this node has made to a member.
///
/// The connector proves first. It does not prove a password to a key other than the one that it
/// knows for the node, so an impostor at a dead member's address gets nothing to guess from. A
/// member that really has a new key connects itself.
///
/// Threads: the event loop of its channel.
final class OutboundHandshake {
  private static final int TIMEOUT_MS = 5_000;

  /// Well within the time of the handshake that waits for a probe.
  private static final int PROBE_MS = 2_000;

  /// How a handshake ended.
  sealed interface Outcome {}

  /// Both ends have proved themselves.
  record Accepted() implements Outcome {}

  /// The other end closed without a word, as nodes of peer versions 1 and 2 do.
  record Unanswered() implements Outcome {}

  record Failed(PeerRefusal refusal) implements Outcome {}

  private final PeerGuard guard;
  private final @Nullable NodeId wanted;
  private final Channel channel;
  private final String hello;
  private final HandshakeChannel messages;
  private final CompletableFuture<Outcome> outcome;

  private OutboundHandshake(
      PeerGuard guard,
      @Nullable NodeId wanted,
      NodeAddress dialed,
      Channel channel,
      int timeoutMs,
      CompletableFuture<Outcome> outcome) {
    this.guard = guard;
    this.wanted = wanted;
    this.channel = channel;
    this.outcome = outcome;
    this.hello = new Hello(guard.ownKey(), guard.nonce(), guard.claimTo(wanted, dialed)).text();
    this.messages = new HandshakeChannel(channel, 0, timeoutMs, this::failed);
    var _ = channel.write(Unpooled.copyInt(HandshakeMessage.MAGIC));
  }

  /// Runs the whole handshake.
  ///
  /// @param node null for whichever member answers. That one learns where this node is; it is not
  ///   accepted as the member, since nothing shows that it is at the member's address
  /// @param outcome completed on the event loop; unless it is [Accepted] the channel gets closed
  static void begin(
      PeerGuard guard,
      @Nullable NodeId node,
      NodeAddress dialed,
      Channel channel,
      CompletableFuture<Outcome> outcome) {
    var handshake = new OutboundHandshake(guard, node, dialed, channel, TIMEOUT_MS, outcome);
    handshake.messages.expect(handshake::challenged);
    handshake.messages.send(handshake.hello);
  }

  /// Only asks which process answers as the node, and closes the channel.
  ///
  /// @return fails if none does
  static CompletableFuture<Challenge> probe(
      PeerGuard guard, NodeId node, NodeAddress dialed, Channel channel) {
    CompletableFuture<Challenge> answer = new CompletableFuture<>();
    CompletableFuture<Outcome> failure = new CompletableFuture<>();
    var _ =
        failure.thenRun(
            () -> answer.completeExceptionally(new PeerRefusedException(PeerRefusal.UNREACHABLE)));
    var handshake = new OutboundHandshake(guard, node, dialed, channel, PROBE_MS, failure);
    handshake.messages.expect(text -> {
      answer.complete(HandshakeMessage.read(text, Challenge.class));
      handshake.messages.abandon();
    });
    handshake.messages.send(handshake.hello);
    return answer;
  }

  private void challenged(String text) throws PeerRefusedException {
    Challenge challenge = HandshakeMessage.read(text, Challenge.class);
    NodeId node = wanted == null ? challenge.node() : wanted;
    if (node == null || guard.addressOf(node) == null) {
      throw new PeerRefusedException(PeerRefusal.OTHER_NODE);
    }
    PeerSecrets secrets = guard.secrets();
    String knownKey = guard.keyOf(node);
    boolean isKnown = challenge.key().equals(knownKey);
    boolean isChanged = knownKey != null && !isKnown;
    if (isChanged && secrets.areRequired()) {
      throw new PeerRefusedException(PeerRefusal.CHANGED_KEY);
    }
    SecretKey shared = guard.sharedWith(challenge.key());
    Transcript transcript = new Transcript(shared, hello, text);
    List<String> offered = isChanged ? List.of() : secrets.values();
    messages.expect(answer -> {
      Proof proof = HandshakeMessage.read(answer, Proof.class);
      List<String> proved = transcript.verify(Role.ACCEPTOR, proof, offered);
      if (!isKnown && secrets.areRequired() && proved.isEmpty()) {
        throw new PeerRefusedException(PeerRefusal.PASSWORD);
      }
      if (challenge.isRemoved() && (isKnown || wanted != null)) {
        guard.removed();
        throw new PeerRefusedException(PeerRefusal.REMOVED);
      }
      if (wanted != null) {
        guard.accept(node, challenge.process(), challenge.key(), shared, channel, true);
      }
      messages.succeed();
      outcome.complete(new Accepted());
    });
    messages.send(transcript.prove(Role.CONNECTOR, offered).text());
  }

  private void failed(PeerRefusal refusal) {
    if (refusal == PeerRefusal.DUPLICATE) {
      guard.duplicated();
    }
    boolean isUnanswered = refusal == PeerRefusal.CLOSED && !messages.hasReceived();
    outcome.complete(isUnanswered ? new Unanswered() : new Failed(refusal));
  }
}

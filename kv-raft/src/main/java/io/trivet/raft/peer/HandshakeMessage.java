package io.trivet.raft.peer;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.trivet.raft.NodeId;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The messages with which every peer connection begins from peer version 3 on (ADR-0043).
///
/// The connector sends the four bytes `TRVH`. Then each message is its length in two bytes,
/// big-endian, and that many bytes of ASCII:
///
/// | message | from | meaning |
/// |---|---|---|
/// | `hello KEY NONCE CLUSTER FROM TO PROCESS REACHED` | connector | who connects to whom |
/// | `hello KEY NONCE` | connector | the same of a node that has no map and asks a seed for it |
/// | `challenge KEY NONCE PROCESS` | acceptor | it is that node of that cluster |
/// | `proof MAC...` | connector, then acceptor | see [Transcript] |
/// | `refused REASON` | either | in the place of its next message; then it closes |
///
/// After the acceptor's proof the connection belongs to one of the peer protocols; what a seed
/// sends from then on is encrypted ([SeedCipher]). A reader ignores further words at the end of a
/// full `hello` or a `challenge` unless it knows them; the proofs cover them. Between the nodes of
/// a cluster these are:
///
/// | word | in | meaning |
/// |---|---|---|
/// | `any=1` | `hello` | any node may answer; TO repeats FROM |
/// | those of [Announcement] | `hello` | where the connector is |
/// | `node=ID` | `challenge` | who answers |
/// | `removed=1` | `challenge` | the acceptor's newer map has dropped the connector; it closes after its proof |
///
/// On the wire: never change, never reuse.
sealed interface HandshakeMessage {
  int MAGIC = 0x54_52_56_48; // TRVH
  int MAX_BYTES = 2_048;

  /// Who a member says it is, and whom it wants.
  ///
  /// @param to null if any node of the cluster will do
  /// @param process random, and new with each start of the node
  /// @param wasReached whether any peer has connected to that process
  record Claim(
      String cluster,
      NodeId from,
      @Nullable NodeId to,
      String process,
      boolean wasReached,
      Announcement announcement) {}

  /// The first message; a node without a map has no claim.
  record Hello(String key, String nonce, @Nullable Claim claim) implements HandshakeMessage {}

  /// The acceptor's answer to a `hello`.
  ///
  /// @param node who answers a connector that wants any node; otherwise null
  /// @param isRemoved whether the connector was removed from the cluster
  record Challenge(
      String key, String nonce, String process, @Nullable NodeId node, boolean isRemoved)
      implements HandshakeMessage {}

  record Proof(List<String> macs) implements HandshakeMessage {
    /// One MAC is for the key.
    int secretCount() {
      return macs.size() - 1;
    }
  }

  record Refused(PeerRefusal reason) implements HandshakeMessage {}

  /// The text of this message.
  default String text() {
    return switch (this) {
      case Hello(String key, String nonce, Claim it) when it != null ->
          String.join(
                  " ",
                  "hello",
                  key,
                  nonce,
                  it.cluster(),
                  it.from().text(),
                  Objects.requireNonNullElse(it.to(), it.from()).text(),
                  it.process(),
                  it.wasReached() ? "1" : "0")
              + (it.to() == null ? " any=1" : "")
              + it.announcement().text();
      case Hello hello -> String.join(" ", "hello", hello.key(), hello.nonce());
      case Challenge it ->
          String.join(" ", "challenge", it.key(), it.nonce(), it.process())
              + (it.node() == null ? "" : " node=" + it.node())
              + (it.isRemoved() ? " removed=1" : "");
      case Proof(List<String> macs) -> "proof " + String.join(" ", macs);
      case Refused(PeerRefusal reason) -> "refused " + reason.label();
    };
  }

  /// A text with its length before it.
  static byte[] frame(String text) {
    byte[] bytes = text.getBytes(US_ASCII);
    return ByteBuffer.allocate(Short.BYTES + bytes.length)
        .putShort((short) bytes.length)
        .put(bytes)
        .array();
  }

  /// Reads the message whose turn it is.
  ///
  /// @throws PeerRefusedException if the text is a refusal, or anything else
  static <T extends HandshakeMessage> T read(String text, Class<T> expected)
      throws PeerRefusedException {
    HandshakeMessage message = parse(List.of(text.split(" ", -1)));
    if (expected.isInstance(message)) {
      return expected.cast(message);
    }
    throw new PeerRefusedException(
        message instanceof Refused(PeerRefusal reason) ? reason : PeerRefusal.MALFORMED);
  }

  private static @Nullable HandshakeMessage parse(List<String> words) {
    try {
      return switch (words.getFirst()) {
        case "hello" ->
            new Hello(words.get(1), words.get(2), words.size() == 3 ? null : claim(words));
        case "challenge" -> challenge(words);
        case "proof" -> {
          Proof proof = new Proof(words.subList(1, words.size()));
          yield proof.secretCount() > PeerSecrets.MOST ? null : proof;
        }
        case "refused" -> {
          PeerRefusal reason = PeerRefusal.ofLabel(words.get(1));
          yield reason == null ? null : new Refused(reason);
        }
        default -> null;
      };
    } catch (IllegalArgumentException | IndexOutOfBoundsException malformed) {
      return null;
    }
  }

  private static Claim claim(List<String> words) {
    Map<String, String> further = further(words, 8);
    return new Claim(
        words.get(3),
        new NodeId(words.get(4)),
        further.containsKey("any") ? null : new NodeId(words.get(5)),
        words.get(6),
        words.get(7).equals("1"),
        Announcement.parse(further));
  }

  private static Challenge challenge(List<String> words) {
    Map<String, String> further = further(words, 4);
    String node = further.get("node");
    return new Challenge(
        words.get(1),
        words.get(2),
        words.get(3),
        node == null ? null : new NodeId(node),
        further.containsKey("removed"));
  }

  private static Map<String, String> further(List<String> words, int first) {
    Map<String, String> values = new HashMap<>();
    for (String word : words.subList(first, words.size())) {
      int equalsAt = word.indexOf('=');
      if (equalsAt > 0) {
        values.put(word.substring(0, equalsAt), word.substring(equalsAt + 1));
      }
    }
    return values;
  }
}

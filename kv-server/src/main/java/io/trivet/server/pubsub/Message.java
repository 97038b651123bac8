package io.trivet.server.pubsub;

import io.trivet.storage.value.Bytes;
import java.nio.charset.StandardCharsets;

/// A message as subscribers of one name see it, encoded once for all of them.
///
/// ```
/// *3 message CHANNEL PAYLOAD     *4 pmessage PATTERN CHANNEL PAYLOAD     *3 smessage CHANNEL PAYLOAD
/// ```
///
/// RESP3 differs in the first byte only, which is `>` there. Channel and payload are encoded once,
/// however many patterns match.
///
/// Threads: immutable.
public final class Message {
  private static final byte ARRAY = '*';
  private static final byte PUSH = '>';
  private static final byte[] CHANNEL_HEAD = encode("*3\r\n", word(ChannelKind.CHANNEL));
  private static final byte[] SHARD_HEAD = encode("*3\r\n", word(ChannelKind.SHARD));

  private final ChannelKind kind;
  private final Bytes name;
  private final Bytes channel;
  private final byte[] head;
  private final byte[] body;

  private Message(ChannelKind kind, Bytes name, Bytes channel, byte[] head, byte[] body) {
    this.kind = kind;
    this.name = name;
    this.channel = channel;
    this.head = head;
    this.body = body;
  }

  /// A message for the subscribers of a channel.
  static Message ofChannel(ChannelKind kind, Bytes channel, Bytes payload) {
    byte[] head = kind == ChannelKind.SHARD ? SHARD_HEAD : CHANNEL_HEAD;
    return new Message(kind, channel, channel, head, encode("", channel, payload));
  }

  /// The same message for the subscribers of a pattern. It shares the body.
  Message forPattern(Bytes pattern) {
    byte[] patternHead = encode("*4\r\n", word(ChannelKind.PATTERN), pattern);
    return new Message(ChannelKind.PATTERN, pattern, channel, patternHead, body);
  }

  /// What the subscription names that it is sent for.
  public ChannelKind kind() {
    return kind;
  }

  /// The channel or pattern of the subscription that it is sent for.
  public Bytes name() {
    return name;
  }

  /// Where it was published.
  public Bytes channel() {
    return channel;
  }

  /// The first byte.
  ///
  /// @param isPush whether the client distinguishes messages from replies (RESP3)
  public byte first(boolean isPush) {
    return isPush ? PUSH : ARRAY;
  }

  /// The bytes before the channel, of which the first is to be [#first]. Not to be changed.
  public byte[] head() {
    return head;
  }

  /// The remaining bytes: channel and payload. Not to be changed.
  public byte[] body() {
    return body;
  }

  private static Bytes word(ChannelKind kind) {
    return Bytes.utf8(kind.message());
  }

  private static byte[] encode(String header, Bytes... elements) {
    byte[][] lengths = new byte[elements.length][];
    int total = header.length();
    for (int i = 0; i < elements.length; i++) {
      lengths[i] = Integer.toString(elements[i].length()).getBytes(StandardCharsets.US_ASCII);
      total = Math.addExact(total, lengths[i].length + elements[i].length() + 5);
    }
    byte[] encoded = new byte[total];
    int at = put(encoded, 0, header.getBytes(StandardCharsets.US_ASCII));
    for (int i = 0; i < elements.length; i++) {
      at = put(encoded, at, (byte) '$');
      at = put(encoded, at, lengths[i]);
      at = put(encoded, at, (byte) '\r', (byte) '\n');
      at = put(encoded, at, elements[i].array());
      at = put(encoded, at, (byte) '\r', (byte) '\n');
    }
    return encoded;
  }

  private static int put(byte[] target, int at, byte... source) {
    System.arraycopy(source, 0, target, at, source.length);
    return at + source.length;
  }
}

package io.trivet.server.cluster;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.handler.timeout.ReadTimeoutHandler;
import io.trivet.raft.peer.FrameDecoder;
import io.trivet.raft.peer.FrameSpec;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// The bytes of [TalkMessage]s. Whoever connects begins with [#MAGIC]; then messages follow, in
/// both directions, each with its length in front:
///
/// ```
///  0          4
///  +----------+------------------+
///  | length   | text in UTF-8    |    length: of the text, big-endian
///  +----------+------------------+
/// ```
///
/// Threads: the event loop of its channel.
final class GossipCodec {
  /// `TVNT`: what a connection begins with.
  static final int MAGIC = 0x54564E54;

  /// Of a message from somebody who has not said who he is.
  static final int MAX_HELLO_BYTES = 256;

  /// A map with as many shards as there are slots has about 1 MiB.
  static final int MAX_BYTES = 4 << 20;

  private static final FrameSpec SPEC = new FrameSpec("gossip", 1, MAX_BYTES);
  private static final int SILENT_SECONDS = 5;

  /// Most messages are the same as the one before.
  private String lastText = "";

  private @Nullable TalkMessage last;

  private GossipCodec() {}

  /// A handler that reads a connection which the other end has opened.
  static FrameDecoder acceptorDecoder() {
    return FrameDecoder.accepting(SPEC, MAGIC, MAX_HELLO_BYTES, new GossipCodec()::parse);
  }

  /// A handler that reads a connection which this node has opened.
  static FrameDecoder connectorDecoder() {
    return FrameDecoder.of(SPEC, new GossipCodec()::parse);
  }

  private TalkMessage parse(ByteBuf content) {
    String text = content.toString(StandardCharsets.UTF_8);
    try {
      if (last == null || !text.equals(lastText)) {
        last = TalkMessage.decode(text);
        lastText = text;
      }
      return last;
    } catch (IllegalArgumentException e) {
      throw SPEC.malformed("'" + text.lines().findFirst().orElse("") + "'");
    }
  }

  /// Closes a connection over which nothing has come for some seconds: the other end is gone, or
  /// cannot be reached.
  static ReadTimeoutHandler silence() {
    return new ReadTimeoutHandler(SILENT_SECONDS);
  }

  /// What a connection has been given to send and has not sent.
  static long unsentBytes(Channel channel) {
    ChannelOutboundBuffer unsent = channel.unsafe().outboundBuffer();
    return unsent == null ? 0 : unsent.totalPendingWriteBytes();
  }

  /// Sends a message at once.
  static void send(Channel channel, TalkMessage message) {
    send(channel, encode(message));
  }

  /// Sends an encoded message at once.
  static void send(Channel channel, ByteBuf bytes) {
    var _ = channel.writeAndFlush(bytes, channel.voidPromise());
  }

  /// The magic number and a message behind it.
  static ByteBuf first(TalkMessage message) {
    return Unpooled.wrappedBuffer(Unpooled.copyInt(MAGIC), encode(message));
  }

  static ByteBuf encode(TalkMessage message) {
    byte[] text = TalkMessage.encode(message).getBytes(StandardCharsets.UTF_8);
    return Unpooled.wrappedBuffer(Unpooled.copyInt(text.length), Unpooled.wrappedBuffer(text));
  }
}

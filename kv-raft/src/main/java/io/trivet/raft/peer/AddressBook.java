package io.trivet.raft.peer;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.timeout.ReadTimeoutHandler;
import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// The protocol in which a node tells where the nodes that have moved are (ADR 0061).
///
/// After the handshake the connector sends the four bytes `TRVA`. The answer is a length in four
/// bytes, big-endian, and a line `NODE HOST:PORT` in ASCII for each such node; then the connection
/// is closed. A reader ignores other lines. On the wire: never change, never reuse.
///
/// Threads: the event loop of each connection.
public final class AddressBook {
  private static final int MAGIC = 0x54_52_56_41; // TRVA
  private static final int MOST_BYTES = 1 << 20;
  private static final FrameSpec ANSWER =
      new FrameSpec("address book", 0, MOST_BYTES - Integer.BYTES);
  private static final int SILENT_SECONDS = 5;

  private AddressBook() {}

  /// The answering side, for members and for nodes without a map.
  static List<PeerProtocol> protocols(PeerLocations locations) {
    Consumer<Channel> answer = channel -> answer(channel, locations.moved());
    return List.of(PeerProtocol.of(MAGIC, answer), PeerProtocol.forSeeking(MAGIC, answer));
  }

  private static void answer(Channel channel, Map<NodeId, NodeAddress> moved) {
    StringBuilder text = new StringBuilder();
    moved.forEach((node, address) -> text.append(node + " " + address + "\n"));
    ByteBuf bytes = Unpooled.buffer().writeInt(text.length());
    bytes.writeCharSequence(text, US_ASCII);
    channel.pipeline().addLast(new Reader(_ -> {}));
    channel.writeAndFlush(bytes).addListener(ChannelFutureListener.CLOSE);
  }

  /// Asks over a connection that has passed the handshake, and closes it.
  ///
  /// @param answered told at most once
  static void ask(Channel channel, Consumer<Map<NodeId, NodeAddress>> answered) {
    channel
        .pipeline()
        .addLast(
            new ReadTimeoutHandler(SILENT_SECONDS),
            FrameDecoder.of(ANSWER, ByteBuf::retainedSlice),
            new Reader(text -> {
              answered.accept(parse(text));
              var _ = channel.close();
            }));
    var _ = channel.writeAndFlush(Unpooled.copyInt(MAGIC));
  }

  /// Asks a seed, for a node without a map; blocks as long as the socket's timeout allows.
  public static Map<NodeId, NodeAddress> ask(Socket socket, SeedHandshake handshake)
      throws IOException {
    socket.getOutputStream().write(ByteBuffer.allocate(Integer.BYTES).putInt(MAGIC).array());
    String reply = new String(handshake.reply(MOST_BYTES), US_ASCII);
    return parse(reply.substring(Math.min(Integer.BYTES, reply.length())));
  }

  private static Map<NodeId, NodeAddress> parse(String text) {
    Map<NodeId, NodeAddress> moved = new HashMap<>();
    for (String line : text.lines().toList()) {
      String[] words = line.split(" ", -1);
      NodeAddress address = words.length == 2 ? NodeAddress.parse(words[1]) : null;
      if (address != null && words[0].matches("[\\w.-]{1,64}")) {
        moved.put(new NodeId(words[0]), address);
      }
    }
    return moved;
  }

  /// Takes what arrives as text, and closes the connection on any error.
  private static final class Reader extends SimpleChannelInboundHandler<ByteBuf> {
    private final Consumer<String> texts;

    Reader(Consumer<String> texts) {
      this.texts = texts;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, ByteBuf bytes) {
      texts.accept(bytes.toString(US_ASCII));
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
      var _ = ctx.close();
    }
  }
}

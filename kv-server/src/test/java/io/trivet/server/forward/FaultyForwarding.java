package io.trivet.server.forward;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.trivet.raft.peer.PeerProtocol;
import io.trivet.server.receipt.Outcomes;
import io.trivet.server.resp.RespEncoder;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/// Bugs that a simulation plants at the primary's end of the forwarding connections.
public final class FaultyForwarding {
  /// Two RPUSHes in a row, on one key and with elements of one length.
  private static final Pattern TWO_APPENDS =
      Pattern.compile("(\\*3\r\n\\$5\r\nRPUSH\r\n\\S+\r\n\\S+\r\n\\S+\r\n)(\\S+\r\n)\\1(\\S+\r\n)");

  /// The start of a reply with versions, whose first byte belongs to the epoch.
  private static final Pattern VERSIONS = Pattern.compile("\\*[12]\r\n\\$(\\d+)\r\n(?=\0)");

  private FaultyForwarding() {}

  /// Whether another node forwards requests over this channel.
  public static boolean isAccepted(Channel channel) {
    return channel.pipeline().get(ReplyWatch.class) != null;
  }

  /// Each [Welcome] says that nothing of the previous connection was applied.
  public static PeerProtocol withoutReceipts(PeerProtocol real) {
    return with(real, DeniedReceipts::new);
  }

  /// Consecutive appends change places.
  public static PeerProtocol reordering(PeerProtocol real) {
    return with(real, SwappedAppends::new);
  }

  /// The versions of validated reads are all zero.
  public static PeerProtocol withConstantVersions(PeerProtocol real) {
    return with(real, ZeroVersions::new);
  }

  private static PeerProtocol with(PeerProtocol real, Supplier<ChannelHandler> bug) {
    return new PeerProtocol(
        real.beginning(),
        real.acceptor().andThen(channel -> channel.pipeline().addFirst(bug.get())),
        real.isBounded(),
        real.isForSeeking());
  }

  private static final class DeniedReceipts extends ChannelOutboundHandlerAdapter {
    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
      ByteBuf answer = (ByteBuf) message;
      String text = answer.toString(ISO_8859_1);
      if (text.startsWith("$")) {
        long connection = Welcome.parse(text.substring(1)).connection();
        new RespEncoder()
            .write(
                new Welcome(connection, new Outcomes(0, Map.of())).reply(),
                answer.clear(),
                RespEncoder.RESP2);
      }
      ctx.write(answer, promise);
      ctx.pipeline().remove(this);
    }
  }

  private static final class ZeroVersions extends ChannelOutboundHandlerAdapter {
    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
      ByteBuf replies = (ByteBuf) message;
      VERSIONS
          .matcher(replies.toString(ISO_8859_1))
          .results()
          .forEach(match ->
              replies.setZero(
                  replies.readerIndex() + match.end(), Integer.parseInt(match.group(1))));
      ctx.write(replies, promise);
    }
  }

  private static final class SwappedAppends extends ChannelInboundHandlerAdapter {
    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
      ByteBuf requests = (ByteBuf) message;
      String swapped = TWO_APPENDS.matcher(requests.toString(ISO_8859_1)).replaceAll("$1$3$1$2");
      requests.setCharSequence(requests.readerIndex(), swapped, ISO_8859_1);
      ctx.fireChannelRead(requests);
    }
  }
}

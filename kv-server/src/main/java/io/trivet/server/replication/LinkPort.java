package io.trivet.server.replication;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.trivet.raft.peer.FrameDecoder;
import io.trivet.raft.peer.PeerProtocol;
import io.trivet.raft.peer.SocketText;
import io.trivet.server.replication.LinkMessage.Hello;
import io.trivet.server.replication.LinkMessage.Refused;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The replication link on a node's peer port: each standby that connects goes to the group that
/// its greeting names.
///
/// Threads: any; each connection on its event loop.
public final class LinkPort {

  private static final Logger LOG = LoggerFactory.getLogger(LinkPort.class);
  private static final int MAX_UNKNOWN = 8;

  private final int helloMs;
  private final Map<String, StandbySessions> groups = new ConcurrentHashMap<>();
  private final AtomicInteger unknown = new AtomicInteger();
  private final Transfers transfers = new Transfers();

  /// A port that waits for greetings as long as the links do.
  public LinkPort() {
    this(LinkSettings.HELLO_MS);
  }

  /// @param helloMs after which a connection without a greeting is closed
  LinkPort(int helloMs) {
    this.helloMs = helloMs;
  }

  /// What the peer port speaks with standbys.
  public PeerProtocol protocol() {
    return PeerProtocol.of(LinkCodec.MAGIC, this::accept);
  }

  /// What the full resyncs of this node's groups share.
  public Transfers transfers() {
    return transfers;
  }

  /// From now on the standbys of that group are served.
  public void open(StandbySessions sessions) {
    groups.put(sessions.settings().groupId(), sessions);
  }

  /// New standbys of that group are refused.
  public void close(StandbySessions sessions) {
    groups.remove(sessions.settings().groupId(), sessions);
  }

  /// Takes a connection whose first bytes are the magic number, unread. Adds its handlers.
  public void accept(Channel channel) {
    if (unknown.get() >= MAX_UNKNOWN) {
      LOG.warn(
          "replication link refused remote={} unknown={}",
          SocketText.of(channel.remoteAddress()),
          unknown);
      var _ = channel.close();
      return;
    }
    LinkCodec codec = new LinkCodec();
    FrameDecoder decoder = codec.acceptorDecoder();
    channel.pipeline().addLast(decoder, new Greeting(codec, decoder));
  }

  /// Waits for the first message, and leaves the pipeline to the session that it begins.
  private final class Greeting extends ChannelInboundHandlerAdapter {
    private final LinkCodec codec;
    private final FrameDecoder decoder;
    private boolean isOver;

    Greeting(LinkCodec codec, FrameDecoder decoder) {
      this.codec = codec;
      this.decoder = decoder;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
      unknown.incrementAndGet();
      var _ =
          ctx.executor()
              .schedule(
                  () -> {
                    if (!isOver) {
                      close(ctx, "the handshake timed out");
                    }
                  },
                  helloMs,
                  TimeUnit.MILLISECONDS);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
      isOver = true;
      unknown.decrementAndGet();
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
      if (isOver || !(message instanceof Hello hello)) {
        LinkCodec.release((LinkMessage) message);
        close(ctx, "no greeting");
        return;
      }
      StandbySessions sessions = groups.get(hello.groupId());
      if (sessions == null) {
        isOver = true;
        Refused refused = new Refused(0, LinkRefusal.OTHER_GROUP, null);
        LOG.info("standby refused node={} why={}", hello.member().node(), refused);
        var _ =
            ctx.writeAndFlush(codec.encode(ctx.alloc(), refused))
                .addListener(ChannelFutureListener.CLOSE);
        return;
      }
      ctx.pipeline().addLast(sessions.session(ctx.channel(), codec, decoder));
      ctx.fireChannelRead(hello);
      ctx.pipeline().remove(this);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
      close(ctx, cause.toString());
    }

    private void close(ChannelHandlerContext ctx, String reason) {
      if (!isOver) {
        LOG.warn(
            "replication link closed remote={} reason={}",
            SocketText.of(ctx.channel().remoteAddress()),
            reason);
      }
      isOver = true;
      var _ = ctx.close();
    }
  }
}

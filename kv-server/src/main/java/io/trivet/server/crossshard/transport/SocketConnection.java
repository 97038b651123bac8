package io.trivet.server.crossshard.transport;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.handler.codec.CorruptedFrameException;
import io.trivet.raft.NodeAddress;
import io.trivet.raft.peer.FrameDecoder;
import io.trivet.raft.peer.PeerLink;
import io.trivet.raft.peer.PeerTransport;
import io.trivet.raft.peer.SocketText;
import io.trivet.server.crossshard.protocol.TransactionMessage;
import io.trivet.server.forward.KeepAlive;
import io.trivet.server.forward.ReplyWatch;
import io.trivet.server.thread.BufferShortage;
import io.trivet.server.thread.RootTask;
import io.trivet.server.thread.ThreadRoots;
import io.trivet.server.view.ShardFacts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One end of a connection between the primaries of two nodes, with [MessageFraming].
///
/// The messages of one turn of the loop leave in one write. They stay objects, which count against
/// the node's heap for transactions, until the socket can take them.
///
/// An empty frame says that its sender is reading: it answers the greeting, and is repeated while a
/// large frame arrives. The sender of that frame cannot see otherwise that it makes progress.
///
/// Threads: the owner's event loop. Bounded (I36): the socket's buffer holds [#WATER_MARK] and one
/// message. The connection is closed if messages wait for [#STALL_MS] without progress, or
/// [#MOST_QUEUED] wait.
final class SocketConnection extends ChannelInboundHandlerAdapter implements ShardConnection {
  private static final Logger LOG = LoggerFactory.getLogger(SocketConnection.class);

  private static final int CONNECT_MS = 1_000;
  private static final int STALL_MS = 2_000;

  /// Periods of [#STALL_MS] that are allowed while pauses are expected.
  private static final int MAX_BUSY_STALLS = 3;

  private static final int MOST_QUEUED = 1 << 20;
  private static final int BATCH_BYTES = 1 << 16;
  private static final WriteBufferWaterMark WATER_MARK = new WriteBufferWaterMark(1 << 19, 1 << 20);

  /// A shorter frame arrives too quickly to delay a heartbeat.
  private static final int LARGE_FRAME_BYTES = 1 << 18;

  /// Between two empty frames, and how long each counts as progress.
  private static final long REPORT_NS = MILLISECONDS.toNanos(100);

  private static final long PROGRESS_NS = MILLISECONDS.toNanos(500);

  private final ShardEndpoint owner;
  private final FrameDecoder decoder = MessageFraming.decoder(this::frameProgressed);
  private final ArrayDeque<TransactionMessage> queue = new ArrayDeque<>();
  private final Runnable flush = this::flush;

  /// Both null for an accepted connection.
  private @Nullable NodeAddress address;

  private @Nullable PeerLink link;
  private @Nullable Channel channel;
  private boolean isReady;
  private boolean isClosed;
  private boolean isFlushDue;
  private boolean isWatched;
  private boolean hasProgressed;
  private int stalls;
  private long transferringUntilNs;
  private long nextReportNs;

  private SocketConnection(ShardEndpoint owner) {
    this.owner = owner;
    this.transferringUntilNs = owner.nowNs();
    this.nextReportNs = transferringUntilNs;
  }

  /// Connects to the primary of a shard. Messages wait until it has answered the greeting.
  static SocketConnection dial(ShardEndpoint owner, PeerTransport peers, ShardFacts target) {
    SocketConnection made = new SocketConnection(owner);
    NodeAddress address = target.primary().node().peer();
    PeerLink link =
        new PeerLink(
            peers.dialer(),
            owner.loop(),
            InetSocketAddress.createUnresolved(address.host(), address.port()),
            CONNECT_MS,
            made::prepare,
            () -> {});
    made.address = address;
    made.link = link;
    var _ =
        link.connect()
            .whenComplete(
                (channel, _) -> owner.execute(() -> made.connected(channel, target.number())));
    return made;
  }

  /// Answers the greeting on a channel that is registered with the owner's loop.
  static SocketConnection accepted(ShardEndpoint owner, Channel channel) {
    SocketConnection made = new SocketConnection(owner);
    made.prepare(channel);
    made.channel = channel;
    made.isReady = true;
    made.reportReading(channel);
    if (!channel.isActive()) {
      owner.execute(made::close);
    }
    return made;
  }

  private void prepare(Channel made) {
    KeepAlive.setForLane(made);
    made.config().setWriteBufferWaterMark(WATER_MARK);
    made.pipeline().addLast(new ReplyWatch(), decoder, this);
  }

  private void connected(@Nullable Channel made, int shard) {
    if (made == null) {
      close();
    } else if (!isClosed) {
      channel = made;
      hasProgressed = true;
      TransactionPort.greet(made, shard);
    }
  }

  /// Whether this end has dialed the node that serves a shard now.
  boolean leadsTo(ShardFacts target) {
    return target.primary().node().peer().equals(address);
  }

  @Override
  public void reply(TransactionMessage message) {
    if (isClosed) {
      return;
    }
    queue.add(message);
    owner.queued(message);
    if (!isFlushDue) {
      isFlushDue = true;
      owner.execute(flush);
    }
  }

  private void flush() {
    isFlushDue = false;
    Channel open = channel;
    try {
      while (isReady && open != null && !queue.isEmpty() && open.isWritable()) {
        var _ = open.writeAndFlush(nextBatch(open), open.voidPromise());
        hasProgressed = true;
      }
    } catch (OutOfMemoryError e) {
      BufferShortage.require(e);
      fail("no memory is left for its buffers");
    }
    if (queue.size() > MOST_QUEUED) {
      fail("too many messages wait");
    } else if (!queue.isEmpty()) {
      watchLater();
    }
  }

  private ByteBuf nextBatch(Channel open) {
    ByteBuf batch = open.alloc().directBuffer();
    try {
      while (!queue.isEmpty() && batch.readableBytes() < BATCH_BYTES) {
        TransactionMessage next = queue.remove();
        owner.dequeued(next);
        MessageFraming.write(next, batch);
      }
      return batch;
    } catch (OutOfMemoryError e) {
      batch.release();
      throw e;
    }
  }

  private void watchLater() {
    if (!isWatched && !owner.loop().isShuttingDown()) {
      isWatched = true;
      hasProgressed = false;
      var _ = owner.loop().schedule(RootTask.of(this::watch), STALL_MS, MILLISECONDS);
    }
  }

  private void watch() {
    isWatched = false;
    stalls = hasProgressed || queue.isEmpty() ? 0 : stalls + 1;
    if (queue.isEmpty()) {
      return;
    }
    if (stalls < (owner.expectsPauses() ? MAX_BUSY_STALLS : 1)) {
      watchLater();
    } else {
      fail("the other node does not read");
    }
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext ctx) {
    if (ctx.channel().isWritable() && !isFlushDue) {
      isFlushDue = true;
      owner.execute(flush);
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    if (message instanceof TransactionMessage received) {
      owner.received(this, received);
    } else {
      peerIsReading();
    }
  }

  private void peerIsReading() {
    hasProgressed = true;
    if (isReady) {
      transferringUntilNs = owner.nowNs() + PROGRESS_NS;
    } else {
      isReady = true;
      flush();
    }
  }

  private void frameProgressed(int frameBytes) {
    Channel open = channel;
    if (frameBytes < LARGE_FRAME_BYTES || open == null) {
      return;
    }
    long nowNs = owner.nowNs();
    transferringUntilNs = nowNs + PROGRESS_NS;
    if (nowNs - nextReportNs >= 0) {
      nextReportNs = nowNs + REPORT_NS;
      reportReading(open);
    }
  }

  private void reportReading(Channel open) {
    var _ = open.writeAndFlush(MessageFraming.empty(), open.voidPromise());
  }

  @Override
  public boolean isTransferring() {
    return !isClosed && owner.nowNs() - transferringUntilNs < 0;
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    if (BufferShortage.isOne(cause)) {
      fail("no memory is left for its buffers");
      return;
    }
    if (cause instanceof CorruptedFrameException) {
      fail("it sent a " + cause.getMessage());
      return;
    }
    if (!(cause instanceof IOException) && !(cause.getCause() instanceof IOException)) {
      ThreadRoots.tell(cause);
    }
    close();
  }

  private void fail(String reason) {
    Channel open = channel;
    if (!isClosed && open != null) {
      LOG.warn(
          "closing a transaction connection; its transactions are retried shard={} remote={}"
              + " reason={}",
          owner.shard(),
          SocketText.of(open.remoteAddress()),
          reason);
    }
    close();
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    close();
  }

  @Override
  public void close() {
    if (isClosed) {
      return;
    }
    isClosed = true;
    queue.forEach(owner::dequeued);
    queue.clear();
    decoder.discardInput();
    if (link != null) {
      link.close();
    } else if (channel != null) {
      var _ = channel.close();
    }
    owner.closed(this);
  }
}

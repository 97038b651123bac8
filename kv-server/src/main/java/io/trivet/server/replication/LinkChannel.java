package io.trivet.server.replication;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.EventLoop;
import io.netty.channel.WriteBufferWaterMark;
import io.trivet.raft.Cadence;
import io.trivet.raft.agent.Silence;
import io.trivet.raft.peer.SocketText;
import io.trivet.server.thread.BufferShortage;
import io.trivet.storage.time.Clock;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One end's way to the other: sends messages, and knows when it last heard, and could send.
///
/// What it is given while the channel is not writable waits in memory, so whoever has much to say
/// asks [#isWritable] before each message.
///
/// Threads: the event loop of the channel.
final class LinkChannel {

  private static final Logger LOG = LoggerFactory.getLogger(LinkChannel.class);

  private static final WriteBufferWaterMark WATER_MARK = new WriteBufferWaterMark(1 << 18, 1 << 19);

  private final Channel channel;
  private final LinkSettings settings;
  private final Clock clock;
  private final LinkCodec codec;
  private final Silence unheard;
  private final Silence untaken;
  private boolean hasProgressed; // since the last look
  private long unsentBytes; // at the last look

  LinkChannel(Channel channel, LinkSettings settings, Clock clock, LinkCodec codec) {
    this.channel = channel;
    this.settings = settings;
    this.clock = clock;
    this.codec = codec;
    long nowNs = clock.monotonicNs();
    long beatNs = TimeUnit.MILLISECONDS.toNanos(settings.beatMs());
    this.unheard = new Silence(beatNs, nowNs);
    this.untaken = new Silence(beatNs, nowNs);
    channel.config().setWriteBufferWaterMark(WATER_MARK);
  }

  Channel channel() {
    return channel;
  }

  /// The present one: a channel may move once, before its session begins.
  EventLoop loop() {
    return channel.eventLoop();
  }

  Clock clock() {
    return clock;
  }

  /// Gives a message to the channel, which sends it with the next flush.
  void write(LinkMessage message) {
    hasProgressed |= isWritable();
    try {
      var _ = channel.write(codec.encode(channel.alloc(), message), channel.voidPromise());
    } catch (OutOfMemoryError e) {
      breakOff(e);
    }
  }

  /// Like [#write(LinkMessage)], with a payload that lies in native memory and is copied.
  void write(LinkMessage message, long address, int bytes) {
    hasProgressed |= isWritable();
    try {
      ByteBuf encoded = codec.encode(channel.alloc(), message, address, bytes);
      var _ = channel.write(encoded, channel.voidPromise());
    } catch (OutOfMemoryError e) {
      breakOff(e);
    }
  }

  /// Sends a chunk without copying its payload, which the channel owns from now on.
  void sendChunk(LinkMessage.Chunk chunk) {
    hasProgressed |= isWritable();
    ByteBuf header;
    try {
      header = codec.encodeHeader(channel.alloc(), chunk);
    } catch (OutOfMemoryError e) {
      chunk.bytes().release();
      breakOff(e);
      return;
    }
    var _ = channel.write(header, channel.voidPromise());
    var _ = channel.writeAndFlush(chunk.bytes(), channel.voidPromise());
  }

  /// Clients have used up the memory for buffers. Nothing may follow a message that is left out;
  /// the next connection goes on from what has arrived.
  private void breakOff(OutOfMemoryError error) {
    BufferShortage.require(error);
    LOG.warn(
        "replication link closed, no memory is left for its buffers remote={}",
        SocketText.of(channel.remoteAddress()));
    var _ = channel.close();
  }

  void flush() {
    channel.flush();
  }

  void send(LinkMessage message) {
    write(message);
    channel.flush();
  }

  /// Closes the channel once the message is on its way.
  void sendLast(LinkMessage message) {
    write(message);
    var _ = channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
  }

  boolean isWritable() {
    return channel.isWritable();
  }

  /// Something came.
  void heard() {
    unheard.heard(clock.monotonicNs());
  }

  /// The other end has acknowledged more. A large socket buffer can hide that for seconds.
  void acknowledged() {
    hasProgressed = true;
  }

  /// Runs a task when this end has to say next that it is there.
  void atNextBeat(Runnable task) {
    long dueNs = Cadence.untilNextNs(clock.monotonicNs(), settings.beatMs() * Clock.NS_PER_MS);
    var _ = loop().schedule(task, dueNs, TimeUnit.NANOSECONDS);
  }

  /// Runs a task on the event loop when so many milliseconds have passed.
  void after(long ms, Runnable task) {
    var _ = loop().schedule(task, ms, TimeUnit.MILLISECONDS);
  }

  /// What is wrong with the other end; null if nothing is. Asked at each beat: an event loop that
  /// was busy asks before it reads what came meanwhile.
  @Nullable Fault fault() {
    long nowNs = clock.monotonicNs();
    if (takeProgress()) {
      untaken.heard(nowNs);
    }
    boolean isSilent = unheard.lookNs(nowNs) > TimeUnit.MILLISECONDS.toNanos(settings.silenceMs());
    boolean isStalled = untaken.lookNs(nowNs) > TimeUnit.MILLISECONDS.toNanos(settings.stallMs());
    return isSilent ? Fault.SAYS_NOTHING : isStalled ? Fault.TAKES_NOTHING : null;
  }

  /// Whether the other end has received anything since the last call. A sender with a backlog
  /// refills the channel as soon as it is writable, so a look hardly ever finds it writable.
  private boolean takeProgress() {
    ChannelOutboundBuffer buffer = channel.unsafe().outboundBuffer();
    long unsent = buffer == null ? 0 : buffer.totalPendingWriteBytes() - buffer.currentProgress();
    boolean isReceiving = hasProgressed || isWritable() || unsent < unsentBytes;
    hasProgressed = false;
    unsentBytes = unsent;
    return isReceiving;
  }

  /// Why the other end counts as gone.
  enum Fault {
    SAYS_NOTHING,
    TAKES_NOTHING
  }
}

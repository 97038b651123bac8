package io.trivet.raft.peer;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Carries the [HandshakeMessage]s of one connection, in either role, and bounds their size and
/// time. The handshake ends exactly once: with [#succeed], [#abandon] or a failure.
///
/// Threads: the event loop of its channel.
final class HandshakeChannel extends ByteToMessageDecoder {

  /// Takes the text of the next message.
  @FunctionalInterface
  interface Step {
    void take(String text) throws PeerRefusedException;
  }

  private final Channel channel;
  private final Consumer<PeerRefusal> onFailure;
  private final Future<?> timeout;
  private int bytesToSkip;
  private @Nullable Step next;
  private boolean isOver;
  private boolean hasReceived;

  /// Adds itself to the end of the pipeline.
  ///
  /// @param bytesToSkip before the first message
  /// @param onFailure told why the handshake failed; the connection is closed then
  HandshakeChannel(
      Channel channel, int bytesToSkip, int timeoutMs, Consumer<PeerRefusal> onFailure) {
    this.channel = channel;
    this.bytesToSkip = bytesToSkip;
    this.onFailure = onFailure;
    this.timeout =
        channel
            .eventLoop()
            .schedule(() -> fail(PeerRefusal.TIMEOUT), timeoutMs, TimeUnit.MILLISECONDS);
    channel.pipeline().addLast(this);
  }

  /// The next message goes to this step. One that comes while no step waits fails the handshake.
  void expect(Step step) {
    next = step;
  }

  void send(String text) {
    var _ = channel.writeAndFlush(Unpooled.wrappedBuffer(HandshakeMessage.frame(text)));
  }

  /// Whether the other end has sent anything.
  boolean hasReceived() {
    return hasReceived;
  }

  boolean isOver() {
    return isOver;
  }

  /// Leaves the connection to the handlers that the caller adds now.
  void succeed() {
    end();
    channel.pipeline().remove(this);
  }

  /// Closes the connection without a failure.
  void abandon() {
    end();
    var _ = channel.close();
  }

  /// Tells the other end why, if it may still listen, and closes the connection.
  void fail(PeerRefusal refusal) {
    boolean isListening = refusal != PeerRefusal.CLOSED && refusal != PeerRefusal.TIMEOUT;
    finish(isListening ? new HandshakeMessage.Refused(refusal).text() : null, refusal);
  }

  /// Fails, and closes the connection after a last message, if there is one.
  void finish(@Nullable String text, PeerRefusal refusal) {
    if (isOver) {
      return;
    }
    end();
    onFailure.accept(refusal);
    if (text == null) {
      var _ = channel.close();
    } else {
      channel
          .writeAndFlush(Unpooled.wrappedBuffer(HandshakeMessage.frame(text)))
          .addListener(ChannelFutureListener.CLOSE);
    }
  }

  private void end() {
    isOver = true;
    timeout.cancel(false);
  }

  @Override
  protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
    hasReceived = true;
    int skipped = Math.min(isOver ? Integer.MAX_VALUE : bytesToSkip, in.readableBytes());
    in.skipBytes(skipped);
    bytesToSkip = Math.max(0, bytesToSkip - skipped);
    if (in.readableBytes() < Short.BYTES) {
      return;
    }
    int length = in.getUnsignedShort(in.readerIndex());
    Step step = next;
    if (step == null || length > HandshakeMessage.MAX_BYTES) {
      fail(PeerRefusal.MALFORMED);
    } else if (in.readableBytes() >= Short.BYTES + length) {
      next = null;
      try {
        step.take(in.skipBytes(Short.BYTES).readCharSequence(length, US_ASCII).toString());
      } catch (PeerRefusedException e) {
        fail(e.refusal());
      }
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) throws Exception {
    fail(PeerRefusal.CLOSED);
    super.channelInactive(ctx);
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    fail(PeerRefusal.CLOSED);
  }
}

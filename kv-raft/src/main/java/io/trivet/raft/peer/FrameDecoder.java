package io.trivet.raft.peer;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.List;
import java.util.Objects;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/// Splits the bytes of a peer connection into frames, and passes on one message for each (ADR
/// 0171).
///
/// ```
/// | length u32, big-endian | that many bytes of content |
/// ```
///
/// A length is checked as soon as it arrives. Invalid bytes raise a [CorruptedFrameException], and
/// a shortage of memory raises the allocator's own error. All later input is dropped, and the
/// channel's owner must close it. Unless the decoder is [#preallocating], its buffer grows with the
/// bytes that have arrived, whatever the length says.
///
/// Threads: the event loop of its channel.
public final class FrameDecoder extends ByteToMessageDecoder {

  /// Converts the content of a frame to a message.
  @FunctionalInterface
  public interface Parser {
    /// Throws [FrameSpec#malformed] if the content is invalid.
    ///
    /// @param content its readable bytes are the content, during the call only; a message may keep
    ///   a retained slice
    Object parse(ByteBuf content);
  }

  private final FrameSpec spec;
  private final Parser parser;

  /// Null unless the decoder preallocates.
  private final @Nullable IntConsumer onProgress;

  private @Nullable Integer expectedMagic;
  private int untrustedMaxBytes = Integer.MAX_VALUE;
  private boolean isDiscarding;

  /// The preallocated content of an incomplete frame.
  private @Nullable ByteBuf partial;

  private FrameDecoder(FrameSpec spec, Parser parser, @Nullable IntConsumer onProgress) {
    this.spec = spec;
    this.parser = parser;
    this.onProgress = onProgress;
  }

  /// A decoder for input that consists of frames only.
  public static FrameDecoder of(FrameSpec spec, Parser parser) {
    return new FrameDecoder(spec, parser, null);
  }

  /// A decoder for input that starts with a magic number of four bytes.
  ///
  /// @param untrustedMaxBytes the longest content until [#trust] is called
  public static FrameDecoder accepting(
      FrameSpec spec, int magic, int untrustedMaxBytes, Parser parser) {
    FrameDecoder decoder = of(spec, parser);
    decoder.expectedMagic = magic;
    decoder.untrustedMaxBytes = untrustedMaxBytes;
    return decoder;
  }

  /// A decoder for very large frames from a trusted peer. It collects an incomplete frame in one
  /// direct buffer of the final size, because a growing buffer would be copied at every step.
  ///
  /// @param onProgress gets the frame's length after each read that leaves its content incomplete
  public static FrameDecoder preallocating(FrameSpec spec, Parser parser, IntConsumer onProgress) {
    return new FrameDecoder(spec, parser, onProgress);
  }

  /// Allows the protocol's full length from the next frame on.
  public void trust() {
    untrustedMaxBytes = Integer.MAX_VALUE;
  }

  /// Frees a preallocated frame and drops all further input. Handlers and the progress callback may
  /// call this.
  public void discardInput() {
    isDiscarding = true;
    if (partial != null) {
      partial.release();
      partial = null;
    }
  }

  @Override
  protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
    try {
      if (isDiscarding) {
        in.skipBytes(in.readableBytes());
      } else if (partial != null) {
        continueFrame(partial, in, out);
      } else if (in.readableBytes() >= Integer.BYTES) {
        if (expectedMagic == null) {
          beginFrame(ctx, in, out);
        } else {
          readMagic(expectedMagic, in);
        }
      }
    } catch (RuntimeException | OutOfMemoryError e) {
      discardInput(); // nothing may follow a lost message
      throw e;
    }
  }

  private void readMagic(int expected, ByteBuf in) {
    int magic = in.readInt();
    if (magic != expected) {
      throw spec.malformed("unknown magic number " + Integer.toHexString(magic));
    }
    expectedMagic = null;
  }

  private void beginFrame(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
    int length = in.getInt(in.readerIndex());
    if (!spec.allows(length) || length > untrustedMaxBytes) {
      throw spec.malformed("a frame of " + Integer.toUnsignedString(length) + " bytes");
    }
    if (in.readableBytes() - Integer.BYTES >= length) {
      out.add(parseInPlace(in.skipBytes(Integer.BYTES), length));
    } else if (onProgress != null) {
      partial = ctx.alloc().directBuffer(length, length);
      continueFrame(partial, in.skipBytes(Integer.BYTES), out);
    }
  }

  /// Hides later frames from the parser, which saves allocating a slice for each frame.
  private Object parseInPlace(ByteBuf in, int length) {
    int inputEnd = in.writerIndex();
    int frameEnd = in.readerIndex() + length;
    try {
      return parser.parse(in.writerIndex(frameEnd));
    } finally {
      in.setIndex(frameEnd, inputEnd);
    }
  }

  private void continueFrame(ByteBuf content, ByteBuf in, List<Object> out) {
    content.writeBytes(in, Math.min(in.readableBytes(), content.writableBytes()));
    if (content.isWritable()) {
      Objects.requireNonNull(onProgress).accept(content.capacity());
      return;
    }
    partial = null;
    try {
      out.add(parser.parse(content));
    } finally {
      content.release();
    }
  }

  @Override
  protected void handlerRemoved0(ChannelHandlerContext ctx) {
    discardInput();
  }
}

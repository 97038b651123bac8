package io.trivet.raft.peer;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.CorruptedFrameException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Frame boundaries, limits and memory, for both ways of collecting a frame.
final class FrameDecoderTest {
  private static final FrameSpec SPEC = new FrameSpec("test", 0, 16 << 20);
  private static final int MAGIC = 0x41424344;

  private final List<Integer> progress = new ArrayList<>();
  private final RecordingAllocator memory = new RecordingAllocator();

  @AfterEach
  void allBuffersAreFreed() {
    assertThat(memory.buffers).allMatch(buffer -> buffer.refCnt() == 0);
  }

  @Test
  void framesArriveWholeHoweverTheInputIsSplit() {
    ByteBuf all = frames("a", "", "a longer one", "", "", "end");
    for (int size = 1; size <= all.readableBytes(); size++) {
      for (FrameDecoder decoder : bothKinds()) {
        EmbeddedChannel channel = channel(decoder);
        for (int at = 0; at < all.readableBytes(); at += size) {
          channel.writeInbound(all.copy(at, Math.min(size, all.readableBytes() - at)));
        }
        assertThat(channel.inboundMessages())
            .containsExactly("a", "", "a longer one", "", "", "end");
      }
    }
  }

  @Test
  void invalidLengthsAndContentEndTheInput() {
    for (ByteBuf bad :
        List.of(Unpooled.copyInt(-1), Unpooled.copyInt(SPEC.maxBytes() + 1), frames("bad"))) {
      for (FrameDecoder decoder : bothKinds()) {
        EmbeddedChannel channel = channel(decoder);
        channel.writeInbound(frames("before").writeBytes(bad, 0, bad.readableBytes() - 1));
        assertRefused(channel, bad.copy(bad.readableBytes() - 1, 1));
        channel.writeInbound(frames("after"));
        assertThat(channel.inboundMessages()).containsExactly("before");
      }
    }
  }

  @Test
  void anUntrustedPeerNeedsTheMagicNumberAndShortFrames() {
    assertRefused(channel(accepting()), Unpooled.copyInt(MAGIC + 1));
    assertRefused(channel(accepting()), Unpooled.copyInt(MAGIC, 6));
  }

  @Test
  void trustAppliesToTheNextFrameOfTheSameRead() {
    FrameDecoder decoder = accepting();
    EmbeddedChannel channel = channel(decoder);
    channel
        .pipeline()
        .addLast(
            new ChannelInboundHandlerAdapter() {
              @Override
              public void channelRead(ChannelHandlerContext ctx, Object message) {
                decoder.trust();
                ctx.fireChannelRead(message);
              }
            });
    channel.writeInbound(Unpooled.copyInt(MAGIC).writeBytes(frames("hello", "a longer one")));
    assertThat(channel.inboundMessages()).containsExactly("hello", "a longer one");
  }

  @Test
  void aLengthAloneAllocatesNothingByDefault() {
    channel(FrameDecoder.of(SPEC, FrameDecoderTest::parse))
        .writeInbound(Unpooled.copyInt(SPEC.maxBytes()));
    assertThat(memory.buffers).isEmpty();
  }

  @Test
  void aLargeFrameTakesOneBufferAndReportsProgress() {
    EmbeddedChannel channel =
        channel(FrameDecoder.preallocating(SPEC, ByteBuf::capacity, progress::add));
    channel.writeInbound(Unpooled.copyInt(SPEC.maxBytes()));
    for (int i = 0; i < 16; i++) {
      channel.writeInbound(Unpooled.wrappedBuffer(new byte[1 << 20]));
    }
    assertThat(channel.inboundMessages()).containsExactly(SPEC.maxBytes());
    assertThat(memory.buffers).hasSize(1);
    assertThat(progress).hasSize(16).containsOnly(SPEC.maxBytes());
  }

  @Test
  void closingOrDiscardingFreesAnIncompleteFrame() {
    EmbeddedChannel closed = channel(preallocating());
    closed.writeInbound(Unpooled.copyInt(100));
    closed.finish();
    FrameDecoder decoder = preallocating();
    channel(decoder).writeInbound(Unpooled.copyInt(100));
    decoder.discardInput();
    assertThat(memory.buffers).extracting(ByteBuf::refCnt).containsExactly(0, 0);
  }

  @Test
  void aMemoryShortageIsReportedOnceAndUnwrapped() {
    EmbeddedChannel channel = channel(preallocating());
    memory.isExhausted = true;
    assertThatThrownBy(() -> channel.writeInbound(Unpooled.copyInt(100)))
        .isInstanceOf(OutOfMemoryError.class);
    assertThat(channel.finish()).isFalse();
  }

  private static void assertRefused(EmbeddedChannel channel, ByteBuf bytes) {
    assertThatThrownBy(() -> channel.writeInbound(bytes))
        .isInstanceOf(CorruptedFrameException.class);
  }

  private List<FrameDecoder> bothKinds() {
    return List.of(FrameDecoder.of(SPEC, FrameDecoderTest::parse), preallocating());
  }

  private FrameDecoder preallocating() {
    return FrameDecoder.preallocating(SPEC, FrameDecoderTest::parse, progress::add);
  }

  private static FrameDecoder accepting() {
    return FrameDecoder.accepting(SPEC, MAGIC, 5, FrameDecoderTest::parse);
  }

  private EmbeddedChannel channel(FrameDecoder decoder) {
    EmbeddedChannel channel = new EmbeddedChannel(decoder);
    channel.config().setAllocator(memory);
    return channel;
  }

  private static String parse(ByteBuf content) {
    String text = content.toString(US_ASCII);
    if (text.equals("bad")) {
      throw SPEC.malformed(text);
    }
    return text;
  }

  private static ByteBuf frames(String... texts) {
    ByteBuf all = Unpooled.buffer();
    for (String text : texts) {
      all.writeInt(text.length()).writeCharSequence(text, US_ASCII);
    }
    return all;
  }

  private static final class RecordingAllocator extends AbstractByteBufAllocator {
    final List<ByteBuf> buffers = new ArrayList<>();
    boolean isExhausted;

    @Override
    protected ByteBuf newHeapBuffer(int capacity, int maxCapacity) {
      buffers.add(Unpooled.buffer(capacity, maxCapacity));
      return buffers.getLast();
    }

    @Override
    protected ByteBuf newDirectBuffer(int capacity, int maxCapacity) {
      if (isExhausted) {
        throw new OutOfMemoryError("direct buffer memory");
      }
      return newHeapBuffer(capacity, maxCapacity);
    }

    @Override
    public boolean isDirectBufferPooled() {
      return false;
    }
  }
}

package io.trivet.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.DecoderException;
import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.peer.FrameDecoder;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/// The bytes of what nodes say to each other.
final class GossipCodecTest {
  private static final TalkMessage HELLO = new TalkMessage.Hello("c0ffee", new NodeId("n1"));

  private static final List<TalkMessage> MESSAGES =
      List.of(
          HELLO,
          new TalkMessage.State(7, new Served(List.of(), List.of()), List.of(), List.of(), null),
          new TalkMessage.State(
              7,
              new Served(List.of(new Tenure(1, 4), new Tenure(12, 5)), List.of(2, 9)),
              List.of(new Tenure(3, 8)),
              List.of(),
              new NodeAddress("::1", 7000)),
          new TalkMessage.State(
              7, new Served(List.of(), List.of(2), List.of(2)), List.of(), List.of(), null),
          new TalkMessage.State(
              7,
              new Served(List.of(), List.of(), List.of(), List.of(5)),
              List.of(),
              List.of(),
              null),
          new TalkMessage.Beat(List.of()),
          new TalkMessage.Beat(List.of(new TalkMessage.Report(new NodeId("n2"), new Tenure(3, 8)))),
          new TalkMessage.PauseWarning(true),
          new TalkMessage.PauseWarning(false),
          new TalkMessage.Want(),
          new TalkMessage.Newest("trivet-map 1\nzone å\n"));

  /// Older versions read them too, but for `^` and `+`, which wait for peer version 3, and `pause`,
  /// which waits for 4.
  @Test
  void wordsAreForEver() {
    assertThat(MESSAGES.stream().map(TalkMessage::encode))
        .containsExactly(
            "hello 1 c0ffee n1",
            "state 7",
            "state 7 1:4 12:5 2 9 !3:8 @[::1]:7000",
            "state 7 2 ^2",
            "state 7 +5",
            "beat",
            "beat n2=3:8",
            "pause 1",
            "pause 0",
            "want",
            "map\ntrivet-map 1\nzone å\n");
    ByteBuf first = GossipCodec.first(new TalkMessage.Want());
    assertThat(ByteBufUtil.hexDump(first)).isEqualTo("54564e54" + "00000004" + "77616e74");
    first.release();
  }

  @Test
  void messagesComeWholeHoweverTheirBytesCome() {
    SplittableRandom random = new SplittableRandom(1);
    byte[] bytes = conversation();
    for (int round = 0; round < 200; round++) {
      FrameDecoder decoder = GossipCodec.acceptorDecoder();
      EmbeddedChannel channel = new EmbeddedChannel(decoder);
      for (int from = 0; from < bytes.length; ) {
        int to = Math.min(bytes.length, from + 1 + random.nextInt(30));
        channel.writeInbound(Unpooled.copiedBuffer(bytes, from, to - from));
        from = to;
      }
      assertThat(read(channel)).isEqualTo(MESSAGES);
      channel.finishAndReleaseAll();
    }
  }

  @Test
  void otherBytesAreRefusedAndTakeNoMemory() {
    SplittableRandom random = new SplittableRandom(2);
    int refused = 0;
    for (int round = 0; round < 20_000; round++) {
      byte[] bytes = conversation();
      for (int change = 0; change <= random.nextInt(3); change++) {
        bytes[random.nextInt(bytes.length)] = (byte) random.nextInt(256);
      }
      EmbeddedChannel channel = new EmbeddedChannel(GossipCodec.acceptorDecoder());
      try {
        channel.writeInbound(Unpooled.wrappedBuffer(bytes));
      } catch (DecoderException e) {
        refused++;
        int before = channel.inboundMessages().size();
        channel.writeInbound(GossipCodec.encode(HELLO));
        assertThat(channel.inboundMessages()).as("read behind the end").hasSize(before);
      }
      assertThat(read(channel)).hasSizeLessThanOrEqualTo(MESSAGES.size() + 1);
      channel.finishAndReleaseAll();
    }
    assertThat(refused).isBetween(5_000, 19_999);
  }

  private static byte[] conversation() {
    ByteBuf all = Unpooled.buffer().writeInt(GossipCodec.MAGIC);
    for (TalkMessage message : MESSAGES) {
      ByteBuf bytes = GossipCodec.encode(message);
      all.writeBytes(bytes);
      bytes.release();
    }
    byte[] array = ByteBufUtil.getBytes(all);
    all.release();
    return array;
  }

  private static List<Object> read(EmbeddedChannel channel) {
    List<Object> messages = new ArrayList<>();
    for (Object next = channel.readInbound(); next != null; next = channel.readInbound()) {
      messages.add(next);
    }
    return messages;
  }
}

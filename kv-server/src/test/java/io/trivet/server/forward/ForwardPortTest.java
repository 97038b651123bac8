package io.trivet.server.forward;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.embedded.EmbeddedChannel;
import io.trivet.raft.PeerVersions;
import io.trivet.raft.SlotRange;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ForwardPortTest {

  /// The port has no member: who is told so has got past the version.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          1 | -ERR this node knows peer versions 2-3, not 1
          2 | -CLUSTERDOWN
          3 | -CLUSTERDOWN
          4 | -ERR this node knows peer versions 2-3, not 4
          """)
  void greetingInAVersionThatItDoesNotKnowIsRefusedInWords(int version, String answer) {
    EmbeddedChannel channel = new EmbeddedChannel();
    new ForwardPort(new PeerVersions(2, 3)).protocol().acceptor().accept(channel);
    channel.writeInbound(
        new Greeting(version, Greeting.NODE, 2, null, 0, false, LostRequests.NONE).encode());
    ByteBuf said = channel.readOutbound();
    assertThat(said.toString(StandardCharsets.US_ASCII)).startsWith(answer);
    assertThat(channel.isOpen()).isFalse();
  }

  @Test
  void aMemberThatHasStoppedIsForgotten() {
    ForwardPort port = new ForwardPort(PeerVersions.KNOWN);
    ForwardPort.Host stopped = (_, _) -> {};
    port.openForNode(stopped);
    port.close(Greeting.NODE, stopped);
    EmbeddedChannel channel = new EmbeddedChannel();
    port.protocol().acceptor().accept(channel);
    channel.writeInbound(
        new Greeting(3, Greeting.NODE, 2, null, 0, false, LostRequests.NONE).encode());
    ByteBuf said = channel.readOutbound();
    assertThat(said.toString(StandardCharsets.US_ASCII)).startsWith("-CLUSTERDOWN");
  }

  /// Only a shard has a successor that could use receipts.
  @ParameterizedTest
  @CsvSource({"3, 1, true", "3, 0, false", "2, 1, false"})
  void onlyAShardOfVersion3AnswersWithAWelcome(int version, String digit, boolean expected) {
    String host = digit.repeat(Greeting.NODE.length());
    Greeting greeting = new Greeting(version, host, 2, null, 0, false, LostRequests.NONE);

    assertThat(greeting.expectsWelcome()).isEqualTo(expected);
  }

  @Test
  void slotsAndModeAreDeclaredFromVersion3On() {
    SlotRange slots = new SlotRange(5, 16_383);
    LostRequests lost = new LostRequests(7, 9);
    ByteBuf old = new Greeting(2, Greeting.NODE, 2, slots, 0, false, LostRequests.NONE).encode();
    ByteBuf bytes = new Greeting(3, Greeting.NODE, 2, slots, 0, true, lost).encode();

    assertThat(old.readableBytes()).isEqualTo(46);
    assertThat(Greeting.decode(old))
        .isEqualTo(new Greeting(2, Greeting.NODE, 2, null, 0, false, LostRequests.NONE));
    assertThat(ByteBufUtil.hexDump(bytes, 46, 21))
        .isEqualTo("00053fff01" + "0000000000000007" + "0000000000000009");
    assertThat(Greeting.decode(bytes.slice(0, 66))).isNull();
    assertThat(Greeting.decode(bytes))
        .isEqualTo(new Greeting(3, Greeting.NODE, 2, slots, 0, true, lost));
  }

  @ParameterizedTest
  @CsvSource({"48, 0", "50, 2"})
  void slotsThatAreNoRangeAndUnknownModesAreRefused(int offset, int value) {
    EmbeddedChannel channel = new EmbeddedChannel();
    new ForwardPort(PeerVersions.KNOWN).protocol().acceptor().accept(channel);

    channel.writeInbound(
        new Greeting(3, Greeting.NODE, 2, null, 0, false, LostRequests.NONE)
            .encode()
            .setByte(offset, value));

    ByteBuf said = channel.readOutbound();
    assertThat(said.toString(StandardCharsets.US_ASCII)).startsWith("-ERR invalid forwarding");
    assertThat(channel.isOpen()).isFalse();
  }
}

package io.trivet.raft.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// The bytes that a node sends and accepts when it asks for the addresses of moved nodes.
final class AddressBookTest {
  private final EmbeddedChannel channel = new EmbeddedChannel();
  private final List<Map<NodeId, NodeAddress>> answers = new ArrayList<>();

  @Test
  void questionAndAnswerHaveTheirGoldenBytes() {
    receive("00000007" + "6e3120683a370a");
    assertThat(ByteBufUtil.hexDump(channel.<ByteBuf>readOutbound())).isEqualTo("54525641");
    assertThat(answers).containsExactly(Map.of(new NodeId("n1"), new NodeAddress("h", 7)));
  }

  @Test
  void anAnswerMayBeEmpty() {
    receive("00000000");
    assertThat(answers).containsExactly(Map.of());
  }

  @Test
  void anOversizedAnswerClosesTheConnection() {
    receive("000ffffd");
    assertThat(channel.isOpen()).isFalse();
  }

  private void receive(String hex) {
    AddressBook.ask(channel, answers::add);
    channel.writeInbound(Unpooled.wrappedBuffer(HexFormat.of().parseHex(hex)));
  }
}

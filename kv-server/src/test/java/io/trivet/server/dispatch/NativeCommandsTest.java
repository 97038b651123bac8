package io.trivet.server.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.node.AllCommands;
import io.trivet.server.node.NodeFixture;
import io.trivet.server.resp.RequestDecoder;
import io.trivet.server.resp.RequestLimits;
import java.lang.foreign.Arena;
import java.util.List;
import org.junit.jupiter.api.Test;

final class NativeCommandsTest {

  @Test
  void aSetWithoutRoomForItsReplyChangesNothingAndTheLogGoesOn() {
    List<CommandSpec> commands =
        NativeCommands.bind(AllCommands.declared()).stream()
            .map(NativeCommandsTest::withoutRoom)
            .toList();
    try (NodeFixture node = new NodeFixture(commands);
        Arena arena = Arena.ofConfined()) {
      String set = "*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$1\r\n5\r\n";
      RequestDecoder decoder = new RequestDecoder(RequestLimits.DEFAULT);
      var _ = decoder.decode(arena.allocateFrom(set).address(), set.length());
      node.connect().send(decoder.request());

      assertThat(node.connect().ask("INCR", "k")).isEqualTo(":1\r\n");
    }
  }

  private static CommandSpec withoutRoom(CommandSpec spec) {
    if (!(spec.inPlaceHandler() instanceof NativeHandler handler)) {
      return spec;
    }
    NativeHandler cramped =
        (request, slot, txn, _, protocol) ->
            handler.execute(request, slot, txn, Unpooled.EMPTY_BUFFER, protocol);
    return spec.withInPlace(cramped);
  }
}

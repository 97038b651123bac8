package io.trivet.server.execute;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.netty.buffer.Unpooled;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.node.AllCommands;
import io.trivet.server.node.NodeClient;
import io.trivet.server.node.NodeFixture;
import io.trivet.server.resp.Request;
import io.trivet.server.resp.RequestDecoder;
import io.trivet.server.resp.RequestLimits;
import java.lang.foreign.Arena;
import java.lang.management.ManagementFactory;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

  @ParameterizedTest
  @ValueSource(
      strings = {
        "EX 10",
        "ex 2147483647",
        "EX 2147483648",
        "Px 1",
        "EX 0",
        "PX -1",
        "EX 9223372036854775807",
        "EX 010",
        "EXAT 10",
        "NX GET",
        "EX 10 NX",
        "EX"
      })
  void aSetWithOptionsHasTheSameEffectsInNativeMemoryAsOnTheHeap(String options) {
    String line = "SET k v " + options;
    StringBuilder encoded = new StringBuilder("*" + line.split(" ").length + "\r\n");
    for (String word : line.split(" ")) {
      encoded.append("$" + word.length() + "\r\n" + word + "\r\n");
    }
    try (Arena arena = Arena.ofConfined()) {
      RequestDecoder decoder = new RequestDecoder(RequestLimits.DEFAULT);
      var _ = decoder.decode(arena.allocateFrom(encoded.toString()).address(), encoded.length());

      assertThat(effects(decoder.request())).isEqualTo(effects(Request.of(line.split(" "))));
    }
  }

  /// The smallest object has 16 bytes. Only the growth of the reply buffer may allocate.
  @ParameterizedTest
  @ValueSource(
      strings = {"*2\r\n$3\r\nGET\r\n$1\r\nk\r\n", "*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$1\r\nv\r\n"})
  void getAndSetAllocateNothing(String encoded) {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    int requests = 4000;
    try (NodeFixture node = new NodeFixture(NativeCommands.bind(AllCommands.declared()));
        Arena arena = Arena.ofConfined()) {
      NodeClient client = node.connect();
      client.ask("SET", "k", "v");
      RequestDecoder decoder = new RequestDecoder(RequestLimits.DEFAULT);
      var _ = decoder.decode(arena.allocateFrom(encoded).address(), encoded.length());
      long leastBytes = Long.MAX_VALUE;
      for (int round = 0; round < 3; round++) {
        long before = threads.getCurrentThreadAllocatedBytes();
        for (int i = 0; i < requests; i++) {
          var _ = node.dispatcher().dispatch(client, decoder.request());
        }
        leastBytes = Math.min(leastBytes, threads.getCurrentThreadAllocatedBytes() - before);
        assertThat(client.ask("PING")).doesNotContain("-").hasSizeGreaterThan(5 * requests);
      }
      assertThat(leastBytes).isLessThan(4L * requests);
    }
  }

  /// The reply, the keyspace events, and the value and expiry of the key `k`.
  private static List<String> effects(Request request) {
    List<CommandSpec> commands = NativeCommands.bind(AllCommands.declared());
    try (NodeFixture node = new NodeFixture(commands, "--notify-keyspace-events", "KA")) {
      NodeClient client = node.connect();
      NodeClient subscriber = node.connect();
      client.ask("SET", "k", "old");
      subscriber.ask("SUBSCRIBE", "__keyspace@0__:k");
      client.send(request);
      node.settle();
      return List.of(
          client.take(), subscriber.take(), client.ask("GET", "k"), client.ask("PTTL", "k"));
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

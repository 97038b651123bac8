package io.trivet.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import io.netty.channel.embedded.EmbeddedChannel;
import io.trivet.raft.PeerVersions;
import io.trivet.raft.peer.PeerGreetings;
import io.trivet.raft.peer.PeerIo;
import io.trivet.raft.peer.PeerTransport;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Both ends of a connection between Raft members, each with versions of its own.
final class RpcGreetingTest {

  @ParameterizedTest
  @CsvSource({
    "1-2, 1-2, 2",
    "1-5, 2-3, 3",
    "2-3, 1-5, 3",
    "1-3, 3-4, 3",
    "1-2, 3-4, 0",
    "3-4, 1-2, 0"
  })
  void bothGoOnInTheHighestThatTheyShareOrClose(String asker, String asked, int settled) {
    try (PeerTransport transport =
        new PeerTransport(PeerIo.nio(), null, PeerVersions.parse(asked))) {
      RpcClientHandler calls = calls(PeerVersions.parse(asker));
      EmbeddedChannel client = new EmbeddedChannel(calls);
      EmbeddedChannel server = server(transport);
      server.writeInbound(client.<RpcFrame>readOutbound());
      client.writeInbound(server.<RpcFrame>readOutbound());
      assertThat(calls.settled()).isEqualTo(settled);
      assertThat(List.of(client.isOpen(), server.isOpen()))
          .containsOnly(settled != PeerVersions.NONE);
    }
  }

  @Test
  void whoDoesNotKnowTheWordIsOfTheFirstVersion() {
    RpcClientHandler calls = calls(PeerVersions.KNOWN);
    EmbeddedChannel client = new EmbeddedChannel(calls);
    ErrorResponse puzzled =
        ErrorResponse.newBuilder().setErrorCode(1008).setErrorMsg("no question").build();
    client.writeInbound(
        new RpcFrame(RpcMessageType.ERROR, client.<RpcFrame>readOutbound().requestId(), puzzled));
    assertThat(calls.settled()).isEqualTo(PeerVersions.FIRST);
  }

  @Test
  void whoDoesNotGreetIsRefusedOnceTheFirstVersionIsForgotten() throws Exception {
    for (int oldest : List.of(1, 2)) {
      try (PeerTransport transport =
          new PeerTransport(PeerIo.nio(), null, new PeerVersions(oldest, 3))) {
        EmbeddedChannel server = server(transport);
        server.writeInbound(
            new RpcFrame(RpcMessageType.JOIN, 1, new JoinRequest.Reaches("main").encode()));
        assertThat(server.isOpen()).isEqualTo(oldest == 1);
      }
    }
  }

  private static RpcClientHandler calls(PeerVersions own) {
    return new RpcClientHandler(Runnable::run, new PeerGreetings(own));
  }

  private static EmbeddedChannel server(PeerTransport transport) {
    EmbeddedChannel channel = new EmbeddedChannel();
    JoinProcessor joins = new JoinProcessor(Tombstones.inMemory());
    channel
        .pipeline()
        .addLast(
            new RpcServerHandler(
                channel,
                Map.of(RpcMessageType.JOIN, joins),
                List.of(),
                transport,
                new LogEndExchange(transport)));
    return channel;
  }
}

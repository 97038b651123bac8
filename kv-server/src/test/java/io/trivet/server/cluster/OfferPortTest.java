package io.trivet.server.cluster;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.peer.FreePort;
import io.trivet.server.config.Config;
import io.trivet.server.config.ConfigLoader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

final class OfferPortTest {
  private static final String TOKEN = "token";

  /// A new JVM on a busy machine needs seconds for its first TLS handshake.
  @Test
  void probeWaitsForASlowNode() throws Exception {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    try (ServerSocket port = new ServerSocket(0, 1, loopback)) {
      FutureTask<byte[]> node =
          new FutureTask<>(() -> {
            try (Socket leader = port.accept()) {
              byte[] token = leader.getInputStream().readNBytes(TOKEN.length());
              Thread.sleep(2_500);
              leader.getOutputStream().write("TVOK".getBytes(US_ASCII));
              return token;
            }
          });
      Thread.ofVirtual().start(node);

      OfferPort.probe(
          ConfigLoader.load(null, List.of()),
          new NodeId("n4"),
          new NodeAddress(loopback.getHostAddress(), port.getLocalPort()),
          TOKEN);

      assertThat(node.get()).asString(US_ASCII).isEqualTo(TOKEN);
    }
  }

  @Test
  void probeOutlastsASilentConnection() throws Exception {
    Config config = ConfigLoader.load(null, List.of());
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePort.any());
    var peer = new NodeAddress(address.getAddress().getHostAddress(), address.getPort());
    try (var _ = OfferPort.open(config, List.of(address), TOKEN, Thread.ofVirtual().factory());
        Socket silent = new Socket(address.getAddress(), address.getPort())) {
      OfferPort.probe(config, new NodeId("n4"), peer, TOKEN);

      assertThat(silent.getInputStream().read()).isEqualTo(-1);
    }
  }
}

package io.trivet.raft.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class PeerPortTest {
  private static final PeerProtocol HELLO =
      PeerProtocol.of(
          0x41424344, channel -> channel.writeAndFlush(channel.alloc().buffer().writeByte('!')));

  /// The members of a node's groups each have connections of their own.
  @Test
  void eachGroupHasRoom() throws IOException {
    assertThat(connections(1, 80)).isEqualTo(64);
    assertThat(connections(3, 80)).isEqualTo(80);
  }

  /// The others may know the node by any of its addresses.
  @Test
  void severalAddressesAreServed() throws IOException {
    int port = FreePort.any();
    try (PeerTransport transport = new PeerTransport(null);
        PeerPort peers =
            PeerPort.open(transport, new InetSocketAddress("127.0.0.1", port), List.of(HELLO))) {
      peers.listen(new InetSocketAddress("127.0.0.2", port));
      for (String address : List.of("127.0.0.1", "127.0.0.2")) {
        try (Socket socket = new Socket(address, port)) {
          assertThat(isTaken(socket)).as(address).isTrue();
        }
      }
    }
  }

  /// How many of so many connections are taken.
  private static int connections(int parties, int wanted) throws IOException {
    InetSocketAddress address =
        new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePort.any());
    List<Socket> sockets = new ArrayList<>();
    int taken = 0;
    try (PeerTransport transport = new PeerTransport(null);
        PeerPort _ = PeerPort.open(transport, address, List.of(HELLO), parties)) {
      for (int i = 0; i < wanted; i++) {
        Socket socket = new Socket(address.getAddress(), address.getPort());
        sockets.add(socket);
        taken += isTaken(socket) ? 1 : 0;
      }
    }
    for (Socket socket : sockets) {
      socket.close();
    }
    return taken;
  }

  private static boolean isTaken(Socket socket) {
    try {
      socket.getOutputStream().write(new byte[] {'A', 'B', 'C', 'D'});
      return socket.getInputStream().read() == '!';
    } catch (IOException closed) {
      return false;
    }
  }
}

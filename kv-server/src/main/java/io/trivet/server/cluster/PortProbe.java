package io.trivet.server.cluster;

import io.trivet.raft.NodeAddress;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;

/// A port of clients, tried as one of them would.
final class PortProbe {
  private static final int PATIENCE_MS = 2_000;

  private PortProbe() {}

  /// Whether clients are taken there. To be turned away counts: a node that has all the clients it
  /// may have, or wants a password, is there. Waits for some seconds at most.
  static boolean answers(NodeAddress port) {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(port.host(), port.port()), PATIENCE_MS);
      socket.setSoTimeout(PATIENCE_MS);
      return hears(socket);
    } catch (IOException e) {
      return false;
    }
  }

  /// Says that it has no command, and waits until an event loop closes the connection for that. Any
  /// command would wait for the end of a CLIENT PAUSE.
  private static boolean hears(Socket socket) {
    try {
      socket.shutdownOutput();
      int _ = socket.getInputStream().read();
      return true;
    } catch (SocketTimeoutException e) {
      return false;
    } catch (IOException closed) {
      return true;
    }
  }
}

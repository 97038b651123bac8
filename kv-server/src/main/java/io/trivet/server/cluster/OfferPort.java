package io.trivet.server.cluster;

import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.server.config.Config;
import io.trivet.server.thread.RootTask;
import io.trivet.server.tls.SocketTls;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The peer port of a node that has offered to join a cluster and has no map yet (ADR 0070).
///
/// The map's leader sends the token of the offer, over TLS with both certificates if peers use it,
/// and the node answers `TVOK`. That proves, before anything changes, that the address leads to the
/// process which made the offer, that it is still empty, and that each trusts the other.
///
/// Threads: one per address, which serves one connection at a time; closed by any.
public final class OfferPort implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(OfferPort.class);

  /// As for any peer handshake: the first one of a new JVM on a busy machine takes seconds.
  private static final int PATIENCE_MS = 5_000;

  /// Shorter, because a probe may be queued behind a connection that sends nothing.
  private static final int FIRST_BYTE_MS = 2_000;

  /// On the wire: never change, never reuse.
  private static final String CONFIRMATION = "TVOK";

  private final Config config;
  private final String token;
  private final List<ServerSocket> sockets = new ArrayList<>();
  private final ExecutorService acceptors;

  private OfferPort(Config config, String token, ThreadFactory threads) {
    this.config = config;
    this.token = token;
    this.acceptors = Executors.newThreadPerTaskExecutor(threads);
  }

  /// Listens, and confirms this token.
  ///
  /// @throws IOException if an address is not available
  public static OfferPort open(
      Config config, List<InetSocketAddress> addresses, String token, ThreadFactory threads)
      throws IOException {
    OfferPort port = new OfferPort(config, token, threads);
    for (InetSocketAddress address : addresses) {
      try {
        ServerSocket socket = new ServerSocket();
        port.sockets.add(socket);
        socket.setReuseAddress(true);
        socket.bind(address);
        port.acceptors.execute(RootTask.of(() -> port.serve(socket)));
      } catch (IOException e) {
        port.close();
        throw new IOException(
            "cannot listen on peer port %d: %s. Change cluster-port"
                .formatted(address.getPort(), e.getMessage()),
            e);
      }
    }
    return port;
  }

  private void serve(ServerSocket listening) {
    while (!listening.isClosed()) {
      try (Socket plain = listening.accept()) {
        plain.setSoTimeout(FIRST_BYTE_MS);
        int first = plain.getInputStream().read();
        plain.setSoTimeout(PATIENCE_MS);
        Socket secure = SocketTls.fromPeer(config, plain, first);
        if (secure != null && receives(secure, token)) {
          send(secure, CONFIRMATION);
        } else if (secure == null
            && receives(plain, token.substring(1))
            && first == token.charAt(0)) {
          send(plain, CONFIRMATION);
        }
      } catch (IOException e) {
        LOG.debug("a connection to the peer port failed before this node joined", e);
      }
    }
  }

  /// Has the node at an address confirm the token of its offer. Waits for some seconds at most.
  ///
  /// @param config of this node
  /// @throws IOException if it does not; the message says why
  public static void probe(Config config, NodeId node, NodeAddress address, String token)
      throws IOException {
    SocketTls.Exchange<Boolean> confirms =
        socket -> {
          send(socket, token);
          return receives(socket, CONFIRMATION);
        };
    if (!SocketTls.withPeer(config, node, address, PATIENCE_MS, confirms)) {
      throw new IOException("what answers there is not the empty node that was asked");
    }
  }

  private static void send(Socket socket, String text) throws IOException {
    socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
  }

  private static boolean receives(Socket socket, String text) throws IOException {
    byte[] expected = text.getBytes(StandardCharsets.US_ASCII);
    return Arrays.equals(socket.getInputStream().readNBytes(expected.length), expected);
  }

  /// Returns when the port is free.
  @Override
  public void close() {
    for (ServerSocket socket : sockets) {
      try {
        socket.close();
      } catch (IOException e) {
        LOG.debug("the peer port did not close cleanly", e);
      }
    }
    acceptors.close();
  }
}

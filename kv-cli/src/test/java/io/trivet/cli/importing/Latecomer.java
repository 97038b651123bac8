package io.trivet.cli.importing;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/// Stands before a port as a node that hangs: keeps back the first request with some text in it,
/// ends that connection for the client only, and passes the request on when it is told to.
final class Latecomer implements AutoCloseable {
  /// A client that is silent for so long has sent all, and waits.
  private static final int SILENCE_MS = 300;

  private record Kept(Socket server, byte[] request) {}

  private final ServerSocket socket = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final AtomicBoolean isArmed = new AtomicBoolean(true);
  private final CompletableFuture<Kept> kept = new CompletableFuture<>();
  private final CompletableFuture<Boolean> answered = new CompletableFuture<>();

  Latecomer(int port, String text) throws IOException {
    Thread.startVirtualThread(() -> {
      try {
        while (true) {
          Socket client = socket.accept();
          Socket server = new Socket(InetAddress.getLoopbackAddress(), port);
          Thread.startVirtualThread(() -> passRequests(client, server, text));
          Thread.startVirtualThread(() -> passReplies(server, client));
        }
      } catch (IOException _) {
        // It was closed.
      }
    });
  }

  private void passRequests(Socket client, Socket server, String text) {
    try (client) {
      byte[] buffer = new byte[1 << 16];
      for (int count; (count = client.getInputStream().read(buffer)) > 0; ) {
        if (new String(buffer, 0, count, ISO_8859_1).contains(text) && isArmed.getAndSet(false)) {
          ByteArrayOutputStream request = new ByteArrayOutputStream();
          request.write(buffer, 0, count);
          readUntilSilent(client, request);
          kept.complete(new Kept(server, request.toByteArray()));
          return;
        }
        server.getOutputStream().write(buffer, 0, count);
      }
      server.close();
    } catch (IOException _) {
      // One side has gone.
    }
  }

  private static void readUntilSilent(Socket client, ByteArrayOutputStream request)
      throws IOException {
    client.setSoTimeout(SILENCE_MS);
    try {
      client.getInputStream().transferTo(request);
    } catch (SocketTimeoutException _) {
      // That was all.
    }
  }

  private void passReplies(Socket server, Socket client) {
    try (server) {
      byte[] buffer = new byte[1 << 16];
      for (int count; (count = server.getInputStream().read(buffer)) > 0; ) {
        if (!client.isClosed()) {
          client.getOutputStream().write(buffer, 0, count);
        }
      }
    } catch (IOException _) {
      // One side has gone.
    }
    if (kept.isDone() && kept.join().server() == server) {
      answered.complete(true);
    }
  }

  int port() {
    return socket.getLocalPort();
  }

  boolean hasKept() {
    return kept.isDone();
  }

  /// Returns when the server has answered what was kept back.
  void deliver() throws IOException {
    Kept late = kept.resultNow();
    late.server().getOutputStream().write(late.request());
    late.server().getOutputStream().write("QUIT\r\n".getBytes(ISO_8859_1));
    answered.join();
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}

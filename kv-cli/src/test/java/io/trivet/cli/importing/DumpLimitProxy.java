package io.trivet.cli.importing;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;

/// Makes a server answer `OOM` to a DUMP above 1 MB, as one does that cannot load the value.
final class DumpLimitProxy implements Closeable {
  private static final String LIMITED_DUMP =
      """
      local payload = redis.call('DUMP', KEYS[1])
      if payload and #payload > 1000000 then return redis.error_reply('OOM too large') end
      return payload
      """;

  private final ServerSocket socket = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());

  DumpLimitProxy(int port) throws IOException {
    Thread.startVirtualThread(() -> {
      try {
        while (true) {
          Socket client = socket.accept();
          Socket server = new Socket(InetAddress.getLoopbackAddress(), port);
          client.setTcpNoDelay(true);
          server.setTcpNoDelay(true);
          Thread.startVirtualThread(() -> forwardRequests(client, server));
          Thread.startVirtualThread(() -> forwardReplies(server, client));
        }
      } catch (IOException _) {
        // It was closed.
      }
    });
  }

  int port() {
    return socket.getLocalPort();
  }

  private static void forwardRequests(Socket client, Socket server) {
    try (server) {
      InputStream in = new BufferedInputStream(client.getInputStream());
      while (true) {
        List<String> request = readRequest(in);
        if (request.getFirst().equals("DUMP")) {
          request = List.of("EVAL_RO", LIMITED_DUMP, "1", request.getLast());
        }
        StringBuilder out = new StringBuilder("*" + request.size() + "\r\n");
        request.forEach(each -> out.append("$" + each.length() + "\r\n" + each + "\r\n"));
        server.getOutputStream().write(out.toString().getBytes(ISO_8859_1));
      }
    } catch (IOException _) {
      // One side has closed its connection.
    }
  }

  private static List<String> readRequest(InputStream in) throws IOException {
    List<String> request = new ArrayList<>();
    for (int count = readLength(in); count > 0; count--) {
      request.add(new String(in.readNBytes(readLength(in)), ISO_8859_1));
      in.skipNBytes(2);
    }
    return request;
  }

  private static int readLength(InputStream in) throws IOException {
    StringBuilder line = new StringBuilder();
    for (int next = in.read(); next != '\n'; next = in.read()) {
      if (next < 0) {
        throw new EOFException();
      }
      line.append((char) next);
    }
    return Integer.parseInt(line.substring(1).strip());
  }

  private static void forwardReplies(Socket server, Socket client) {
    try (client) {
      server.getInputStream().transferTo(client.getOutputStream());
    } catch (IOException _) {
      // One side has closed its connection.
    }
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}

package io.trivet.cli.importing;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;

/// Stands before a port, and cuts each connection after so many bytes one way or the other. What
/// the client had sent by then still arrives, so that it cannot know what was executed.
final class Saboteur implements AutoCloseable {
  private final ServerSocket socket = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final AtomicLong cuts = new AtomicLong();
  private volatile long replyBytes = Long.MAX_VALUE;

  /// @param leastBytes that pass each way, and at most twice as many
  Saboteur(int port, long seed, int leastBytes) throws IOException {
    SplittableRandom random = new SplittableRandom(seed);
    Thread.startVirtualThread(() -> {
      try {
        while (true) {
          Socket client = socket.accept();
          Socket server = new Socket(InetAddress.getLoopbackAddress(), port);
          long bytes = random.nextLong(leastBytes, 2L * leastBytes);
          boolean cutsReplies = random.nextBoolean();
          Thread.startVirtualThread(
              () -> pass(client, server, cutsReplies ? Long.MAX_VALUE : bytes));
          Thread.startVirtualThread(() ->
              pass(server, client, Math.min(replyBytes, cutsReplies ? bytes / 4 : Long.MAX_VALUE)));
        }
      } catch (IOException _) {
        // It was closed.
      }
    });
  }

  private void pass(Socket from, Socket to, long mostBytes) {
    try (from;
        to) {
      byte[] buffer = new byte[8192];
      long left = mostBytes;
      for (int count; left > 0 && (count = from.getInputStream().read(buffer)) > 0; left -= count) {
        to.getOutputStream().write(buffer, 0, (int) Math.min(count, left));
      }
      cuts.addAndGet(left <= 0 ? 1 : 0);
    } catch (IOException _) {
      // The other direction has cut it.
    }
  }

  /// Later connections pass at most so many bytes of replies.
  void cutRepliesAfter(long bytes) {
    replyBytes = bytes;
  }

  int port() {
    return socket.getLocalPort();
  }

  long cuts() {
    return cuts.get();
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}

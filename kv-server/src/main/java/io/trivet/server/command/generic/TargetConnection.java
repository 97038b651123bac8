package io.trivet.server.command.generic;

import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.ArrayDeque;
import java.util.List;

/// A connection to the server to which MIGRATE takes keys, for requests that are answered by a
/// line.
///
/// It reads while it writes: a target whose replies nobody takes would stop reading. Each wait ends
/// with an [IOException] after the timeout, or at an interrupt.
///
/// Threads: one, which it blocks.
final class TargetConnection implements AutoCloseable {
  private static final int MOST_LINE_BYTES = 1024;

  /// Of one write; the channel copies as much to native memory.
  private static final int CHUNK_BYTES = 1 << 16;

  private static final Bytes END_OF_LINE = Bytes.utf8("\r\n");

  private final long timeoutMs;
  private final Selector selector;
  private final SocketChannel channel;
  private final ArrayDeque<ByteBuffer> unsent = new ArrayDeque<>();
  private final ByteBuffer output = ByteBuffer.allocate(CHUNK_BYTES);
  private final ByteBuffer input = ByteBuffer.allocate(MOST_LINE_BYTES).flip();

  /// One that is not connected yet.
  ///
  /// @param timeoutMs above 0: how long the target may do nothing
  TargetConnection(long timeoutMs) throws IOException {
    this.timeoutMs = timeoutMs;
    selector = Selector.open();
    try {
      channel = SocketChannel.open();
    } catch (IOException e) {
      selector.close();
      throw e;
    }
  }

  /// Looks the host up, which the timeout does not limit, and connects.
  void connect(String host, long port) throws IOException {
    if (host.isEmpty() || port < 1 || port > 0xFFFF) {
      throw new IOException("no address");
    }
    channel.configureBlocking(false);
    channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
    channel.connect(new InetSocketAddress(InetAddress.getByName(host), (int) port));
    while (!channel.finishConnect()) {
      await(SelectionKey.OP_CONNECT);
    }
  }

  /// Queues a request, which leaves while replies are waited for.
  void send(List<Bytes> words) {
    queue(Bytes.utf8("*" + words.size() + "\r\n"));
    for (Bytes word : words) {
      queue(Bytes.utf8("$" + word.length() + "\r\n"));
      queue(word);
      queue(END_OF_LINE);
    }
  }

  private void queue(Bytes bytes) {
    unsent.add(ByteBuffer.wrap(bytes.array()));
  }

  /// Whether bytes of requests have not left.
  boolean isWriting() {
    return output.position() > 0 || !unsent.isEmpty();
  }

  /// The next line that the target answers, without its end.
  String reply() throws IOException {
    StringBuilder line = new StringBuilder();
    while (line.length() < MOST_LINE_BYTES) {
      while (!input.hasRemaining()) {
        exchange();
      }
      char next = (char) (input.get() & 0xFF);
      if (next == '\n') {
        return line.toString().stripTrailing();
      }
      line.append(next);
    }
    throw new IOException("the reply is no short line");
  }

  private void exchange() throws IOException {
    await(SelectionKey.OP_READ | (isWriting() ? SelectionKey.OP_WRITE : 0));
    int read = channel.read(input.clear());
    input.flip();
    if (read < 0) {
      throw new IOException("the target has closed the connection");
    }
    if (read == 0) {
      write();
    }
  }

  private void write() throws IOException {
    while (output.hasRemaining() && !unsent.isEmpty()) {
      ByteBuffer first = unsent.remove();
      int bytes = Math.min(first.remaining(), output.remaining());
      output.put(first.slice(first.position(), bytes));
      if (first.position(first.position() + bytes).hasRemaining()) {
        unsent.addFirst(first);
      }
    }
    channel.write(output.flip());
    output.compact();
  }

  private void await(int operations) throws IOException {
    channel.register(selector, operations);
    if (selector.select(_ -> {}, timeoutMs) == 0) {
      throw new IOException("timeout or interrupt");
    }
  }

  @Override
  public void close() throws IOException {
    try (channel) {
      selector.close();
    }
  }
}

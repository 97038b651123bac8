package io.trivet.server.redis;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.trivet.server.reply.Reply;
import io.trivet.server.resp.Request;
import io.trivet.storage.value.Bytes;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;

/// A redis-server of a test's own with one connection, on which any bytes can be asked.
public final class RedisOracle implements AutoCloseable {
  private final RedisServer server;
  private final Socket socket;
  private final WireReplies replies;

  /// Starts one that keeps its files in `folder`.
  public RedisOracle(Path folder, String... options) throws IOException, InterruptedException {
    boolean isRequired = Boolean.getBoolean("trivet.requireRedis");
    assumeTrue(isRequired || Files.isExecutable(Path.of("/usr/bin/redis-server")));
    server = RedisServer.start(folder, options);
    socket = server.connect();
    replies = new WireReplies(new BufferedInputStream(socket.getInputStream()));
  }

  /// Where it listens on the loopback interface.
  public int port() {
    return socket.getPort();
  }

  /// Asks in UTF-8 words.
  public Reply ask(String... words) throws IOException {
    return ask(Request.of(words));
  }

  /// Asks, and waits for the reply.
  public Reply ask(Request request) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    bytes.writeBytes(Bytes.utf8("*" + request.count() + "\r\n").array());
    for (Bytes word : request.words(0, request.count())) {
      bytes.writeBytes(Bytes.utf8("$" + word.length() + "\r\n").array());
      bytes.writeBytes(word.array());
      bytes.writeBytes(new byte[] {'\r', '\n'});
    }
    socket.getOutputStream().write(bytes.toByteArray());
    return replies.next();
  }

  @Override
  public void close() throws IOException {
    try (server) {
      socket.close();
    }
  }
}

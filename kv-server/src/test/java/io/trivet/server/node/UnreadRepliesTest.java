package io.trivet.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.epoll.Epoll;
import io.netty.channel.uring.IoUring;
import io.trivet.server.redis.RedisTalk;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Clients that write all their requests before they read, and clients that leave while they wait:
/// the socket is read on, whatever drives it.
@Timeout(60)
@Tag("servers")
final class UnreadRepliesTest {
  private static final int VALUE_BYTES = 1_000;

  /// More bytes than the buffers of both sockets hold.
  private static final int GETS = 40_000;

  @TempDir Path folder;

  /// The transports of this machine.
  static List<String> transports() {
    return Stream.of(
            Epoll.isAvailable() ? "epoll" : "", IoUring.isAvailable() ? "io_uring" : "", "nio")
        .filter(name -> !name.isEmpty())
        .toList();
  }

  @ParameterizedTest
  @MethodSource("transports")
  void allRepliesComeThoughNoneIsReadBeforeTheLastRequest(String transport) throws IOException {
    try (RunningServer server = RunningServer.start(folder, "transport " + transport);
        RedisTalk other = server.talk();
        Socket socket = server.socket()) {
      assertThat(other.ask("INFO", "server")).contains("multiplexing_api:" + transport + "\r");
      String value = "v".repeat(VALUE_BYTES);
      assertThat(other.ask("SET", "key", value)).isEqualTo("OK");
      OutputStream out = socket.getOutputStream();
      out.write("GET key\r\n".repeat(GETS).getBytes(StandardCharsets.US_ASCII));
      out.write("INCR done\r\n".getBytes(StandardCharsets.US_ASCII));
      RunningServer.await(() -> other.ask("GET", "done").equals("1"));

      DataInputStream in = new DataInputStream(socket.getInputStream());
      byte[] reply =
          ("$" + VALUE_BYTES + "\r\n" + value + "\r\n").getBytes(StandardCharsets.US_ASCII);
      for (int i = 0; i < GETS; i++) {
        assertThat(in.readNBytes(reply.length)).isEqualTo(reply);
      }
      assertThat(in.readNBytes(4)).isEqualTo(":1\r\n".getBytes(StandardCharsets.US_ASCII));
    }
  }

  @Test
  void whoLeavesMoreUnreadThanItsLimitIsClosed() throws IOException {
    try (RunningServer server =
            RunningServer.start(folder, "client-output-buffer-limit normal 5mb 0 0");
        RedisTalk other = server.talk();
        Socket socket = server.socket()) {
      other.ask("SET", "key", "v".repeat(VALUE_BYTES));
      socket
          .getOutputStream()
          .write("GET key\r\n".repeat(GETS).getBytes(StandardCharsets.US_ASCII));
      RunningServer.await(
          () -> other.ask("INFO", "stats").contains("client_output_buffer_limit_disconnections:1"));
      assertThat(other.ask("PING")).isEqualTo("PONG");
    }
  }

  @ParameterizedTest
  @MethodSource("transports")
  void whoLeavesWhileItWaitsTakesNothingAlong(String transport) throws IOException {
    try (RunningServer server = RunningServer.start(folder, "transport " + transport);
        RedisTalk other = server.talk()) {
      for (String[] request :
          new String[][] {
            {"BLPOP", "list", "0"},
            {"BRPOP", "list", "0"},
            {"BLMOVE", "list", "other", "LEFT", "LEFT", "0"},
            {"BLMPOP", "0", "1", "list", "LEFT"},
            {"BZPOPMIN", "scores", "0"},
            {"BZMPOP", "0", "1", "scores", "MAX"},
            {"WAIT", "1", "0"}
          }) {
        try (Socket leaving = server.socket()) {
          leaving
              .getOutputStream()
              .write((String.join(" ", request) + "\r\n").getBytes(StandardCharsets.US_ASCII));
          awaitBlocked(other, 1);
        }
        awaitBlocked(other, 0);
      }
      assertThat(other.ask("RPUSH", "list", "a")).isEqualTo("1");
      assertThat(other.ask("ZADD", "scores", "1", "a")).isEqualTo("1");
      assertThat(other.ask("LLEN", "list")).isEqualTo("1");
      assertThat(other.ask("ZCARD", "scores")).isEqualTo("1");
    }
  }

  private static void awaitBlocked(RedisTalk client, int count) throws IOException {
    RunningServer.await(
        () -> client.ask("INFO", "clients").contains("blocked_clients:" + count + "\r"));
  }
}

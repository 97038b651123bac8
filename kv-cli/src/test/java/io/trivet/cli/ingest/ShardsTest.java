package io.trivet.cli.ingest;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.cli.node.ClientPort;
import io.trivet.cli.node.Login;
import io.trivet.cli.rdb.CommandReader;
import io.trivet.cli.rdb.RedisInput;
import io.trivet.cli.resp.RespClient;
import io.trivet.cli.resp.ServerAddress;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Who gets the writes when the addresses that a target announces lead to others, as they do from
/// the near end of a tunnel.
final class ShardsTest {
  private final Fake entry = new Fake("entry", "slave");
  private final Fake other = new Fake("other", "master");

  ShardsTest() throws IOException {}

  @AfterEach
  void stop() throws IOException {
    entry.socket.close();
    other.socket.close();
  }

  @Test
  void primaryOfTheGroupIsPreferred() throws IOException {
    entry.announce(other, entry);
    other.announce(entry, other);
    assertThat(reached()).isEqualTo("other");
  }

  @Test
  void serverThatIsNoMemberIsLeftAlone() throws IOException {
    entry.announce(other, entry);
    assertThat(reached()).isEqualTo("entry");
    other.announce(other);
    assertThat(reached()).isEqualTo("entry");
  }

  @Test
  void groupThatIsSetUpAlikeIsLeftAlone() throws IOException {
    entry.announce(other);
    other.announce(other);
    assertThat(reached()).isEqualTo("entry");
  }

  @Test
  void nodeIsTakenOnlyIfItIsOfTheSameCluster() throws IOException {
    entry.replies.put("INFO", bulk("trivet_version:1\ncluster_enabled:1"));
    // The shard's port is one above the node's own: both lead to the same fake.
    try (ServerSocket shardPort = other.listenAbove()) {
      entry.replies.put("CLUSTER MAP", map("a", shardPort));
      assertThat(reached()).isEqualTo("entry");
      other.replies.put("CLUSTER MAP", map("b", shardPort));
      assertThat(reached()).isEqualTo("entry");
      other.replies.put("CLUSTER MAP", map("a", shardPort));
      assertThat(reached()).isEqualTo("other");
    }
  }

  private static String map(String digit, ServerSocket shardPort) {
    return bulk(
        """
        trivet-map 1
        cluster %s 1
        keepers n1 n2 n3
        node n1 127.0.0.1:%2$d 127.0.0.1:1
        node n2 localhost:%2$d 127.0.0.1:2
        node n3 127.0.0.3:%2$d 127.0.0.1:3
        shard 1 0-16383 n1 n2 n3
        """
            .formatted(digit.repeat(40), shardPort.getLocalPort() - 1));
  }

  private String reached() throws IOException {
    ServerAddress address = new ServerAddress("127.0.0.1", entry.socket.getLocalPort());
    try (RespClient client = Shards.of(new ClientPort(address, Login.NONE)).connect(0)) {
      return client.call("PING").text();
    }
  }

  private static String bulk(String text) {
    return "$" + text.length() + "\r\n" + text + "\r\n";
  }

  /// Answers PING with its name, and what it has no reply for with an error.
  private static final class Fake {
    private final Map<String, String> replies = new ConcurrentHashMap<>();
    private ServerSocket socket = listen(0);

    Fake(String name, String role) throws IOException {
      replies.put("PING", bulk(name));
      replies.put("INFO", bulk("trivet_version:1\nrun_id:" + name));
      replies.put("ROLE", "*1\r\n" + bulk(role));
    }

    void announce(Fake... members) {
      replies.put(
          "CLUSTER SLOTS",
          Stream.of(members)
              .map(member -> member.socket.getLocalPort())
              .map(port -> "*3\r\n" + bulk("127.0.0.1") + ":" + port + "\r\n" + bulk("id" + port))
              .collect(
                  Collectors.joining(
                      "", "*1\r\n*" + (2 + members.length) + "\r\n:0\r\n:16383\r\n", "")));
    }

    /// Moves on until the port above its own is free.
    ServerSocket listenAbove() throws IOException {
      while (true) {
        try {
          return listen(socket.getLocalPort() + 1);
        } catch (BindException _) {
          socket.close();
          socket = listen(0);
        }
      }
    }

    private ServerSocket listen(int port) throws IOException {
      ServerSocket listening = new ServerSocket(port, 50, InetAddress.getLoopbackAddress());
      Thread.startVirtualThread(() -> {
        try {
          while (true) {
            Socket client = listening.accept();
            Thread.startVirtualThread(() -> serve(client));
          }
        } catch (IOException _) {
          // It was closed.
        }
      });
      return listening;
    }

    private void serve(Socket client) {
      try (client) {
        RedisInput input = new RedisInput(_ -> client.getInputStream(), 0);
        while (true) {
          String request =
              CommandReader.read(input).stream()
                  .map(Bytes::toString)
                  .collect(Collectors.joining(" "));
          String reply = replies.getOrDefault(request, "-ERR unknown\r\n");
          client.getOutputStream().write(reply.getBytes(StandardCharsets.UTF_8));
        }
      } catch (IOException _) {
        // The client has gone.
      }
    }
  }
}

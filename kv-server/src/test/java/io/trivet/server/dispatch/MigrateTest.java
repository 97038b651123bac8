package io.trivet.server.dispatch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.server.node.AllCommands;
import io.trivet.server.node.NodeClient;
import io.trivet.server.node.NodeFixture;
import io.trivet.server.redis.RedisOracle;
import io.trivet.server.reply.Reply;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// MIGRATE to a redis-server, and to a socket at which the test itself answers.
@Timeout(60)
final class MigrateTest {
  private final NodeFixture node = new NodeFixture(AllCommands.declared());
  private final NodeClient client = node.connect();
  private final NodeClient other = node.connect();
  private ServerSocket target;

  @BeforeEach
  void open() throws IOException {
    target = new ServerSocket(0, 100, InetAddress.ofLiteral("127.0.0.1"));
    client.ask("SET", "k", "v");
  }

  @AfterEach
  void close() throws IOException {
    target.close();
    node.close();
  }

  @Test
  void keysThatRedisTakesAreGoneHere(@TempDir Path folder) throws Exception {
    try (RedisOracle redis = new RedisOracle(folder, "--requirepass", "secret")) {
      redis.ask("AUTH", "secret");
      redis.ask("SELECT", "3");
      redis.ask("SET", "busy", "theirs");
      client.ask("SET", "busy", "ours", "EX", "1000");
      client.ask("RPUSH", "list", "x".repeat(200_000), "y");
      node.disk().put(0, "cold", "stored");
      int port = redis.port();

      assertThat(migrate(port, "k 3 9000 AUTH wrong")).contains("replied with error: WRONGPASS");
      assertThat(migrate(port, "k 99 9000 AUTH secret")).contains("DB index is out of range");
      assertThat(migrate(port, "none 3 9000")).isEqualTo("+NOKEY\r\n");
      assertThat(migrate(port, " 3 9000 AUTH secret KEYS k busy none list cold k"))
          .startsWith("-ERR Target instance replied with error: BUSYKEY");
      assertThat(client.ask("EXISTS", "k", "list", "cold")).isEqualTo(":0\r\n");
      assertThat(migrate(port, "busy 3 9000 COPY REPLACE AUTH2 default secret"))
          .isEqualTo("+OK\r\n");

      assertThat(client.ask("GET", "busy")).contains("ours");
      assertThat(redis.ask("GET", "cold")).isEqualTo(Reply.bulk(Bytes.utf8("stored")));
      assertThat(redis.ask("LLEN", "list")).isEqualTo(Reply.integer(2));
      assertThat(((Reply.Int64) redis.ask("TTL", "busy")).value()).isBetween(900L, 1000L);
      assertThat(((Reply.Bulk) redis.ask("INFO", "keyspace")).value().toString())
          .contains("db3:keys=4")
          .doesNotContain("db0");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"APPEND k w", "EXPIRE k 100", "SWAPDB 0 1"})
  void aKeyThatIsChangedMeanwhileStays(String change) throws IOException {
    client.ask("COPY", "k", "k", "DB", "1");
    send(target.getLocalPort(), "k 0 9000");
    try (Socket accepted = target.accept()) {
      other.send(change.split(" "));
      assertThat(answer(other)).doesNotStartWith("-");
      accepted.getOutputStream().write(Bytes.utf8("+OK\r\n+OK\r\n").array());
      assertThat(answer(client)).startsWith("-ERR 1 of the keys changed");
    }
    assertThat(client.ask("EXISTS", "k")).isEqualTo(":1\r\n");
  }

  @Test
  void nothingLeavesBeforeItIsCommitted() throws IOException {
    node.holdLog();
    other.send("SET", "k", "uncommitted");
    send(target.getLocalPort(), "k 0 9000");
    target.setSoTimeout(200);
    assertThatThrownBy(target::accept).isInstanceOf(SocketTimeoutException.class);
    node.releaseLog();
    node.settle();
    target.setSoTimeout(0);
    try (Socket accepted = target.accept()) {
      accepted.getOutputStream().write(Bytes.utf8("+OK\r\n+OK\r\n").array());
      assertThat(answer(client)).isEqualTo("+OK\r\n");
    }
    assertThat(client.ask("EXISTS", "k")).isEqualTo(":0\r\n");
  }

  @Test
  void aKeyStaysUnlessTheTargetSaysOk() throws IOException {
    int port = target.getLocalPort();
    send(port, "k 0 9000");
    try (Socket accepted = target.accept()) {
      accepted.getOutputStream().write(Bytes.utf8("+OK\r\nHTTP/1.1 400\r\n").array());
      assertThat(answer(client)).startsWith("-IOERR ");
    }
    assertThat(migrate(port, "k 0 20")).startsWith("-IOERR ");
    assertThat(migrate(-1, "k 0 9000")).startsWith("-IOERR error or timeout connecting");
    assertThat(client.ask("EXISTS", "k")).isEqualTo(":1\r\n");
  }

  @Test
  void aClientThatGoesAwayEndsItsTransfer() throws IOException {
    send(target.getLocalPort(), "k 0 999999");
    try (Socket accepted = target.accept()) {
      client.disconnect();
      assertThat(Bytes.of(accepted.getInputStream().readAllBytes()).toString())
          .doesNotContain("RESTORE");
    }
    assertThat(other.ask("EXISTS", "k")).isEqualTo(":1\r\n");
  }

  @Test
  void itsWordsAreKeysOrSecretsAsTheyStand() {
    int port = target.getLocalPort();
    assertThat(client.ask(words("COMMAND GETKEYS MIGRATE 127.0.0.1 1  0 1 AUTH KEYS KEYS a")))
        .isEqualTo("*1\r\n$1\r\na\r\n");
    assertThat(migrate(port, "k 0 1 KEYS a")).contains("must be set to the empty string");
    other.ask("MONITOR");
    migrate(port, "none 0 1 AUTH one AUTH2 two three");
    assertThat(other.take()).contains("MIGRATE").doesNotContain("\"one", "two", "three");
    client.ask("MULTI");
    migrate(port, "k 0 1");
    assertThat(client.ask("EXEC")).contains("not possible in a transaction");
  }

  private String migrate(int port, String rest) {
    send(port, rest);
    return answer(client);
  }

  private void send(int port, String rest) {
    client.send(words("MIGRATE 127.0.0.1 " + port + " " + rest));
  }

  private static String[] words(String line) {
    return line.split(" ", -1);
  }

  private static String answer(NodeClient asker) {
    String answer = asker.take();
    while (answer.isEmpty() && !Thread.currentThread().isInterrupted()) {
      LockSupport.parkNanos(1_000_000);
      answer = asker.take();
    }
    return answer;
  }
}

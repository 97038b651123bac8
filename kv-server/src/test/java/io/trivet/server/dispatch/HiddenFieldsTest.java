package io.trivet.server.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.node.AllCommands;
import io.trivet.server.node.NodeClient;
import io.trivet.server.node.NodeFixture;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// A hash with a backlog of expired fields answers as one that never had them (ADR 0119).
final class HiddenFieldsTest {
  private static final int EXPIRED = 1_100;

  /// Fields 0 to 1099 have expired.
  private static final List<String> REQUESTS =
      List.of(
          "HGET %s 0",
          "HMGET %s 0 live",
          "HEXISTS %s 0",
          "HSTRLEN %s 0",
          "HLEN %s",
          "HGETALL %s",
          "HKEYS %s",
          "HVALS %s",
          "HSCAN %s 0 COUNT 5000",
          "HRANDFIELD %s",
          "HRANDFIELD %s 5",
          "HRANDFIELD %s -3",
          "HTTL %s FIELDS 2 0 live",
          "HPERSIST %s FIELDS 1 0",
          "HEXPIRE %s 100 FIELDS 1 0",
          "HGETEX %s PERSIST FIELDS 1 0",
          "HGETDEL %s FIELDS 1 0",
          "HDEL %s 0",
          "HSETEX %s FXX FIELDS 1 0 x",
          "HSETEX %s KEEPTTL FIELDS 1 1 x",
          "HSET %s 2 x",
          "HSETNX %s 3 x",
          "HINCRBY %s 4 1",
          "HINCRBYFLOAT %s 5 1",
          "HTTL %s FIELDS 6 0 1 2 3 4 5",
          "COPY %s %<s2",
          "HLEN %s2",
          "EXPIRE %s 100",
          "MULTI",
          "HDEL %s live 1 2 3 4 5",
          "EXISTS %s",
          "TYPE %s",
          "TTL %s",
          "HSET %s new x",
          "TTL %s",
          "HGETALL %s",
          "EXEC");

  @Test
  void everyCommandSkipsTheExpiredFields() {
    try (NodeFixture node = new NodeFixture(AllCommands.declared())) {
      node.allowFormat4();
      NodeClient client = node.connect();
      client.ask("HSET", "plain", "live", "1");
      client.ask("HSET", "backlog", "live", "1");
      String fields =
          IntStream.range(0, EXPIRED)
              .mapToObj(field -> field + " 7")
              .collect(Collectors.joining(" "));
      assertThat(
              client.ask(
                  "HSETEX backlog PX 100 FIELDS %d %s".formatted(EXPIRED, fields).split(" ")))
          .isEqualTo(":1\r\n");
      node.clock().advanceMs(100);

      assertThat(replies(client, "backlog"))
          .noneMatch(reply -> reply.startsWith("-"))
          .isEqualTo(replies(client, "plain"));
    }
  }

  private static List<String> replies(NodeClient client, String key) {
    return REQUESTS.stream().map(request -> client.ask(request.formatted(key).split(" "))).toList();
  }
}

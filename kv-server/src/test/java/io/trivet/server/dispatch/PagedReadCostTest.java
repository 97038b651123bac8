package io.trivet.server.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.node.AllCommands;
import io.trivet.server.node.NodeClient;
import io.trivet.server.node.NodeFixture;
import io.trivet.storage.page.PageLimits;
import io.trivet.storage.value.EncodingLimits;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Commands that need a small part of a cold collection read only that part.
@Timeout(60)
final class PagedReadCostTest {
  private static final EncodingLimits LIMITS =
      new EncodingLimits(0, 0, 1, 0, 0, 0, 0, 0, 3000, 100, 4096).with(0, new PageLimits(48, 8));
  private static final int MEMBERS = 1500;
  private static final long FEW_PAGES = 60;

  private final NodeFixture node = new NodeFixture(AllCommands.declared());
  private final NodeClient client = node.connect();

  PagedReadCostTest() {
    node.limits(LIMITS);
    ask("ZADD z " + members("%1$d %1$d"));
    ask("SADD s " + members("%d"));
  }

  @AfterEach
  void close() {
    node.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"SORT s BY nosort LIMIT 3 4", "ZINTERCARD 2 s z LIMIT 2"})
  void aLimitEndsTheWalk(String request) {
    String warm = ask(request);
    node.evictPages("s", "z");

    assertThat(ask(request)).doesNotStartWith("-").isEqualTo(warm);
    assertThat(node.disk().pages().reads()).isBetween(1L, FEW_PAGES);
  }

  @Test
  void trimmingMostOfASortedSetReadsOnlyWhatRemains() {
    ask("PEXPIRE z 90000");
    NodeClient events = node.connect();
    assertThat(ask("CONFIG SET notify-keyspace-events KAn")).isEqualTo("+OK\r\n");
    events.ask("PSUBSCRIBE", "*");
    node.evictPages("z");

    assertThat(ask("ZREMRANGEBYSCORE z 1 1497")).isEqualTo(":1497\r\n");
    assertThat(node.disk().pages().reads()).isBetween(1L, FEW_PAGES);
    assertThat(events.take()).containsOnlyOnce("pmessage").contains("zremrangebyscore");
    assertThat(ask("ZRANGE z 0 -1")).isEqualTo("*3\r\n$1\r\n0\r\n$4\r\n1498\r\n$4\r\n1499\r\n");
    assertThat(ask("ZSCORE z 1498")).isEqualTo("$4\r\n1498\r\n");
    assertThat(ask("PTTL z")).isEqualTo(":90000\r\n");
  }

  @Test
  void aTransactionThatRestartsAfterTheTrimTrimsOnce() {
    node.evictPages("s", "z");
    List.of("MULTI", "ZREMRANGEBYRANK z 0 -4", "SISMEMBER s 7", "ZCARD z").forEach(this::ask);

    assertThat(ask("EXEC")).isEqualTo("*3\r\n:1497\r\n:1\r\n:3\r\n");
  }

  private static String members(String format) {
    return IntStream.range(0, MEMBERS).mapToObj(format::formatted).collect(Collectors.joining(" "));
  }

  private String ask(String request) {
    return client.ask(request.split(" ", -1));
  }
}

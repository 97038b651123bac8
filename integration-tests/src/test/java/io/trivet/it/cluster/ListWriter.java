package io.trivet.it.cluster;

import static io.trivet.it.cluster.GrowAndShrinkIT.PASSWORD;
import static org.assertj.core.api.Assertions.assertThat;

import io.lettuce.core.AbstractRedisClient;
import io.lettuce.core.api.sync.RedisListCommands;
import io.trivet.it.wire.Wire;
import io.trivet.it.wire.WireReply;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.RedisClusterClient;
import redis.clients.jedis.UnifiedJedis;

/// Appends rising numbers to lists in all shards, so that the lists show a write that is lost,
/// repeated or reordered. The libraries have a password, and otherwise their default settings but
/// for [#JEDIS_REPLY_MS].
///
/// Threads: one caller's; the test's after that has ended.
final class ListWriter {
  private static final String HOST = "127.0.0.1";

  /// In cluster mode Jedis resends a write whose reply takes 2 s, so a stalled machine would show a
  /// duplicate. It still resends after MOVED or a closed connection: a server that does either
  /// after executing the write fails the test. The other libraries resend after no timeout.
  private static final int JEDIS_REPLY_MS = 60_000;

  /// The default. It would otherwise grow with the timeout, and with it the pauses between retries.
  private static final Duration JEDIS_RETRIES = Duration.ofSeconds(10);

  private final String name;
  private final BiConsumer<String, String> push;
  private final Runnable end;
  private final Map<String, List<Long>> acknowledged = new HashMap<>();
  private long next;

  /// @param push executes RPUSH with a key and an element, and throws if that fails
  /// @param end closes all connections
  ListWriter(String name, BiConsumer<String, String> push, Runnable end) {
    this.name = name;
    this.push = push;
    this.end = end;
  }

  /// Jedis, Lettuce, redis-py and ioredis, each of which is given one port.
  static List<ListWriter> libraries(ClientMode mode, int port) {
    String[] python = {"python", "calls.py", mode.name(), "" + port, PASSWORD};
    String[] node = {"node", "calls.js", "ioredis", mode.name(), "" + port, PASSWORD};
    return List.of(
        of("redis-py/" + mode, new ClientProcess(python)),
        of("ioredis/" + mode, new ClientProcess(node)),
        jedis(mode, port),
        lettuce(mode, port));
  }

  private static ListWriter of(String name, ClientProcess process) {
    return new ListWriter(name, (key, text) -> process.call("rpush", key, text), process::close);
  }

  private static ListWriter jedis(ClientMode mode, int port) {
    HostAndPort address = new HostAndPort(HOST, port);
    var login = DefaultJedisClientConfig.builder().password(PASSWORD);
    UnifiedJedis client =
        mode == ClientMode.ONE_SERVER
            ? RedisClient.builder().hostAndPort(address).clientConfig(login.build()).build()
            : RedisClusterClient.builder()
                .nodes(Set.of(address))
                .clientConfig(login.socketTimeoutMillis(JEDIS_REPLY_MS).build())
                .maxTotalRetriesDuration(JEDIS_RETRIES)
                .build();
    return new ListWriter("Jedis/" + mode, client::rpush, client::close);
  }

  private static ListWriter lettuce(ClientMode mode, int port) {
    String url = "redis://:%s@%s:%d".formatted(PASSWORD, HOST, port);
    if (mode == ClientMode.ONE_SERVER) {
      var client = io.lettuce.core.RedisClient.create(url);
      return ofLettuce(mode, client, client.connect().sync());
    }
    var client = io.lettuce.core.cluster.RedisClusterClient.create(url);
    return ofLettuce(mode, client, client.connect().sync());
  }

  private static ListWriter ofLettuce(
      ClientMode mode, AbstractRedisClient client, RedisListCommands<String, String> commands) {
    return new ListWriter(
        "Lettuce/" + mode,
        commands::rpush,
        () -> client.shutdown(Duration.ZERO, Duration.ofSeconds(2)));
  }

  /// Is part of all its keys.
  String name() {
    return name;
  }

  /// Appends to the next list. A number whose write fails is not sent again.
  void write() {
    long number = next++;
    String key = HashTags.SPREAD.get((int) (number % HashTags.SPREAD.size())) + name;
    push.accept(key, Long.toString(number));
    acknowledged.computeIfAbsent(key, _ -> new ArrayList<>()).add(number);
  }

  /// Asserts that the lists hold every acknowledged number, and no number twice.
  void assertStored(Wire node) throws IOException {
    assertThat(acknowledged).as(name).hasSameSizeAs(HashTags.SPREAD);
    for (Map.Entry<String, List<Long>> list : acknowledged.entrySet()) {
      List<Long> stored =
          node.call("LRANGE", list.getKey(), "0", "-1").children().stream()
              .map(WireReply::text)
              .map(Long::valueOf)
              .toList();
      assertThat(stored).as(list.getKey()).doesNotHaveDuplicates().containsAll(list.getValue());
      assertThat(stored.stream().filter(Set.copyOf(list.getValue())::contains))
          .as(list.getKey())
          .isSorted();
    }
  }

  /// Closes its connections.
  void close() {
    end.run();
  }
}

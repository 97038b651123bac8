package io.trivet.it.start;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.it.process.NodeProcess;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Protocol.Command;
import redis.clients.jedis.args.BitOP;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.params.SortingParams;

/// What a command makes of a value that the node has room for is refused before it fills the heap.
@Timeout(120)
@Tag("small-machines")
final class LargeResultTest {
  private static final String MEMBER = "m".repeat(30_000);

  /// Two thirds of the heap, on which a result is built.
  private static final int MEMBERS = 6_000;

  @TempDir Path folder;

  @Test
  void aResultThatDoesNotFitIntoTheHeapEndsNothing() {
    try (NodeProcess node = NodeProcess.start(folder);
        Jedis jedis = new Jedis("127.0.0.1", node.port(), 60_000)) {
      for (int i = 0; i < MEMBERS; i++) {
        jedis.sadd("set", i + MEMBER);
      }
      assertThat(jedis.sunionstore("copy", "set")).as("built in chunks").isEqualTo(MEMBERS);
      assertThat(jedis.zinterstore("copy", "set")).isEqualTo(MEMBERS);
      assertThatThrownBy(() -> jedis.zdiff("set", "none")).hasMessageStartingWith("OOM");
      jedis.setrange("string", 20_000_000, "x");
      assertThatThrownBy(() -> jedis.sendCommand(Command.LCS, "none", "string"))
          .hasMessageContaining("more memory than the node has for answers");
      assertThat(jedis.scard("set")).isEqualTo(MEMBERS);
    }
  }

  /// A transaction that started again as a draft would have a lower limit on its reply.
  @Test
  void aTransactionMayReadMoreThanMaxmemory() {
    String[] keys = IntStream.range(0, 50).mapToObj(i -> "key" + i).toArray(String[]::new);
    try (NodeProcess node = NodeProcess.start(folder, "--maxmemory", "8mb");
        Jedis jedis = new Jedis("127.0.0.1", node.port(), 60_000)) {
      for (String key : keys) {
        jedis.setrange(key, 999_999, "x");
      }
      var transaction = jedis.multi();
      var values = transaction.mget(keys);
      transaction.exec();

      assertThat(values.get().stream().mapToInt(String::length).sum()).isEqualTo(50_000_000);
    }
  }

  @Test
  void aCommandMayReadMoreThanMaxmemoryAndHalfTheHeap() {
    String[] keys = IntStream.range(0, 10_500).mapToObj(i -> "key" + i).toArray(String[]::new);
    try (NodeProcess node =
            NodeProcess.startSmall(
                folder, 512, "--maxmemory", "16mb", "--hll-sparse-max-bytes", "0");
        Jedis jedis = new Jedis("127.0.0.1", node.port(), 60_000)) {
      try (var pipeline = jedis.pipelined()) {
        for (String key : keys) {
          pipeline.pfadd(key, "member");
        }
      }
      assertThat(jedis.strlen(keys[0])).isGreaterThan(12_000);
      assertThat(jedis.pfcount(keys)).isOne();
    }
  }

  @Test
  void aKeyOrElementThatTheCheckpointHasNoRoomForIsRefused() {
    String tooLong = "x".repeat(30_000_000);
    String longest = "x".repeat(24_000_000);
    String tooLongKey = "k".repeat(3_000_000);
    String longestKey = "k".repeat(2_400_000);
    try (NodeProcess node = NodeProcess.start(folder);
        Jedis jedis = new Jedis("127.0.0.1", node.port(), 60_000)) {
      assertThat(jedis.set("string", tooLong)).isEqualTo("OK");
      jedis.rpush("names", "string");
      List<ThrowingCallable> refused =
          List.of(
              () -> jedis.mset("key", "value", tooLongKey, "value"),
              () -> jedis.rename("string", tooLongKey),
              () -> jedis.sadd(tooLongKey, "member"),
              () -> jedis.sort("names", new SortingParams().by("nosort").get("*"), "list"),
              () -> jedis.hset("hash", "field", tooLong),
              () -> jedis.hset("hash", longest, longest),
              () -> jedis.rpush("list", tooLong));
      refused.forEach(call -> assertThatThrownBy(call).hasMessageStartingWith("OOM a key or"));
      assertThat(jedis.del("none", tooLong)).isZero();
      assertThat(jedis.hset(longestKey, "field", longest)).isOne();
      assertThat(jedis.expire(longestKey, 1_000)).isOne();
      assertThat(jedis.save()).isEqualTo("OK");
      assertThat(jedis.dbSize()).isEqualTo(3);
    }
  }

  @Test
  void aStringLargerThanTheHeapIsReadInParts() {
    try (NodeProcess node = NodeProcess.start(folder);
        Jedis jedis = new Jedis("127.0.0.1", node.port(), 60_000)) {
      jedis.setrange("string", 280_000_000, "x");
      assertThatThrownBy(() -> jedis.getDel("string")).hasMessageContaining("for answers");
      assertThatThrownBy(() -> jedis.getrange("string", 0, -1)).hasMessageContaining("for answers");
      assertThatThrownBy(() -> jedis.bitop(BitOP.NOT, "not", "string"))
          .isInstanceOf(JedisDataException.class);
      assertThat(jedis.getrange("string", -1, -1)).isEqualTo("x");
    }
  }
}

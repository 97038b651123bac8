package io.trivet.server.crossshard.strategy;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.crossshard.protocol.RequestMemory;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// A request of 2% of a node's memory, counted as in memory.md, fits the request budget even if
/// that node coordinates it and has all its data.
final class StatedLimitTest {
  private static final int MACHINE_BYTES = 40 << 20;
  private static final int LIMIT_BYTES = MACHINE_BYTES / 50;

  private final ThreeShards cluster = new ThreeShards();

  StatedLimitTest() {
    RequestMemory memory = new RequestMemory(MACHINE_BYTES / 5); // half of a heap of 40%
    for (ShardFixture shard : cluster.shards) {
      shard.results = memory;
      cluster.failOver(shard.number);
    }
    cluster.useChunks(MACHINE_BYTES / 20);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void largeValuesFit() {
    String half = "v".repeat(LIMIT_BYTES / 2 - 2000);

    assertThat(cluster.run(1, "MSET {b} 1 {c} " + half).text()).isEqualTo("+OK");
    assertThat(cluster.run(1, "MGET {b} {c} {c}").text()).hasSize(2 * half.length() + 3);
  }

  @Test
  void manyKeysFit() {
    String pairs = String.join(" ", repeat(1020, i -> "{c}" + i + " 1"));

    assertThat(cluster.run(1, "MSET " + pairs).text()).isEqualTo("+OK");
  }

  @Test
  void manyCommandsFit() {
    String[] commands = repeat(1020, _ -> "INCR {c}");

    assertThat(cluster.exec(1, List.of(), commands).text()).endsWith(":" + commands.length);
  }

  @Test
  void manyElementsFit() {
    String[] members = repeat(76, i -> "1 " + i);

    assertThat(cluster.exec(1, List.of(), "ZADD {c} " + String.join(" ", members)).text())
        .isEqualTo(":" + members.length);
    assertThat(cluster.exec(1, List.of(), "ZRANGE {c} 0 -1").text().split(" "))
        .hasSameSizeAs(members);
  }

  private static String[] repeat(int countedBytes, IntFunction<String> item) {
    return IntStream.range(0, LIMIT_BYTES / countedBytes).mapToObj(item).toArray(String[]::new);
  }
}

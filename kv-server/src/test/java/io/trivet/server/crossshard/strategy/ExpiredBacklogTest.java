package io.trivet.server.crossshard.strategy;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Fields that were reported as expired stay so in every copy of their hash, on any clock (I30).
final class ExpiredBacklogTest {
  @ParameterizedTest
  @ValueSource(ints = {4 << 10, 1 << 20})
  void copiesOfAHashKeepItsWatermark(int largeValueBytes) {
    try (ThreeShards cluster = new ThreeShards()) {
      cluster.useChunks(largeValueBytes);
      long beforeMs = cluster.clock.wallMs();
      String fields =
          IntStream.range(0, 1_100).mapToObj(i -> i + " v").collect(Collectors.joining(" "));
      cluster.local("HSET {a}1 live v");
      assertThat(cluster.local("HSETEX {a}1 PX 9000 FIELDS 1100 " + fields)).isEqualTo(":1");
      cluster.clock.setWallMs(beforeMs + 9_000);
      assertThat(cluster.local("HLEN {a}1")).isEqualTo(":1");
      cluster.clock.setWallMs(beforeMs);

      for (String line : new String[] {"COPY {a}1 {a}2", "COPY {a}2 {b}", "RENAME {b} {c}"}) {
        cluster.run(1, line);
        cluster.pass(200);
        assertThat(cluster.local("HLEN " + line.split(" ", -1)[2])).as(line).isEqualTo(":1");
      }
    }
  }
}

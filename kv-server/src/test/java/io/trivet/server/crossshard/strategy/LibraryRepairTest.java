package io.trivet.server.crossshard.strategy;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// The repair in a later epoch than the one in which shard 1 restarted empty.
final class LibraryRepairTest {
  @AutoClose private final ThreeShards cluster = new ThreeShards();

  @Test
  void aLibraryThatWasLoadedBeforeTheRepairDoesNotPreventIt() {
    load("early", 2, 3);
    load("late", 1, 2, 3);
    assertThat(repair()).contains("early", "late");
  }

  @Test
  void aCompleteShardLosesNothingToOthersThatAreIncomplete() {
    load("early", 1);
    load("late", 1, 2, 3);
    assertThat(repair()).contains("early", "late");
  }

  private void load(String name, int... shards) {
    String code = "#!lua name=%s\nredis.register_function('%<s', function() end)".formatted(name);
    for (int shard : shards) {
      assertThat(cluster.shard(shard).client.ask("FUNCTION", "LOAD", code)).startsWith("$");
    }
  }

  private String repair() {
    ShardFixture shard = cluster.shard(1);
    new LibraryRepair(1, false, shard.transactions, shard, shard.results).start();
    cluster.settle();
    return shard.client.ask("FUNCTION", "LIST");
  }
}

package io.trivet.server.crossshard.strategy;

import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.CommandTable;
import io.trivet.server.command.ShardStrategy;
import io.trivet.server.node.AllCommands;
import io.trivet.server.resp.Request;
import io.trivet.testing.TestSeeds;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Three shards against one server, over generated commands and EXECs: replies, keyspace events and
/// data must be the same.
///
/// `-Dtrivet.seeds=N` runs more, and `-Dtrivet.seed=N` starts with another.
final class CrossShardDifferentialTest {
  private static final TestSeeds SEEDS = TestSeeds.required(2).from(1);
  private static final int REQUESTS = 150;

  static IntStream seeds() {
    return SEEDS.stream().mapToInt(Math::toIntExact);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void threeShardsBehaveAsOneServer(int seed) {
    try (ComparedServers servers = new ComparedServers(seed)) {
      run(servers, new SplittableRandom(seed));
    }
  }

  @Test
  void theyAlsoDoWithValuesInChunks() {
    for (long seed : TestSeeds.required(1).from(2)) {
      try (ComparedServers servers = new ComparedServers((int) seed)) {
        servers.useChunks(seed % 3 == 0 ? 120 : 1);
        run(servers, new SplittableRandom(seed));
      }
    }
  }

  @Test
  void theyAlsoDoWhenClientsShareTransactions() {
    for (long seed : TestSeeds.required(2).from(1)) {
      SplittableRandom random = new SplittableRandom(seed);
      RandomCommands commands = new RandomCommands(random);
      try (ComparedServers servers = new ComparedServers((int) seed)) {
        for (int i = 0; i < 10; i++) {
          servers.concurrently(
              random.nextInt(1, 4),
              Stream.generate(() ->
                      random.nextBoolean()
                          ? List.of(commands.fill(), commands.inOneRound())
                          : joinable(commands))
                  .limit(20)
                  .toList());
          servers.compareData();
          servers.pass(50);
        }
      }
    }
  }

  @Test
  void theyAlsoDoForExecsOfManyScripts() {
    for (long seed : TestSeeds.required(3).from(1)) {
      SplittableRandom random = new SplittableRandom(seed);
      List<String> texts =
          Stream.generate(() -> ScriptBatchTest.randomScript(random)).limit(1 + seed % 3).toList();
      try (ComparedServers servers = new ComparedServers((int) seed)) {
        for (int keys = 1; keys <= 3; keys++) {
          int bound = keys;
          servers.exec(
              1, Stream.generate(() -> scriptOrCommand(texts, bound, random)).limit(25).toList());
          servers.compareData();
        }
      }
    }
  }

  private static List<String> scriptOrCommand(
      List<String> texts, int keys, SplittableRandom random) {
    String key = "{a}" + random.nextInt(keys);
    return switch (random.nextInt(30)) {
      case 0 -> List.of("INCR", key);
      case 1 -> List.of("SELECT", "" + random.nextInt(2));
      case 2 -> List.of("EVAL", "return 7", "0");
      case 3 -> List.of("EVALSHA", "0".repeat(40), "1", key);
      default ->
          List.of(
              "EVAL",
              texts.get(random.nextInt(texts.size())),
              "2",
              "{c}" + random.nextInt(keys),
              key);
    };
  }

  /// Its MGETs are joined, and its MSETs with those of its neighbors.
  private static List<List<String>> joinable(RandomCommands commands) {
    return Stream.of("MSET @s % @s %", "MGET @s+", "MGET @*+", "MSET @s % @* %")
        .map(commands::expand)
        .toList();
  }

  private static void run(ComparedServers servers, SplittableRandom random) {
    RandomCommands commands = new RandomCommands(random);
    servers.exec(1, Stream.generate(commands::fill).limit(60).toList());
    for (int i = 0; i < REQUESTS; i++) {
      int home = random.nextInt(1, 4);
      int dice = random.nextInt(100);
      if (dice < 70) {
        servers.command(home, commands.next(), commands::next);
      } else if (dice < 90) {
        servers.exec(
            home, Stream.generate(() -> queued(commands, random)).limit(dice - 70).toList());
      } else if (dice < 95) {
        servers.watch(commands.key());
      } else if (dice < 97) {
        servers.compareData();
        servers.pass(50);
      } else {
        servers.exec(home, Stream.generate(commands::fill).limit(40).toList());
      }
    }
    servers.compareData();
  }

  private static List<String> queued(RandomCommands commands, SplittableRandom random) {
    return random.nextInt(40) == 0 ? commands.expand("SELECT 0|0|0|1|99|x") : commands.next();
  }

  @Test
  void everyCommandWithAStrategyIsGenerated() {
    CommandTable table = CommandTable.of(AllCommands.declared());
    Set<CommandSpec> generated =
        Stream.concat(RandomCommands.ACROSS_SHARDS.stream(), RandomCommands.RARE.stream())
            .map(template -> table.find(Request.of(template.split(" "))))
            .collect(toSet());

    assertThat(
            IntStream.range(0, table.size())
                .mapToObj(table::byId)
                .filter(spec -> spec.strategy() != null && !generated.contains(spec))
                .filter(spec -> spec.strategy() != ShardStrategy.Plain.SCRIPT)
                .filter(spec -> spec.strategy() != ShardStrategy.Plain.UNSUPPORTED)
                .map(CommandSpec::name))
        .as("these have replies of their own, and are in StrategiesTest")
        .containsExactlyInAnyOrder("scan", "randomkey", "function|restore");
  }
}

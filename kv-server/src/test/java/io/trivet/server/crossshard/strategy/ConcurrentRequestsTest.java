package io.trivet.server.crossshard.strategy;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.command.CommandSpec;
import io.trivet.server.crossshard.strategy.ThreeShards.Started;
import io.trivet.server.node.NodeClient;
import io.trivet.server.resp.Request;
import io.trivet.testing.TestSeeds;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Overlapping requests on keys that expire and have cold pages, through failovers. Every request
/// must end, and leave nothing reserved.
///
/// `-Dtrivet.seeds=N` runs more, and `-Dtrivet.seed=N` starts with another.
@Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class ConcurrentRequestsTest {
  private static final TestSeeds SEEDS = TestSeeds.required(1).from(1);
  private static final int ACTIONS = 600;

  private final ThreeShards cluster = new ThreeShards("--enable-debug-command", "yes");
  private final List<Started> requests = new ArrayList<>();
  private final List<NodeClient> clients = new ArrayList<>();

  @AfterEach
  void close() {
    cluster.close();
  }

  static IntStream seeds() {
    return SEEDS.stream().mapToInt(Math::toIntExact);
  }

  @Test
  void twoReadersOfAHashWhoseExpiredFieldIsOnDiskBothEnd() {
    cluster.shard(1).node.limits(ComparedServers.SMALL);
    cluster.local("HSET {b} a 1 b 2 c 3 d 4 e 5 f 6 g 7 h 8 i 9 j 10 k 11 l 12");
    cluster.local("HPEXPIRE {b} 10 FIELDS 1 a");
    cluster.shard(1).node.evictPages("{b}");
    cluster.clock.advanceMs(20);

    Started holder = cluster.start(1, "EXISTS {b} {a}");
    Started reader = cluster.exec(1, List.of(), "HLEN {b}", "GET {c}");

    assertThat(holder.text()).isEqualTo(":1");
    assertThat(reader.text()).isEqualTo(":11 $-1");
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void everyRequestEndsAndNothingStaysReserved(int seed) {
    SplittableRandom random = new SplittableRandom(seed);
    RandomCommands commands = new RandomCommands(random);
    cluster.shards.forEach(shard -> shard.node.limits(ComparedServers.SMALL));
    for (int i = 0; i < ACTIONS; i++) {
      act(random, commands);
      for (int left = random.nextInt(12); left > 0 && cluster.deliver(); left--) {}
    }
    cluster.pass(3_000);
    requests.forEach(each -> each.command.withdraw()); // those that still wait for data
    cluster.pass(500);

    for (Started request : requests) {
      assertThat(request.answer).isNotNull().asString().doesNotContain("internal error");
    }
    clients.forEach(client -> assertThat(client.take()).isNotEmpty().doesNotContain("internal"));
    for (ShardFixture shard : cluster.shards) {
      assertThat(shard.node.reservations().isEmpty()).isTrue();
      assertThat(shard.node.reservations().waitingCount()).isZero();
      assertThat(shard.records()).isEmpty();
    }
  }

  private void act(SplittableRandom random, RandomCommands commands) {
    int shard = random.nextInt(1, 4);
    int dice = random.nextInt(100);
    if (dice < 35) {
      accepted(commands, 1).forEach(each -> start(shard, cluster.single(0, each)));
    } else if (dice < 50) {
      start(shard, cluster.exec(0, accepted(commands, dice - 34), List.of()));
    } else if (dice < 75) {
      sendToOwner(commands.fill());
    } else if (dice < 85) {
      String key = commands.key();
      cluster.ownerOf(key).node.evictPages(key);
    } else if (dice < 94) {
      cluster.clock.advanceMs(random.nextInt(40));
      cluster.shard(shard).node.settle();
    } else if (dice < 98 && !requests.isEmpty()) {
      requests.getLast().command.cancel();
    } else {
      cluster.failOver(shard);
    }
  }

  private List<Request> accepted(RandomCommands commands, int count) {
    return Stream.generate(commands::next)
        .limit(count)
        .map(words -> Request.of(words.toArray(String[]::new)))
        .filter(this::isAccepted)
        .toList();
  }

  private boolean isAccepted(Request request) {
    CommandSpec spec = cluster.spec(request);
    return spec != null && spec.acceptsCount(request.count());
  }

  private void start(int home, ReceivedRequest request) {
    requests.add(cluster.start(home, request));
  }

  private void sendToOwner(List<String> words) {
    String key = words.get(words.getFirst().equals("XGROUP") ? 2 : 1);
    NodeClient client = cluster.ownerOf(key).node.connect();
    clients.add(client);
    client.send(words.toArray(String[]::new));
  }
}

package io.trivet.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.NodeId;
import io.trivet.raft.SlotRange;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapShard;
import io.trivet.raft.map.RestorePoint;
import io.trivet.server.view.ClusterFacts;
import io.trivet.server.view.ShardFacts;
import io.trivet.storage.time.Clock;
import io.trivet.storage.time.SettableClock;
import io.trivet.testing.TestSeeds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Who serves which slot, by what was heard.
final class ClusterTableTest {
  private static final NodeId N1 = new NodeId("n1");
  private static final NodeId N2 = new NodeId("n2");
  private static final NodeId N3 = new NodeId("n3");

  private final SettableClock clock = new SettableClock(1_000);
  private final ClusterTable table = new ClusterTable(N1, clock);

  @Test
  void knowsNoSlotWithoutAMap() {
    hear(N2, new Tenure(1, 5));
    assertThat(table.facts().map()).isNull();
    assertThat(table.facts().ofSlot(0)).isNull();
    table.adopt(Maps.of(3, 3));
    assertThat(shard(1).isServed()).isTrue(); // what was heard before counts
    assertThat(shard(1).primary().isOn(N2)).isTrue();
  }

  @Test
  void newerMapOfAnotherRestorePointIsIgnored() {
    ClusterMap map = Maps.of(3, 3).nextWith(ClusterMap.PEER_VERSION, "3");
    table.adopt(RestorePoint.add(map, List.of(1L, 2L, 3L)));

    assertThat(table.adopt(RestorePoint.add(map, List.of(1L, 2L, 4L)).withVersion(9))).isFalse();
    assertThat(table.adopt(RestorePoint.add(map, List.of(1L, 2L, 3L)).withVersion(9))).isTrue();
  }

  @Test
  void halfOfTheNodesSufficeIfTheyAreMostMembersOfAShard() {
    table.adopt(Maps.of(4, 4));
    MapShard shard =
        Maps.of(4, 4).shards().stream()
            .filter(each -> each.copies().getLast().equals(N1))
            .findFirst()
            .orElseThrow();
    hear(shard.preferred(), new Tenure(shard.number(), 1));
    hear(N1);
    table.lost(shard.preferred());
    assertThat(table.facts().isMajorityHeard()).isFalse();

    hear(shard.voters().getFirst());
    clock.advanceMs(ClusterTable.FRESH_MS);

    assertThat(table.facts().isMajorityHeard()).isTrue();
    assertThat(table.facts().isCutOff(clock.monotonicNs())).isFalse();
    assertThat(shard(shard.number()).primary().isOn(N1)).as("named at its standby").isTrue();
  }

  @Test
  void reportCountsOfAPrimaryThatIsLongSilentAndWhileItIsRenewed() {
    table.adopt(Maps.of(3, 3));
    Tenure tenure = new Tenure(3, 6);
    hear(N3, tenure);
    table.lost(N3);
    table.reported(N3, tenure);
    assertThat(shard(3).takesClients()).as("it may have died just now").isFalse();
    clock.advanceMs(ClusterTable.FRESH_MS + 1);
    table.reported(N3, new Tenure(3, 5));
    assertThat(shard(3).takesClients()).as("of an older epoch").isFalse();
    for (int i = 0; i < 2; i++) {
      table.reported(N3, tenure);
      clock.advanceMs(ClusterTable.FRESH_MS);
      table.look();
      assertThat(shard(3).takesClients()).isTrue();
    }
    clock.advanceMs(1);
    table.look();
    assertThat(shard(3).takesClients()).as("not renewed").isFalse();
    table.reported(N3, tenure);
    hear(N3);
    assertThat(shard(3).takesClients()).as("its own word goes first").isFalse();
  }

  /// As after the loss of all its members' disks; the nodes that have no part in it stayed up.
  @Test
  void findsAShardWhoseGroupBeganAnew() {
    table.adopt(Maps.of(5, 5));
    hear(N2, new Tenure(1, 50));
    hear(N3, new Tenure(1, 1));
    assertThat(shard(1).primary().isOn(N2)).isTrue(); // a late word of a former primary
    table.lost(N2);
    clock.advanceMs(ClusterTable.FRESH_MS);
    hear(N3, new Tenure(1, 1));
    clock.advanceMs(1);
    hear(N3, new Tenure(1, 1));
    assertThat(shard(1).isServed()).isTrue();
    assertThat(shard(1).primary().isOn(N3)).isTrue();
  }

  /// It was paused or cut off, and announces its epoch until it learns of the failover.
  @Test
  void ignoresAFormerPrimaryThatReturnsWhileItsSuccessorIsSilent() {
    table.adopt(Maps.of(5, 5));
    hear(N2, new Tenure(1, 1));
    clock.advanceMs(1_000);
    hear(N3, new Tenure(1, 2));
    clock.advanceMs(ClusterTable.FRESH_MS + 1);
    for (int second = 0; second < 3; second++) {
      hear(N2, new Tenure(1, 1));
      assertThat(shard(1).epoch()).isEqualTo(2);
      clock.advanceMs(1_000);
    }
    hear(N2);
    clock.advanceMs(1_000);
    hear(N2, new Tenure(1, 1));
    assertThat(shard(1).epoch()).as("after an interruption").isEqualTo(2);
    clock.advanceMs(ClusterTable.FRESH_MS + 1);
    hear(N2, new Tenure(1, 1));
    assertThat(shard(1).epoch()).as("after another pause").isEqualTo(2);
  }

  @Test
  void keepsTheHighestEpochWhileItIsAnnounced() {
    table.adopt(Maps.of(5, 5));
    for (int second = 0; second < 10; second++) {
      hear(N3, new Tenure(1, 2));
      hear(N2, new Tenure(1, 1));
      assertThat(shard(1).epoch()).isEqualTo(2);
      clock.advanceMs(1_000);
    }
    clock.advanceMs(ClusterTable.FRESH_MS - 1_000);
    hear(N2, new Tenure(1, 1));
    assertThat(shard(1).epoch()).isEqualTo(2);
    clock.advanceMs(1);
    hear(N2, new Tenure(1, 1));
    assertThat(shard(1).epoch()).as("after its silence").isEqualTo(1);
  }

  @Test
  void takesOnlyNewerMapsOfItsCluster() {
    ClusterMap first = Maps.of(3, 3);
    assertThat(table.adopt(first)).isTrue();
    assertThat(table.adopt(Maps.of(3, 1))).isFalse();
    assertThat(table.adopt(Maps.of("d".repeat(40), 9, 3, 1))).isFalse();
    assertThat(table.facts().map()).isEqualTo(first);
    assertThat(table.adopt(Maps.of(Maps.CLUSTER, 3, 4, 12))).isTrue();
    assertThat(table.adopt(Maps.of(Maps.CLUSTER, 2, 3, 1))).isFalse();
    assertThat(table.facts().shards()).hasSize(12);
  }

  @Test
  void givesEachSlotToItsShard() {
    table.adopt(Maps.of(5, 7));
    int next = 0;
    for (ShardFacts shard : table.facts().shards()) {
      for (SlotRange range : shard.shard().slots()) {
        for (int slot = range.first(); slot <= range.last(); slot++) {
          assertThat(table.facts().ofSlot(slot)).isSameAs(shard);
          next++;
        }
      }
    }
    assertThat(next).isEqualTo(SlotRange.SLOTS);
  }

  @Test
  void namesThePreferredPrimaryAndThenTheLastKnown() {
    table.adopt(Maps.of(3, 3));
    hear(N1);
    assertThat(shard(1).primary().isOn(N1)).isTrue();
    assertThat(shard(1).isServed()).isFalse();
    hear(N2, new Tenure(1, 2));
    assertThat(shard(1).primary().isOn(N2)).isTrue();
    assertThat(shard(1).standbys()).singleElement().matches(standby -> standby.isOn(N1));
    assertThat(shard(1).isServed()).isTrue();
    table.lost(N2);
    assertThat(shard(1).primary().isOn(N2)).isTrue();
    assertThat(shard(1).isServed()).isFalse();
    assertThat(shard(1).epoch()).isEqualTo(2);
  }

  @Test
  void namesTheStandbyOfAPrimaryThatIsSilent() {
    table.adopt(Maps.of(3, 3));
    hear(N1);
    hear(N3);
    hear(N2, new Tenure(1, 2));
    table.lost(N2);
    assertThat(shard(1).primary().isOn(N1)).isTrue();
    assertThat(shard(1).standbys()).singleElement().matches(standby -> standby.isOn(N2));
    assertThat(shard(1).isServed()).isFalse();
    assertThat(shard(1).epoch()).isEqualTo(2);
    table.lost(N3); // now this node may be the one that is cut off
    assertThat(shard(1).primary().isOn(N2)).isTrue();
  }

  /// What waits for a primary counts from there: neither a node that begins, nor one that hears of
  /// other things, begins anew.
  @Test
  void knowsWhenAShardWasLastServed() {
    clock.advanceMs(10);
    table.adopt(Maps.of(3, 3));
    clock.advanceMs(10);
    hear(N1);
    assertThat(lastServedMs(1)).as("first heard of").isEqualTo(10);
    hear(N2, new Tenure(1, 2));
    clock.advanceMs(10);
    assertThat(lastServedMs(1)).as("now").isEqualTo(30);
    table.lost(N2);
    clock.advanceMs(10);
    hear(N3, new Tenure(3, 1));
    hear(N2, new Tenure(2, 1));
    table.adopt(Maps.of(Maps.CLUSTER, 2, 3, 3));
    assertThat(lastServedMs(1)).isEqualTo(30);
    hear(N1, new Tenure(1, 3));
    hear(N1);
    assertThat(lastServedMs(1)).isEqualTo(40);
  }

  /// Its data may take longer to read than commands wait.
  @Test
  void shardsCountAsServedUntilTheNodeTakesClients() {
    table.adopt(Maps.of(3, 3));
    hear(N2, new Tenure(2, 1));
    clock.advanceMs(60_000);
    table.opens();
    clock.advanceMs(10);
    hear(N2);
    clock.advanceMs(10);
    hear(N3);
    assertThat(lastServedMs(1)).isEqualTo(60_000);
    assertThat(lastServedMs(2)).isEqualTo(60_010);
  }

  private long lastServedMs(int shard) {
    return shard(shard).lastServedNs(clock.monotonicNs()) / Clock.NS_PER_MS;
  }

  @Test
  void tellsListenersOfChangesAndOfNothingElse() {
    AtomicInteger changes = new AtomicInteger();
    table.adopt(Maps.of(3, 3));
    table.listen(changes::incrementAndGet);
    hear(N2, new Tenure(1, 2));
    ClusterFacts facts = table.facts();
    for (int second = 0; second < 10; second++) {
      clock.advanceMs(1_000);
      hear(N2, new Tenure(1, 2));
      table.look();
    }
    assertThat(changes).hasValue(1);
    assertThat(table.facts()).isSameAs(facts);
    clock.advanceMs(ClusterTable.FRESH_MS + 1);
    table.look();
    assertThat(changes).hasValue(2);
    assertThat(table.facts().isHeard(N2)).isFalse();
  }

  /// Each epoch of a shard is one node's, as the groups see to it; everything else is chance: words
  /// that come late, nodes that fall silent, connections that break.
  @ParameterizedTest
  @MethodSource("seeds")
  void agreesWithAPlainModel(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    int shards = 1 + random.nextInt(4);
    table.adopt(Maps.of(4, shards));
    Model model = new Model();
    for (int step = 0; step < 3_000; step++) {
      NodeId node = new NodeId("n" + (1 + random.nextInt(4)));
      int kind = random.nextInt(10);
      if (kind < 6) {
        List<Tenure> tenures = tenures(random, node, shards, step);
        table.heard(node, new Served(tenures, List.of()));
        model.heard(node, tenures, clock.wallMs());
      } else if (kind < 7) {
        table.lost(node);
        model.words.remove(node);
      } else {
        clock.advanceMs(random.nextInt(1_500));
        table.look();
        model.words.values().removeIf(word -> clock.wallMs() - word.atMs > ClusterTable.FRESH_MS);
      }
      for (ShardFacts shard : table.facts().shards()) {
        assertThat(shard.epoch()).as("step %d", step).isEqualTo(model.epoch(shard.number()));
        assertThat(shard.isServed()).as("step %d", step).isEqualTo(model.isServed(shard.number()));
        if (shard.isServed()) {
          assertThat(shard.primary().node().id()).isEqualTo(owner(shard.number(), shard.epoch()));
        }
      }
    }
    assertThat(model.epoch(1)).isPositive();
  }

  static LongStream seeds() {
    return TestSeeds.required(1).from(1).stream();
  }

  private static List<Tenure> tenures(SplittableRandom random, NodeId node, int shards, int step) {
    List<Tenure> tenures = new ArrayList<>();
    for (int shard = 1; shard <= shards; shard++) {
      int epoch = 1 + Math.max(0, step / 40 - random.nextInt(4));
      if (random.nextInt(3) > 0 && owner(shard, epoch).equals(node)) {
        tenures.add(new Tenure(shard, epoch));
      }
    }
    return tenures;
  }

  private static NodeId owner(int shard, int epoch) {
    return new NodeId("n" + (1 + Math.floorMod(31 * epoch + shard * epoch / 3, 4)));
  }

  /// A node tells what it is primary of.
  private void hear(NodeId node, Tenure... tenures) {
    table.heard(node, new Served(List.of(tenures), List.of()));
  }

  private ShardFacts shard(int number) {
    ShardFacts shard = table.facts().shard(number);
    assertThat(shard).isNotNull();
    return shard;
  }

  /// All that was ever said, looked through anew for each question.
  private static final class Model {
    private record Word(List<Tenure> tenures, Map<Tenure, Long> lowerSinceMs, long atMs) {}

    private final Map<NodeId, Word> words = new HashMap<>();
    private final List<Word> ever = new ArrayList<>();

    void heard(NodeId node, List<Tenure> tenures, long atMs) {
      Map<Tenure, Long> before = words.containsKey(node) ? words.get(node).lowerSinceMs : Map.of();
      Map<Tenure, Long> lower = new HashMap<>();
      for (Tenure tenure : tenures) {
        if (tenure.epoch() < epoch(tenure.shard())) {
          lower.put(tenure, before.getOrDefault(tenure, atMs));
        }
      }
      Word word = new Word(tenures, lower, atMs);
      words.put(node, word);
      ever.add(word);
    }

    /// Lower ones count after the silence of the highest, if they were repeated for as long.
    int epoch(int shard) {
      int epoch = 0;
      long saidMs = 0;
      for (Word word : ever) {
        for (Tenure tenure : word.tenures) {
          long sinceMs = Math.max(saidMs, word.lowerSinceMs.getOrDefault(tenure, word.atMs));
          boolean isOver = word.atMs - sinceMs > ClusterTable.FRESH_MS;
          if (tenure.shard() == shard && (tenure.epoch() >= epoch || isOver)) {
            epoch = tenure.epoch();
            saidMs = word.atMs;
          }
        }
      }
      return epoch;
    }

    boolean isServed(int shard) {
      Tenure newest = new Tenure(shard, epoch(shard));
      return words.values().stream().anyMatch(word -> word.tenures.contains(newest));
    }
  }
}

package io.trivet.storage.upkeep;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.key.Slot;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// Eviction keeps the keys in use, however the keys are spread over slots and databases.
final class EvictionFairnessTest {
  private static final int KEYS = 3_000;
  private static final int HOT_KEYS = KEYS / 10;
  private static final int VALUE_BYTES = 1_000;
  private static final long HOUR_MS = 3_600_000;

  private record Key(int database, String name) {}

  /// Where the hot keys and the idle ones are.
  private enum Layout {
    ALL_SLOTS,
    ONE_OF_THREE_SHARDS,
    ONE_OF_64_SHARDS,
    HOT_DATABASE_FIRST,
    HOT_DATABASE_LAST,
    HOT_TAG,
    IDLE_TAG,
    HOT_TAG_AND_IDLE_TAG;

    List<Key> keys(boolean isHot) {
      String prefix = isHot ? "hot" : "idle";
      IntFunction<Key> key =
          switch (this) {
            case HOT_DATABASE_FIRST -> i -> new Key(isHot ? 0 : 1, prefix + i);
            case HOT_DATABASE_LAST -> i -> new Key(isHot ? 1 : 0, prefix + i);
            case HOT_TAG -> i -> new Key(0, (isHot ? "{hot}" : prefix) + i);
            case IDLE_TAG -> i -> new Key(0, (isHot ? prefix : "{idle}") + i);
            case HOT_TAG_AND_IDLE_TAG -> i -> new Key(0, "{" + prefix + "}" + i);
            default -> i -> new Key(0, prefix + i);
          };
      return IntStream.iterate(0, i -> i + 1)
          .mapToObj(key)
          .filter(candidate -> owns(Slot.of(Bytes.utf8(candidate.name).array())))
          .limit(isHot ? HOT_KEYS : KEYS - HOT_KEYS)
          .toList();
    }

    /// With 16 slots, each has as many keys as it would in a large database.
    private boolean owns(int slot) {
      return switch (this) {
        case ONE_OF_THREE_SHARDS -> slot * 3 / Slot.COUNT == 1;
        case ONE_OF_64_SHARDS -> slot * 64 / Slot.COUNT == 63;
        case HOT_DATABASE_FIRST, HOT_DATABASE_LAST -> slot % (Slot.COUNT / 16) == 0;
        default -> true;
      };
    }
  }

  static Stream<Arguments> cases() {
    return Stream.concat(
        Stream.of(EvictionPolicy.NOEVICTION, EvictionPolicy.ALLKEYS_LRU)
            .flatMap(policy ->
                Arrays.stream(Layout.values()).map(layout -> Arguments.of(policy, layout))),
        Stream.of(Arguments.of(EvictionPolicy.VOLATILE_LRU, Layout.IDLE_TAG)));
  }

  @ParameterizedTest
  @MethodSource("cases")
  void evictingHalfOfTheKeysKeepsTheRecentlyUsedTenth(EvictionPolicy policy, Layout layout)
      throws IOException {
    try (SimCache cache = new SimCache(policy, 0)) {
      List<Key> hot = layout.keys(true);
      fill(cache, hot);
      fill(cache, layout.keys(false));
      long halfBytes = cache.usedBytes() - (long) KEYS / 2 * VALUE_BYTES;
      cache.turn(HOUR_MS);
      assertThat(read(cache, hot)).isEqualTo(HOT_KEYS);

      cache.configure(policy, halfBytes);
      cache.turn(1);

      EvictionSource source = new EvictionSource(cache.keyspace);
      assertThat(source.keys() - source.coldKeys()).isLessThan(KEYS * 6 / 10);
      assertThat(read(cache, hot)).isGreaterThan(HOT_KEYS * 95 / 100);
    }
  }

  @Test
  void theShareOfADeletedTagDoesNotFallOnItsNeighbours() throws IOException {
    try (SimCache cache = new SimCache(EvictionPolicy.ALLKEYS_LRU, 0)) {
      List<Key> tagged = Layout.IDLE_TAG.keys(false);
      fill(cache, tagged);
      fill(cache, Layout.IDLE_TAG.keys(true));
      SplittableRandom random = new SplittableRandom(1);
      EvictionSource source = new EvictionSource(cache.keyspace);
      Supplier<EvictionSource.@Nullable Victim> next =
          () ->
              source.next(
                  EvictionPolicy.ALLKEYS_RANDOM, 1, random, cache.node.clock.wallMs(), false);
      assertThat(next.get()).isNotNull();
      for (Key key : tagged) {
        cache.node.change(key.name, txn -> txn.remove(Bytes.utf8(key.name)));
        cache.node.commit();
      }

      assertThat(Stream.generate(next).limit(100).distinct().count()).isGreaterThan(70);
    }
  }

  @Test
  void aPoolGivesNoKeyTwiceWhenThePartsOfItsSampleOverlap() throws IOException {
    try (SimCache cache = new SimCache(EvictionPolicy.ALLKEYS_LRU, 0)) {
      fill(cache, Layout.IDLE_TAG.keys(false));
      EvictionSource.Pool pool =
          new EvictionSource(cache.keyspace)
              .pool(new SplittableRandom(1), cache.node.clock.wallMs());

      List<Bytes> victims = new ArrayList<>();
      while (victims.size() < KEYS * 2 / 3) {
        Bytes key = Objects.requireNonNull(pool.next(EvictionPolicy.ALLKEYS_LRU, 16)).key();
        victims.add(key);
        cache.node.change(key.toString(), txn -> txn.remove(key));
        cache.node.commit();
      }

      assertThat(victims).doesNotHaveDuplicates();
    }
  }

  private static void fill(SimCache cache, List<Key> keys) throws IOException {
    Bytes value = Bytes.of(new byte[VALUE_BYTES]);
    for (Key key : keys) {
      cache.node.change(
          key.database,
          key.name,
          txn -> txn.putString(Bytes.utf8(key.name), value, txn.nowMs() + 2 * HOUR_MS));
      cache.node.commit();
    }
    cache.node.checkpoint();
  }

  /// Returns how many of the keys were in memory.
  private static int read(SimCache cache, List<Key> keys) throws IOException {
    int hits = 0;
    for (Key key : keys) {
      long loads = cache.node.coldReader.loadedKeys();
      boolean[] exists = new boolean[1];
      cache.node.change(
          key.database, key.name, txn -> exists[0] = txn.string(Bytes.utf8(key.name)) != null);
      hits += exists[0] && cache.node.coldReader.loadedKeys() == loads ? 1 : 0;
    }
    return hits;
  }
}

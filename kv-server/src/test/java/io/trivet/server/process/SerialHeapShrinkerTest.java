package io.trivet.server.process;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/// When a grown heap gets full collections.
final class SerialHeapShrinkerTest {
  private double cpuLoad;
  private SerialHeapShrinker shrinker = new SerialHeapShrinker(200 << 20, () -> cpuLoad);
  private long nowMs;
  private long collections;

  /// Counts the collections that follow one of the JVM's own.
  private long collectionsWithin(int seconds, long heapMb, long pauseMs) {
    long before = ++collections;
    for (int i = 0; i < seconds; i++) {
      nowMs += 1_000;
      if (shrinker.isDue(nowMs, heapMb << 20, collections)) {
        collections++;
        shrinker.collected(pauseMs);
      }
    }
    return collections - before;
  }

  @Test
  void aGrownHeapIsCollectedOnceTheBurstIsOver() {
    assertThat(collectionsWithin(600, 80, 50)).as("a small heap").isZero();
    assertThat(collectionsWithin(50, 200, 50)).isZero();
    assertThat(collectionsWithin(50, 200, 50)).as("the burst continues").isZero();
    assertThat(collectionsWithin(600, 200, 50)).isEqualTo(4);
    assertThat(collectionsWithin(600, 200, 50)).as("the heap is in use").isZero();
  }

  @Test
  void growthByYoungCollectionsCountsToo() {
    assertThat(shrinker.isDue(100_000, 150 << 20, 0)).isFalse();
    assertThat(shrinker.isDue(160_000, 150 << 20, 0)).isFalse();
    assertThat(shrinker.isDue(162_000, 150 << 20, 0)).isTrue();
  }

  @Test
  void aBusyMachinePostponesTheCollections() {
    cpuLoad = 0.9;
    assertThat(collectionsWithin(600, 200, 50)).isZero();
    cpuLoad = -1;
    assertThat(collectionsWithin(600, 200, 50)).as("the load is unknown").isZero();
    cpuLoad = 0.1;
    assertThat(collectionsWithin(600, 200, 50)).isEqualTo(4);
  }

  @Test
  void longPausesAreAvoided() {
    assertThat(collectionsWithin(600, 200, 300)).isEqualTo(1);

    shrinker = new SerialHeapShrinker(1 << 30, () -> 0);
    assertThat(collectionsWithin(600, 1_000, 50)).isZero();
  }
}

package io.trivet.server.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.process.SerialHeapPressure.Usage;
import org.junit.jupiter.api.Test;

/// When the heap of a nearly full 512 MB machine gets a full collection.
final class SerialHeapPressureTest {
  private final SerialHeapPressure pressure = new SerialHeapPressure(512 << 20, 204 << 20);
  private long nowMs;
  private long collections;
  private long otherMb = 300;
  private long heapMb = 204;
  private long livePercent = 30;

  /// Counts the collections, each of which leaves a heap of `shrunkMb`.
  private long collectionsWithin(int seconds, long shrunkMb) {
    long before = collections;
    for (int i = 0; i < seconds; i++) {
      nowMs += 1_000;
      if (pressure.isDue(nowMs, usage())) {
        collections++;
        heapMb = shrunkMb;
        pressure.collected(nowMs, usage());
      }
    }
    return collections - before;
  }

  private Usage usage() {
    return new Usage((otherMb + heapMb) << 20, heapMb << 20, livePercent, collections);
  }

  @Test
  void heapStaysWhileDataCanMakeRoom() {
    otherMb = 210;
    assertThat(collectionsWithin(600, 120)).isZero();
    otherMb = 215;
    assertThat(collectionsWithin(1, 120)).isEqualTo(1);
  }

  @Test
  void heapIsCollectedAgainOnlyAfterItHasGrown() {
    assertThat(collectionsWithin(600, 120)).isEqualTo(1);
    heapMb = 150;
    assertThat(collectionsWithin(600, 120)).isZero();
    heapMb = 152;
    assertThat(collectionsWithin(600, 120)).isEqualTo(1);
  }

  @Test
  void collectionWithoutGainIsRepeatedOnlyAfterOneOfTheJvm() {
    assertThat(collectionsWithin(600, 204)).isEqualTo(1);
    collections++;
    assertThat(collectionsWithin(600, 204)).isEqualTo(1);
  }

  @Test
  void tenSecondsPassAfterAnyFullCollection() {
    collections++;
    assertThat(collectionsWithin(10, 120)).isZero();
    assertThat(collectionsWithin(1, 120)).isEqualTo(1);
    heapMb = 204;
    assertThat(collectionsWithin(9, 120)).isZero();
    assertThat(collectionsWithin(1, 120)).isEqualTo(1);
  }

  /// The live data may have been that of a large request, which only a collection can show.
  @Test
  void heapThatWasInUseIsTriedAgainAtGrowingIntervals() {
    livePercent = 50;
    collections++;
    assertThat(collectionsWithin(60, 204)).isZero();
    assertThat(collectionsWithin(1, 204)).isEqualTo(1);
    assertThat(collectionsWithin(119, 204)).isZero();
    assertThat(collectionsWithin(1, 204)).isEqualTo(1);
    assertThat(collectionsWithin(86_400, 204)).as("in a day").isBetween(24L, 30L);

    livePercent = 30;
    assertThat(collectionsWithin(3_600, 120)).isEqualTo(1);
    heapMb = 204;
    livePercent = 50;
    collections++;
    assertThat(collectionsWithin(61, 204)).as("the next burst").isEqualTo(1);
  }

  @Test
  void smallHeapIsLeftAlone() {
    heapMb = 100;
    otherMb = 400;
    assertThat(collectionsWithin(600, 60)).isZero();
  }
}

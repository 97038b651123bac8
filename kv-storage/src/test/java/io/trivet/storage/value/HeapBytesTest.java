package io.trivet.storage.value;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/// What a value says it costs is what the JVM has to find for it, and it is little.
final class HeapBytesTest {
  private static final int ELEMENTS = 100_000;
  private static final EncodingLimits LIMITS = EncodingLimits.defaults();

  @Test
  void expandedSetOfTenByteMembersTakesLessThanTwentyFiveBytesEach() {
    checkCost(SetValue::create, 25);
  }

  @Test
  void expandedHashOfTenByteFieldsAndValuesTakesLessThanFortyBytesEach() {
    checkCost(HashValue::create, 40);
  }

  @Test
  void expandedSortedSetOfTenByteMembersTakesLessThanSixtyBytesEach() {
    checkCost(ZSetValue::create, 60);
  }

  @Test
  void listOfTenByteElementsTakesLessThanFifteenBytesEach() {
    checkCost(ListValue::create, 15);
  }

  /// What earlier tests have left may be freed at any time, so a measurement counts only if the
  /// heap returns to its baseline.
  private static void checkCost(Supplier<CollectionValue> empty, int mostBytesEach) {
    for (int attempt = 1; ; attempt++) {
      long before = usedBytes();
      double ratio = usedPerReportedByte(empty, before, mostBytesEach);
      if (attempt == 3 || Math.abs(usedBytes() - before) < ELEMENTS) {
        assertThat(ratio).isBetween(0.6, 1.2);
        return;
      }
    }
  }

  private static double usedPerReportedByte(
      Supplier<CollectionValue> empty, long before, int mostBytesEach) {
    CollectionValue value = empty.get();
    for (int number = 0; number < ELEMENTS; number++) {
      add(value, number);
    }
    long used = usedBytes() - before;
    assertThat(value.size()).isEqualTo(ELEMENTS);
    assertThat(value.heapBytes() / (double) ELEMENTS).isLessThan(mostBytesEach);
    return used / (double) value.heapBytes();
  }

  private static void add(CollectionValue value, int number) {
    Bytes word = Bytes.utf8("w" + (100_000_000 + number));
    switch (value) {
      case HashValue hash -> hash.put(word, word, LIMITS);
      case ListValue list -> list.pushLast(word, LIMITS);
      case SetValue set -> set.add(word, LIMITS);
      case StreamValue _ -> throw new IllegalArgumentException("StreamValueTest has streams");
      case ZSetValue zset -> zset.put(word, (number * 7919L) % 100_003, LIMITS);
    }
  }

  private static long usedBytes() {
    Runtime runtime = Runtime.getRuntime();
    long least = Long.MAX_VALUE;
    for (int round = 0;
        round < 4;
        round++) { // the serial collector compacts all only each fourth time
      System.gc();
      least = Math.min(least, runtime.totalMemory() - runtime.freeMemory());
    }
    return least;
  }

  @Test
  void costReturnsToWhereItWasWhenElementsAreRemoved() {
    for (ValueType type : new ValueType[] {ValueType.HASH, ValueType.SET, ValueType.ZSET}) {
      CollectionValue value = CollectionValue.create(type);
      Random random = new Random(5);
      for (int number = 0; number < 200; number++) {
        add(value, number);
      }
      long small = value.heapBytes();
      for (int number = 200; number < 20_000; number++) {
        add(value, number);
      }
      assertThat(value.heapBytes()).isGreaterThan(50 * small);
      while (value.size() > 200) {
        remove(value, random);
        value.repair(LIMITS);
      }
      assertThat(value.heapBytes()).isBetween(small * 2 / 3, small * 2);
    }
  }

  private static void remove(CollectionValue value, Random random) {
    switch (value) {
      case HashValue hash -> {
        Bytes[] picked = {Bytes.EMPTY};
        hash.random(
            random, (array, from, to, _, _, _) -> picked[0] = Bytes.copyOf(array, from, to));
        hash.remove(picked[0]);
      }
      case SetValue set -> {
        Bytes picked = set.random(random);
        assertThat(picked).isNotNull();
        set.remove(picked);
      }
      case StreamValue _ -> throw new IllegalArgumentException("StreamValueTest has streams");
      case ZSetValue zset -> {
        int rank = random.nextInt(zset.size());
        Bytes[] picked = {Bytes.EMPTY};
        zset.forEach(
            rank, rank + 1, (array, from, to, _) -> picked[0] = Bytes.copyOf(array, from, to));
        zset.remove(picked[0]);
      }
      case ListValue list -> list.removeAt(list.size() - 1, LIMITS);
    }
  }

  @Test
  void listGivesBackWhatItPopped() {
    ListValue list = ListValue.create();
    for (int number = 0; number < 50_000; number++) {
      list.pushLast(Bytes.utf8("element" + number), LIMITS);
      if (number > 1000) {
        list.removeAt(0, LIMITS);
        list.repair(LIMITS);
      }
    }
    assertThat(list.size()).isEqualTo(1001);
    assertThat(list.heapBytes()).isLessThan(30_000);
    while (list.size() > 0) {
      list.removeAt(0, LIMITS);
      assertThat(list.heapBytes()).isPositive();
    }
    assertThat(list.packed()).hasSize(1);
  }
}

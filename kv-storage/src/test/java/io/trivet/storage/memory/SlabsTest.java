package io.trivet.storage.memory;

import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class SlabsTest {
  private final Slabs slabs = new Slabs(2);

  /// Every word of it holds the mark.
  private record Block(long address, int bytes, long mark) {
    Block {
      for (int at = 0; at < bytes; at += Long.BYTES) {
        LibC.ALL.set(JAVA_LONG, address + at, mark);
      }
    }

    boolean isWholeAt(long place) {
      return IntStream.range(0, Math.ceilDiv(bytes, Long.BYTES))
          .allMatch(word -> LibC.ALL.get(JAVA_LONG, place + (long) word * Long.BYTES) == mark);
    }
  }

  @Test
  void aBlockHasRoomAndWastesASixteenthAtMost() {
    for (int bytes = 0; bytes <= Slabs.MOST_BYTES; bytes++) {
      int block = Slabs.blockBytes(bytes);
      assertThat(block).isBetween(bytes, bytes + Math.max(8, bytes / 16));
      assertThat(Slabs.blockBytes(block)).isEqualTo(block);
    }
  }

  @Test
  void aSmallContainerOnALargeHostHasOneSet() {
    assertThat(Slabs.setsFor(64, 400L << 20)).isOne();
    assertThat(Slabs.setsFor(6, 64L << 30)).isEqualTo(4);
    assertThat(Slabs.setsFor(64, 64L << 30)).isEqualTo(16);
  }

  /// Each thread frees and moves what any has allocated, in more than one region.
  @Test
  void noBlockIsGivenTwiceOrLosesItsBytes() {
    BlockingQueue<Block> living = new LinkedBlockingQueue<>();
    List<CompletableFuture<Void>> threads = new ArrayList<>();
    for (int seed = 0; seed < 3; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      threads.add(
          CompletableFuture.runAsync(() -> churn(living, random), Thread::startVirtualThread));
    }
    threads.forEach(CompletableFuture::join);
    for (Block block : living) {
      assertThat(block.isWholeAt(block.address)).isTrue();
      slabs.free(block.address);
    }
    assertThat(slabs.spareBytes()).isZero();
  }

  private void churn(BlockingQueue<Block> living, SplittableRandom random) {
    for (int step = 0; step < 60_000; step++) {
      Block old = random.nextInt(60_000) < step ? living.poll() : null;
      if (old == null) {
        int bytes = random.nextInt(1, Slabs.MOST_BYTES + 1);
        living.add(new Block(slabs.allocate(bytes), bytes, random.nextLong()));
        continue;
      }
      long place = slabs.compact(old.address);
      assertThat(old.isWholeAt(place)).isTrue();
      if (random.nextInt(4) == 0) {
        living.add(new Block(place, old.bytes, old.mark));
      } else {
        slabs.free(place);
      }
      if (step % 5000 == 0) {
        slabs.trim();
      }
    }
  }

  @Test
  void whatFewBlocksKeepIsFreedByMovingThem() {
    long[] blocks = LongStream.range(0, 100_000).map(_ -> slabs.allocate(128)).toArray();
    IntStream.range(0, blocks.length).filter(i -> i % 20 > 0).forEach(i -> slabs.free(blocks[i]));
    assertThat(slabs.spareBytes()).isGreaterThan(11 << 20);
    for (int round = 0; round < 3; round++) {
      for (int i = 0; i < blocks.length; i += 20) {
        blocks[i] = slabs.compact(blocks[i]);
      }
    }
    assertThat(slabs.spareBytes()).isLessThan(1 << 20);
  }

  /// Memory that was given back reads as zeroes.
  @Test
  void freeSlabsGoBackToTheSystem() {
    List<Block> blocks =
        IntStream.range(0, 10_000).mapToObj(_ -> new Block(slabs.allocate(4096), 4096, 1)).toList();
    blocks.forEach(block -> slabs.free(block.address));
    assertThat(keptBytes(blocks)).isBetween(1L << 20, 12L << 20);
    slabs.trim();
    assertThat(keptBytes(blocks)).isLessThanOrEqualTo(Slab.BYTES);
  }

  private static long keptBytes(List<Block> freed) {
    return freed.stream()
        .mapToLong(block -> block.bytes * LibC.ALL.get(JAVA_LONG, block.address + Long.BYTES))
        .sum();
  }
}

package io.trivet.storage.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.function.IntToLongFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The division of a machine of 1,200 MiB, of which 480 are heap and 100 are reserved.
class MemoryBudgetTest {
  private static final long MIB = 1 << 20;

  private final Process process = new Process();
  private final MemoryBudget budget = MemoryBudget.of(1200 * MIB, 480 * MIB, 100 * MIB, process);

  /// What a process takes. Freed memory is part of it until it is trimmed.
  private static final class Process implements ProcessMemory {
    private long heap;
    private long others;
    private long freed;
    private long emptySlabs; // of the freed
    private int trims;
    private long arenaSlackBytes = Long.MAX_VALUE;
    private int questions;

    @Override
    public long privateBytes() {
      questions++;
      return (heap + others + freed) * MIB;
    }

    @Override
    public long heapBytes() {
      return heap * MIB;
    }

    @Override
    public long freedBytes() {
      return emptySlabs * MIB;
    }

    @Override
    public void trim() {
      freed = 0;
      emptySlabs = 0;
      trims++;
    }

    @Override
    public void limitArenaSlack(long bytes) {
      arenaSlackBytes = bytes;
    }
  }

  @Test
  void arenasKeepLittleBeforeMemoryGetsTight() {
    process.others = 700;
    budget.look(0);
    assertThat(process.arenaSlackBytes).isEqualTo(Long.MAX_VALUE);

    process.others = 850;
    budget.look(0);
    assertThat(budget.isTight()).isFalse();
    assertThat(process.arenaSlackBytes).isBetween(MIB, 2 * MIB);
  }

  @Test
  void theCollectionsOfAllMembersShareOneFreePart() {
    budget.share().look(150 * MIB, 100 * MIB);
    assertThat(budget.freeCollectionBytes()).isEqualTo(124 * MIB);
    budget.share().look(130 * MIB, 130 * MIB);
    assertThat(budget.freeCollectionBytes()).isZero();
  }

  @Test
  void collectionsTakeMoreThanTheirBytes() {
    long without = budget.limitBytes(0, 0);
    assertThat(without).isBetween(710 * MIB, 720 * MIB);
    assertThat(without - budget.limitBytes(0, 100 * MIB)).isBetween(165 * MIB, 170 * MIB);
    assertThat(budget.limitBytes(0, 200 * MIB) - budget.limitBytes(0, 150 * MIB))
        .as("the heap has its greatest size")
        .isEqualTo(50 * MIB);
    assertThat(budget.collectionBytes()).isEqualTo(224 * MIB);
  }

  @Test
  void anEmptyCopyHasNoSpareMemoryThatAnotherHasBorrowed() {
    MemoryShare empty = budget.share();
    MemoryShare borrower = budget.share();
    borrower.look(70 * MIB, 0);
    assertThat(empty.hasSpareOnNode(100 * MIB)).isTrue();

    borrower.look(80 * MIB, 0);

    assertThat(empty.hasSpareOnNode(100 * MIB)).isFalse();
  }

  @Test
  void maxmemoryOnlyLowersTheLimit() {
    assertThat(budget.limitBytes(5, 0)).isEqualTo(5);
    assertThat(budget.limitBytes(Long.MAX_VALUE, 0)).isEqualTo(budget.limitBytes(0, 0));
  }

  @Test
  void whatTheProcessTakesMoreIsTakenFromTheData() {
    long planned = budget.limitBytes(0, 0);
    process.heap = 32;
    process.others = 500;
    budget.look(0);
    assertThat(budget.limitBytes(0, 0)).as("while there is room").isEqualTo(planned);
    process.others = 1100;
    budget.look(600 * MIB);
    assertThat(planned - budget.limitBytes(0, 0)).isBetween(295 * MIB, 300 * MIB);
    process.others = 700;
    budget.look(600 * MIB);
    assertThat(budget.limitBytes(0, 0)).as("given back").isEqualTo(planned);
  }

  @Test
  void freedMemoryIsGivenBackWhenItIsWorthIt() {
    long planned = budget.limitBytes(0, 0);
    process.others = 1050;
    process.freed = 20;
    budget.look(900 * MIB);
    assertThat(process.trims).as("too little").isZero();
    process.freed = 60;
    budget.look(900 * MIB);
    assertThat(process.trims).isEqualTo(1);
    assertThat(budget.limitBytes(0, 0)).isEqualTo(planned);
  }

  /// What was in use at the last trim may be free now, so growth does not show what a trim returns.
  @Test
  void nearlyFullMachineIsTrimmedAfterLittleGrowth() {
    process.others = 1160;
    budget.look(0);
    process.others = 1100;
    process.freed = 63;
    budget.look(0);
    assertThat(process.trims).as("too little growth").isEqualTo(1);
    process.others = 1103;
    budget.look(0);
    assertThat(process.freed).isZero();

    process.freed = 20;
    budget.look(0);
    assertThat(process.trims).as("more than a sixteenth is free").isEqualTo(2);
  }

  @Test
  void slabsThatBecomeEmptyAreGivenBackThoughTheProcessDoesNotGrow() {
    long planned = budget.limitBytes(0, 0);
    process.others = 1100;
    budget.look(600 * MIB);
    assertThat(budget.isTight()).isTrue();
    process.others = 700;
    process.freed = 400;
    process.emptySlabs = 400;
    budget.look(600 * MIB);
    assertThat(process.freed).isZero();
    assertThat(budget.limitBytes(0, 0)).isEqualTo(planned);
    budget.look(600 * MIB);
    assertThat(budget.isTight()).isFalse();
  }

  @Test
  void theSystemIsSeldomAskedOnlyAtRestWithRoomToSpare() {
    process.others = 200;
    assertThat(questionsIn32Looks(_ -> 0)).as("at rest").isEqualTo(2);
    assertThat(questionsIn32Looks(look -> look + 1)).as("data grows").isEqualTo(32);
    process.others = 700;
    assertThat(questionsIn32Looks(_ -> 0)).as("more than half is taken").isEqualTo(32);
  }

  private int questionsIn32Looks(IntToLongFunction nativeBytes) {
    process.questions = 0;
    for (int look = 0; look < 32; look++) {
      budget.look(nativeBytes.applyAsLong(look));
    }
    return process.questions;
  }

  @Test
  void aMemberTakesWhatTheOthersLeaveAndItsEqualPartInAnyCase() {
    long all = budget.limitBytes(0, 0);
    MemoryShare first = budget.share();
    assertThat(first.limitBytes(0, 0)).as("alone").isEqualTo(all);
    try (MemoryShare second = budget.share()) {
      assertThat(first.limitBytes(0, 0)).as("the other is empty").isEqualTo(all);
      second.look(100 * MIB, 0);
      assertThat(first.limitBytes(0, 0)).isEqualTo(all - 100 * MIB);
      assertThat(first.limitBytes(300 * MIB, 0)).as("maxmemory").isEqualTo(200 * MIB);
      second.look(700 * MIB, 0);
      assertThat(first.limitBytes(0, 0)).as("the other has it all").isEqualTo(all / 2);
      assertThat(second.limitBytes(0, 0)).as("and gives it back").isEqualTo(all);
      first.look(all / 2, 0);
      assertThat(second.limitBytes(0, 0)).isEqualTo(all - all / 2);
    }
    assertThat(first.limitBytes(0, 0)).as("the other is gone").isEqualTo(all);
  }

  @Test
  void aFullHeapLeavesDataASixteenthOfTheMachine() {
    process.heap = 480;
    process.others = 600;
    budget.look(0);

    assertThat(budget.limitBytes(0, 0)).isEqualTo(75 * MIB);
  }

  @Test
  void othersGiveWayToAnEnlargedShareUntilItExpires() {
    long all = budget.limitBytes(0, 0);
    List<MemoryShare> shares = Stream.generate(budget::share).limit(10).toList();
    shares.forEach(share -> share.look(all / 10 + 1, 0));
    MemoryShare first = shares.getFirst();

    first.enlarge(0, 200 * MIB, 300 * MIB);
    shares.getLast().enlarge(0, 200 * MIB, 300 * MIB);
    first.look(300 * MIB, 0);
    first.expireEnlargement(1_000);
    first.expireEnlargement(25_000);
    assertThat(first.limitBytes(0, 0)).isEqualTo(300 * MIB);
    assertThat(shares.stream().mapToLong(share -> share.limitBytes(0, 0)).sum()).isLessThan(all);

    first.expireEnlargement(31_000);
    assertThat(shares).allMatch(share -> share.limitBytes(0, 0) == all / 10);
  }

  @Test
  void collectionsAreSharedAsWell() {
    MemoryShare first = budget.share();
    MemoryShare second = budget.share();
    second.look(150 * MIB, 150 * MIB);
    assertThat(first.collectionBytes()).isEqualTo(112 * MIB);
    assertThat(second.collectionBytes()).isEqualTo(224 * MIB);
    assertThat(first.limitBytes(0, 0))
        .as("they take heap, and memory of all")
        .isEqualTo(budget.limitBytes(0, 150 * MIB) - 150 * MIB);
  }
}

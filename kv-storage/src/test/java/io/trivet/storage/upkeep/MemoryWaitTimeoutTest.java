package io.trivet.storage.upkeep;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.storage.checkpoint.SimCheckpoint;
import io.trivet.storage.memory.MemoryBudget;
import io.trivet.storage.memory.MemoryFullException;
import io.trivet.storage.memory.MemoryShare;
import io.trivet.storage.memory.PinnedData;
import io.trivet.storage.memory.ProcessMemory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// A request can pin so much that its own wait for memory cannot succeed. That wait must end even
/// while other clients keep eviction and checkpoints busy.
final class MemoryWaitTimeoutTest {

  private static final long MAX_BYTES = 1 << 20;
  private static final long STEP_MS = 5_000;

  private final SimCheckpoint node = new SimCheckpoint();
  private final List<String> ended = new ArrayList<>();
  private long pinnedBytes = MAX_BYTES * 3 / 4;
  private long nowMs;
  private boolean isCheckpointing = true;
  private Runnable whileWaiting = () -> {};
  private final MemoryBudget budget = MemoryBudget.unlimited();
  private final Evictor evictor =
      new Evictor(
          node.recovery.keyspace(),
          () -> pinnedBytes,
          MAX_BYTES,
          budget.share(),
          () -> whileWaiting.run(),
          () -> isCheckpointing);

  MemoryWaitTimeoutTest() throws IOException {}

  @AfterEach
  void close() {
    evictor.close();
    node.close();
  }

  @Test
  void aWriteThatEvictionDoesNotHelpStopsBlockingTheOthers() throws IOException {
    await("large", MAX_BYTES / 2);
    pinnedBytes += MAX_BYTES;
    await("small", 100);
    pinnedBytes -= MAX_BYTES;

    while (ended.isEmpty() && nowMs < 40_000) {
      node.set("other", "value");
      node.checkpoint();
      step();
    }

    assertThat(ended).containsExactlyInAnyOrder("large refused at 20000", "small served at 20000");
  }

  @Test
  void theLargestWriteDoesNotDependOnTheNumberOfMembers() {
    pinnedBytes = MAX_BYTES / 8;
    for (int i = 0; i < 7; i++) {
      budget.share().look(pinnedBytes, 0);
    }
    await("too large", MAX_BYTES / 2 + 1);
    await("large", MAX_BYTES / 2);
    assertThat(ended).containsExactly("too large refused at 0", "large served at 0");

    while (nowMs <= 40_000) {
      step();
    }
    assertThat(evictor.limitBytes()).isEqualTo(MAX_BYTES / 8);
  }

  @Test
  void aSmallWriteThatWaitsDoesNotProlongAnEnlargement() {
    pinnedBytes = MAX_BYTES / 4;
    for (int i = 0; i < 3; i++) {
      budget.share().look(pinnedBytes, 0);
    }
    await("large", MAX_BYTES / 2);
    pinnedBytes = 2 * MAX_BYTES;
    await("small", 100);

    while (nowMs <= 40_000) {
      step();
    }

    assertThat(ended).containsExactly("large served at 0");
    assertThat(evictor.limitBytes()).isEqualTo(MAX_BYTES / 4);
  }

  @Test
  void anEnlargementLastsWhileItsWriteWaits() {
    pinnedBytes = MAX_BYTES;
    for (int i = 0; i < 3; i++) {
      budget.share().look(MAX_BYTES / 4, 0);
    }
    await("large", MAX_BYTES / 2);
    while (nowMs < 60_000) {
      step();
    }
    pinnedBytes = 0;
    step();

    assertThat(ended).containsExactly("large served at 60000");
  }

  @Test
  void anotherMembersEnlargementRefusesNoWriteOfHalfAShare() {
    MemoryBudget small = MemoryBudget.of(64 << 20, 0, 0, ProcessMemory.OWN); // 8 MiB for data
    MemoryShare other = small.share();
    Evictor full =
        new Evictor(
            node.recovery.keyspace(), () -> 4 << 20, 0, small.share(), () -> {}, () -> true);
    other.look(6 << 20, 0);
    other.enlarge(0, 4 << 20, 4 << 20);

    full.await(2 << 20, false, _ -> {});

    assertThat(full.limitBytes()).isEqualTo(2 << 20);
    assertThat(full.isAwaited()).isTrue();
  }

  @Test
  void aWriteOutwaitsASlowCheckpoint() throws IOException {
    node.set("dirty", "value");
    await("large", MAX_BYTES / 2);
    while (nowMs < 60_000) {
      step();
    }
    node.checkpoint();
    step();
    pinnedBytes = 0;
    step();

    assertThat(ended).containsExactly("large served at 65000");
  }

  @Test
  void laterReadsDoNotRestartTheTimeOfARead() {
    pinnedBytes = MAX_BYTES + 1;
    whileWaiting =
        () -> {
          whileWaiting = this::step;
          while (evictor.isAwaited() && nowMs < 60_000) {
            assertThat(evictor.awaitRoomToRead(MemoryWaits.Kind.READ)).isTrue();
          }
          evictor.close();
        };

    assertThatThrownBy(() -> evictor.take(MAX_BYTES, false))
        .hasCauseInstanceOf(MemoryFullException.class);
    assertThat(nowMs).isEqualTo(10_000 + STEP_MS);
  }

  @Test
  void aWriteOutwaitsARequestThatLoadsManyKeys() throws IOException {
    isCheckpointing = false;
    pinnedBytes = 2 * MAX_BYTES;
    await("small", 100);

    for (int i = 0; i < 3; i++) {
      evictor.goOn();
      step();
      assertThat(evictor.isFull()).isFalse();
    }
    pinnedBytes = 0;
    step();

    assertThat(ended).containsExactly("small served at 15000");
  }

  @Test
  void aWriteOutwaitsALongScriptThatFillsMemory() {
    isCheckpointing = false;
    pinnedBytes = 2 * MAX_BYTES;
    node.recovery.keyspace().locks().lastingThread(Thread.currentThread());
    await("small", 100);

    for (int i = 0; i < 3; i++) {
      step();
      assertThat(evictor.isFull()).isFalse();
    }
    node.recovery.keyspace().locks().lastingThread(null);
    pinnedBytes = 0;
    step();

    assertThat(ended).containsExactly("small served at 15000");
  }

  @Test
  void anEndlessScriptDoesNotMakeAWriteWaitForever() {
    isCheckpointing = false;
    pinnedBytes = 2 * MAX_BYTES;
    node.recovery.keyspace().locks().lastingThread(Thread.currentThread());
    await("small", 100);

    while (nowMs <= 40_000) {
      step();
    }
    node.recovery.keyspace().locks().lastingThread(null);

    assertThat(ended).containsExactly("small refused at 20000");
  }

  @Test
  void aReplayDoesNotOutwaitScripts() {
    isCheckpointing = false;
    pinnedBytes = 2 * MAX_BYTES;
    node.recovery.keyspace().locks().lastingThread(Thread.currentThread());
    whileWaiting =
        () -> {
          while (evictor.isAwaited()) {
            step();
          }
        };

    assertThat(evictor.awaitRoomToRead(MemoryWaits.Kind.REPLAY)).isFalse();
    node.recovery.keyspace().locks().lastingThread(null);

    assertThat(nowMs).as("refused by the second step").isEqualTo(2 * STEP_MS);
  }

  @Test
  void aReadThatPinsTooMuchIsRefusedBeforeTheWritesOfOthers() {
    isCheckpointing = false;
    pinnedBytes = 2 * MAX_BYTES;
    await("small", 100);
    whileWaiting =
        () -> {
          step();
          step();
        };

    assertThat(evictor.awaitRoomToRead(MemoryWaits.Kind.BULK_READ)).isFalse();
    assertThat(ended).isEmpty();
    assertThat(evictor.isFull()).isFalse();

    assertThat(evictor.awaitRoomToRead(MemoryWaits.Kind.BULK_READ)).isFalse();
    assertThat(ended).as("the refusal has freed nothing").containsExactly("small refused at 10000");
  }

  @Test
  void aReadOutwaitsTheBulkLoadThatFillsMemory() {
    isCheckpointing = false;
    pinnedBytes = 2 * MAX_BYTES;
    whileWaiting =
        () -> {
          step();
          whileWaiting = this::step;
          assertThat(evictor.awaitRoomToRead(MemoryWaits.Kind.BULK_READ)).isFalse();
          pinnedBytes = 0;
          step();
        };

    assertThat(evictor.awaitRoomToRead(MemoryWaits.Kind.READ)).isTrue();
  }

  @Test
  void aWriteThatPinsDataIsRefusedBeforeTheWritesOfOthers() {
    isCheckpointing = false;
    pinnedBytes = 2 * MAX_BYTES;
    await("small", 100);
    evictor.await(100, false, PinnedData.LITTLE, recordEnd("pinning"));

    step();
    step();
    assertThat(ended).containsExactly("pinning refused at 5000");
    assertThat(evictor.isFull()).isFalse();

    pinnedBytes = 0;
    step();
    assertThat(ended).containsExactly("pinning refused at 5000", "small served at 10000");
  }

  @Test
  void aWriteThatPinsLittleOutwaitsOneThatPinsMuch() {
    isCheckpointing = false;
    pinnedBytes = 2 * MAX_BYTES;
    evictor.await(100, false, PinnedData.LITTLE, recordEnd("little"));
    evictor.await(100, false, PinnedData.MUCH, recordEnd("much"));

    step();
    step();
    pinnedBytes = 0;
    step();

    assertThat(ended).containsExactly("much refused at 5000", "little served at 10000");
  }

  @Test
  void aPinningWriteThatFitsIsServedWhenTheWriteBeforeItIsRefused() {
    isCheckpointing = false;
    pinnedBytes = 2 * MAX_BYTES;
    await("large", MAX_BYTES / 2);
    evictor.await(100, false, PinnedData.LITTLE, recordEnd("pinning"));
    pinnedBytes = MAX_BYTES * 3 / 4;

    step();
    step();

    assertThat(ended).containsExactlyInAnyOrder("large refused at 5000", "pinning served at 5000");
  }

  @Test
  void bulkLoadsThenPinningWritesThenAllOthersAreRefusedOnePeriodApart() {
    isCheckpointing = false;
    pinnedBytes = 2 * MAX_BYTES;
    await("small", 100);
    evictor.await(100, false, PinnedData.LITTLE, recordEnd("pinning"));
    whileWaiting =
        () -> {
          step();
          step();
        };
    assertThat(evictor.awaitRoomToRead(MemoryWaits.Kind.BULK_READ)).isFalse();
    assertThat(ended).isEmpty();

    whileWaiting = () -> {};
    step();
    evictor.await(100, false, PinnedData.LITTLE, recordEnd("repeated"));
    step();

    assertThat(ended)
        .containsExactly(
            "pinning refused at 10000", "small refused at 15000", "repeated refused at 15000");
    assertThat(evictor.isFull()).isTrue();
  }

  private void await(String name, long bytes) {
    evictor.await(bytes, false, recordEnd(name));
  }

  private Consumer<@Nullable MemoryFullException> recordEnd(String name) {
    return refusal -> ended.add(name + (refusal == null ? " served at " : " refused at ") + nowMs);
  }

  private void step() {
    var _ = evictor.step(new SplittableRandom(1), nowMs);
    nowMs += STEP_MS;
  }
}

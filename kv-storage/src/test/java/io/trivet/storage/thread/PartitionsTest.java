package io.trivet.storage.thread;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.Phaser;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Each partition runs once, and a task ends with the last of them.
@Timeout(60)
class PartitionsTest {
  private static final int COUNT = 8;

  @Test
  void runsEachPartitionOfEachTaskOnce() {
    int[] calls = new int[COUNT];
    try (Partitions partitions = onThreads()) {
      for (int task = 1; task <= 500; task++) {
        partitions.run(i -> calls[i]++);
        assertThat(calls).containsOnly(task);
      }
    }
  }

  @Test
  void throwsAFailureOnlyWhenAllPartitionsHaveEnded() {
    Thread caller = Thread.currentThread();
    Phaser allRunning = new Phaser(COUNT);
    AtomicInteger ended = new AtomicInteger();
    try (Partitions partitions = onThreads()) {
      assertThatThrownBy(() ->
              partitions.run(_ -> {
                allRunning.arriveAndAwaitAdvance();
                if (Thread.currentThread().equals(caller)) {
                  throw new IllegalStateException("planted");
                }
                ended.incrementAndGet();
              }))
          .hasMessage("planted");
      assertThat(ended).hasValue(COUNT - 1);
    }
  }

  @Test
  void theCallerDoesWhatNoOtherThreadTakes() {
    int[] calls = new int[COUNT];
    new Partitions(COUNT, _ -> {}).run(i -> calls[i]++);
    assertThat(calls).containsOnly(1);
  }

  private static Partitions onThreads() {
    return Partitions.onThreads(COUNT, Thread.ofPlatform().daemon().factory());
  }
}

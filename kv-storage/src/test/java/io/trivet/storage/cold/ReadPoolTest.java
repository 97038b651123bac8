package io.trivet.storage.cold;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.storage.time.Clock;
import io.trivet.storage.time.SettableClock;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// How many threads read, by a clock that only the test moves.
@Timeout(20)
final class ReadPoolTest {
  private final SettableClock clock = new SettableClock();
  private final ReadPool pool = new ReadPool("test-read", clock);
  private final List<Thread> threads = new CopyOnWriteArrayList<>();
  private final Semaphore begun = new Semaphore(0);
  private final Semaphore ended = new Semaphore(0);
  private final CompletableFuture<Boolean> gate = new CompletableFuture<>();
  private final AtomicInteger running = new AtomicInteger();
  private final AtomicInteger mostRunning = new AtomicInteger();

  @AfterEach
  void closingEndsAllThreads() {
    gate.complete(true);
    pool.close();
    assertThatThrownBy(() -> pool.execute(() -> {})).isInstanceOf(RejectedExecutionException.class);
    assertThat(threads).noneMatch(Thread::isAlive);
  }

  @Test
  void fastReadsGetTheUsualThreadsAndOneSpare() throws InterruptedException {
    pool.start(new ReaderThreads(2, 64), this::newThread);
    assertThat(threads).hasSize(1);
    queueReads(500);
    begun.acquire(2);
    gate.complete(true);
    ended.acquire(500);
    assertThat(mostRunning).hasValue(2);
    assertThat(threads).hasSize(3);
  }

  @Test
  void stalledReadsGiveWayUpToTheLimit() throws InterruptedException {
    stall(5);
    clock.advanceNs(ReadPool.STALL_NS);
    gate.complete(true);
    ended.acquire(100);
    assertThat(mostRunning).hasValue(5);
  }

  @Test
  void threadsEndWhenIdleAndTheLastOneStillServes() throws InterruptedException {
    stall(5);
    gate.complete(true);
    ended.acquire(100);
    while (threads.stream().filter(Thread::isAlive).count() > 1) {
      clock.advanceNs(ReadPool.IDLE_NS);
      threads.forEach(LockSupport::unpark); // in place of the timeout
      Thread.yield();
    }
    queueReads(1);
    ended.acquire();
    assertThat(threads.size()).as("a spare one was started").isGreaterThan(6);
  }

  @Test
  void aThreadThatCannotStartLosesNoRead() throws InterruptedException {
    pool.start(
        new ReaderThreads(2, 64), work -> threads.isEmpty() ? newThread(work) : new Unstartable());
    gate.complete(true);
    queueReads(50);
    ended.acquire(50);
    assertThat(mostRunning).hasValue(1);
  }

  @Test
  void fastReadsDoNotAskTheCpuClock() {
    AtomicInteger asked = new AtomicInteger();
    Clock counting =
        new Clock() {
          @Override
          public long wallMs() {
            return clock.wallMs();
          }

          @Override
          public long monotonicNs() {
            return clock.monotonicNs();
          }

          @Override
          public long threadCpuNs() {
            return asked.incrementAndGet();
          }
        };
    try (ReadPool timing = new ReadPool("test-timed", counting)) {
      timing.timed(() -> true);
      timing.timed(() -> {
        clock.advanceMs(1);
        return true;
      });
      assertThat(asked).hasValue(0);
      timing.timed(() -> true);
      assertThat(asked).as("after a long read").hasValue(2);
    }
  }

  /// Has 100 reads queued, of which `most` have begun, two at a time.
  private void stall(int most) throws InterruptedException {
    pool.start(new ReaderThreads(2, most), this::newThread);
    queueReads(100);
    begun.acquire(2);
    for (int count = 2; count < most; count += 2) {
      assertThat(running).hasValue(count);
      clock.advanceNs(ReadPool.STALL_NS);
      begun.acquire(Math.min(2, most - count));
    }
  }

  private void queueReads(int count) {
    for (int i = 0; i < count; i++) {
      pool.execute(() -> {
        mostRunning.accumulateAndGet(running.incrementAndGet(), Math::max);
        begun.release();
        gate.join();
        running.decrementAndGet();
        ended.release();
      });
    }
  }

  private Thread newThread(Runnable work) {
    Thread thread = Thread.ofPlatform().daemon().unstarted(work);
    threads.add(thread);
    return thread;
  }

  /// What a process gets at its limit on threads.
  private static final class Unstartable extends Thread {
    @Override
    public void start() {
      throw new OutOfMemoryError("unable to create native thread");
    }
  }
}

package io.trivet.server.failover;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
final class ApplyThreadTest {
  private final AtomicLong attempts = new AtomicLong();
  private final CountDownLatch manyAttempts = new CountDownLatch(200);

  @Test
  void whatCannotBeReadYetIsTriedAgainByItselfButNotWithoutAPause() throws InterruptedException {
    long beganNs = System.nanoTime();
    ApplyThread thread = ApplyThread.start(new HeldUp(), Thread::new);
    manyAttempts.await();
    thread.finish();
    long tookMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beganNs);
    assertThat(tookMs).isGreaterThan(attempts.get() / 2);
  }

  private final class HeldUp implements Applying.Work {
    @Override
    public boolean applyAll() {
      attempts.incrementAndGet();
      manyAttempts.countDown();
      return true;
    }

    @Override
    public boolean hasMore() {
      return true;
    }

    @Override
    public boolean isHeldUp() {
      return true;
    }
  }
}

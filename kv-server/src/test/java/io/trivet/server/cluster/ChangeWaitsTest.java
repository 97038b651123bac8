package io.trivet.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import org.junit.jupiter.api.Test;

/// Waiters are resumed once per change.
final class ChangeWaitsTest {
  private final ChangeWaits waits = new ChangeWaits();
  private int resumed;

  @Test
  void changeDoesNotResumeThoseWhoWaitAgainMeanwhile() {
    ScheduledExecutorService fastLoop =
        new ScheduledThreadPoolExecutor(1) {
          @Override
          public void execute(Runnable task) {
            task.run();
          }
        };
    try {
      await(fastLoop);
      await(fastLoop);

      waits.changed();

      assertThat(resumed).isEqualTo(2);
    } finally {
      fastLoop.shutdownNow();
    }
  }

  private void await(ScheduledExecutorService loop) {
    waits.await(
        () -> false,
        Long.MAX_VALUE,
        loop,
        () -> {
          if (++resumed < 10) {
            await(loop);
          }
        });
  }
}

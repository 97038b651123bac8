package io.trivet.server.cluster;

import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/// Those who wait until something changes: mostly clients whose shard or group has no primary at
/// the moment.
///
/// Threads: any. Bounded by the number of connections, each of which waits once.
public final class ChangeWaits {

  /// By the order in which they came, and in which they go on.
  private final NavigableMap<Long, Runnable> waiters = new ConcurrentSkipListMap<>();

  private final AtomicLong lastNumber = new AtomicLong();

  /// Runs `resume` once on `loop`: at the next [#changed], or when the time is over.
  ///
  /// @param hasChanged whether the change came before this call
  public void await(
      BooleanSupplier hasChanged, long timeoutMs, ScheduledExecutorService loop, Runnable resume) {
    long number = lastNumber.incrementAndGet();
    waiters.put(number, () -> loop.execute(resume));
    var _ = loop.schedule(() -> end(number), timeoutMs, TimeUnit.MILLISECONDS);
    if (hasChanged.getAsBoolean()) {
      end(number); // the change came in between
    }
  }

  /// Resumes all who wait now. One that waits again meanwhile must not keep this call running.
  public void changed() {
    waiters.headMap(lastNumber.get(), true).keySet().forEach(this::end);
  }

  private void end(long number) {
    Runnable resume = waiters.remove(number);
    if (resume != null) {
      resume.run();
    }
  }
}

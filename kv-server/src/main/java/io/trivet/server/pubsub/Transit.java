package io.trivet.server.pubsub;

import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;

/// Counts the heap that messages take while they wait in the queues of event loops, which have no
/// bound of their own. Whoever hands them over keeps to one by this count (I36).
///
/// Threads: any.
public final class Transit {

  /// What the objects around a message take, about.
  static final int MESSAGE_BYTES = 256;

  private final AtomicLong bytes = new AtomicLong();

  /// Has a loop run a task that holds a message of so many bytes.
  public void hand(Executor loop, long messageBytes, Runnable task) {
    long counted = MESSAGE_BYTES + messageBytes;
    bytes.addAndGet(counted);
    loop.execute(() -> {
      bytes.addAndGet(-counted);
      task.run();
    });
  }

  /// Counts messages that wait elsewhere; negative when they do no more.
  void add(long messageBytes) {
    bytes.addAndGet(messageBytes);
  }

  /// What waits now.
  public long bytes() {
    return bytes.get();
  }
}

package io.trivet.it.backup;

import io.trivet.it.group.Patience;
import io.trivet.it.wire.Wire;
import io.trivet.it.wire.WireReply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/// Clients that repeat a request on threads of their own until they are closed.
public final class Clients implements AutoCloseable {
  private static final int COUNT = 6;
  private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(2);

  @FunctionalInterface
  public interface Request {
    WireReply send(Wire wire) throws IOException;
  }

  private final AtomicLong acknowledged = new AtomicLong();
  private final List<Thread> threads = new ArrayList<>();
  private volatile boolean isClosed;

  /// Returns when some requests have succeeded.
  public Clients(Request request, int... ports) {
    for (int i = 0; i < COUNT; i++) {
      int port = ports[i % ports.length];
      threads.add(Thread.ofPlatform().daemon().start(() -> run(request, port)));
    }
    awaitMore();
  }

  public void awaitMore() {
    long wanted = acknowledged.get() + 100;
    Patience.until(() -> "more successful requests", () -> acknowledged.get() > wanted);
  }

  private void run(Request request, int port) {
    while (!isClosed) {
      try (Wire wire = Wire.connect(port)) {
        while (!isClosed) {
          acknowledged.addAndGet(request.send(wire).isError() ? 0 : 1);
          LockSupport.parkNanos(PAUSE_NS);
        }
      } catch (IOException _) {
        LockSupport.parkNanos(PAUSE_NS); // the node is down
      }
    }
  }

  @Override
  public void close() {
    isClosed = true;
    Patience.until(() -> "the clients' end", () -> threads.stream().noneMatch(Thread::isAlive));
  }
}

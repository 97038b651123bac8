package io.trivet.it.backup;

import io.trivet.it.group.Patience;
import io.trivet.it.wire.Wire;
import io.trivet.it.wire.WireReply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/// Adds 0, 1, 2 and so on to sorted sets in each quarter of the slots in turn, and knows when each
/// write was first sent and when it was acknowledged. A write is repeated until it is acknowledged.
///
/// Threads: it writes on its own; ask only after [#close].
final class Ledger implements AutoCloseable {
  static final String PREFIX = "ledger";
  private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(5);

  private record Write(long sentMs, long acknowledgedMs) {}

  private final int port;
  private final List<Write> writes = new ArrayList<>();
  private final Thread thread = new Thread(this::run);
  private volatile boolean isClosed;

  Ledger(int port) {
    this.port = port;
    thread.setDaemon(true);
    thread.start();
  }

  /// What is wrong with a server that is to have the writes of some time in `[firstMs, lastMs]`.
  List<String> problems(Wire wire, long firstMs, long lastMs) throws IOException {
    List<Integer> found = new ArrayList<>();
    for (String tag : Dataset.TAGS) {
      for (WireReply member : wire.call("ZRANGE", key(tag), "0", "-1").children()) {
        found.add(Integer.valueOf(member.text()));
      }
    }
    found.sort(null);
    long least = writes.stream().filter(each -> each.acknowledgedMs <= firstMs).count();
    // A frame has the time at which its event loop woke up, which may be before it was sent.
    long most = writes.stream().filter(each -> each.sentMs <= lastMs).count() + 1;
    List<String> problems = new ArrayList<>();
    if (found.size() < least || found.size() > most) {
      problems.add("%d writes instead of %d to %d".formatted(found.size(), least, most));
    }
    IntStream.range(0, found.size())
        .filter(i -> found.get(i) != i)
        .findFirst()
        .ifPresent(i -> problems.add("write " + i + " is missing, but later ones are there"));
    return problems;
  }

  @Override
  public void close() {
    isClosed = true;
    Patience.until(() -> "the writer's end", () -> !thread.isAlive());
  }

  private void run() {
    long sentMs = System.currentTimeMillis();
    while (!isClosed) {
      try (Wire wire = Wire.connect(port)) {
        while (!isClosed) {
          String next = Integer.toString(writes.size());
          String tag = Dataset.TAGS.get(writes.size() % Dataset.TAGS.size());
          if (!wire.call("ZADD", key(tag), next, next).isError()) {
            writes.add(new Write(sentMs, System.currentTimeMillis()));
            LockSupport.parkNanos(PAUSE_NS);
            sentMs = System.currentTimeMillis();
          }
        }
      } catch (IOException _) {
        LockSupport.parkNanos(PAUSE_NS); // the node is down
      }
    }
  }

  private static String key(String tag) {
    return PREFIX + "{" + tag + "}";
  }
}

package io.trivet.server.session;

import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/// The memory that the buffers of all clients of a node take together, whichever member serves
/// them, and how much there is for them (I36).
///
/// Counted in steps, so that a client that reads what it is answered changes nothing here.
///
/// Threads: any; each part belongs to the loop of its session.
public final class ClientMemory {
  private static final int STEP_BYTES = 1 << 16;

  /// One client may leave this part of it unread before its next request waits.
  private static final int LARGE_PART = 8;

  private final long mostBytes;
  private final Set<Session> sessions = ConcurrentHashMap.newKeySet();
  private final AtomicLong steps = new AtomicLong();

  /// Closes clients when one takes more, and all together then take more than `mostBytes`.
  public ClientMemory(long mostBytes) {
    this.mostBytes = mostBytes;
  }

  /// A client that may have to be closed.
  void add(Session session) {
    sessions.add(session);
  }

  /// It is gone.
  void remove(Session session) {
    sessions.remove(session);
  }

  /// Closes the clients that take most, out of those that count and may be closed, until all that
  /// count take no more than `limit` bytes. Those that are being closed do not count any more.
  synchronized void shrink(long limit, Predicate<Session> counts, Predicate<Session> mayClose) {
    List<Sized> staying =
        sessions.stream()
            .filter(session -> !session.isEvicted() && counts.test(session))
            .map(session -> new Sized(session, session.memory().totalBytes()))
            .sorted(Comparator.comparingLong(Sized::bytes).reversed())
            .toList();
    long excess = staying.stream().mapToLong(Sized::bytes).sum() - limit;
    for (Sized each : staying) {
      if (excess > 0 && mayClose.test(each.session())) {
        excess -= each.bytes();
        each.session().evict();
      }
    }
  }

  private record Sized(Session session, long bytes) {}

  /// The part of a client that has connected; it ends with 0 bytes.
  Part newPart() {
    return new Part();
  }

  /// What one client takes.
  final class Part {
    private long ownSteps;

    private Part() {}

    /// The client takes so many bytes now.
    void takes(long bytes) {
      long now = bytes / STEP_BYTES;
      long more = now - ownSteps;
      if (more == 0) {
        return;
      }
      ownSteps = now;
      if (steps.addAndGet(more) * STEP_BYTES > mostBytes && more > 0) {
        shrink(mostBytes, _ -> true, _ -> true);
      }
    }

    /// Whether there is memory for so many bytes, if no other client takes any.
    boolean canHold(long bytes) {
      return bytes <= mostBytes;
    }

    /// Whether all clients take a quarter too much, with those that are being closed: their memory
    /// is free only when their loops come to it.
    boolean isOverdrawn() {
      return steps.get() * STEP_BYTES - mostBytes > mostBytes / 4;
    }

    /// Whether so many bytes are much for one client.
    boolean isLarge(long bytes) {
      return bytes > mostBytes / LARGE_PART;
    }
  }
}

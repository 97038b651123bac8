package io.trivet.server.session;

import io.trivet.server.view.ClientFacts;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/// The memory that the buffers and the [RetainedState] of all clients of a node take together,
/// whichever member serves them, and how much there is for them (I36).
///
/// Counted in steps, so that a client that reads what it is answered changes nothing here. The more
/// clients there are, the smaller the steps: what is not counted stays a small part of the whole.
///
/// Threads: any; each part belongs to the loop of its session.
public final class ClientMemory {
  /// No client's replies are handed on in smaller batches.
  public static final int LEAST_BATCH_BYTES = 1 << 10;

  private static final int MOST_BATCH_BYTES = 1 << 20;
  private static final int MOST_STEP_BYTES = 1 << 16;

  /// One batch of each client is this part of it at most.
  private static final int BATCHES_PART = 8;

  /// Beyond the limit all clients are compared each time that they have taken this part more.
  private static final int SLACK_PART = 64;

  /// One client may leave this part of it unread before its next request waits.
  private static final int LARGE_PART = 8;

  /// A shorter transaction borrows nothing, which spares its turns the question.
  private static final int LONG_QUEUE_BYTES = 1 << 16;

  private final long mostBytes;
  private final Set<Session> sessions = ConcurrentHashMap.newKeySet();
  private final AtomicLong countedBytes = new AtomicLong();
  private final AtomicLong slackBytes = new AtomicLong();

  private volatile LongSupplier freeHeap = () -> 0;

  /// A power of two.
  private volatile int batchBytes = MOST_BATCH_BYTES;

  /// What the client took that was closed last.
  private volatile long closedBytes;

  /// Closes clients when one takes more, and all together then take more than `mostBytes`.
  public ClientMemory(long mostBytes) {
    this.mostBytes = mostBytes;
  }

  /// Lets transactions and requests use the heap that large collections leave free.
  public void borrowFrom(LongSupplier freeBytes) {
    freeHeap = freeBytes;
  }

  LongSupplier freeHeap() {
    return freeHeap;
  }

  /// What a client counts for here. Its state counts twice: unlike its buffers it is on the heap,
  /// where all clients together may have only a quarter beside the large collections. A transaction
  /// counts less, down to once, the more of the heap these leave free.
  long weight(ClientFacts.Memory memory) {
    long again = memory.queuedBytes();
    if (again > LONG_QUEUE_BYTES) {
      double half = mostBytes / 2.0;
      double borrowed = Math.min((double) freeHeap.getAsLong(), half);
      again = (long) (again * (half - borrowed) / (half + borrowed));
    }
    return memory.totalBytes() + again + memory.stateBytes();
  }

  /// The limit of one client's [RetainedState] when it queues a command.
  long mostQueueBytes() {
    return mostStateBytes() + Math.min(freeHeap.getAsLong(), mostBytes - mostStateBytes());
  }

  /// The limit of one client's [RetainedState]: its weight then leaves a fifth for all others.
  long mostStateBytes() {
    return mostBytes / 5 * 2;
  }

  /// A client that may have to be closed.
  void add(Session session) {
    sessions.add(session);
    divide();
  }

  /// It is gone.
  void remove(Session session) {
    sessions.remove(session);
    divide();
  }

  private void divide() {
    long bytes = mostBytes / BATCHES_PART / Math.max(1, sessions.size());
    batchBytes = Math.clamp(Long.highestOneBit(bytes), LEAST_BATCH_BYTES, MOST_BATCH_BYTES);
  }

  /// Closes the clients that take most, out of those that count and may be closed, until all that
  /// count take no more than `limit` bytes. Those that are being closed do not count any more.
  synchronized void shrink(
      long limit,
      ToLongFunction<ClientFacts.Memory> size,
      Predicate<Session> counts,
      Predicate<Session> mayClose) {
    List<Sized> staying =
        sessions.stream()
            .filter(session -> !session.buffers().isEvicted() && counts.test(session))
            .map(session -> new Sized(session, size.applyAsLong(session.buffers().memory())))
            .sorted(Comparator.comparingLong(Sized::bytes).reversed())
            .toList();
    long excess = staying.stream().mapToLong(Sized::bytes).sum() - limit;
    for (Sized each : staying) {
      if (excess > 0 && mayClose.test(each.session())) {
        excess -= each.bytes();
        closedBytes = each.bytes();
        each.session().buffers().evict();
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
    private long ownBytes;

    private Part() {}

    /// The client takes this now.
    void takes(ClientFacts.Memory memory) {
      takes(weight(memory));
    }

    /// The client takes so many bytes now.
    void takes(long bytes) {
      long now = bytes < LEAST_BATCH_BYTES ? 0 : bytes & -stepBytes();
      long more = now - ownBytes;
      if (more == 0) {
        return;
      }
      ownBytes = now;
      if (countedBytes.addAndGet(more) > mostBytes && more > 0 && slackBytes.addAndGet(-more) < 0) {
        slackBytes.set(mostBytes / SLACK_PART);
        shrink(mostBytes, ClientMemory.this::weight, _ -> true, _ -> true);
      }
    }

    /// How many bytes of replies may gather in one turn before they are sent and counted.
    int batchBytes() {
      return batchBytes;
    }

    /// The same for messages, and the step in which the client is counted.
    int stepBytes() {
      return Math.min(batchBytes, MOST_STEP_BYTES);
    }

    /// Whether there is memory for so many bytes, if no other client takes any.
    boolean canHold(long bytes) {
      return bytes <= mostBytes;
    }

    /// Whether the client is to be closed before it takes so many bytes. So it is while all take a
    /// quarter too much, with those that are being closed, whose memory is free only when their
    /// loops come to it; but not if these are much larger.
    boolean wouldOverdraw(long bytes) {
      return countedBytes.get() - mostBytes > mostBytes / 4 && 2 * bytes >= closedBytes;
    }

    /// Whether all clients together take more than half of their memory.
    boolean isShort() {
      return countedBytes.get() > mostBytes / 2;
    }

    /// Whether so many bytes are much for one client.
    boolean isLarge(long bytes) {
      return bytes > mostBytes / LARGE_PART;
    }
  }
}

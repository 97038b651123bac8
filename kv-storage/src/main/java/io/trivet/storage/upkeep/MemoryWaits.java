package io.trivet.storage.upkeep;

import io.trivet.storage.memory.MemoryFullException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Who waits until memory has room: commands that bring something, and reads of collections that
/// only the store has. Reads come first, for they hold a part of theirs already; else the first
/// come is the first served.
///
/// Threads: any. Bounded by the number of connections and of threads that read.
final class MemoryWaits {

  private final Deque<Wait> waits = new ArrayDeque<>(); // Threads: under its own lock
  private volatile @Nullable Wait first;
  private boolean isClosed;

  /// How long each has been at the head of the queue without room; under the same lock.
  private final IdentityHashMap<Wait, Long> blockedMs = new IdentityHashMap<>();

  private volatile @Nullable Wait blocked;
  private final LongAdder ended = new LongAdder();

  /// Whether there is room for a wait beside what was promised to others just now.
  @FunctionalInterface
  interface Room {
    boolean isFor(Wait wait, long promisedBytes);
  }

  /// Who waits.
  enum Kind {
    WRITE,
    /// Pins data that it has read from disk, which its refusal frees.
    PINNING_WRITE,
    /// The same with many keys or pages.
    BULK_WRITE,
    READ,
    /// Refused only if the store takes nothing.
    PATIENT_READ,
    /// Pins many values, which its refusal frees.
    BULK_READ,
    /// A standby applies frames, which it does even if it is refused.
    REPLAY
  }

  /// Somebody who waits.
  ///
  /// @param bytes that are to come
  /// @param isCollection whether they come to the heap
  /// @param end hears null if there is room, or that there will be none; must not block
  record Wait(
      long bytes, boolean isCollection, Kind kind, Consumer<@Nullable MemoryFullException> end) {
    boolean isRead() {
      return kind != Kind.WRITE && kind != Kind.PINNING_WRITE && kind != Kind.BULK_WRITE;
    }

    boolean isPatient() {
      return kind == Kind.PATIENT_READ;
    }

    boolean isReplay() {
      return kind == Kind.REPLAY;
    }
  }

  void add(Wait wait) {
    synchronized (waits) {
      if (!isClosed) {
        if (wait.isRead()) {
          waits.addFirst(wait);
        } else {
          waits.addLast(wait);
        }
        first = waits.peekFirst();
        return;
      }
    }
    wait.end.accept(new MemoryFullException(wait.bytes));
  }

  /// The one that is served next, or null. One volatile read.
  @Nullable Wait first() {
    return first;
  }

  /// The wait at which the last [#settle] stopped, or null. Reads may have overtaken it since.
  @Nullable Wait blocked() {
    return blocked;
  }

  /// Whether a write of more than so many bytes is waiting.
  boolean hasWriteAbove(long bytes) {
    synchronized (waits) {
      return waits.stream().anyMatch(wait -> !wait.isRead() && wait.bytes > bytes);
    }
  }

  /// Adds to the time for which a wait has been [#blocked].
  void addBlockedTime(Wait wait, long ms) {
    synchronized (waits) {
      blockedMs.merge(wait, ms, Long::sum);
    }
  }

  /// The time that [#addBlockedTime] has added to a wait.
  long blockedMs(Wait wait) {
    synchronized (waits) {
      return blockedMs.getOrDefault(wait, 0L);
    }
  }

  /// Ends the waits for which there is room now.
  ///
  /// @param isHopeless whether there will be none for a wait: it is refused
  void settle(Room room, Predicate<Wait> isHopeless) {
    if (first == null) {
      return;
    }
    List<Wait> served = new ArrayList<>();
    List<Wait> refused = new ArrayList<>();
    synchronized (waits) {
      long promisedBytes = 0;
      boolean isServing = true; // until one has to wait on
      for (Iterator<Wait> all = waits.iterator(); all.hasNext(); ) {
        Wait next = all.next();
        if (isServing && room.isFor(next, promisedBytes)) {
          promisedBytes += next.bytes;
          served.add(next);
          all.remove();
        } else if (isHopeless.test(next)) {
          refused.add(next);
          all.remove();
        } else {
          isServing = false;
        }
      }
      served.forEach(blockedMs::remove);
      refused.forEach(blockedMs::remove);
      blocked = waits.peekFirst();
      first = blocked;
    }
    ended.add((long) served.size() + refused.size());
    served.forEach(wait -> wait.end.accept(null));
    refused.forEach(wait -> wait.end.accept(new MemoryFullException(wait.bytes)));
  }

  /// How many waits have been served or refused.
  long ended() {
    return ended.sum();
  }

  /// Refuses all who wait, and who will: nobody makes room any more.
  void close() {
    synchronized (waits) {
      isClosed = true;
    }
    settle((wait, promisedBytes) -> false, wait -> true);
  }
}

package io.trivet.server.forward;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// The unanswered parcels of one forwarding connection, by the session at the other end that is to
/// answer them (see [ReplyMarker]). A connection that is not multiplexed has only session 0.
///
/// Threads: the lane's event loop. Bounded by what each client may have in flight (I36).
final class SentParcels {
  private enum End {
    REFUSED,
    LOST
  }

  /// The newest parcels. They are the `receiver`'s until a marker says otherwise.
  private final ArrayDeque<Parcel> latest = new ArrayDeque<>();

  /// The older parcels of the sessions that have not ended. No queue is empty.
  private final Map<Long, ArrayDeque<Parcel>> bySession = new HashMap<>();

  /// The same parcels and those of ended sessions, by client. No queue is empty.
  private final Map<Integer, ArrayDeque<Parcel>> byClient = new HashMap<>();

  private final Map<Long, End> ends = new HashMap<>();
  private final Consumer<Parcel> whenSetAside;
  private long speaker;
  private long receiver;
  private long count;
  private long sentBytes;

  /// @param whenSetAside is given each parcel that later ones may overtake from now on
  SentParcels(Consumer<Parcel> whenSetAside) {
    this.whenSetAside = whenSetAside;
  }

  /// A parcel is being sent.
  void add(Parcel parcel, long nowNs) {
    parcel.leave(count++, sentBytes, nowNs);
    sentBytes += parcel.bytes();
    latest.add(parcel);
  }

  boolean isEmpty() {
    return latest.isEmpty() && byClient.isEmpty();
  }

  /// The parcel to which the next reply belongs.
  Parcel first() {
    ArrayDeque<Parcel> older = bySession.isEmpty() ? null : bySession.get(speaker);
    if (older == null && speaker != receiver) {
      throw new IllegalStateException("a reply of session " + speaker + ", which has no request");
    }
    return older == null ? latest.element() : older.element();
  }

  /// A reply to the [#first] parcel has arrived. Removes the parcel if that was its last one.
  void replied(Parcel parcel) {
    ArrayDeque<Parcel> ofClient = byClient.isEmpty() ? null : byClient.get(parcel.clientId());
    if (ofClient != null) {
      ofClient.stream()
          .takeWhile(each -> each.number() < parcel.number())
          .forEach(each -> each.overtake(parcel.hasWrites()));
    }
    if (!parcel.isAnswered()) {
      return;
    }
    if (bySession.isEmpty() || !bySession.containsKey(speaker)) {
      latest.remove();
    } else {
      remove(parcel, bySession, speaker);
      remove(parcel, byClient, parcel.clientId());
    }
  }

  private static <K> void remove(Parcel parcel, Map<K, ArrayDeque<Parcel>> queues, K key) {
    queues.computeIfPresent(
        key, (_, queue) -> queue.remove(parcel) && queue.isEmpty() ? null : queue);
  }

  /// Follows a marker.
  void mark(ReplyMarker marker, long number) {
    switch (marker) {
      case SESSION -> speaker = number;
      case TAKES -> {
        setAsideBefore(number);
        receiver = speaker;
      }
      case LOST -> end(End.LOST);
    }
  }

  private void setAsideBefore(long number) {
    End end = ends.get(receiver);
    while (!latest.isEmpty() && latest.getFirst().number() < number) {
      Parcel parcel = latest.remove();
      byClient.computeIfAbsent(parcel.clientId(), _ -> new ArrayDeque<>(1)).add(parcel);
      if (end == null) {
        bySession.computeIfAbsent(receiver, _ -> new ArrayDeque<>(1)).add(parcel);
        whenSetAside.accept(parcel);
      } else if (end == End.REFUSED) {
        parcel.refuse();
      }
    }
  }

  /// The session whose replies are arriving executes none of its unanswered requests.
  void refused() {
    end(End.REFUSED);
  }

  private void end(End end) {
    ends.putIfAbsent(speaker, end);
    ArrayDeque<Parcel> older = bySession.remove(speaker);
    if (older != null && end == End.REFUSED) {
      older.forEach(Parcel::refuse);
    }
  }

  /// Whether a session has ended. The other end then takes no more requests.
  boolean isEnding() {
    return !ends.isEmpty();
  }

  /// Whether it [#isEnding], and no more replies can be expected.
  boolean isOver() {
    return isEnding() && bySession.isEmpty() && (latest.isEmpty() || ends.containsKey(receiver));
  }

  /// The connection has ended: removes all parcels, and returns them in the order of sending.
  Deque<Parcel> removeAll() {
    if (ends.get(receiver) == End.REFUSED) {
      latest.forEach(Parcel::refuse);
    }
    List<Parcel> all = new ArrayList<>(latest);
    byClient.values().forEach(all::addAll);
    all.sort(Comparator.comparingLong(Parcel::number));
    latest.clear();
    byClient.clear();
    bySession.clear();
    return new ArrayDeque<>(all);
  }
}
